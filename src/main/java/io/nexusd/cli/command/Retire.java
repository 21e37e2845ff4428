package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Text;
import io.nexusd.proto.admin.RetireRequest;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.transport.http.ProtoJson;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Retires a node, and shows the progress. */
@Command(
        name = "RETIRE",
        description = "Moves all data of the connected node to the others, so that its volume can be deleted.")
final class Retire extends Subcommand {
    /** After so many seconds without progress, the user gets a hint. */
    private static final int PATIENCE_S = 8;

    @Parameters(paramLabel = "node", description = "The name of the connected node, as a confirmation.")
    private String node;

    @Override
    void run() {
        CountDownLatch interrupted = new CountDownLatch(1);
        context().onInterrupt(interrupted::countDown);
        try {
            RetireResponse last = ask();
            show(last);
            for (int unchangedS = 0; !last.getDone(); ) {
                pause(interrupted);
                RetireResponse next = ask();
                unchangedS = hasSameCounts(next, last) ? unchangedS + 1 : 0;
                if (unchangedS == 0) {
                    show(next);
                } else if (unchangedS == PATIENCE_S || (unchangedS > PATIENCE_S && !next.equals(last))) {
                    explain(next);
                }
                last = next;
            }
        } finally {
            context().onInterrupt(null);
        }
    }

    private static boolean hasSameCounts(RetireResponse one, RetireResponse other) {
        return one.getJobs() == other.getJobs()
                && one.getSessions() == other.getSessions()
                && one.getDone() == other.getDone();
    }

    private void explain(RetireResponse progress) {
        progress.getWaitsForList().forEach(what -> output().note("waiting for " + Text.safe(what)));
        output().flush();
    }

    private RetireResponse ask() {
        return daemon().admin("Retire", RetireRequest.newBuilder().setNode(node).build(), RetireResponse.parser());
    }

    private void show(RetireResponse progress) {
        if (output().isJson()) {
            output().object(ProtoJson.write(progress));
        } else {
            output().line(
                            progress.getDone()
                                    ? Text.safe(node) + " is retired. Stop it; its volume can be deleted."
                                    : progress.getJobs() + " jobs and " + progress.getSessions() + " sessions left");
        }
        output().flush();
    }

    private static void pause(CountDownLatch interrupted) {
        try {
            if (!interrupted.await(1, TimeUnit.SECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new CliException(
                CliException.FAILED, "interrupted; the node goes on, so run RETIRE again before you delete its volume");
    }
}
