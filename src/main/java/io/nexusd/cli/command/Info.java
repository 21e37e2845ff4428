package io.nexusd.cli.command;

import io.nexusd.cli.render.Cell;
import io.nexusd.cli.render.Fields;
import io.nexusd.cli.render.Layout;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.Text;
import io.nexusd.proto.admin.DeliveryInfo;
import io.nexusd.proto.admin.GetConfigRequest;
import io.nexusd.proto.admin.GetConfigResponse;
import io.nexusd.proto.admin.GetInfoRequest;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.admin.GetMemoryRequest;
import io.nexusd.proto.admin.GetMemoryResponse;
import io.nexusd.proto.admin.GetStatsRequest;
import io.nexusd.proto.admin.GetStatsResponse;
import io.nexusd.proto.admin.Sample;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows identity, metrics, memory and configuration of the daemon. */
@Command(name = "INFO", description = "Shows the daemon: SERVER, STATS, MEMORY, CONFIG, or all of them.")
final class Info extends Subcommand {
    private static final String OWN = "nexusd_";

    enum Section {
        SERVER,
        STATS,
        MEMORY,
        CONFIG,
        ALL;

        static final List<Section> EACH = List.of(SERVER, STATS, MEMORY, CONFIG);
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "section",
            description = "${COMPLETION-CANDIDATES}. Default: ALL.")
    private Section section;

    @Override
    void run() {
        boolean all = section == null || section == Section.ALL;
        List<Section> sections = all ? Section.EACH : List.of(section);
        for (Section one : sections) {
            if (all) {
                output().heading((one == Section.SERVER ? "" : "\n") + "# "
                        + one.name().toLowerCase(Locale.ROOT));
            }
            switch (one) {
                case SERVER -> server();
                case STATS -> stats();
                case MEMORY -> memory();
                case CONFIG -> config();
                case ALL -> throw new IllegalStateException("ALL stands for the other sections");
            }
        }
    }

    private Output output(Section section) {
        return output(section.name().toLowerCase(Locale.ROOT));
    }

    private Output output(String name) {
        return output().withFields(new JsonObject().put("section", name));
    }

    private void server() {
        GetInfoResponse info = daemon().admin("GetInfo", GetInfoRequest.getDefaultInstance(), GetInfoResponse.parser());
        Layout<GetInfoResponse> layout = new Layout<GetInfoResponse>("Server")
                .with("state", node -> node.getReady() ? "ready" : "not ready")
                .with("uptime_ms", node -> node.getNowMs() - node.getStartedAtMs())
                .with("gaps", node -> node.hasDelivery() ? gaps(node.getDelivery()) : null);
        output(Section.SERVER).fields(layout.fields(info));
    }

    private static long gaps(DeliveryInfo delivery) {
        return delivery.getGapsMap().values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private void stats() {
        GetStatsResponse stats =
                daemon().admin("GetStats", GetStatsRequest.getDefaultInstance(), GetStatsResponse.parser());
        // Metrics of the JVM are omitted; MEMORY has the relevant ones.
        List<Sample> samples = stats.getSamplesList().stream()
                .filter(sample -> sample.getName().startsWith(OWN))
                .sorted(Comparator.comparing(Sample::getName)
                        .thenComparing(sample -> new TreeMap<>(sample.getLabelsMap()).toString()))
                .toList();
        Layout<Sample> layout = new Layout<Sample>("Metric")
                .with("labels", sample -> labels(new TreeMap<>(sample.getLabelsMap())))
                .with("value", sample -> number(sample.getValue()));
        output(Section.STATS).rows(layout, samples);
    }

    private static Cell labels(Map<String, String> labels) {
        List<String> shown = labels.entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .toList();
        JsonObject object = new JsonObject();
        labels.forEach(object::put);
        return Cell.of(object, Text.of(shown));
    }

    /** Formats integral values without a fraction. */
    private static Cell number(double value) {
        boolean whole = value == Math.rint(value) && Math.abs(value) < 1e15;
        return whole ? Cell.of((long) value) : Cell.of(value, String.format(Locale.ROOT, "%.6g", value));
    }

    private void memory() {
        GetMemoryResponse memory =
                daemon().admin("GetMemory", GetMemoryRequest.getDefaultInstance(), GetMemoryResponse.parser());
        Fields fields = new Layout<>("Memory").fields(memory);
        if (memory.getBudgetLimit() > 0) {
            memory.getBudgetHeldMap()
                    .forEach((holder, bytes) -> fields.add("budget_" + holder + "_bytes", Cell.bytes(bytes)));
        }
        output(Section.MEMORY).fields(fields);
    }

    private void config() {
        GetConfigResponse config =
                daemon().admin("GetConfig", GetConfigRequest.getDefaultInstance(), GetConfigResponse.parser());
        output(Section.CONFIG).rows(new Layout<>("ConfigEntry"), config.getEntriesList());
        output("config_file").fields(new Layout<>("ConfigFile").fields(config));
    }
}
