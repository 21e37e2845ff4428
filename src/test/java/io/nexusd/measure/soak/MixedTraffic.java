package io.nexusd.measure.soak;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import io.nexusd.client.Message;
import io.nexusd.client.MessageHandler;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.measure.Arrivals;
import io.nexusd.measure.Ledger;
import io.nexusd.measure.Ledger.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * The applications of the soak, each connected only to its own pod. Pod 0 stays, pod 1 drains and pod 2 is killed. Pod 2 publishes only
 * jobs and replies, because a kill loses the plain messages that only their origin had.
 */
final class MixedTraffic implements AutoCloseable {
    private static final int TICK_MS = 500;
    private static final int PAYLOAD_BYTES = 256;
    private static final int TOPICS = 10;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final List<Pod> pods;
    private final List<NexusdClient> clients = new ArrayList<>();
    private final List<Ledger> ledgers = new ArrayList<>();
    private final List<Runnable> ticks = new ArrayList<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final Map<String, Integer> lastRetained = new ConcurrentHashMap<>();
    private final Mqtt3AsyncClient mqtt;
    private final ScheduledExecutorService publishers;

    /** Subscribes, and starts to publish the given number of plain messages a second on each of two pods. */
    MixedTraffic(List<Pod> pods, int ratePerSecond) {
        this.pods = pods;
        pods.forEach(pod -> clients.add(NexusdClient.connect(pod.address())));
        mqtt = MqttClient.builder()
                .useMqttVersion3()
                .identifier("soak")
                .serverHost("127.0.0.1")
                .serverPort(pods.get(1).mqttPort())
                .automaticReconnect()
                .maxDelay(2, TimeUnit.SECONDS)
                .applyAutomaticReconnect()
                .buildAsync();
        plain(0, ratePerSecond);
        plain(1, ratePerSecond);
        for (int pod = 0; pod < Pod.COUNT; pod++) {
            jobs(pod);
        }
        retained();
        requests();
        passingSubscriptions();
        mqtt();
        // A thread for each, since a client may block while its daemon is away.
        publishers = Executors.newScheduledThreadPool(ticks.size());
        ticks.forEach(tick -> {
            var _ = publishers.scheduleWithFixedDelay(tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
        });
    }

    List<Ledger.Balance> balances() {
        return ledgers.stream().map(Ledger::balance).toList();
    }

    void stopPublishing() throws InterruptedException {
        publishers.shutdown();
        if (!publishers.awaitTermination(2 * LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("a publisher is blocked although all daemons run");
        }
    }

    /** True if each publish has its result, and each confirmed message has arrived. */
    boolean isSettled() {
        return unanswered.get() == 0 && balances().stream().allMatch(balance -> balance.lost() == 0);
    }

    /** Subscribes on every pod, where the last confirmed retained message of each topic then has to arrive. */
    void readRetained() {
        Ledger ledger = ledger("retained, read at the end", Promise.AT_LEAST_ONCE, Pod.COUNT);
        lastRetained.values().forEach(number -> ledger.onResult(number, true));
        for (int pod = 0; pod < Pod.COUNT; pod++) {
            subscribe(pod, Subscribe.to("state/#").withRetained(), counter(ledger, pod));
        }
    }

    @Override
    public void close() {
        publishers.shutdownNow();
        clients.forEach(NexusdClient::close);
        var _ = mqtt.disconnect();
    }

    private void plain(int origin, int ratePerSecond) {
        Ledger ledger = ledger("plain from pod " + origin + " to all", Promise.ONCE_IN_ORDER, Pod.COUNT);
        String prefix = "plain/" + origin + "/";
        for (int pod = 0; pod < Pod.COUNT; pod++) {
            subscribe(pod, Subscribe.to(prefix + "#"), counter(ledger, pod));
        }
        repeat(ledger, ratePerSecond, number -> publish(origin, prefix + number % TOPICS, number));
    }

    private void jobs(int origin) {
        Ledger ledger = ledger("jobs from pod " + origin, Promise.AT_LEAST_ONCE, 1);
        String topic = "jobs/" + origin;
        for (int pod = 1; pod < Pod.COUNT; pod++) {
            subscribe(pod, Subscribe.to(topic).group("workers-" + origin).acknowledged(), counter(ledger, 0));
        }
        repeat(ledger, 6, number -> publish(origin, topic, number));
    }

    private void retained() {
        Ledger ledger = ledger("retained from pod 0 to pod 1", Promise.ONCE_IN_ORDER, 1);
        subscribe(1, Subscribe.to("state/#"), counter(ledger, 0));
        repeat(ledger, 4, number -> {
            String topic = "state/" + number % TOPICS;
            return clients.get(0)
                    .publishAsync(Message.of(topic, payload(number)).retained())
                    .thenRun(() -> lastRetained.merge(topic, number, Math::max));
        });
    }

    /** A request may fail with its responder. One that succeeds must have its own reply. */
    private void requests() {
        Ledger ledger = ledger("requests from pod 0", Promise.AT_LEAST_ONCE, 1);
        for (int pod = 1; pod < Pod.COUNT; pod++) {
            clients.get(pod).respond(Subscribe.to("echo").group("echo"), request -> request.reply(request.payload()));
        }
        repeat(
                ledger,
                4,
                number -> clients.get(0)
                        .requestAsync(Message.of("echo", payload(number)), Duration.ofSeconds(5))
                        .thenAccept(reply -> {
                            if (Arrivals.number(reply.payload()) == number) {
                                count(ledger, 0, "echo", reply.payload());
                            }
                        }));
    }

    /** Each has a new connection to pod 0 and a new topic, and ends with its first message. */
    private void passingSubscriptions() {
        Ledger ledger = ledger("to passing subscriptions", Promise.AT_LEAST_ONCE, 1);
        repeat(ledger, 0.2, number -> {
            NexusdClient passing = NexusdClient.connect(pods.get(0).address());
            String topic = "passing/" + number;
            return passing.subscribeAsync(Subscribe.to(topic).awaitInterest(Duration.ofSeconds(5)), message -> {
                        count(ledger, 0, "passing", message.payload());
                        passing.close();
                    })
                    .thenComposeAsync(subscription -> publish(0, topic, number));
        });
    }

    private void mqtt() {
        Ledger toDevice = ledger("from pod 0 to MQTT at pod 1", Promise.AT_LEAST_ONCE, 1);
        mqtt.publishes(
                MqttGlobalPublishFilter.ALL, message -> count(toDevice, 0, "commands", message.getPayloadAsBytes()));
        mqtt.connectWith().cleanSession(false).send().join();
        mqtt.subscribeWith()
                .topicFilter("commands")
                .qos(MqttQos.AT_LEAST_ONCE)
                .send()
                .join();
        repeat(toDevice, 4, number -> publish(0, "commands", number));

        Ledger fromDevice = ledger("from MQTT at pod 1 to pod 0", Promise.AT_LEAST_ONCE, 1);
        subscribe(0, Subscribe.to("readings"), counter(fromDevice, 0));
        repeat(
                fromDevice,
                4,
                number -> mqtt.publishWith()
                        .topic("readings")
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .payload(payload(number))
                        .send());
    }

    private Ledger ledger(String name, Promise promise, int receivers) {
        Ledger ledger = new Ledger(name, promise, receivers);
        ledgers.add(ledger);
        return ledger;
    }

    private void repeat(Ledger ledger, double perSecond, IntFunction<CompletionStage<?>> publish) {
        AtomicInteger tick = new AtomicInteger();
        AtomicInteger next = new AtomicInteger();
        ticks.add(() -> {
            double due = tick.incrementAndGet() * perSecond * TICK_MS / 1000;
            while (next.get() < due) {
                int number = next.getAndIncrement();
                unanswered.incrementAndGet();
                // As a stage, so that an exception of the call counts as a failure.
                var _ = CompletableFuture.completedFuture(number)
                        .thenCompose(publish::apply)
                        .whenComplete((result, failure) -> {
                            ledger.onResult(number, failure == null);
                            unanswered.decrementAndGet();
                        });
            }
        });
    }

    private CompletionStage<?> publish(int pod, String topic, int number) {
        return clients.get(pod).publishAsync(Message.of(topic, payload(number)));
    }

    private void subscribe(int pod, Subscribe options, MessageHandler handler) {
        clients.get(pod).subscribe(options.awaitInterest(LIMIT).onEvent(event -> report(pod, event)), handler);
    }

    private static void report(int pod, SubscriptionEvent event) {
        if (!(event instanceof SubscriptionEvent.Interrupted || event instanceof SubscriptionEvent.Resumed)) {
            System.err.printf("a subscriber of pod %d: %s%n", pod, event);
        }
    }

    private static MessageHandler counter(Ledger ledger, int receiver) {
        return message -> count(ledger, receiver, message.topic(), message.payload());
    }

    private static void count(Ledger ledger, int receiver, String topic, byte[] payload) {
        int number = Arrivals.number(payload);
        ledger.receiver(receiver).add(number, topic, number);
    }

    private static byte[] payload(int number) {
        return Arrivals.payload(number, PAYLOAD_BYTES);
    }
}
