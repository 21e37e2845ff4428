package io.nexusd.k8s.cluster.app;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.time.Duration;

/** Prints the messages and events of a subscription with a name at its sidecar. */
public final class NamedReader {
    private NamedReader() {}

    public static void main(String[] args) throws InterruptedException {
        NexusdClient client = NexusdClient.connect("localhost:5672");
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        client.subscribe(
                Subscribe.to("numbers")
                        .durable("reader")
                        .awaitInterest(Duration.ofSeconds(20))
                        .onEvent(System.out::println),
                message -> System.out.println("got " + message.text()));
        System.out.println("ready");
        Thread.currentThread().join();
    }
}
