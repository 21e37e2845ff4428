package io.nexusd.core.jobs.segment;

import java.util.UUID;
import java.util.function.Predicate;

/**
 * Finds the jobs that this node has by their deduplication ids. The ids come and go with the bodies, so they need no replication of their own,
 * and none can outlast its job. Several jobs may have one id. Not thread-safe.
 */
public final class OpenIds {
    private static final int MIN_BUCKETS = 16;

    private OpenId[] buckets = new OpenId[MIN_BUCKETS];
    private int size;

    /** A digest is random, so its lowest bits are a good hash. */
    private int bucket(long low) {
        return (int) low & (buckets.length - 1);
    }

    void add(OpenId id) {
        link(id);
        if (++size > buckets.length) {
            resize(2 * buckets.length);
        }
    }

    private void link(OpenId id) {
        id.next = buckets[bucket(id.low)];
        buckets[bucket(id.low)] = id;
    }

    void remove(OpenId id) {
        OpenId before = buckets[bucket(id.low)];
        if (before.equals(id)) {
            buckets[bucket(id.low)] = id.next;
        } else {
            while (!before.next.equals(id)) {
                before = before.next;
            }
            before.next = id.next;
        }
        if (--size < buckets.length / 4 && buckets.length > MIN_BUCKETS) {
            resize(buckets.length / 2);
        }
    }

    private void resize(int length) {
        OpenId[] former = buckets;
        buckets = new OpenId[length];
        for (OpenId first : former) {
            OpenId id = first;
            while (id != null) {
                OpenId next = id.next;
                link(id);
                id = next;
            }
        }
    }

    /** An id with a digest that meets a condition; null if there is none. */
    public OpenId find(UUID digest, Predicate<OpenId> condition) {
        long low = digest.getLeastSignificantBits();
        OpenId id = buckets[bucket(low)];
        while (id != null && !(id.low == low && id.high == digest.getMostSignificantBits() && condition.test(id))) {
            id = id.next;
        }
        return id;
    }

    long bytes() {
        return (long) OpenId.BYTES * size;
    }
}
