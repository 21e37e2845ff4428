package io.nexusd.measure.bridge;

import io.nexusd.measure.Median;
import io.nexusd.measure.Waiting;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The times until messages were stored, in milliseconds. */
record Lag(double medianMs, double p99Ms) {
    /** The first messages, which the compiler needs, are not in the result. */
    private static final double WARM_UP = 0.2;

    private static final double P99 = 0.99;

    /** Writes a message. */
    interface Writer {
        void write(int number, Runnable onStored) throws Exception;
    }

    /**
     * Writes messages at a constant rate.
     *
     * @param rate messages per second
     */
    static Lag measure(int messages, int rate, Writer writer) throws Exception {
        double[] lagsMs = new double[messages];
        Semaphore stored = new Semaphore(0);
        long beganNs = System.nanoTime();
        for (int i = 0; i < messages; i++) {
            int number = i;
            long dueNs = beganNs + i * TimeUnit.SECONDS.toNanos(1) / rate;
            TimeUnit.NANOSECONDS.sleep(dueNs - System.nanoTime());
            // From the planned time, so that a writer that is late does not hide it.
            writer.write(number, () -> {
                lagsMs[number] = Waiting.millisSince(dueNs);
                stored.release();
            });
        }
        Waiting.acquire(messages + " stored messages", stored, messages);
        double[] sorted = Arrays.copyOfRange(lagsMs, (int) (messages * WARM_UP), messages);
        Arrays.sort(sorted);
        return new Lag(Median.of(sorted), sorted[(int) (sorted.length * P99)]);
    }
}
