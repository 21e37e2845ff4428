package io.nexusd.k8s.cluster.app;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** {@code fill ADDRESS...} gives each pod 60% of the default backlog. {@code work ADDRESS PODS} does these jobs and counts them. */
public final class Backlogs {
    public static final int JOBS_PER_POD = 4400;
    private static final int JOB_BYTES = 8192;
    private static final int BATCH = 200;

    private Backlogs() {}

    public static void main(String[] args) throws InterruptedException {
        if (args[0].equals("work")) {
            work(args[1], JOBS_PER_POD * Integer.parseInt(args[2]));
        } else {
            IntStream.range(1, args.length).forEach(pod -> fill(args[pod], pod * JOBS_PER_POD));
        }
    }

    private static void fill(String address, int first) {
        try (NexusdClient client = NexusdClient.connect(address)) {
            for (int from = first; from < first + JOBS_PER_POD; from += BATCH) {
                CompletableFuture.allOf(IntStream.range(from, from + BATCH)
                                .mapToObj(job -> Message.of(
                                        "jobs",
                                        ByteBuffer.allocate(JOB_BYTES)
                                                .putInt(job)
                                                .array()))
                                .map(job -> client.publishAsync(job).toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
            }
        }
    }

    private static void work(String address, int jobs) throws InterruptedException {
        Set<Integer> done = ConcurrentHashMap.newKeySet();
        Semaphore progress = new Semaphore(0);
        try (NexusdClient client = NexusdClient.connect(address)) {
            client.subscribe(
                    Subscribe.to("jobs").group("workers").acknowledged().concurrency(4), job -> {
                        done.add(ByteBuffer.wrap(job.payload()).getInt());
                        progress.release();
                    });
            boolean isFlowing = true;
            while (isFlowing && done.size() < jobs) {
                isFlowing = progress.tryAcquire(1, TimeUnit.MINUTES);
            }
        }
        System.out.println(done.size() + " jobs done");
    }
}
