package io.nexusd.launch;

import io.nexusd.demo.DemoNode;
import io.nexusd.demo.DemoTools;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Gives the demo a daemon that it can kill, and the command line client. */
final class DemoProcesses implements DemoTools {
    static final String COMMAND = "demo-node";

    @Override
    public Process spawn(List<String> flags) throws IOException {
        return program(COMMAND, flags)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    @Override
    public Process cli(List<String> arguments) throws IOException {
        ProcessBuilder client = program("cli", arguments).redirectErrorStream(true);
        // The credentials of the user are for other daemons, so the profile is looked for where there is none.
        client.environment().keySet().removeIf(name -> name.startsWith("NEXUSD_"));
        client.environment().put("XDG_CONFIG_HOME", System.getProperty("java.home"));
        return client.start();
    }

    private static ProcessBuilder program(String name, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:CompileThresholdScaling=4",
                "-XX:-UsePerfData",
                "-jar",
                System.getProperty("java.class.path"),
                name));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Runs the daemon of {@link #spawn} until standard input ends, as it does when the demo ends in any way. */
    static int serve(String[] flags) {
        DemoCommand.logFrom("ERROR");
        try {
            DemoNode node = DemoCommand.start(flags)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            System.out.println(node.appPort());
            System.out.flush();
            System.in.transferTo(OutputStream.nullOutputStream());
            return 0;
        } catch (IOException | CompletionException e) {
            System.err.println("nexusd demo: " + e.getMessage());
            return Main.FAILED;
        }
    }
}
