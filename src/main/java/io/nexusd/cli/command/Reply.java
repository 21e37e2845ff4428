package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Text;
import io.nexusd.client.Message;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscription;
import io.nexusd.client.SubscriptionEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Answers requests with the output of a program. */
@Command(
        name = "REPLY",
        description =
                "Answers requests: runs a program for each, with the payload as its input, and replies with its output.")
final class Reply extends Subcommand implements MessageStream.Receiver {
    private static final Duration AWAIT_INTEREST = Duration.ofSeconds(5);
    /** Below the limit of a message by the headers. */
    private static final int MAX_OUTPUT_BYTES = 4 * 1024 * 1024 - 64 * 1024;

    @Parameters(index = "0", paramLabel = "filter", description = "The topics of the requests.")
    private String filter;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "command",
            description = "The program and its arguments, after --. The variable NEXUSD_TOPIC has the topic.")
    private List<String> command;

    @Option(
            names = "--group",
            paramLabel = "G",
            defaultValue = "",
            description = "Group with whose members the requests are shared.")
    private String group;

    @Mixin
    private StopConditions stop;

    @Override
    void run() {
        stop.begin();
        hintAt(List.of(filter));
        io.nexusd.client.Subscribe requests =
                io.nexusd.client.Subscribe.to(filter).group(group).awaitInterest(AWAIT_INTEREST);
        stop.check(new MessageStream(context(), this).run(context().messages(), requests, stop.timeoutMs()));
    }

    @Override
    public void onBegin(Subscription subscription) {
        output().note("ready " + subscription.id());
    }

    @Override
    public void onLosses(SubscriptionEvent.Dropped losses) {
        // The requesters get no reply.
    }

    @Override
    public boolean onMessage(ReceivedMessage request) {
        if (!request.isRequest()) {
            return false;
        }
        Message reply;
        try {
            reply = request.reply(execute(request));
        } catch (IOException e) {
            output().note("request on '" + Text.safe(request.topic()) + "' has failed: " + e.getMessage());
            reply = request.reply(new byte[0]).header(ReceivedMessage.REPLY_ERROR, e.getMessage());
        }
        try {
            context().publish(reply, context().timeoutMs());
        } catch (CliException e) {
            // The requester chooses the topic of the reply, so a refused one concerns this request only.
            if (e.exitCode() == CliException.UNREACHABLE) {
                throw e;
            }
            output().note("the reply was refused: " + e.getMessage());
        }
        return stop.countMessage();
    }

    private byte[] execute(ReceivedMessage request) throws IOException {
        ProcessBuilder program = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        program.environment().put("NEXUSD_TOPIC", request.topic());
        Process process = program.start();
        Thread writer = new Thread(() -> write(request, process), "request");
        writer.setDaemon(true);
        writer.start();
        try {
            byte[] answer = process.getInputStream().readNBytes(MAX_OUTPUT_BYTES + 1);
            if (answer.length > MAX_OUTPUT_BYTES) {
                throw new IOException("the program has written more than " + MAX_OUTPUT_BYTES + " bytes");
            }
            int exitCode = process.waitFor();
            if (exitCode != 0) {
                throw new IOException("the program ended with exit code " + exitCode);
            }
            return answer;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroy();
        }
    }

    private static void write(ReceivedMessage request, Process process) {
        try (OutputStream input = process.getOutputStream()) {
            input.write(request.payload());
        } catch (IOException e) {
            // The program does not read its input to the end.
        }
    }
}
