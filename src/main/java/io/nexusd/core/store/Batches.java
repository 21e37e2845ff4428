package io.nexusd.core.store;

import io.nexusd.model.Envelope;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The batches of a log, in order, and the hand of its eviction. Runs at the hand are removed or skipped. Skipped ones are copied behind the
 * hand, so that their batch can be used again. Not thread-safe.
 */
final class Batches {
    private final Records records;
    private final BlockSizes sizes = new BlockSizes();
    private final Deque<Batch> behind = new ArrayDeque<>();
    private final Deque<Batch> ahead = new ArrayDeque<>();
    private long batchBytes;
    private long largeBytes;
    private long skippedBytes;

    Batches(Records records) {
        this.records = records;
    }

    /** Chooses the size of new batches for a log of at most this size. */
    void sizeFor(long limitBytes) {
        sizes.setLimit(limitBytes);
    }

    /** The memory of all batches and large contents. */
    long bytes() {
        return batchBytes + largeBytes;
    }

    /** The size of the contents behind the hand. */
    long skippedBytes() {
        return skippedBytes;
    }

    /** By how much {@link #bytes} grows with content of this size. */
    long growth(int contentBytes) {
        int length = sizes.ofRecord(contentBytes);
        return (length == Records.STUB_BYTES ? LargeContents.memory(contentBytes) : 0)
                + (fits(ahead, length) ? 0 : Batch.memory(sizes.ofBlock(batchBytes, length + Batch.RUN_BYTES)));
    }

    /** Appends a message, with the tail and the length of its {@link io.nexusd.model.Packed} record. */
    void append(StoredTopic topic, Envelope message, byte[] tail, int contentBytes) {
        int length = sizes.ofRecord(contentBytes);
        Batch batch = withRoom(ahead, batchBytes, length);

        Records.begin(batch.array, batch.size, length);
        largeBytes += records.write(batch.array, batch.size, message, tail);
        batch.add(topic.slot, length, message.number());
        batch.contentBytes += contentBytes;
    }

    private static boolean fits(Deque<Batch> batches, int length) {
        return !batches.isEmpty() && batches.peekLast().room() >= length;
    }

    private Batch withRoom(Deque<Batch> batches, long earlierBytes, int length) {
        if (!fits(batches, length)) {
            int bytes = sizes.ofBlock(earlierBytes, length + Batch.RUN_BYTES);
            batches.addLast(records.newBlock(bytes));
            batchBytes += Batch.memory(bytes);
        }
        return batches.peekLast();
    }

    /** Null if the log is empty. */
    Batch oldest() {
        return behind.isEmpty() ? ahead.peekFirst() : behind.peekFirst();
    }

    /** Null if the hand has passed all batches. */
    Batch atHand() {
        return ahead.peekFirst();
    }

    /**
     * Removes the first records of the first run of the {@link #oldest} batch or of that {@link #atHand}. Returns
     * the size of their contents.
     *
     * @param end the offset after the last of them
     */
    long remove(Batch batch, int count, int end) {
        long bytes = batch.large == 0 ? end - batch.start - count * Records.HEADER_BYTES : release(batch, end);
        skippedBytes -= batch == behind.peekFirst() ? bytes : 0;
        removeFirst(batch, count, end, bytes);
        return bytes;
    }

    private long release(Batch batch, int end) {
        long bytes = 0;
        for (int at = batch.start; at < end; at += Records.length(batch.array, at)) {
            int contentBytes = records.contentBytes(batch.address(at));
            bytes += contentBytes;
            if (Records.length(batch.array, at) == Records.STUB_BYTES) {
                records.removeLarge(batch.array, at);
                largeBytes -= LargeContents.memory(contentBytes);
                batch.large--;
            }
        }
        return bytes;
    }

    private void removeFirst(Batch batch, int count, int end, long contentBytes) {

        batch.contentBytes -= contentBytes;
        batch.removeFirst(count, end);
        if (batch.isEmpty()) {
            (batch == behind.peekFirst() ? behind : ahead).removeFirst();
            batchBytes -= Batch.memory(batch.array.length);
            records.free(batch);
        }
    }

    /** Copies the run at the hand behind it, and returns the size of its contents. */
    long skipRun(StoredTopic topic) {
        Batch source = ahead.peekFirst();
        int end = source.end(source.firstRun);
        long bytes = 0;
        for (int at = source.start; at < end; at += Records.length(source.array, at)) {
            bytes += copyBehind(source, at, topic);
        }
        skippedBytes += bytes;
        removeFirst(source, source.count(source.firstRun), end, bytes);
        return bytes;
    }

    private int copyBehind(Batch source, int at, StoredTopic topic) {
        int length = Records.length(source.array, at);
        Batch target = withRoom(behind, Math.min(batchBytes, skippedBytes), length);
        long address = target.address(target.size);
        System.arraycopy(source.array, at, target.array, target.size, length);
        target.add(topic.slot, length, Records.number(source.array, at));
        source.large -= length == Records.STUB_BYTES ? 1 : 0;
        int contentBytes = records.contentBytes(address);
        target.contentBytes += contentBytes;
        return contentBytes;
    }

    /** Moves the hand past a batch without copying it. */
    void skipBatch() {
        closeBehind();

        skippedBytes += ahead.peekFirst().contentBytes;
        behind.addLast(ahead.removeFirst());
    }

    /** Moves the hand to the oldest batch. */
    void rewind() {
        closeBehind();
        while (!behind.isEmpty()) {
            ahead.addFirst(behind.removeLast());
        }
        skippedBytes = 0;
    }

    /** Trims the last skipped batch, which gets no further records. */
    private void closeBehind() {
        Batch last = behind.peekLast();
        if (last != null && BlockSizes.isGap(last.room(), last.array.length)) {
            batchBytes -= Batch.memory(last.array.length);
            last.trim();
            batchBytes += Batch.memory(last.array.length);
        }
    }

    /** The last batches that end above a number, in order. */
    Iterable<Batch> above(long number) {
        Deque<Batch> found = new ArrayDeque<>();
        for (Deque<Batch> batches : List.of(ahead, behind)) {
            for (Iterator<Batch> newestFirst = batches.descendingIterator(); newestFirst.hasNext(); ) {
                Batch batch = newestFirst.next();
                if (batch.lastNumber(batch.runs - 1) <= number) {
                    return found;
                }
                found.addFirst(batch);
            }
        }
        return found;
    }
}
