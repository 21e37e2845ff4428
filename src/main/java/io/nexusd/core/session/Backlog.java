package io.nexusd.core.session;

import io.nexusd.bus.Interests.Numbered;
import io.nexusd.bus.Interests.TopicReplay;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.model.Envelope;
import io.nexusd.telemetry.Meters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The events that precede the live messages of a stream: retained and replayed messages. It refers to messages that the router holds.
 * Counts the outcome of each message. Not thread-safe.
 */
final class Backlog {
    /** The approximate size of a ReplayComplete event on a stream. */
    private static final int REPLAY_END_BYTES = 64;

    /** The replay of a topic. Its messages are counted as they are written. */
    private static final class Replay {
        final String topic;
        final long latestSequence;
        int replayed;

        Replay(String topic, long latestSequence) {
            this.topic = topic;
            this.latestSequence = latestSequence;
        }
    }

    /**
     * A message, or the end of a replay.
     *
     * @param envelope null for the end of a replay
     * @param replay null for a message that is not replayed
     */
    private record Item(Envelope envelope, long sequence, Kind kind, Replay replay) {
        boolean isEnd() {
            return envelope == null;
        }
    }

    private final Deque<Item> items = new ArrayDeque<>();
    private final Meters meters;
    private final boolean isAcknowledged;
    private int messages;
    private String lastMessageId = "";

    /**
     * An empty backlog.
     *
     * @param isAcknowledged whether messages count as delivered only once the application has acknowledged them, and not here
     */
    Backlog(Meters meters, boolean isAcknowledged) {
        this.meters = meters;
        this.isAcknowledged = isAcknowledged;
    }

    /** Adds the retained messages of a new stream. */
    void addRetained(List<Envelope> retained) {
        retained.forEach(envelope -> add(envelope, Kind.RETAINED));
    }

    /** Adds a message that is not replayed. */
    void add(Envelope envelope, Kind kind) {
        add(envelope, kind, 0);
    }

    /** As {@link #add(Envelope, Kind)}, with the number that the sink finds as its {@link QueuedMessage#sequence}. */
    void add(Envelope envelope, Kind kind, long sequence) {
        meters.targets(1);
        messages++;
        items.add(new Item(envelope, sequence, kind, null));
    }

    /** Adds the replay of a topic. Its messages were counted as targets before. */
    void addReplay(TopicReplay found) {
        Replay replay = new Replay(found.topic(), found.lastSequence());
        for (Numbered numbered : found.messages()) {
            messages++;
            items.add(new Item(numbered.envelope(), numbered.sequence(), Kind.REPLAYED, replay));
        }
        items.add(new Item(null, 0, Kind.REPLAYED, replay));
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    /** The number of waiting messages. */
    int size() {
        return messages;
    }

    /** Removes and returns events of approximately the given size; empty if only expired messages were left. */
    List<SubscriberEvent> next(int maxBytes, long nowNs) {
        return next(maxBytes, Integer.MAX_VALUE, nowNs);
    }

    /** As {@link #next(int, long)}, with a limit on the number of messages. */
    List<SubscriberEvent> next(int maxBytes, int maxMessages, long nowNs) {
        List<SubscriberEvent> events = new ArrayList<>();
        int bytes = 0;
        int replayed = 0;
        int retained = 0;
        while (!items.isEmpty() && bytes < maxBytes) {
            if (!items.peek().isEnd() && replayed + retained == maxMessages) {
                break;
            }
            Item item = items.poll();
            Replay replay = item.replay();
            if (item.isEnd()) {
                events.add(new Notice.ReplayComplete(replay.topic, replay.replayed, replay.latestSequence));
                bytes += REPLAY_END_BYTES;
                continue;
            }
            messages--;
            if (item.envelope().expiredAt(nowNs)) {
                meters.dropped(Meters.Dropped.EXPIRED, item.envelope().topic(), 1);
                continue;
            }
            QueuedMessage message = new QueuedMessage(item.envelope(), item.sequence(), item.kind(), false, nowNs);
            lastMessageId = item.envelope().messageId();
            events.add(message);
            bytes += message.bytes();
            if (replay != null) {
                replay.replayed++;
                replayed++;
            } else {
                retained++;
            }
        }
        if (!isAcknowledged) {
            meters.delivered(Meters.Delivered.REPLAY, replayed);
            meters.delivered(Meters.Delivered.RETAINED, retained);
        }
        return events;
    }

    /** The id of the last message that {@link #next} returned, empty before the first. */
    String lastMessageId() {
        return lastMessageId;
    }

    /** Empties the backlog: messages that were to be replayed count as missed again, the others as dropped for the reason. */
    void moveTo(MissedMessages missed, Meters.Dropped reason) {
        items.removeIf(item -> {
            boolean isReplayed = !item.isEnd() && item.replay() != null;
            if (isReplayed) {
                missed.note(item.envelope(), item.sequence());
            }
            return isReplayed;
        });
        drop(reason);
    }

    /** Empties the backlog, and counts its messages as dropped for the reason. */
    void drop(Meters.Dropped reason) {
        for (Item item : items) {
            if (!item.isEnd()) {
                meters.dropped(reason, item.envelope().topic(), 1);
            }
        }
        items.clear();
        messages = 0;
    }
}
