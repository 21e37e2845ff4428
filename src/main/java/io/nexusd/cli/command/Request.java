package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.PayloadText;
import io.nexusd.cli.render.Text;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdException;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.ResponderFailedException;
import io.nexusd.codec.Amounts;
import io.nexusd.model.Topic;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes a request and shows the reply. */
@Command(name = "REQUEST", aliases = "REQ", description = "Publishes a request and prints the first reply.")
final class Request extends Subcommand {
    static final String DEFAULT_REPLY_TOPIC = "replies";

    /** The refusal of a daemon of any version names the principal, which a client cannot tell from its token. */
    private static final Pattern DENIED_INBOX = Pattern.compile("'([^/+#$]+)' may not subscribe to ");

    @Parameters(index = "0", paramLabel = "topic", description = "The topic, without wildcards.")
    private String topic;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "payload",
            description = "The payload; several words are joined by spaces.")
    private List<String> payload;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Amounts.Millis.class,
            defaultValue = "5000",
            description = "Maximum time until the reply: " + Amounts.TIME + " Default: ${DEFAULT-VALUE}.")
    private long timeoutMs;

    @Option(names = "--raw", description = "Write the unmodified payload only.")
    private boolean raw;

    @Option(
            names = "--reply-topic",
            paramLabel = "TOPIC",
            defaultValue = DEFAULT_REPLY_TOPIC,
            description = "The topic below which the reply comes. Default: ${DEFAULT-VALUE}.")
    private String replyTopic;

    @Override
    void run() {
        atLeast("--timeout", timeoutMs, 1);
        Topic.problemWithTopic(replyTopic).ifPresent(problem -> {
            throw new CliException(CliException.USAGE, "--reply-topic: " + problem);
        });
        try {
            request(replyTopic);
        } catch (CliException e) {
            Matcher denied = DENIED_INBOX.matcher(e.getMessage());
            if (e.exitCode() != CliException.DENIED || !denied.find()) {
                throw e;
            }
            // Access rules usually give each principal a level of its own for replies.
            request(replyTopic + "/" + denied.group(1));
        }
    }

    private void request(String parentOfInbox) {
        context().replyTopic(parentOfInbox);
        Message request = Message.of(topic, String.join(" ", payload).getBytes(StandardCharsets.UTF_8));
        Duration limit = Duration.ofMillis(timeoutMs);
        try {
            // The client ends the wait; without its answer, the limit of the context applies to the rest.
            show(context()
                    .await(
                            messages -> messages.requestAsync(request, limit),
                            timeoutMs + context().timeoutMs()));
        } catch (CliException e) {
            throw e.getCause() instanceof NexusdException failure ? explained(failure, e) : e;
        }
    }

    private CliException explained(NexusdException failure, CliException other) {
        if (failure instanceof ResponderFailedException responder) {
            return new CliException(CliException.REJECTED, "the request has failed: " + Text.safe(responder.error()));
        }
        return switch (failure.reason()) {
            case NO_RESPONDERS ->
                new CliException(
                        CliException.REJECTED, "nobody receives requests on '" + Text.safe(topic) + "' at present");
            case NO_REPLY ->
                new CliException(
                        CliException.TIMED_OUT, "no reply on '" + Text.safe(topic) + "' within " + timeoutMs + " ms");
            default -> other;
        };
    }

    private void show(ReceivedMessage reply) {
        if (raw) {
            output().raw(reply.payload());
        } else if (output().isJson()) {
            output().object(PayloadText.put(new JsonObject(), reply.payload())
                    .put("id", reply.id())
                    .put("content_type", reply.contentType()));
        } else {
            output().line(PayloadText.text(reply.payload()));
        }
    }
}
