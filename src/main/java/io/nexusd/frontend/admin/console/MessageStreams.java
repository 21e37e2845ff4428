package io.nexusd.frontend.admin.console;

import io.nexusd.bus.Tap.TappedMessage;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.MessageWatch;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.frontend.admin.operation.ApiRequest;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.frontend.admin.operation.Operations.Joined;
import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.views.WatchAnswer;
import io.nexusd.proto.views.WatchQuestion;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * The event streams with the messages that this node or other nodes route. Each collects messages and sends them together, as many as a person can look at;
 * further ones are counted.
 */
final class MessageStreams {
    static final int MAX_STREAMS = 16;
    private static final long SEND_MS = 250;
    private static final long ROUND_MS = 1000;
    static final int MAX_MESSAGES = 125;
    /** The size of the collected messages, at which no more are taken until they are sent. */
    private static final int MAX_BYTES = 256 * 1024;

    private static final int MAX_PAYLOAD_BYTES = 64 * 1024;
    private static final int DEFAULT_PAYLOAD_BYTES = 4 * 1024;
    private static final long KEEP_ALIVE_MS = 15_000;

    private final Ticker sending;
    private final MessageWatch messages;
    private final List<Viewer> viewers = new ArrayList<>();

    private final Inspector inspector;
    private final Function<WatchQuestion, Future<Joined<WatchAnswer>>> survey;
    private final Set<Rounds> remote = new HashSet<>();

    MessageStreams(Inspector inspector, Operations operations, MessageWatch messages) {
        this.inspector = inspector;
        survey = operations.addSurvey(
                "Watch",
                WatchQuestion.getDefaultInstance(),
                WatchAnswer.getDefaultInstance(),
                new RemoteWatches(inspector, messages)::part);
        this.sending = new Ticker(
                inspector.vertx(),
                SEND_MS,
                () -> !viewers.isEmpty(),
                () -> List.copyOf(viewers).forEach(Viewer::send));
        this.messages = messages;
    }

    /** Begins a stream, whose caller may watch the filters. */
    void open(ApiRequest request, EventStream stream) {
        int maxPayloadBytes = request.number("max_payload_bytes", 0, MAX_PAYLOAD_BYTES, DEFAULT_PAYLOAD_BYTES);
        if (viewers.size() + remote.size() >= MAX_STREAMS) {
            throw new ApiException(
                    503,
                    MAX_STREAMS + " streams of /messages are open, the maximum; close a console, or try again later");
        }
        List<String> filters = request.all("filter");
        JsonObject opening =
                new JsonObject().put("filters", new JsonArray(filters)).put("max_payload_bytes", maxPayloadBytes);
        String node = request.text("node", "");
        if (!node.isEmpty()) {
            MessageWatch.check(filters);
            Rounds rounds = new Rounds(stream, node, filters, maxPayloadBytes);
            remote.add(rounds);
            stream.onClosed(() -> remote.remove(rounds));
            stream.send("open", opening);
            rounds.next();
            return;
        }
        Viewer viewer = new Viewer(stream, maxPayloadBytes);
        viewer.watch = messages.open(filters, viewer);
        viewers.add(viewer);
        stream.onClosed(() -> {
            viewers.remove(viewer);
            viewer.watch.close();
        });
        stream.send("open", opening);
        sending.start();
    }

    /** A stream with the messages of the chosen nodes. The name of a node is looked up for each round, so the stream outlasts its restart. */
    private final class Rounds {
        private final EventStream stream;
        private final String node;
        private final WatchQuestion.Builder question;
        private final MeshFeed feed;

        Rounds(EventStream stream, String node, List<String> filters, int maxPayloadBytes) {
            this.stream = stream;
            this.node = node;
            question = WatchQuestion.newBuilder()
                    .setWatch(ThreadLocalRandom.current().nextLong())
                    .addAllFilters(filters)
                    .setMaxPayloadBytes(maxPayloadBytes);
            feed = new MeshFeed(topic -> MessageWatch.matches(filters, topic));
        }

        void next() {
            if (remote.contains(this)) {
                Future<?> round = stream.isWritable() ? fetch().onSuccess(this::send) : Future.succeededFuture();
                round.onComplete(done -> inspector.vertx().setTimer(ROUND_MS, timer -> next()));
            }
        }

        private Future<JsonObject> fetch() {
            return NodeChoice.of(inspector.bus(), node)
                    .compose(choice -> survey.apply(question.setOf(choice.question())
                                    .setRound(question.getRound() + 1)
                                    .build())
                            .map(all -> feed.next(all.response(), choice.among(all.silentNodes()))))
                    .otherwise(e -> feed.next(WatchAnswer.getDefaultInstance(), List.of(node)));
        }

        private void send(JsonObject event) {
            if (remote.contains(this)) {
                stream.send("messages", event);
            }
        }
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
