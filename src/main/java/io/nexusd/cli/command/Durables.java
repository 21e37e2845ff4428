package io.nexusd.cli.command;

import io.nexusd.cli.render.Layout;
import io.nexusd.proto.admin.DeleteDurablesRequest;
import io.nexusd.proto.admin.DeleteDurablesResponse;
import io.nexusd.proto.admin.Durable;
import io.nexusd.proto.admin.GetDurablesRequest;
import io.nexusd.proto.admin.GetDurablesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands on the subscriptions with a name. */
@Command(
        name = "DURABLES",
        description = "The subscriptions with a name in the mesh. Default: LIST.",
        subcommands = {Durables.ListAll.class, Durables.Delete.class})
final class Durables implements CommandGroup {
    private static final String PATTERN = "A name, in which * stands for any text.";

    @Override
    public String defaultCommand() {
        return "LIST";
    }

    /** The options that narrow a pattern. */
    static final class Scope {
        @Option(names = "--away", description = "Only names without a connection.")
        private boolean isAwayOnly;

        @Option(names = "--principal", paramLabel = "P", description = "Only names of this owner.")
        private String principal;

        /** An unset variable of a script must not select the names of all owners. */
        String principal() {
            return JobQueries.stated("--principal", principal, "an owner");
        }
    }

    /** Lists the names. */
    @Command(name = "LIST", description = "Lists the names of all nodes, connected or not.")
    static final class ListAll extends Subcommand {
        @Parameters(arity = "0..1", paramLabel = "pattern", description = PATTERN + " Default: all.")
        private String pattern;

        @Mixin
        private Scope scope;

        @Override
        void run() {
            Layout<Durable> layout =
                    new Layout<Durable>("Durable").with("state", named -> named.getConnected() ? "connected" : "away");
            Set<String> silent = new TreeSet<>();
            GetDurablesRequest.Builder request = GetDurablesRequest.newBuilder()
                    .setPattern(pattern == null ? "" : pattern)
                    .setPrincipal(scope.principal())
                    .setAwayOnly(scope.isAwayOnly);
            List<Durable> rows = new ArrayList<>();
            GetDurablesResponse page;
            do {
                page = daemon().admin("GetDurables", request.build(), GetDurablesResponse.parser());
                silent.addAll(page.getSilentNodesList());
                for (Durable named : page.getDurablesList()) {
                    rows.add(named);
                    request.setAfter(named.getName()).setAfterPrincipal(named.getPrincipal());
                }
            } while (page.getDurablesCount() > 0 && rows.size() < page.getConnected() + page.getAway());
            output().rows(layout, rows, "There is no such name.");
            noteSilent(silent, "the names there are not listed");
        }
    }

    /** Deletes names. */
    @Command(name = "DELETE", description = "Deletes the matching names with their messages, and ends their streams.")
    static final class Delete extends Subcommand {
        @Parameters(paramLabel = "pattern", description = PATTERN)
        private String pattern;

        @Mixin
        private Scope scope;

        @Override
        void run() {
            DeleteDurablesRequest request = DeleteDurablesRequest.newBuilder()
                    .setPattern(pattern)
                    .setPrincipal(scope.principal())
                    .setAwayOnly(scope.isAwayOnly)
                    .build();
            DeleteDurablesResponse deleted = daemon().admin("DeleteDurables", request, DeleteDurablesResponse.parser());
            Layout<DeleteDurablesResponse> layout = new Layout<DeleteDurablesResponse>("DeletedDurables")
                    .with("deleted", all -> all.getConnected() + all.getAway());
            output().fields(layout.fields(deleted));
            requireAnswers(deleted.getSilentNodesList(), "the names there may remain, so check DURABLES LIST later");
        }
    }
}
