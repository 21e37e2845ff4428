package io.nexusd.launch;

import io.nexusd.cli.shell.Cli;
import io.nexusd.demo.DemoNode;
import io.nexusd.demo.DemoTools;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Gives the demo a daemon that it can kill, and the command line client. */
final class DemoProcesses implements DemoTools {
    static final String COMMAND = "demo-node";

    @Override
    public Process spawn(List<String> flags) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-jar",
                System.getProperty("java.class.path"),
                COMMAND));
        command.addAll(flags);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    @Override
    public int cli(List<String> arguments, PrintStream output) {
        return Cli.run(arguments.toArray(String[]::new), InputStream.nullInputStream(), output, output);
    }

    /** Runs the daemon of {@link #spawn} until standard input ends, as it does when the demo ends in any way. */
    static int serve(String[] flags) {
        DemoCommand.logOnlyWarnings();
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
