package io.nexusd.launch;

import io.nexusd.cli.shell.Cli;
import io.nexusd.storage.BackupJobs;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The command {@code cds-train-cli PORT}, the training run for the class data archive of the command line client. It runs each command once,
 * without output, against the daemon at that port, while the JVM records the loaded classes. Used by {@code bin/nexusd-archive}.
 */
final class CdsTraining {

    private static final List<List<String>> COMMANDS = List.of(
            List.of("HELP"),
            List.of("PING"),
            List.of("INFO"),
            List.of("--json", "INFO", "SERVER"),
            List.of("PUBLISH", "training/a", "text", "--retain", "--header", "a=b"),
            List.of("SUBSCRIBE", "training/#", "--retained", "--count", "1", "--timeout", "5000"),
            List.of("MONITOR", "--timeout", "10"),
            List.of("TOP", "--count", "1", "--interval", "100"),
            List.of("PUBSUB", "TOPICS"),
            List.of("PUBSUB", "RETAINED"),
            List.of("MESH", "PEERS"),
            List.of("MESH", "STATUS"),
            List.of("MESH", "TOPOLOGY"),
            List.of("MESH", "CONFIG"),
            List.of("CLIENT", "LIST"),
            List.of("EXPLAIN", "training/a"),
            List.of("DEBUG", "LOG"),
            List.of("DISCOVER", "--wait", "10"));

    private CdsTraining() {}

    /** Returns the exit code. */
    static int run(String[] arguments) {
        if (arguments.length != 1) {
            System.err.println("usage: nexusd cds-train-cli PORT");
            return Main.FAILED;
        }
        String port = arguments[0];
        for (List<String> command : COMMANDS) {
            List<String> words = new ArrayList<>(List.of("-p", port));
            words.addAll(command);
            int code = cli(words);
            if (code != 0) {
                System.err.println("nexusd cds-train-cli: " + command + " ended with " + code);
            }
        }
        return 0;
    }

    private static int cli(List<String> words) {
        PrintStream discarded = new PrintStream(OutputStream.nullOutputStream());
        return Cli.run(
                words.toArray(String[]::new), InputStream.nullInputStream(), discarded, discarded, BackupJobs::open);
    }
}
