package io.nexusd.k8s.cluster.app;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Publishes numbered jobs at the given address or its sidecar, and exits as soon as all are confirmed. */
public final class JobPublisher {
    public static final int JOBS = 1000;

    private JobPublisher() {}

    public static void main(String[] args) {
        try (NexusdClient client = NexusdClient.connect(args.length > 0 ? args[0] : "localhost:5672")) {
            CompletableFuture.allOf(IntStream.range(0, JOBS)
                            .mapToObj(job -> client.publishAsync(Message.of("jobs", String.valueOf(job)))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }
}
