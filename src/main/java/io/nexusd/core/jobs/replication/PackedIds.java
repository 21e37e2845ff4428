package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.replication.IdTable.Entry;
import java.util.AbstractCollection;
import java.util.BitSet;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.UUID;

/**
 * The ids of one group in the order of their last write. Each is six numbers and a place in a hash index, which is half the memory of objects
 * in a map. As a collection it is read-only, and must not change during an iteration. Not thread-safe.
 */
final class PackedIds extends AbstractCollection<Entry> {
    private static final int DIGEST_HIGH = 0;
    private static final int DIGEST_LOW = 1;
    private static final int HIGH = 2;
    private static final int LOW = 3;
    private static final int UNTIL = 4;
    private static final int VERSION = 5;
    private static final int NUMBERS = 6;

    /** The ids in one array. A group with few ids stays small, and a large one needs no large array to grow. */
    private static final int CHUNK = 4;

    private static final long HASH_MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

    private final String group;
    private long[][] chunks = new long[1][];

    /** By hash and with linear probing, the position of each id plus one; 0 for a free place. */
    private int[] index = new int[CHUNK];

    /** The positions of removed ids. */
    private BitSet removed = new BitSet(0);

    private int first;
    private int end;
    private int size;

    PackedIds(String group) {
        this.group = group;
    }

    private long number(int position, int field) {
        return chunks[position / CHUNK][position % CHUNK * NUMBERS + field];
    }

    private int home(long digestHigh, long digestLow) {
        return (int) (((digestHigh ^ digestLow) * HASH_MULTIPLIER) >>> Integer.SIZE) & (index.length - 1);
    }

    /** The place of a digest in the index, or else the free place that it would take. */
    private int find(long digestHigh, long digestLow) {
        int place = home(digestHigh, digestLow);
        while (index[place] != 0
                && !(number(index[place] - 1, DIGEST_LOW) == digestLow
                        && number(index[place] - 1, DIGEST_HIGH) == digestHigh)) {
            place = (place + 1) & (index.length - 1);
        }
        return place;
    }

    private int find(UUID digest) {
        return find(digest.getMostSignificantBits(), digest.getLeastSignificantBits());
    }

    /** Null for an unknown digest. */
    Entry get(UUID digest) {
        int position = index[find(digest)] - 1;
        return position < 0 ? null : entry(position);
    }

    private Entry entry(int position) {
        return new Entry(
                group,
                new UUID(number(position, DIGEST_HIGH), number(position, DIGEST_LOW)),
                number(position, HIGH),
                number(position, LOW),
                number(position, UNTIL),
                number(position, VERSION));
    }

    /** Adds an entry as the last, in the place of any with its digest. */
    void put(Entry entry) {
        delete(entry.digest());
        if (end == chunks.length * CHUNK || size >= index.length - index.length / 4) {
            compact();
        }
        UUID digest = entry.digest();
        append(
                new long[] {
                    digest.getMostSignificantBits(),
                    digest.getLeastSignificantBits(),
                    entry.high(),
                    entry.low(),
                    entry.untilNs(),
                    entry.version()
                },
                0);
    }

    private void append(long[] numbers, int offset) {
        if (end % CHUNK == 0) {
            chunks[end / CHUNK] = new long[CHUNK * NUMBERS];
        }
        System.arraycopy(numbers, offset, chunks[end / CHUNK], end % CHUNK * NUMBERS, NUMBERS);
        index[find(numbers[offset + DIGEST_HIGH], numbers[offset + DIGEST_LOW])] = ++end;
        size++;
    }

    void delete(UUID digest) {
        int place = find(digest);
        if (index[place] != 0) {
            deleteAt(place);
            shrink();
        }
    }

    /** The end of the first id. There must be one. */
    long firstUntilNs() {
        return number(first, UNTIL);
    }

    /** Removes the first ids as far as they have ended. */
    void expire(long nowNs) {
        while (size > 0 && number(first, UNTIL) - nowNs <= 0) {
            deleteAt(find(number(first, DIGEST_HIGH), number(first, DIGEST_LOW)));
        }
        shrink();
    }

    private void deleteAt(int place) {
        removed.set(index[place] - 1);
        size--;
        int mask = index.length - 1;
        int free = place;
        // The ids that had to pass this place move up, so that a search can end at the first free one.
        for (int next = (place + 1) & mask; index[next] != 0; next = (next + 1) & mask) {
            int home = home(number(index[next] - 1, DIGEST_HIGH), number(index[next] - 1, DIGEST_LOW));
            if (((next - home) & mask) >= ((next - free) & mask)) {
                index[free] = index[next];
                free = next;
            }
        }
        index[free] = 0;
        while (first < end && removed.get(first)) {
            if (++first % CHUNK == 0) {
                chunks[first / CHUNK - 1] = null;
            }
        }
    }

    private void shrink() {
        if (end - first - size > size / 8 + CHUNK || size + CHUNK < index.length / 8) {
            compact();
        }
    }

    /** Moves the ids to the first positions, with room for half as many again. */
    private void compact() {
        long[][] former = chunks;
        BitSet gaps = removed;
        int from = first;
        int to = end;
        chunks = new long[(size + size / 2) / CHUNK + 2][];
        index = new int[Integer.highestOneBit(size + size / 2 + CHUNK) << 1];
        removed = new BitSet(0);
        first = 0;
        end = 0;
        size = 0;
        for (int position = from; position < to; position++) {
            if (!gaps.get(position)) {
                append(former[position / CHUNK], position % CHUNK * NUMBERS);
            }
            if (position % CHUNK == CHUNK - 1) {
                former[position / CHUNK] = null;
            }
        }
    }

    /** The two halves of each digest, in the order of the ids. */
    long[] digests() {
        long[] digests = new long[2 * size];
        int at = 0;
        for (int position = first; position < end; position = removed.nextClearBit(position + 1)) {
            digests[at++] = number(position, DIGEST_HIGH);
            digests[at++] = number(position, DIGEST_LOW);
        }
        return digests;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Iterator<Entry> iterator() {
        return new Iterator<>() {
            private int position = first;

            @Override
            public boolean hasNext() {
                return position < end;
            }

            @Override
            public Entry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                Entry entry = entry(position);
                position = removed.nextClearBit(position + 1);
                return entry;
            }
        };
    }
}
