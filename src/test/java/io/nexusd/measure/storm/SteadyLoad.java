package io.nexusd.measure.storm;

import io.nexusd.measure.Arrivals;
import io.nexusd.measure.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Publishes a hundred jobs a second without waiting for confirmations, and works at about that rate, so that a backlog keeps its size. */
final class SteadyLoad implements AutoCloseable {
    /**
     * The events since the last {@link #takePeriod}.
     *
     * @param waitsS for each publish, the time until it was confirmed or failed
     * @param workerPauseS the longest time without the start of a job
     */
    record Period(List<Double> waitsS, long failed, double workerPauseS) {}

    private static final int INTERVAL_MS = 10;
    private static final int PAYLOAD_BYTES = 256;

    /** The number of publishes that {@link #fill} has open at a time. */
    private static final int FILL_BATCH = 1000;

    private final ReplicatedQueue queue;
    private final Tally tally = new Tally(System.nanoTime());
    private final Queue<CompletableFuture<Double>> waitsS = new ConcurrentLinkedQueue<>();
    private final Semaphore starts = new Semaphore(0);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private int next;

    SteadyLoad(ReplicatedQueue queue) {
        this.queue = queue;
    }

    /** Publishes the backlog. */
    void fill(int jobs) {
        while (next < jobs) {
            publish();
            if (next % FILL_BATCH == 0 || next == jobs) {
                awaitAnswers();
            }
        }
        if (tally.confirmed() < jobs) {
            throw new IllegalStateException("only " + tally.confirmed() + " of " + jobs + " jobs were confirmed");
        }
    }

    /** Starts the worker and the publisher. */
    void begin() throws Exception {
        queue.work(payload -> {
            long nowNs = System.nanoTime();
            int job = Arrivals.number(payload);
            tally.onStart(job, "", nowNs, nowNs);
            starts.release();
            TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
            tally.onEnd(job, "");
        });
        var _ = timer.scheduleAtFixedRate(this::publish, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void publish() {
        int job = next++;
        long startedNs = System.nanoTime();
        waitsS.add(queue.publish(job, Arrivals.payload(job, PAYLOAD_BYTES))
                .handle((confirmation, failure) -> {
                    tally.onAnswer(job, failure == null, System.nanoTime());
                    return Waiting.secondsSince(startedNs);
                })
                .toCompletableFuture());
    }

    /** Waits for the answers to the publishes so far, and returns their waits. */
    private List<Double> awaitAnswers() {
        List<Double> answered = new ArrayList<>();
        for (int open = waitsS.size(); open > 0; open--) {
            answered.add(waitsS.remove().join());
        }
        return answered;
    }

    /** Ends a period once the worker gets new jobs and the publishes of the period are answered, so that no pause is cut in two. */
    Period takePeriod() {
        starts.drainPermits();
        Waiting.acquire("the worker", starts, ReplicatedQueue.HELD_JOBS + 1);
        List<Double> answered = awaitAnswers();
        Tally.Period counts = tally.takePeriod(System.nanoTime());
        return new Period(answered, counts.refused(), counts.workerPauseNs() / 1e9);
    }

    /** The number of confirmed jobs that the worker has not finished. */
    int backlog() {
        return tally.open();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
