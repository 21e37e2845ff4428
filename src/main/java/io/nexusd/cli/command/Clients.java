package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.client.DaemonClient;
import io.nexusd.cli.render.Layout;
import io.nexusd.cli.render.Text;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.GetClientsRequest;
import io.nexusd.proto.admin.GetClientsResponse;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands on the subscriptions of a node's applications. */
@Command(
        name = "CLIENT",
        description = "The subscriptions of this node's applications. Default: LIST.",
        subcommands = {Clients.ListAll.class, Clients.InfoOf.class})
final class Clients implements CommandGroup {
    @Override
    public String defaultCommand() {
        return "LIST";
    }

    private static List<Client> fetch(DaemonClient daemon) {
        return daemon
                .admin("GetClients", GetClientsRequest.getDefaultInstance(), GetClientsResponse.parser())
                .getClientsList()
                .stream()
                .sorted(Comparator.comparingLong(Client::getCreatedMs).thenComparing(Client::getSubscriptionId))
                .toList();
    }

    private static Layout<Client> layout(String shape) {
        return new Layout<Client>(shape).with("age_ms", client -> client.getNowMs() - client.getCreatedMs());
    }

    /** Lists the subscriptions. */
    @Command(name = "LIST", description = "Lists the subscriptions with their queues, losses and ages.")
    static final class ListAll extends Subcommand {
        @Override
        void run() {
            output().rows(layout("Client"), fetch(daemon()));
        }
    }

    /** Shows one subscription. */
    @Command(name = "INFO", description = "Shows one subscription.")
    static final class InfoOf extends Subcommand {
        @Parameters(paramLabel = "id", description = "The subscription id, or an unambiguous part of it.")
        private String id;

        @Override
        void run() {
            List<Client> all = fetch(daemon());
            List<Client> found = all.stream()
                    .filter(one -> one.getSubscriptionId().equals(id))
                    .toList();
            if (found.isEmpty()) {
                found = all.stream()
                        .filter(one -> one.getSubscriptionId().contains(id))
                        .toList();
            }
            if (found.size() != 1) {
                throw new CliException(
                        CliException.REJECTED,
                        found.isEmpty()
                                ? "no subscription has the id '" + id + "'; CLIENT LIST shows all"
                                : Text.count(found.size(), "subscription") + " have ids with '" + id
                                        + "'; enter a longer part");
            }
            output().fields(layout("ClientDetails").fields(found.get(0)));
        }
    }
}
