package io.nexusd.cli.command;

import io.nexusd.cli.client.NodeNames;
import io.nexusd.cli.render.AnsiStyle;
import io.nexusd.cli.render.PayloadText;
import io.nexusd.cli.render.Text;
import io.nexusd.proto.admin.WatchEvent;
import io.nexusd.proto.admin.WatchRequest;
import io.nexusd.proto.admin.WatchedMessage;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows every message that the node accepts from an application or a peer. */
@Command(
        name = "MONITOR",
        aliases = "MON",
        description = "Shows every message that passes through the node. Ctrl-C ends it.")
final class Monitor extends Subcommand {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneOffset.UTC);
    /** Payloads are truncated to this size, except with --json. */
    private static final int SHOWN_PAYLOAD_BYTES = 4096;

    private static final int SHOWN_ID_CHARACTERS = 8;

    @Parameters(arity = "0..*", paramLabel = "filter", description = "Only messages on matching topics.")
    private List<String> filters = List.of();

    @Option(names = "--topics", paramLabel = "filter", description = "A filter, given as an option; can be repeated.")
    private List<String> topics = List.of();

    @Mixin
    private StopConditions stop;

    @Option(names = "--ready", description = "Print 'ready' to standard error once messages are being received.")
    private boolean ready;

    private boolean started;
    private NodeNames names;

    @Override
    void run() {
        stop.begin();
        started = false;
        hintAt(filters);
        hintAt(topics);
        WatchRequest request = WatchRequest.newBuilder()
                .addAllFilters(filters)
                .addAllFilters(topics)
                .setMaxPayloadBytes(output().isJson() ? 0 : SHOWN_PAYLOAD_BYTES)
                .build();
        names = new NodeNames(daemon());
        stop.check(new WatchStream(context(), this::show).run(request, stop.timeoutMs()));
    }

    private boolean show(WatchEvent event) {
        if (event.getMissed() > 0) {
            output().note("missed " + Text.count(event.getMissed(), "message") + ": this monitor is too slow");
        }
        if (!event.hasMessage()) {
            if (!started && ready) {
                output().note("ready");
            }
            started = true;
            return false;
        }
        WatchedMessage message = event.getMessage();
        if (output().isJson()) {
            output().object(object(message));
        } else {
            output().line(line(message));
        }
        return stop.countMessage();
    }

    private String line(WatchedMessage message) {
        String from = message.getFromPeer() ? "from " + Text.safe(source(message)) : "published here";
        String to = message.getFromPeer()
                ? Text.count(message.getSubscriptions(), "subscription")
                : Text.count(message.getSubscriptions(), "subscription") + ", "
                        + Text.count(message.getPeers(), "peer");
        return output().styled(AnsiStyle.FAINT, TIME.format(Instant.ofEpochMilli(message.getTimestampMs())))
                + "  " + from + " → " + to + "  "
                + output().styled(AnsiStyle.HEADER, Text.safe(message.getTopic())) + "  "
                + PayloadText.text(message.getPayload())
                + (message.getPayloadBytes() > message.getPayload().size()
                        ? "… (" + Text.count(message.getPayloadBytes(), "byte") + ")"
                        : "")
                + (message.getRetain() ? "  (retained)" : "");
    }

    private String source(WatchedMessage message) {
        String id = message.getSourceNodeId();
        return names.of(id).orElseGet(() -> id.substring(0, Math.min(SHOWN_ID_CHARACTERS, id.length())));
    }

    private JsonObject object(WatchedMessage message) {
        JsonObject headers = new JsonObject();
        message.getHeadersMap().forEach(headers::put);
        JsonObject object = PayloadText.put(new JsonObject(), message.getPayload())
                .put("id", message.getMessageId())
                .put("topic", message.getTopic())
                .put("content_type", message.getContentType())
                .put("timestamp_ms", message.getTimestampMs())
                .put("source", message.getSourceNodeId())
                .put("from_peer", message.getFromPeer())
                .put("subscriptions", message.getSubscriptions())
                .put("peers", message.getPeers())
                .put("retain", message.getRetain())
                .put("ttl_ms", message.getTtlMs())
                .put("headers", headers);
        names.of(message.getSourceNodeId()).ifPresent(name -> object.put("source_name", name));
        return object;
    }
}
