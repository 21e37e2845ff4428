package io.nexusd.storage;

import java.io.PrintStream;
import java.util.Arrays;

/** What the commands for data directories share: help, wrong usage and exit codes. */
record StorageCommand(String name, String usage, PrintStream out, PrintStream err) {
    /** Does the work, and returns the report. */
    @FunctionalInterface
    interface Action {
        String run() throws StorageException;
    }

    int run(String[] args, boolean areValid, Action action) {
        if (Arrays.stream(args).anyMatch(arg -> arg.equals("-h") || arg.equals("--help"))) {
            out.println(usage);
            return 0;
        }
        if (!areValid || Arrays.stream(args).anyMatch(arg -> arg.isEmpty() || arg.startsWith("--"))) {
            err.println(usage);
            return 2;
        }
        try {
            out.println(action.run());
            return 0;
        } catch (StorageException e) {
            err.println("nexusd " + name + ": " + e.getMessage());
            return 1;
        }
    }
}
