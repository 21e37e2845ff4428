package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Tap;
import io.nexusd.bus.Tap.TappedMessage;
import io.nexusd.bus.Tap.TappedMessages;
import io.nexusd.model.Envelope;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.PresentValues;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.TopicTraffic;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The message tap: copies of all routed messages while a client watches them, and counts by topic while a client requests them. While both
 * are off, a message costs one comparison. Unanswered bursts and the messages behind them are bounded; the rest is only counted. Lives on the event
 * loop of the router.
 */
final class MessageTap {
    /** Maximum number of unanswered bursts of a frontend. Each has at most the 4 MiB that a publish call may have unanswered. */
    private static final int MAX_BURSTS_IN_FLIGHT = 4;

    /** Limits what waits behind them. A few publishers can cause more bursts in one turn of the event loop. */
    private static final int MAX_WAITING_BYTES = 256 * 1024;

    /** Maximum number of topics that are counted separately. */
    private static final int MAX_TOPICS = 2000;

    /** Counting stops when no request has come for this time. */
    private static final long COUNT_FOR_MS = 10_000;

    private final Vertx vertx;
    private final Bus bus;
    private final List<TappedMessage> unsent = new ArrayList<>();
    private Map<String, TopicTraffic.Builder> byTopic;
    private TopicTraffic.Builder others;
    /** The frontends whose clients watch messages. */
    private final Map<Tap.Frontend, Watcher> watchers = new EnumMap<>(Tap.Frontend.class);

    private boolean on;
    private long countTimer;

    private static final class Watcher {
        private final List<TappedMessage> waiting = new ArrayList<>();
        private long waitingBytes;
        private int burstsInFlight;
        private long missed;

        void hold(TappedMessage message) {
            if (waitingBytes < MAX_WAITING_BYTES) {
                waiting.add(message);
                waitingBytes += message.envelope().memoryBytes();
            } else {
                missed++;
            }
        }
    }

    MessageTap(Vertx vertx, Bus bus) {
        this.vertx = vertx;
        this.bus = bus;
        bus.on(Tap.SWITCHED, switched -> {
            flush();
            if (switched.on()) {
                watchers.put(switched.frontend(), new Watcher());
            } else {
                watchers.remove(switched.frontend());
            }
            on = !watchers.isEmpty() || byTopic != null;
        });
    }

    /** Taps a routed message. */
    void record(Envelope envelope, boolean fromPeer, int subscriptions, int peers) {
        if (!on) {
            return;
        }
        if (!watchers.isEmpty()) {
            unsent.add(new TappedMessage(envelope, fromPeer, subscriptions, peers));
        }
        if (byTopic != null) {
            TopicTraffic.Builder counts = byTopic.size() < MAX_TOPICS
                    ? byTopic.computeIfAbsent(envelope.topic(), topic -> TopicTraffic.newBuilder())
                    : byTopic.getOrDefault(envelope.topic(), others);
            counts.setPublished(counts.getPublished() + (fromPeer ? 0 : 1))
                    .setFromPeers(counts.getFromPeers() + (fromPeer ? 1 : 0))
                    .setBytes(counts.getBytes() + envelope.payload().size())
                    .setPresent(envelope.retain() && PresentValues.isMarked(envelope.messageId()));
        }
    }

    /** Sends the messages since the last call. */
    void flush() {
        if (unsent.isEmpty()) {
            return;
        }
        List<TappedMessage> messages = List.copyOf(unsent);
        unsent.clear();
        watchers.forEach((frontend, watcher) -> {
            if (watcher.burstsInFlight >= MAX_BURSTS_IN_FLIGHT) {
                messages.forEach(watcher::hold);
            } else {
                send(frontend, watcher, messages);
            }
        });
    }

    private void send(Tap.Frontend frontend, Watcher watcher, List<TappedMessage> messages) {
        watcher.burstsInFlight++;
        TappedMessages burst = new TappedMessages(messages, watcher.missed);
        watcher.missed = 0;
        Future<Void> shown = frontend == Tap.Frontend.CONSOLE
                ? bus.request(Tap.TAPPED_FOR_CONSOLE, burst)
                : bus.request(Tap.TAPPED, burst);
        shown.onComplete(reply -> {
            watcher.burstsInFlight--;
            if (!watcher.waiting.isEmpty()) {
                List<TappedMessage> held = List.copyOf(watcher.waiting);
                watcher.waiting.clear();
                watcher.waitingBytes = 0;
                send(frontend, watcher, held);
            }
        });
    }

    /** The counts by topic. The first request starts the counting. */
    GetTrafficResponse traffic() {
        if (byTopic == null) {
            byTopic = new HashMap<>();
            others = TopicTraffic.newBuilder();
            on = true;
        } else {
            vertx.cancelTimer(countTimer);
        }
        countTimer = vertx.setTimer(COUNT_FOR_MS, timer -> {
            byTopic = null;
            on = !watchers.isEmpty();
        });
        GetTrafficResponse.Builder traffic = GetTrafficResponse.newBuilder().setOthers(others);
        byTopic.forEach((topic, counts) -> traffic.addTopics(counts.setTopic(topic)));
        return traffic.setAtMonoMs(MonotonicClock.nowMs()).build();
    }
}
