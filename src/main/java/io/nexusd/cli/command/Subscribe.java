package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.AnsiStyle;
import io.nexusd.cli.render.PayloadText;
import io.nexusd.cli.render.Text;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscription;
import io.nexusd.client.SubscriptionEvent;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Subscribes and shows the messages. */
@Command(name = "SUBSCRIBE", aliases = "SUB", description = "Shows messages as they arrive. Ctrl-C ends it.")
final class Subscribe extends Subcommand implements MessageStream.Receiver {
    /** How long {@code --ready} waits for other nodes that do not confirm the subscription. */
    private static final Duration AWAIT_INTEREST = Duration.ofSeconds(5);

    @Parameters(
            arity = "1..*",
            paramLabel = "filter",
            description = "Topic filters: + matches one level, a final # all further levels.")
    private List<String> filters;

    @Mixin
    private StopConditions stop;

    @Option(names = "--raw", description = "Write the unmodified payloads only.")
    private boolean raw;

    @Option(names = "--retained", description = "Start with the retained messages.")
    private boolean retained;

    @Option(
            names = "--group",
            paramLabel = "G",
            defaultValue = "",
            description = "Group with whose members the messages are shared.")
    private String group;

    @Option(
            names = "--durable",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Name under which a later command continues after the last shown message, on any node.")
    private String durable;

    @Option(
            names = "--ready",
            description =
                    "Print 'ready' and the subscription id to standard error once all nodes know the subscription.")
    private boolean ready;

    @Option(
            names = "--ack",
            description =
                    "Acknowledge each message after it was shown. Others are delivered again when the stream breaks.")
    private boolean acknowledges;

    @Override
    void run() {
        stop.begin();
        hintAt(filters);
        io.nexusd.client.Subscribe options =
                io.nexusd.client.Subscribe.to(filters.toArray(String[]::new)).group(group);
        if (retained) {
            options = options.withRetained();
        }
        if (acknowledges) {
            options = options.manual();
        }
        if (!durable.isEmpty()) {
            if (!group.isEmpty()) {
                throw new CliException(
                        CliException.USAGE, "--durable and --group exclude each other: a name has one holder");
            }
            // Output that nobody reads for a while must not cause repetitions.
            options = options.durable(durable).manual().inFlight(0, Duration.ZERO);
        }
        if (ready) {
            options = options.awaitInterest(AWAIT_INTEREST);
        }
        try {
            stop.check(new MessageStream(context(), this).run(context().resumingMessages(), options, stop.timeoutMs()));
        } finally {
            context().closeMessages();
        }
    }

    @Override
    public void onBegin(Subscription subscription) {
        if (ready) {
            Subscription.Informed nodes = subscription.informed();
            output().note("ready " + subscription.id()
                    + (nodes.members() == 0
                            ? ""
                            : " (known to " + nodes.informed() + " of " + nodes.members() + " other nodes)"));
        }
    }

    @Override
    public void onLosses(SubscriptionEvent.Dropped losses) {
        output().note("lost: " + losses.dropped() + " dropped, " + losses.expired() + " expired ("
                + Text.safe(losses.reason()) + ")");
    }

    @Override
    public boolean onMessage(ReceivedMessage message) {
        show(message, message.kind() == ReceivedMessage.Kind.RETAINED);
        if (acknowledges || !durable.isEmpty()) {
            output().flush();
            message.acknowledge();
        }
        return stop.countMessage();
    }

    private void show(ReceivedMessage message, boolean isRetained) {
        if (raw) {
            output().raw(message.payload());
        } else if (output().isJson()) {
            JsonObject headers = new JsonObject();
            message.headers().forEach(headers::put);
            output().object(PayloadText.put(new JsonObject(), message.payload())
                    .put("id", message.id())
                    .put("topic", message.topic())
                    .put("content_type", message.contentType())
                    .put("timestamp_ms", message.publishedAt().toEpochMilli())
                    .put("source", message.sourceNode())
                    .put("retained", isRetained)
                    .put("headers", headers));
        } else {
            output().line(output().styled(AnsiStyle.HEADER, Text.safe(message.topic())) + "  "
                    + PayloadText.text(message.payload())
                    + (isRetained ? output().styled(AnsiStyle.FAINT, "  (retained)") : ""));
        }
    }
}
