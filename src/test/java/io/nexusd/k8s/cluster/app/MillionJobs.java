package io.nexusd.k8s.cluster.app;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Divides a million jobs among the pods at the given addresses. Until a line of input comes, it publishes and does 100 a second through the
 * first pod. Then it does the rest, and prints how many confirmed ones are missing.
 */
public final class MillionJobs {
    private static final int JOBS = 1_000_000;
    private static final int JOB_BYTES = 256;
    private static final int BATCH = 2000;
    private static final int PACE_MS = 10;

    /** The jobs that are published and not done. */
    private final BitSet open = new BitSet();

    private int published;
    private volatile boolean isPaced = true;

    private MillionJobs() {}

    public static void main(String[] addresses) throws IOException, InterruptedException {
        new MillionJobs().run(addresses);
        System.exit(0);
    }

    private void run(String[] addresses) throws IOException, InterruptedException {
        List<NexusdClient> clients =
                Stream.of(addresses).map(NexusdClient::connect).toList();
        while (published < JOBS) {
            CompletableFuture.allOf(IntStream.range(0, BATCH)
                            .mapToObj(i -> clients.get(i % clients.size())
                                    .publishAsync(next())
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
        clients.stream().skip(1).forEach(NexusdClient::close);
        clients.get(0).subscribe(Subscribe.to("jobs").group("workers").acknowledged(), job -> {
            if (isPaced) {
                Thread.sleep(PACE_MS);
            }
            onDone(ByteBuffer.wrap(job.payload()).getInt());
        });
        System.out.println("filled");
        while (System.in.available() == 0) {
            clients.get(0).publish(next());
            Thread.sleep(PACE_MS);
        }
        isPaced = false;
        for (int left = missing(), idleSeconds = 0; left > 0 && idleSeconds < 60; left = missing()) {
            Thread.sleep(1000);
            idleSeconds = missing() == left ? idleSeconds + 1 : 0;
        }
        System.out.println("missing " + missing());
    }

    private synchronized Message next() {
        open.set(published);
        return Message.of(
                "jobs", ByteBuffer.allocate(JOB_BYTES).putInt(published++).array());
    }

    private synchronized void onDone(int job) {
        open.clear(job);
    }

    private synchronized int missing() {
        return open.cardinality();
    }
}
