package io.nexusd.core.session.queue;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.Envelope;
import io.nexusd.telemetry.Meters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The events that precede the live messages of a stream: retained messages, and those that a session has brought along. Counts the outcome of each message. Not
 * thread-safe.
 */
public final class Backlog {

    private static final int RUN_BYTES = 128;
    private static final int REFERENCE_BYTES = 4;

    /** Consecutive messages of one kind, at least one. */
    private static final class Run {
        final Kind kind;

        /** A message that has left is replaced by null. */
        final Envelope[] messages;

        /** Whether the retained store has the same messages, so that they cost a reference each. */
        final boolean isShared;

        /** The {@link QueuedMessage#sequence} of all its messages. */
        final long commonSequence;

        int next;

        Run(Kind kind, List<Envelope> messages, boolean isShared, long commonSequence) {
            this.kind = kind;
            this.commonSequence = commonSequence;
            this.messages = messages.toArray(Envelope[]::new);
            this.isShared = isShared;
        }

        boolean hasNext() {
            return next < messages.length;
        }
    }

    private final Deque<Run> runs = new ArrayDeque<>(1);
    private final Meters meters;
    private final QueueMemory memory;
    private final boolean isAcknowledged;
    private Journal journal = Journal.NONE;
    private int messages;
    private long bytes;

    /**
     * An empty backlog.
     *
     * @param isAcknowledged whether messages count as delivered only once the application has acknowledged them, and not here
     */
    public Backlog(Meters meters, QueueMemory memory, boolean isAcknowledged) {
        this.memory = memory;
        this.meters = meters;
        this.isAcknowledged = isAcknowledged;
    }

    public void keepIn(Journal newJournal) {
        journal = newJournal;
    }

    /** Adds messages of the retained store. */
    public void addRetained(List<Envelope> retained) {
        addRetained(retained, 0);
    }

    /** As {@link #addRetained(List)}, with the number that the sink finds as their {@link QueuedMessage#sequence}. */
    public void addRetained(List<Envelope> retained, long sequence) {
        if (!retained.isEmpty()) {
            meters.targets(retained.size());
            add(new Run(Kind.RETAINED, retained, true, sequence));
        }
    }

    /** Adds one message. */
    public void add(Envelope envelope, Kind kind) {
        add(envelope, kind, 0);
    }

    /** As {@link #add(Envelope, Kind)}, with the number that the sink finds as its {@link QueuedMessage#sequence}. */
    public void add(Envelope envelope, Kind kind, long sequence) {

        meters.targets(1);
        add(new Run(kind, List.of(envelope), kind == Kind.RETAINED, sequence));
    }

    private void add(Run run) {
        runs.add(run);
        for (int i = 0; journal.isOn() && i < run.messages.length; i++) {
            journal.add(run.messages[i], run.kind, run.commonSequence);
        }
        messages += run.messages.length;
        bytes += RUN_BYTES + (long) REFERENCE_BYTES * run.messages.length;
        for (int i = 0; !run.isShared && i < run.messages.length; i++) {
            bytes += run.messages[i].memoryBytes();
        }
    }

    private Envelope take(Run run) {
        Envelope envelope = run.messages[run.next];
        run.messages[run.next++] = null;
        journal.remove(envelope);
        messages--;
        bytes -= run.isShared ? 0 : envelope.memoryBytes();
        return envelope;
    }

    private void removeFirst() {
        bytes -= RUN_BYTES + (long) REFERENCE_BYTES * runs.remove().messages.length;
    }

    public boolean isEmpty() {
        return runs.isEmpty();
    }

    /** The number of waiting messages. */
    public int size() {
        return messages;
    }

    /** The lowest number of each origin among the messages that are not retained ones. */
    public Map<String, Long> lowestNumbers() {
        Map<String, Long> lowest = new HashMap<>();
        for (Run run : runs) {
            for (int i = run.next; run.kind != Kind.RETAINED && i < run.messages.length; i++) {
                if (run.messages[i].number() != 0) {
                    lowest.merge(run.messages[i].source(), run.messages[i].number(), Math::min);
                }
            }
        }
        return lowest;
    }

    /** The memory that the backlog holds. */
    public long bytes() {
        return bytes;
    }

    public boolean isNextLarge() {
        Run run = runs.peek();
        return run != null && run.hasNext() && QueuedMessage.isLarge(run.messages[run.next]);
    }

    /** Removes and returns events of approximately the given size; empty if only expired messages were left. */
    public List<SubscriberEvent> next(int maxBytes, long nowNs) {
        return next(maxBytes, Integer.MAX_VALUE, nowNs);
    }

    /** As {@link #next(int, long)}, with a limit on the number of messages. */
    public List<SubscriberEvent> next(int maxBytes, int maxMessages, long nowNs) {
        List<SubscriberEvent> events = new ArrayList<>();
        long taken = 0;

        while (!runs.isEmpty() && taken < maxBytes && events.size() < maxMessages) {
            Run run = runs.element();

            Envelope envelope = take(run);
            if (!run.hasNext()) {
                removeFirst();
            }
            if (envelope.expiredAt(nowNs)) {
                meters.dropped(Meters.Dropped.EXPIRED, envelope.topic(), 1);
                continue;
            }
            QueuedMessage message = memory.share(envelope, run.commonSequence, run.kind, nowNs);
            events.add(message);
            taken += message.bytes();
        }
        if (!isAcknowledged) {

            meters.delivered(Meters.Delivered.RETAINED, events.size());
        }
        return events;
    }

    /** Removes the oldest messages until at least this much memory is free, or none is left. */
    public void shed(long wantedBytes, Consumer<Envelope> onLost) {
        long target = bytes - wantedBytes;

        while (bytes > target && messages > 0) {
            Run run = runs.element();
            onLost.accept(take(run));
            if (!run.hasNext()) {
                removeFirst();
            }
        }
    }

    /** Empties the backlog, and counts its messages as dropped for the reason. */
    public void drop(Meters.Dropped reason) {
        while (!runs.isEmpty()) {
            for (Run run = runs.element(); run.hasNext(); ) {
                meters.dropped(reason, take(run).topic(), 1);
            }
            removeFirst();
        }
    }
}
