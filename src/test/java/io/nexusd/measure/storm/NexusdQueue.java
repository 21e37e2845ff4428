package io.nexusd.measure.storm;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The group of a {@link Site}. Every job has an order key, so one server owns all jobs, as the leader of a stream does. */
final class NexusdQueue implements ReplicatedQueue {
    private static final int KEYS = 1000;

    private final Site site = new Site();
    private final NexusdClient publisher;
    private final NexusdClient worker;

    NexusdQueue() {
        site.awaitMesh();
        publisher = NexusdClient.connect(site.ofPublisher.address());
        worker = NexusdClient.connect(site.ofWorkers.address());
    }

    @Override
    public CompletionStage<?> publish(int job, byte[] payload) {
        return publisher.publishAsync(Message.of(Site.TOPIC, payload).orderKey("key-" + job % KEYS));
    }

    @Override
    public void work(Handler handler) {
        worker.subscribe(
                Subscribe.to(Site.TOPIC).group(Site.GROUP).acknowledged().inFlight(HELD_JOBS, Duration.ofSeconds(30)),
                job -> handler.handle(job.payload()));
    }

    @Override
    public String suffer(Disturbance fault) throws InterruptedException {
        fault.inject(site, site.busiest());
        site.awaitMesh();
        return "key owner";
    }

    @Override
    public void close() {
        publisher.close();
        worker.close();
        site.close();
    }
}
