package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.client.DaemonClient;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.Text;
import io.nexusd.model.FilterHint;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The base class of commands: gives access to the shared context, and returns 0 unless the command throws. A prompt or
 * a script uses the same object again, so each run must set up its own state.
 */
abstract class Subcommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    abstract void run();

    @Override
    public Integer call() {
        run();
        output().flush();
        return 0;
    }

    /** Checks the lower bound of an option. */
    static void atLeast(String option, long value, long least) {
        if (value < least) {
            throw new CliException(CliException.USAGE, option + " is " + value + "; it must be " + least + " or more");
        }
    }

    CommandContext context() {
        return ((Commands) spec.root().userObject()).context();
    }

    /** Returns all words of the command line. */
    List<String> arguments() {
        return spec.root().commandLine().getParseResult().originalArgs();
    }

    DaemonClient daemon() {
        return context().daemon();
    }

    Output output() {
        return ((Commands) spec.root().userObject()).output();
    }

    /** Tells the user about filters that have the wildcards of another system. */
    final void hintAt(List<String> filters) {
        filters.forEach(filter -> FilterHint.of(filter).ifPresent(hint -> output().note("hint: " + Text.safe(hint))));
    }

    /** Tells the user which nodes have not answered a query, if any. */
    final void noteSilent(Collection<String> nodes, String consequence) {
        if (!nodes.isEmpty()) {
            output().note(noAnswer(nodes, consequence));
        }
    }

    /** Fails if some nodes have not answered an action. */
    final void requireAnswers(Collection<String> silent, String consequence) {
        if (!silent.isEmpty()) {
            output().flush();
            throw new CliException(CliException.TIMED_OUT, noAnswer(silent, consequence));
        }
    }

    private static String noAnswer(Collection<String> nodes, String consequence) {
        return "no answer from " + Text.safe(Text.names(List.copyOf(nodes))) + "; " + consequence;
    }
}
