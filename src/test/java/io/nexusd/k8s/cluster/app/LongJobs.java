package io.nexusd.k8s.cluster.app;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * Publishes two jobs for each key, and works on them through each of the given addresses. The first job of a key takes two minutes, and
 * until a line of input has come.
 */
public final class LongJobs {
    public static final int KEYS = 4;

    private static final Duration JOB_TIME = Duration.ofMinutes(2);

    private LongJobs() {}

    public static void main(String[] addresses) throws IOException, InterruptedException {
        CountDownLatch released = new CountDownLatch(1);
        Semaphore begun = new Semaphore(0);
        int keysEach = KEYS / addresses.length;
        for (int i = 0; i < addresses.length; i++) {
            NexusdClient client = NexusdClient.connect(addresses[i]);
            client.subscribe(
                    Subscribe.to("jobs")
                            .group("workers")
                            .acknowledged()
                            .concurrency(keysEach)
                            .autoExtend(Duration.ofHours(1)),
                    job -> {
                        System.out.println("job " + job.text() + " begun");
                        if (job.text().endsWith("first")) {
                            begun.release();
                            Thread.sleep(JOB_TIME.toMillis());
                            released.await();
                        }
                        System.out.println("job " + job.text() + " done");
                    });
            for (int key = i * keysEach; key < (i + 1) * keysEach; key++) {
                client.publish(Message.of("jobs", key + " first").orderKey("k" + key));
                client.publish(Message.of("jobs", key + " second").orderKey("k" + key));
            }
            begun.acquire(keysEach);
        }
        // It has room for any job that would go out a second time, or too early.
        NexusdClient.connect(addresses[0])
                .subscribe(
                        Subscribe.to("jobs").group("workers").acknowledged(),
                        job -> System.out.printf("job %1$s begun%njob %1$s done%n", job.text()));
        System.out.println("running");
        System.in.read();
        released.countDown();
        System.in.readAllBytes();
        System.exit(0);
    }
}
