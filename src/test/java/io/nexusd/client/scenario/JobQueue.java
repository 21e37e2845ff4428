package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The jobs of one scenario: their topic, workers and dead letters. */
final class JobQueue {
    private static final AtomicInteger QUEUES = new AtomicInteger();

    private final String topic = "jobs/" + QUEUES.incrementAndGet();
    private final NexusdClient publisher;
    private final Application application;
    private final List<Role> workers = new ArrayList<>();
    private final List<String> published = new ArrayList<>();
    private final List<ReceivedMessage> deadLetters = new CopyOnWriteArrayList<>();

    JobQueue(NexusdClient publisher, Application application) {
        this.publisher = publisher;
        this.application = application;
        publisher.subscribe(Subscribe.to("dead/" + topic).awaitInterest(Duration.ofMinutes(1)), deadLetters::add);
    }

    String topic() {
        return topic;
    }

    /** The process that all scenarios of its language share. */
    Application application() {
        return application;
    }

    List<ReceivedMessage> deadLetters() {
        return deadLetters;
    }

    /** Starts a worker in the shared process; {@code where} is its addresses, followed by options. */
    Role worker(String where) {
        return add(application.start(command(where)));
    }

    /** Adds a worker in another process, without waiting for it. */
    Role worker(Application process, String where) {
        return add(process.send(command(where)));
    }

    /** Starts a worker that is no member of a group. */
    Role soleWorker(String where) {
        return add(application.start(command(where).replace(" group=workers", "")));
    }

    /** Starts a worker that takes its jobs in a loop, acknowledges those that succeed, and passes over the others. */
    Role loop(String where) {
        return add(application.start(command(where).replaceFirst("work", "loop")));
    }

    /** Starts a durable subscription without acknowledgements of its own. */
    Role durable(String where) {
        return add(application.start("work survives=1 durable=" + topic + " topic=" + topic + " at=" + where));
    }

    /** Publishes jobs, numbered from 0 within the queue, and waits for their receipts. */
    void publish(int count, String action) {
        List<CompletableFuture<?>> receipts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String id = String.valueOf(published.size());
            published.add(id);
            receipts.add(
                    publisher.publishAsync(Message.of(topic, id + " " + action)).toCompletableFuture());
        }
        receipts.forEach(CompletableFuture::join);
    }

    List<String> events(String event) {
        return workers.stream().flatMap(worker -> worker.events(event).stream()).toList();
    }

    /** Waits until each job is done or given up. */
    void awaitAll() {
        Application.waitFor(
                "the end of " + topic + " at " + workers,
                () -> Set.copyOf(events("done")).size() + deadLetters.size() >= published.size());
    }

    /** As {@link #assertRuns}, and that no worker was told of a loss. */
    void assertEachRanOnce(String... repeated) {
        assertRuns(repeated);
        assertThat(events("problem")).isEmpty();
    }

    /** Asserts that each job has run once, and the named ones twice. A last job shows that no repeat was waiting. */
    void assertRuns(String... repeated) {
        awaitAll();
        publish(1, "sleep 0");
        awaitAll();
        assertThat(deadLetters).isEmpty();
        assertThat(events("started"))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(published.stream(), Stream.of(repeated)).toList());
    }

    private String command(String where) {
        return "work ack=true group=workers topic=" + topic + " at=" + where
                + (where.contains("deliveries=") ? " dead=dead/" + topic : "");
    }

    private Role add(Role worker) {
        workers.add(worker);
        return worker;
    }
}
