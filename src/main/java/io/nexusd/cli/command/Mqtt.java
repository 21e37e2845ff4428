package io.nexusd.cli.command;

import io.nexusd.cli.render.Layout;
import io.nexusd.proto.admin.EndMqttClientsRequest;
import io.nexusd.proto.admin.EndMqttClientsResponse;
import io.nexusd.proto.admin.GetMqttClientsRequest;
import io.nexusd.proto.admin.GetMqttClientsResponse;
import io.nexusd.proto.admin.MqttClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands on the MQTT sessions of the mesh. */
@Command(
        name = "MQTT",
        description = "The MQTT connections and sessions of the mesh. Default: LIST.",
        subcommands = {Mqtt.ListAll.class, Mqtt.End.class})
final class Mqtt implements CommandGroup {
    private static final String PATTERN = "A client id, in which * stands for any text.";
    private static final String AWAY = "Only sessions without a connection.";

    @Override
    public String defaultCommand() {
        return "LIST";
    }

    /** Lists the sessions. */
    @Command(name = "LIST", description = "Lists the sessions of all nodes, connected or not.")
    static final class ListAll extends Subcommand {
        @Parameters(arity = "0..1", paramLabel = "pattern", description = PATTERN + " Default: all.")
        private String pattern;

        @Option(names = "--away", description = AWAY)
        private boolean isAwayOnly;

        @Override
        void run() {
            Layout<MqttClient> layout = new Layout<MqttClient>("MqttClient")
                    .with("state", client -> client.getConnected() ? "connected" : "away");
            Set<String> silent = new TreeSet<>();
            GetMqttClientsRequest.Builder request = GetMqttClientsRequest.newBuilder()
                    .setPattern(pattern == null ? "" : pattern)
                    .setAwayOnly(isAwayOnly);
            List<MqttClient> rows = new ArrayList<>();
            GetMqttClientsResponse page;
            do {
                page = daemon().admin("GetMqttClients", request.build(), GetMqttClientsResponse.parser());
                silent.addAll(page.getSilentNodesList());
                for (MqttClient client : page.getClientsList()) {
                    rows.add(client);
                    request.setAfter(client.getClientId());
                }
            } while (page.getClientsCount() > 0 && rows.size() < page.getConnected() + page.getAway());
            output().rows(layout, rows, "There is no such MQTT session.");
            noteSilent(silent, "the sessions there are not listed");
        }
    }

    /** Ends sessions. */
    @Command(name = "END", description = "Disconnects the matching clients on all nodes, and ends their sessions.")
    static final class End extends Subcommand {
        @Parameters(paramLabel = "pattern", description = PATTERN)
        private String pattern;

        @Option(names = "--away", description = AWAY)
        private boolean isAwayOnly;

        @Override
        void run() {
            EndMqttClientsRequest request = EndMqttClientsRequest.newBuilder()
                    .setPattern(pattern)
                    .setAwayOnly(isAwayOnly)
                    .build();
            EndMqttClientsResponse ended = daemon().admin("EndMqttClients", request, EndMqttClientsResponse.parser());
            Layout<EndMqttClientsResponse> layout = new Layout<EndMqttClientsResponse>("EndedMqttClients")
                    .with("ended", all -> all.getConnected() + all.getAway());
            output().fields(layout.fields(ended));
            requireAnswers(ended.getSilentNodesList(), "the sessions there may remain, so check MQTT LIST later");
        }
    }
}
