package io.nexusd.frontend.admin.console;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Tap.TappedMessage;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.MessageWatch;
import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.admin.WatchedMessage;
import io.nexusd.proto.views.WatchAnswer;
import io.nexusd.proto.views.WatchQuestion;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the messages of this node for the consoles of all nodes, which fetch them in rounds. A watch ends when its console has stopped
 * asking. Runs on the event loop of the admin port.
 */
final class RemoteWatches {
    /** A round takes five seconds if a node hangs. */
    private static final long LINGER_MS = 15_000;

    private final Inspector inspector;
    private final MessageWatch messages;
    private final Map<Long, Collector> watches = new HashMap<>();
    private final Ticker expiry;

    RemoteWatches(Inspector inspector, MessageWatch messages) {
        this.inspector = inspector;
        this.messages = messages;
        expiry = new Ticker(inspector.vertx(), LINGER_MS / 3, () -> !watches.isEmpty(), this::expire);
    }

    /** Returns the part of this node in a round. Fails if this node has too many watches. */
    Future<WatchAnswer> part(WatchQuestion question) {
        return inspector
                .status()
                .map(self -> NodeChoice.includes(question.getOf(), self)
                        ? collectorOf(question).answer(question.getRound(), self)
                        : WatchAnswer.getDefaultInstance());
    }

    private Collector collectorOf(WatchQuestion question) {
        Collector collector = watches.get(question.getWatch());
        if (collector == null) {
            if (watches.size() >= MessageStreams.MAX_STREAMS) {
                throw new IllegalStateException(MessageStreams.MAX_STREAMS + " consoles watch this node, the maximum");
            }
            collector = new Collector(question);
            collector.watch = messages.open(question.getFiltersList(), collector);
            watches.put(question.getWatch(), collector);
            expiry.start();
        }
        return collector;
    }

    private void expire() {
        long nowMs = MonotonicClock.nowMs();
        watches.values().removeIf(collector -> {
            boolean isOver = nowMs - collector.askedMs > LINGER_MS;
            if (isOver) {
                collector.watch.close();
            }
            return isOver;
        });
    }

    /** The messages of one watch since its last round. Those that do not fit are only counted. */
    private static final class Collector implements MessageWatch.Viewer {
        private final boolean isForAllNodes;
        private final int maxBytes;
        private final int maxPayloadBytes;
        private final List<WatchedMessage> collected = new ArrayList<>();
        private MessageWatch.Watch watch;
        private int collectedBytes;
        private long total;
        private long askedMs;
        private long round = -1;
        private WatchAnswer lastAnswer = WatchAnswer.getDefaultInstance();

        Collector(WatchQuestion question) {
            isForAllNodes = question.getOf().getNode().isEmpty();
            maxBytes = Math.min(question.getOf().getMaxBytes(), NodeChoice.MAX_BYTES);
            maxPayloadBytes = Math.max(0, Math.min(question.getMaxPayloadBytes(), maxBytes / 2));
        }

        WatchAnswer answer(long asked, GetInfoResponse self) {
            askedMs = MonotonicClock.nowMs();
            if (asked > round) {
                round = asked;
                lastAnswer = WatchAnswer.newBuilder()
                        .addNodes(WatchAnswer.Node.newBuilder()
                                .setId(self.getInstanceUuid())
                                .setName(self.getName())
                                .addAllMessages(collected)
                                .setTotal(total))
                        .build();
                collected.clear();
                collectedBytes = 0;
            }
            return lastAnswer;
        }

        /** Always true, because only {@link #write} knows whether a message counts. */
        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void write(TappedMessage message, long missed) {
            total += missed;
            if (isForAllNodes && message.fromPeer()) {
                return;
            }
            total++;
            if (collected.size() < MessageStreams.MAX_MESSAGES && collectedBytes < maxBytes) {
                WatchedMessage view = MessageWatch.view(message, maxPayloadBytes);
                if (view.getSerializedSize() <= maxBytes) {
                    // The view would keep the whole payload in memory.
                    collected.add(view.toBuilder()
                            .setPayload(ByteString.copyFrom(view.getPayload().asReadOnlyByteBuffer()))
                            .build());
                    collectedBytes += view.getSerializedSize();
                }
            }
        }

        @Override
        public void writeMissed(long missed) {
            total += missed;
        }

        @Override
        public void flush() {
            // The console fetches the messages.
        }
    }
}
