package io.nexusd.launch;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.time.Duration;

/**
 * The command {@code cds-train-traffic ADDRESS ADDRESS}: single messages and jobs on many topics, in both directions between two daemons. Most
 * sidecars carry nothing else, and batches take other branches. Used by {@code bin/nexusd-archive}.
 */
final class TrafficTraining {
    /** Enough for the methods that run once in many messages. */
    private static final int ROUNDS = 3_000;

    private static final int ROUNDS_PER_JOB = 4;

    /** One of this many jobs has an id, and one is tracked. */
    private static final int JOBS_PER_KIND = 8;

    private static final int TOPICS = 500;
    private static final int PAYLOAD_BYTES = 300;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private TrafficTraining() {}

    /** Returns the exit code. */
    static int run(String[] addresses) {
        if (addresses.length != 2) {
            System.err.println("usage: nexusd cds-train-traffic ADDRESS ADDRESS");
            return Main.FAILED;
        }
        try (NexusdClient left = NexusdClient.connect(addresses[0]);
                NexusdClient right = NexusdClient.connect(addresses[1])) {
            receive(left, "left");
            receive(right, "right");
            long startNs = System.nanoTime();
            for (int round = 0; round < ROUNDS && System.nanoTime() - startNs < PATIENCE.toNanos(); round++) {
                send(left, "right", round);
                send(right, "left", round);
            }
        }
        return 0;
    }

    private static void receive(NexusdClient client, String side) {
        client.subscribe(Subscribe.to(side + "/events/#").awaitInterest(PATIENCE), message -> {});
        client.subscribe(
                Subscribe.to(side + "/jobs").group("training").acknowledged().awaitInterest(PATIENCE), job -> {});
    }

    private static void send(NexusdClient client, String side, int round) {
        String topic = round % ROUNDS_PER_JOB == 0 ? "/jobs" : "/events/" + round % TOPICS;
        Message message = Message.of(side + topic, new byte[round % PAYLOAD_BYTES]);
        switch (round % (ROUNDS_PER_JOB * JOBS_PER_KIND)) {
            case 0 -> client.publish(message.dedupId("job-" + round));
            case ROUNDS_PER_JOB -> client.submit(message).result(PATIENCE);
            default -> client.publish(message);
        }
    }
}
