package io.nexusd.cli.command;

import io.nexusd.cli.render.Cell;
import io.nexusd.cli.render.Fields;
import io.nexusd.cli.render.Table;
import io.nexusd.proto.admin.EndMqttClientsRequest;
import io.nexusd.proto.admin.EndMqttClientsResponse;
import io.nexusd.proto.admin.GetMqttClientsRequest;
import io.nexusd.proto.admin.GetMqttClientsResponse;
import io.nexusd.proto.admin.MqttClient;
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
            Table table = new Table(
                    "client_id=client",
                    "state",
                    "node",
                    "principal",
                    "version",
                    "filters",
                    "queued",
                    "published",
                    "since_ms=since",
                    "expires_in_ms=expires",
                    "address");
            Set<String> silent = new TreeSet<>();
            GetMqttClientsRequest.Builder request = GetMqttClientsRequest.newBuilder()
                    .setPattern(pattern == null ? "" : pattern)
                    .setAwayOnly(isAwayOnly);
            int rows = 0;
            GetMqttClientsResponse page;
            do {
                page = daemon().admin("GetMqttClients", request.build(), GetMqttClientsResponse.parser());
                silent.addAll(page.getSilentNodesList());
                for (MqttClient client : page.getClientsList()) {
                    add(client, table);
                    request.setAfter(client.getClientId());
                    rows++;
                }
            } while (page.getClientsCount() > 0 && rows < page.getConnected() + page.getAway());
            output().table(table, "There is no such MQTT session.");
            noteSilent(silent, "the sessions there are not listed");
        }

        private static void add(MqttClient client, Table table) {
            table.row(
                    client.getClientId(),
                    client.getConnected() ? "connected" : "away",
                    client.getNode(),
                    client.getPrincipal(),
                    client.getVersion(),
                    client.getFilters(),
                    client.getQueued(),
                    client.getPublished(),
                    Cell.duration(client.getSinceMs()),
                    client.getConnected() ? null : Cell.duration(client.getExpiresInMs()),
                    client.getAddress());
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
            output().fields(new Fields()
                    .add("ended", ended.getConnected() + ended.getAway())
                    .add("disconnected", ended.getConnected()));
            requireAnswers(ended.getSilentNodesList(), "the sessions there may remain, so check MQTT LIST later");
        }
    }
}
