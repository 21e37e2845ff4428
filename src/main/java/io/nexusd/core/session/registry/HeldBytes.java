package io.nexusd.core.session.registry;

import io.nexusd.model.Settings;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The sessions of one principal, and what they hold together. Lives on the event loop of the sessions. */
final class HeldBytes {
    /** The part of the limit that one shedding frees, and by which the sum may exceed the limit between two ticks. */
    private static final int STEP_DIVISOR = 8;

    /** What each session held when it was last looked at. */
    private final Map<Session, Long> noted = new LinkedHashMap<>();

    private long notedBytes;
    private long checkedBytes;

    /** The sessions, the oldest first. */
    Set<Session> sessions() {
        return Collections.unmodifiableSet(noted.keySet());
    }

    /** Adds a session, or notes what it holds now. */
    void note(Session session) {
        long bytes = session.mailbox().heldBytes();
        Long before = noted.put(session, bytes);
        notedBytes += bytes - (before == null ? 0 : before);
    }

    void remove(Session session) {
        Long before = noted.remove(session);
        notedBytes -= before == null ? 0 : before;
    }

    /** Whether the sum has grown so much that {@link #shedTo} cannot wait for the next tick. */
    boolean isDue(long limit) {
        return notedBytes > Math.max(limit, checkedBytes + limit / STEP_DIVISOR);
    }

    /** Drops messages of the largest holders if all together hold more than a limit; returns their number. */
    int shedTo(long limit, Settings.Delivery rules, long nowNs) {
        int dropped = 0;
        if (recount() > limit) {
            long level =
                    level(noted.values().stream().mapToLong(Long::longValue).toArray(), limit - limit / STEP_DIVISOR);
            // A copy, because a session may end when its stream is aborted.
            for (Session session : noted.keySet().toArray(Session[]::new)) {
                dropped += session.shedTo(level, session.isStalled(nowNs), rules);
            }
            recount();
        }
        checkedBytes = notedBytes;
        return dropped;
    }

    private long recount() {
        noted.replaceAll((session, before) -> session.mailbox().heldBytes());
        notedBytes = noted.values().stream().mapToLong(Long::longValue).sum();
        return notedBytes;
    }

    /** Returns the highest size to which the larger ones can be cut so that all together are within a sum. Sorts the sizes. */
    static long level(long[] sizes, long sum) {
        Arrays.sort(sizes);
        long left = sum;
        for (int i = 0; i < sizes.length; i++) {
            long share = left / (sizes.length - i);
            if (sizes[i] > share) {
                return share;
            }
            left -= sizes[i];
        }
        return sum;
    }
}
