package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Text;
import io.nexusd.codec.Amounts;
import picocli.CommandLine.Option;

/** The options {@code --count} and {@code --timeout} of commands that show messages, with the number of messages left. */
final class StopConditions {
    @Option(names = "--count", paramLabel = "N", description = "Stop after this number of messages.")
    private long count;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Amounts.Millis.class,
            description = "Stop after this time: " + Amounts.TIME + " If --count was not reached, the exit code is 5.")
    private long timeoutMs;

    private long left;

    /** Validates the options and resets the count. */
    void begin() {
        Subcommand.atLeast("--count", count, 0);
        Subcommand.atLeast("--timeout", timeoutMs, 0);
        left = count;
    }

    /** Returns the time limit, 0 for none. */
    long timeoutMs() {
        return timeoutMs;
    }

    /** Counts a message; returns true if it was the last one. */
    boolean countMessage() {
        left--;
        return count > 0 && left == 0;
    }

    /**
     * Checks the result at the end of the command.
     *
     * @throws CliException if the time limit was reached before the number of messages
     */
    void check(EventQueue.End end) {
        if (end == EventQueue.End.TIMED_OUT && count > 0) {
            throw new CliException(
                    CliException.TIMED_OUT,
                    "timed out after " + (count - left) + " of " + Text.count(count, "message"));
        }
    }
}
