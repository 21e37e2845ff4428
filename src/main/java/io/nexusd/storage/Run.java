package io.nexusd.storage;

import io.nexusd.bus.Storage.Table;
import io.nexusd.storage.Database.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * One stored row for the bodies of consecutive jobs, which have even numbers. Its number is that of its last member plus {@link
 * Long#MIN_VALUE}, so the runs of a series precede its other rows. Its state has one bit for each member that is not deleted, and then the
 * sizes of the state and the message of each member. Its message has those states and messages. Immutable.
 */
final class Run {
    static final int MAX_MEMBERS = Long.SIZE;

    /** The distance between the numbers of two members. */
    static final int STEP = 2;

    /** A run keeps the bytes of its deleted members until the others are this part of it. Until then, a deletion changes one page. */
    private static final int REWRITE_DIVISOR = 4;

    private static final int SIZES_BYTES = 2 * Integer.BYTES;

    private final Entry row;
    private final long present;

    Run(Entry row) {
        this.row = row;
        present = ByteBuffer.wrap(row.state()).getLong();
    }

    static boolean mayBeIn(int table) {
        return table == Table.SEGMENT_JOBS.id() || table == Table.SEGMENT_REPLICAS.id();
    }

    static boolean is(Entry row) {
        return mayBeIn(row.table()) && row.number() < 0;
    }

    /** The number of the row of a run that ends with this member. */
    static long rowNumber(long lastMember) {
        return Long.MIN_VALUE + lastMember;
    }

    /** The rows for which a stored row stands. */
    static List<Entry> unpack(Entry row) {
        return is(row) ? new Run(row).members(number -> true) : List.of(row);
    }

    /** Packs bodies in ascending order. They need not be consecutive, but must fit into the span of a run that ends with {@code last}. */
    static Entry pack(List<Entry> members, long last) {
        Entry head = members.getFirst();
        int span = (int) ((last - head.number()) / STEP) + 1;
        ByteBuffer state = ByteBuffer.allocate(Long.BYTES + span * SIZES_BYTES);
        ByteBuffer content =
                ByteBuffer.allocate(members.stream().mapToInt(Entry::bytes).sum());
        long present = 0;
        for (Entry member : members) {
            int index = (int) ((member.number() - head.number()) / STEP);
            present |= 1L << index;
            state.position(Long.BYTES + index * SIZES_BYTES)
                    .putInt(member.state().length)
                    .putInt(member.message().length);
            content.put(member.state()).put(member.message());
        }
        return new Entry(
                head.table(),
                head.key(),
                rowNumber(last),
                state.putLong(0, present).array(),
                content.array());
    }

    Entry row() {
        return row;
    }

    /** The span of the run, in which members may be deleted. */
    long first() {
        return last() - (long) STEP * (span() - 1);
    }

    long last() {
        return row.number() - Long.MIN_VALUE;
    }

    private int span() {
        return (row.state().length - Long.BYTES) / SIZES_BYTES;
    }

    List<Entry> members(LongPredicate isWanted) {
        List<Entry> members = new ArrayList<>();
        ByteBuffer sizes = ByteBuffer.wrap(row.state()).position(Long.BYTES);
        long number = first();
        for (int index = 0, start = 0; sizes.hasRemaining(); index++, number += STEP) {
            int middle = start + sizes.getInt();
            int end = middle + sizes.getInt();
            if ((present >>> index & 1) == 1 && isWanted.test(number)) {
                members.add(new Entry(
                        row.table(),
                        row.key(),
                        number,
                        Arrays.copyOfRange(row.message(), start, middle),
                        Arrays.copyOfRange(row.message(), middle, end)));
            }
            start = end;
        }
        return members;
    }

    /** The run without some members; this run if it has none of them, and null if no member is left. */
    Run without(LongPredicate isDeleted) {
        long left = present;
        long leftBytes = 0;
        ByteBuffer sizes = ByteBuffer.wrap(row.state()).position(Long.BYTES);
        for (int index = 0; sizes.hasRemaining(); index++) {
            int bytes = sizes.getInt() + sizes.getInt();
            if (isDeleted.test(first() + (long) STEP * index)) {
                left &= ~(1L << index);
            }
            leftBytes += (left >>> index & 1) * bytes;
        }
        if (left == present || left == 0) {
            return left == 0 ? null : this;
        }
        if (leftBytes * REWRITE_DIVISOR <= row.message().length) {
            return new Run(pack(members(isDeleted.negate()), last()));
        }
        byte[] state = ByteBuffer.wrap(row.state().clone()).putLong(0, left).array();
        return new Run(new Entry(row.table(), row.key(), row.number(), state, row.message()));
    }
}
