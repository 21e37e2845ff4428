package io.nexusd.frontend.admin.console;

import io.nexusd.bus.Tap.TappedMessage;
import io.nexusd.frontend.admin.inspect.MessageWatch;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.frontend.admin.operation.ApiRequest;
import io.nexusd.model.MonotonicClock;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/**
 * The event streams with the messages that this node routes. Each collects messages and sends them together, as many as a person can look at;
 * further ones are counted.
 */
final class MessageStreams {
    static final int MAX_STREAMS = 16;
    private static final long SEND_MS = 250;
    private static final int MAX_MESSAGES = 125;
    /** The size of the collected messages, at which no more are taken until they are sent. */
    private static final int MAX_BYTES = 256 * 1024;

    private static final int MAX_PAYLOAD_BYTES = 64 * 1024;
    private static final int DEFAULT_PAYLOAD_BYTES = 4 * 1024;
    private static final long KEEP_ALIVE_MS = 15_000;

    private final Ticker sending;
    private final MessageWatch messages;
    private final List<Viewer> viewers = new ArrayList<>();

    MessageStreams(Vertx vertx, MessageWatch messages) {
        this.sending = new Ticker(
                vertx,
                SEND_MS,
                () -> !viewers.isEmpty(),
                () -> List.copyOf(viewers).forEach(Viewer::send));
        this.messages = messages;
    }

    /** Begins a stream, whose caller may watch the filters. */
    void open(ApiRequest request, EventStream stream) {
        int maxPayloadBytes = request.number("max_payload_bytes", 0, MAX_PAYLOAD_BYTES, DEFAULT_PAYLOAD_BYTES);
        if (viewers.size() >= MAX_STREAMS) {
            throw new ApiException(
                    503,
                    MAX_STREAMS + " streams of /messages are open, the maximum; close a console, or try again later");
        }
        List<String> filters = request.all("filter");
        Viewer viewer = new Viewer(stream, maxPayloadBytes);
        viewer.watch = messages.open(filters, viewer);
        viewers.add(viewer);
        stream.onClosed(() -> {
            viewers.remove(viewer);
            viewer.watch.close();
        });
        stream.send(
                "open",
                new JsonObject().put("filters", new JsonArray(filters)).put("max_payload_bytes", maxPayloadBytes));
        sending.start();
    }

    /** A stream with the messages since the last event. */
    private static final class Viewer implements MessageWatch.Viewer {
        private final EventStream stream;
        private final int maxPayloadBytes;
        private MessageWatch.Watch watch;
        private JsonArray collected = new JsonArray();
        private int collectedBytes;
        private long missed;
        private long sentMs = MonotonicClock.nowMs();

        Viewer(EventStream stream, int maxPayloadBytes) {
            this.stream = stream;
            this.maxPayloadBytes = maxPayloadBytes;
        }

        @Override
        public boolean isWritable() {
            return collected.size() < MAX_MESSAGES && collectedBytes < MAX_BYTES;
        }

        @Override
        public void write(TappedMessage message, long missedBefore) {
            missed += missedBefore;
            collected.add(JsonRenderer.render("LiveMessage", MessageWatch.view(message, maxPayloadBytes)));
            collectedBytes += message.envelope().memoryBytes()
                    - message.envelope().payload().size()
                    + Math.min(message.envelope().payload().size(), maxPayloadBytes);
        }

        @Override
        public void writeMissed(long missedBefore) {
            missed += missedBefore;
        }

        @Override
        public void flush() {
            // The messages are sent by the timer.
        }

        void send() {
            if (!stream.isWritable()) {
                return;
            }
            JsonArray sent = collected;
            collected = new JsonArray();
            collectedBytes = 0;
            watch.onWritable();
            long nowMs = MonotonicClock.nowMs();
            if (!sent.isEmpty() || missed > 0) {
                stream.send("messages", new JsonObject().put("missed", missed).put("messages", sent));
                missed = 0;
                sentMs = nowMs;
            } else if (nowMs - sentMs >= KEEP_ALIVE_MS) {
                stream.keepAlive();
                sentMs = nowMs;
            }
        }
    }
}
