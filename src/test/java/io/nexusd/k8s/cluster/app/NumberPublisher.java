package io.nexusd.k8s.cluster.app;

import io.nexusd.client.NexusdClient;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Publishes about 60 numbers a second until its input ends, and prints how many. */
public final class NumberPublisher {
    private static final long PAUSE_MS = 15;

    private NumberPublisher() {}

    public static void main(String[] args) throws InterruptedException {
        CompletableFuture<Void> input = CompletableFuture.runAsync(NumberPublisher::readInput);
        try (NexusdClient client = NexusdClient.connect("nexusd-lb:5672")) {
            int count = 0;
            while (!input.isDone()) {
                client.publish("numbers", String.valueOf(count++));
                Thread.sleep(PAUSE_MS);
            }
            System.out.println("published " + count);
        }
    }

    private static void readInput() {
        try {
            System.in.readAllBytes();
        } catch (IOException e) {
            System.out.println("the input has failed: " + e);
        }
    }
}
