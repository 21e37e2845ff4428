package io.nexusd.testkit;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A daemon on the loopback interface with the options of the image, the queue sizes of the manifests, and the heap of a pod. */
public final class PodDaemon {
    private PodDaemon() {}

    public static TestDaemon.Builder builder(String name, int limitMib) {
        return sized(TestDaemon.onLoopback(name), limitMib);
    }

    public static TestDaemon.Builder sized(TestDaemon.Builder builder, int limitMib, String... javaOptions) {
        return builder.javaOptions((Image.javaOptions() + " -XX:MaxRAM=" + limitMib
                                + "m -Xms24m -XX:TieredStopAtLevel=1 " + String.join(" ", javaOptions))
                        .strip()
                        .split(" ", -1))
                .environment("NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_BYTES", "8M")
                .environment("NEXUSD_MESH_OUTBOUND_QUEUE_BYTES", "8M")
                .environment("NEXUSD_RETAINED_MAX_BYTES", "32M");
    }

    /** The largest resident set of a daemon so far. */
    public static long peakMib(TestDaemon daemon) {
        try {
            return Files.readAllLines(Path.of("/proc", String.valueOf(daemon.pid()), "status")).stream()
                            .filter(line -> line.startsWith("VmHWM"))
                            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                            .sum()
                    / 1024;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What a holder has charged to the budget of a daemon. */
    public static long held(TestDaemon daemon, String holder) {
        return (long) daemon.metric("nexusd_memory_held_bytes", "holder=\"" + holder + "\"");
    }

    /** Publishes messages, and waits until all are confirmed. */
    public static void publish(TestDaemon daemon, int count, IntFunction<Message> message) {
        try (NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            IntStream.range(0, count)
                    .mapToObj(i -> client.publishAsync(message.apply(i)).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
