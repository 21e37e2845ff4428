package io.nexusd.core.flow;

import io.nexusd.bus.Routing.OverflowCount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the effects of full queues on the messages of a list, and the receivers without a stream. Without any of these, which is the
 * usual case, it allocates nothing. Not thread-safe.
 */
public final class OverflowReport {
    private static final int[] NONE = new int[0];
    private static final int DROPPED = 0;
    private static final int BLOCKED = 1;
    private static final int WAITING = 2;
    private static final int KINDS = 3;

    /** For each message, a count of each kind. */
    private int[] counts = NONE;

    /** Counts one more receiver that dropped the message, or another one to make room for it. */
    public void dropped(int index) {
        reserve(index + 1);
        counts[KINDS * index + DROPPED]++;
    }

    /** Counts one more receiver at which the message waits for room. */
    public void blocked(int index) {
        reserve(index + 1);
        counts[KINDS * index + BLOCKED]++;
    }

    /** Counts one more receiver without a stream for the messages from {@code from} to before {@code to}; it gets them when it resumes. */
    public void waiting(int from, int to) {
        reserve(to);
        for (int index = from; index < to; index++) {
            counts[KINDS * index + WAITING]++;
        }
    }

    /** The affected messages, in order. */
    public List<OverflowCount> list() {
        if (counts.length == 0) {
            return List.of();
        }
        List<OverflowCount> affected = new ArrayList<>(counts.length / KINDS);
        for (int at = 0; at < counts.length; at += KINDS) {
            if (counts[at + DROPPED] + counts[at + BLOCKED] + counts[at + WAITING] > 0) {
                affected.add(new OverflowCount(
                        at / KINDS, counts[at + DROPPED], counts[at + BLOCKED], counts[at + WAITING]));
            }
        }
        return affected;
    }

    private void reserve(int messages) {
        if (counts.length < KINDS * messages) {
            counts = Arrays.copyOf(counts, Math.max(KINDS * messages, 2 * counts.length));
        }
    }
}
