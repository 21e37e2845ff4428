package io.nexusd.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.Screen;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Ctrl-C while a publish waits for a daemon that does not answer. */
class PublishTest {
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final PrintStream err = new PrintStream(errors, true, StandardCharsets.UTF_8);
    private final CommandContext context = new CommandContext(
            InputStream.nullInputStream(),
            new Output(OutputStream.nullOutputStream(), err, new Screen(() -> 80, false), false));
    private final CommandLine commands = Commands.parser(context);

    @AfterEach
    void close() {
        context.close();
    }

    @Test
    void shouldFailIfItIsInterruptedBeforeAnyConfirmation() throws Exception {
        try (ServerSocket silent = listen()) {
            assertThat(publishAndInterrupt(silent)).isEqualTo(CliException.FAILED);
            assertThat(errors.toString(StandardCharsets.UTF_8)).contains("before a message was confirmed");
        }
    }

    @Test
    void shouldAskTheDaemonAgainInTheNextCommandOfAPrompt() throws Exception {
        try (ServerSocket silent = listen()) {
            publishAndInterrupt(silent);

            assertThat(publish(silent, 200)).isIn(CliException.TIMED_OUT, CliException.UNREACHABLE);
        }
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket silent = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"));
        silent.setSoTimeout(60_000);
        return silent;
    }

    private int publish(ServerSocket daemon, int timeoutMs) {
        String line = "-h 127.0.0.1 -p " + daemon.getLocalPort() + " --timeout " + timeoutMs + " PUBLISH a b";
        return commands.execute(line.split(" "));
    }

    private int publishAndInterrupt(ServerSocket daemon) throws Exception {
        FutureTask<Integer> exitCode = new FutureTask<>(() -> publish(daemon, 60_000));
        new Thread(exitCode).start();
        try (Socket _ = daemon.accept()) {
            context.interrupt();
            return exitCode.get(1, TimeUnit.MINUTES);
        }
    }
}
