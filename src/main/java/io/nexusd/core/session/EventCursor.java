package io.nexusd.core.session;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * The numbers of the messages that a session has written, for protocols whose subscribers state only the last event that they have. It knows on which
 * topics the later messages were, so that these come again. Every message that the subscriber should have got has a number, also one that it was
 * told to be missing, so the difference of two numbers is always a number of messages. Not thread-safe.
 */
public final class EventCursor {
    /**
     * The position of a subscriber.
     *
     * @param number the number of the last message that it has
     * @param isKnown whether it has stated a number of this session; otherwise it may have missed more, and the number is 0
     * @param lastSequences by topic, the last sequence number that it has on topics with messages that it did not get
     * @param behind the number of messages that it did not get
     * @param missing the number of those that cannot come again
     * @param lacksRetained whether a retained message is among them
     */
    public record Position(
            long number,
            boolean isKnown,
            Map<String, Long> lastSequences,
            long behind,
            long missing,
            boolean lacksRetained) {
        /** The position in a session that has never numbered its messages. */
        public static final Position UNKNOWN = new Position(0, false, Map.of(), 0, 0, false);

        public Position {
            lastSequences = Map.copyOf(lastSequences);
        }
    }

    /** Messages with successive numbers: on one topic with successive sequence numbers, or without a topic, which were missing. */
    private static final class Run {
        private final String topic;
        private final long firstSequence;
        private final long firstNumber;
        private long count;

        Run(String topic, long firstSequence, long firstNumber, long count) {
            this.topic = topic;
            this.firstSequence = firstSequence;
            this.firstNumber = firstNumber;
            this.count = count;
        }

        boolean continuesWith(String nextTopic, long sequence) {
            return sequence > 0 && firstSequence + count == sequence && nextTopic.equals(topic);
        }
    }

    /** A run with the name of its topic, about. */
    private static final int RUN_BYTES = 100;

    private final String session;
    private final IntSupplier maxRuns;
    private final Deque<Run> runs = new ArrayDeque<>();
    private long last;

    /**
     * Creates the cursor of a session that has written nothing.
     *
     * @param session distinct for sessions with the same subscription id
     * @param maxRuns the largest number of changes of the topic that are remembered; earlier messages cannot come again
     */
    public EventCursor(String session, IntSupplier maxRuns) {
        this.session = session;
        this.maxRuns = maxRuns;
    }

    /** Identifies the session to which the numbers belong. */
    public String session() {
        return session;
    }

    /** The memory of the numbers. */
    public long bytes() {
        return (long) RUN_BYTES * runs.size();
    }

    /** The number of the last message, 0 before the first. */
    public long last() {
        return last;
    }

    /**
     * Numbers a message that is written.
     *
     * @param sequence its number on its topic, 0 for a retained message
     */
    public long written(String topic, long sequence) {
        last++;
        Run run = runs.peekLast();
        if (run != null && run.continuesWith(topic, sequence)) {
            run.count++;
        } else {
            add(new Run(topic, sequence, last, 1));
        }
        return last;
    }

    /** Numbers messages that are reported to the subscriber as missing. */
    public long missing(long count) {
        if (count > 0) {
            add(new Run(null, 0, last + 1, count));
            last += count;
        }
        return last;
    }

    private void add(Run run) {
        runs.addLast(run);
        while (runs.size() > Math.max(1, maxRuns.getAsInt())) {
            runs.removeFirst();
        }
    }

    /**
     * Finds the position of a subscriber.
     *
     * @param ofSession the session to which the number belongs
     * @param number that of the last message that the subscriber has
     */
    public Position position(String ofSession, long number) {
        boolean isKnown = ofSession.equals(session) && number >= 0 && number <= last;
        long from = isKnown ? number : 0;
        long missing = 0;
        boolean lacksRetained = false;
        Map<String, Long> lastSequences = new HashMap<>();
        for (Run run : runs) {
            long had = Math.max(0, from - run.firstNumber + 1);
            if (had >= run.count) {
                continue;
            }
            if (run.topic == null) {
                missing += run.count - had;
            } else if (run.firstSequence == 0) {
                lacksRetained = true;
            } else {
                lastSequences.merge(run.topic, run.firstSequence + had - 1, Math::min);
            }
        }
        long forgotten = runs.isEmpty() ? last : runs.peekFirst().firstNumber - 1;
        missing += Math.max(0, forgotten - from);
        return new Position(from, isKnown, lastSequences, last - from, missing, lacksRetained);
    }

    /** Forgets the messages after a number. Later ones get these numbers again. */
    public void returnTo(long number) {
        last = Math.min(last, number);
        while (!runs.isEmpty()) {
            Run run = runs.peekLast();
            if (run.firstNumber <= last) {
                run.count = Math.min(run.count, last - run.firstNumber + 1);
                return;
            }
            runs.removeLast();
        }
    }
}
