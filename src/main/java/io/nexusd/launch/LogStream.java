package io.nexusd.launch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A non-blocking output stream for log lines: a queue with a limit in bytes, and a thread that writes it to the underlying stream in
 * order. Lines that exceed the limit or cannot be written are dropped and counted. Thread-safe.
 */
final class LogStream extends OutputStream {
    /** Enough for about ten thousand lines while the reader is slow. */
    static final int MAX_QUEUED_BYTES = 2 * 1024 * 1024;
    /** Memory of a queued line besides its bytes. */
    private static final int LINE_OVERHEAD_BYTES = 64;

    private static final int BATCH_BYTES = 64 * 1024;
    private static final long REPORT_INTERVAL_NS = 1_000_000_000L;

    /** Logs the number of dropped lines. */
    interface DropReport {
        /**
         * Called on the writing thread, whose own lines are never dropped.
         *
         * @param lines lines dropped since the last report
         * @param total lines dropped since the start
         */
        void dropped(long lines, long total);
    }

    /**
     * A line or a flush marker.
     *
     * @param reached released when all previous lines are written, null for a line
     */
    private record Entry(byte[] line, CountDownLatch reached) {
        int bytes() {
            return line.length + LINE_OVERHEAD_BYTES;
        }
    }

    private final OutputStream out;
    private final int maxBytes;
    private final DropReport report;
    private final BlockingQueue<Entry> queue = new LinkedBlockingQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final Thread writer;
    /** Dropped lines that were reported. This and the following fields belong to the writing thread. */
    private long reported;

    /** Whether the last write succeeded. Otherwise a report would itself be dropped. */
    private boolean writable = true;

    private long reportedNs = System.nanoTime() - REPORT_INTERVAL_NS;

    /** Starts the writing thread, a daemon thread. */
    LogStream(OutputStream out, int maxBytes, DropReport report) {
        this.out = out;
        this.maxBytes = maxBytes;
        this.report = report;
        writer = new Thread(this::writeAll, "log-writer");
        writer.setDaemon(true);
        writer.start();
    }

    /** Returns the number of lines dropped since the start. */
    long dropped() {
        return dropped.get();
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    /** Queues the bytes, usually one line, as a whole or not at all. */
    @Override
    public void write(byte[] bytes, int from, int length) {
        byte[] line = new byte[length];
        System.arraycopy(bytes, from, line, 0, length);
        Entry entry = new Entry(line, null);
        long before = queuedBytes.getAndAdd(entry.bytes());
        // An empty queue accepts a line of any length.
        boolean fits = before == 0 || before + entry.bytes() <= maxBytes;
        if (fits || Thread.currentThread() == writer) {
            queue.add(entry);
        } else {
            queuedBytes.addAndGet(-entry.bytes());
            dropped.incrementAndGet();
        }
    }

    /**
     * Waits until all lines queued so far are written.
     *
     * @return false if the time limit was reached
     */
    boolean await(long timeoutMs) {
        CountDownLatch reached = new CountDownLatch(1);
        queue.add(new Entry(new byte[0], reached));
        try {
            return reached.await(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void writeAll() {
        ByteArrayOutputStream batch = new ByteArrayOutputStream(BATCH_BYTES);
        Entry left = null;
        boolean isQuiet = true;
        while (true) {
            try {
                // A line may be counted as dropped just after the last write, so one timed wait follows it.
                Entry next = left != null
                        ? left
                        : isQuiet ? queue.take() : queue.poll(REPORT_INTERVAL_NS, TimeUnit.NANOSECONDS);
                isQuiet = next == null;
                left = null;
                if (next != null) {
                    left = writeBatch(batch, next);
                }
                reportDropped(left == null && queue.isEmpty());
            } catch (InterruptedException e) {
                // The thread runs until the process ends.
                continue;
            }
        }
    }

    /** Writes an entry and as many of the following ones as fit into a batch; returns the first one not written, or null. */
    private Entry writeBatch(ByteArrayOutputStream batch, Entry first) {
        batch.reset();
        long lines = 0;
        long bytes = 0;
        Entry next = first;
        while (next != null && next.reached == null && (lines == 0 || batch.size() + next.line.length <= BATCH_BYTES)) {
            batch.write(next.line, 0, next.line.length);
            lines++;
            bytes += next.bytes();
            next = queue.poll();
        }
        if (lines > 0) {
            try {
                batch.writeTo(out);
                out.flush();
                writable = true;
            } catch (IOException e) {
                // The device may be full and become writable again.
                writable = false;
                dropped.addAndGet(lines);
            }
            queuedBytes.addAndGet(-bytes);
        }
        if (next != null && next.reached != null) {
            next.reached.countDown();
            return null;
        }
        return next;
    }

    /** Reports dropped lines once writing succeeds again: when the queue is empty, or else at most once a second. */
    private void reportDropped(boolean idle) {
        long total = dropped.get();
        long nowNs = System.nanoTime();
        if (writable && total > reported && (idle || nowNs - reportedNs >= REPORT_INTERVAL_NS)) {
            report.dropped(total - reported, total);
            reported = total;
            reportedNs = nowNs;
        }
    }
}
