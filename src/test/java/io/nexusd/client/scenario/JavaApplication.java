package io.nexusd.client.scenario;

import io.nexusd.client.ClientBuilder;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.NoRespondersException;
import io.nexusd.client.Presence;
import io.nexusd.client.Receipt;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.ResponderFailedException;
import io.nexusd.client.RetainedChange;
import io.nexusd.client.RetainedMap;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.client.UnreadableMessageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The program of {@link Application} for the Java client. */
final class JavaApplication {
    private static final long PUBLISH_INTERVAL_MS = 5;

    private final String name;
    private final Map<String, String> options;
    private final NexusdClient client;
    private final JavaTracking tracking;
    private final AtomicLong faultEndMs = new AtomicLong();
    private final ScheduledExecutorService publishing = Executors.newSingleThreadScheduledExecutor();

    private volatile RetainedMap map;
    private volatile Presence presence;

    private JavaApplication(String name, Map<String, String> options) {
        this.name = name;
        this.options = options;
        ClientBuilder builder = NexusdClient.builder(options.get("at"));
        if (options.containsKey("resends")) {
            builder.resendUnconfirmed();
        }
        if (options.containsKey("patient")) {
            builder.closeTimeout(Duration.ofMinutes(2));
        }
        client = (options.containsKey("token") ? builder.tokenFile(Path.of(options.get("token"))) : builder).connect();
        tracking = new JavaTracking(client, options, this::print);
    }

    public static void main(String[] args) throws IOException {
        Map<String, JavaApplication> roles = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            Map<String, String> options = Stream.of(words)
                    .skip(2)
                    .map(word -> word.split("=", 2))
                    .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (earlier, later) -> later));
            JavaApplication role = roles.computeIfAbsent(words[0], name -> new JavaApplication(name, options));
            new Thread(() -> role.run(words[1])).start();
        }
        System.exit(0);
    }

    private void run(String command) {
        switch (command) {
            case "listen" ->
                client.subscribe(
                        subscription(), message -> print("got", message.text() + " " + System.currentTimeMillis()));
            case "work" -> client.subscribe(subscription(), this::work);
            case "loop" -> client.subscribe(subscription().manual(), this::workAndAcknowledge);
            case "respond" ->
                client.respond(subscription(), request -> {
                    request.deadline()
                            .filter(time -> !request.isAbandoned())
                            .ifPresent(time -> print("deadline", String.valueOf(time.toEpochMilli())));
                    work(request);
                    return request.reply("reply");
                });
            case "request" -> print("reply", request());
            case "job" -> print("outcome", job());
            case "publish" -> publish();
            case "get" -> get();
            case "page" ->
                client.listRetained(
                                options.get("topic"),
                                options.getOrDefault("after", ""),
                                number("limit", Integer.MAX_VALUE))
                        .forEach(value -> print("listed", value.topic()));
            case "watch" -> map = client.watchRetained(options.get("topic"), this::onChange);
            case "show" -> map.forEach((topic, value) -> print("entry", topic + " " + value.text()));
            case "live" -> print("live", map.isLive());
            case "follow" ->
                (map == null ? presence.ended() : map.ended()).whenComplete((none, failure) -> print("ended", failure));
            case "announce" -> presence = client.announce(options.get("topic"), "first");
            case "update" -> presence.update("second");
            case "withdraw" -> presence.close();
            case "close" -> close();
            case "drain" -> client.drain();
            case "submit" -> tracking.submit(jobMessage());
            case "perform" -> client.subscribe(subscription(), tracking::perform);
            default -> tracking.run(command);
        }
        print("did", command);
    }

    private void get() {
        Optional<ReceivedMessage> value = client.getRetained(options.get("topic"));
        print("value", value.map(ReceivedMessage::text).orElse("none"));
        value.ifPresent(found -> print("holder", found.holder()));
    }

    private void onChange(RetainedChange change) {
        String text = change.value().map(ReceivedMessage::text).orElse("");
        print("change", (change.kind().name().toLowerCase(Locale.ROOT) + " " + change.topic() + " " + text).strip());
    }

    private Subscribe subscription() {
        Subscribe subscribe = Subscribe.to(options.get("topic"))
                .group(options.getOrDefault("group", ""))
                .giveUpAfter(number("deliveries", 0), options.getOrDefault("dead", ""))
                .onEvent(event -> {
                    if (event instanceof SubscriptionEvent.Gap gap
                            && gap.from().isPresent()
                            && gap.until().isPresent()) {
                        print(
                                "gap",
                                gap.reason() + " " + gap.sourceNode() + " "
                                        + gap.from().get().toEpochMilli() + " "
                                        + gap.until().get().toEpochMilli());
                    }
                    if (event instanceof SubscriptionEvent.Resumed) {
                        print("resumed", event);
                    } else if (!(event instanceof SubscriptionEvent.Interrupted)) {
                        print("problem", event);
                    }
                });
        if (!options.containsKey("hasty")) {
            subscribe = subscribe.awaitInterest(Duration.ofMinutes(1));
        }
        if (options.containsKey("window") || options.containsKey("limit")) {
            subscribe = subscribe.inFlight(number("window", 0), Duration.ofMillis(number("limit", 30_000)));
        }
        if (options.containsKey("allows")) {
            subscribe = subscribe.timeLimit(Duration.ofMillis(number("allows", 0)));
        }
        if (options.containsKey("concurrency")) {
            subscribe = subscribe.concurrency(number("concurrency", 0));
        }
        if (options.containsKey("durable")) {
            subscribe = subscribe.durable(options.get("durable"));
        }
        if (options.containsKey("discreet")) {
            subscribe = subscribe.sendErrors(false);
        }
        if (options.containsKey("extends")) {
            subscribe = subscribe.autoExtend(Duration.ofMinutes(10));
        }
        return options.containsKey("ack") ? subscribe.acknowledged() : subscribe;
    }

    private void workAndAcknowledge(ReceivedMessage message) {
        try {
            work(message);
            message.acknowledge();
        } catch (Exception e) {
            print("caught", e);
        }
    }

    private void work(ReceivedMessage message) throws Exception {
        String[] job = message.text().split(" ", -1);
        long ms = Long.parseLong(job[2]);
        print("started", job[0]);
        switch (job[1]) {
            case "crash" -> Runtime.getRuntime().halt(1);
            case "throw" -> throw new IllegalStateException("a fault");
            case "rant" -> throw new IllegalStateException(Character.MIN_HIGH_SURROGATE + "\u20ac".repeat(2000));
            case "fail" -> {
                faultEndMs.compareAndSet(0, System.currentTimeMillis() + ms);
                if (System.currentTimeMillis() < faultEndMs.get()) {
                    throw new IllegalStateException("a fault");
                }
            }
            case "stop" -> {
                try {
                    Thread.sleep(ms);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                print("stopped", job[0]);
                return;
            }
            // Unlike a sleep, it ignores an interrupt.
            case "deaf" ->
                CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS))
                        .join();
            case "postpone" -> {
                if (faultEndMs.compareAndSet(0, 1)) {
                    message.postpone(Duration.ofMillis(ms));
                    return;
                }
                print("attempt", message.deliveryCount());
            }
            case "quit" -> {
                if (message.deliveryCount() == 1) {
                    Thread.currentThread().interrupt();
                    throw new OutOfMemoryError("a fault");
                }
                Thread.sleep(1);
            }
            case "json" -> throw new UnreadableMessageException("no JSON");
            case "extend" -> {
                message.extend(Duration.ofMinutes(5));
                Thread.sleep(ms);
            }
            case "hang" -> Thread.sleep(message.deliveryCount() == 1 ? ms : 0);
            default -> Thread.sleep(ms);
        }
        print("done", job[0]);
    }

    private String request() {
        Message request = Message.of(options.get("topic"), "0 " + options.get("action") + " 0");
        try {
            return client.request(request, Duration.ofSeconds(30)).text();
        } catch (NoRespondersException e) {
            return "NO_RESPONDERS " + e.getMessage();
        } catch (ResponderFailedException e) {
            return "RESPONDER_FAILED " + e.getMessage();
        } catch (NexusdException e) {
            return (e.isDenied() && e.reason() == NexusdException.Reason.REJECTED ? "DENIED" : e.reason()) + " "
                    + e.getMessage();
        }
    }

    private Message jobMessage() {
        Message job = Message.of(
                options.get("topic"), options.getOrDefault("text", "0,sleep,0").replace(',', ' '));
        job = options.containsKey("delay") ? job.delay(Duration.ofMillis(number("delay", 0))) : job;
        job = options.containsKey("due")
                ? job.deliverAt(Instant.ofEpochMilli(Long.parseLong(options.get("due"))))
                : job;
        job = options.containsKey("id") ? job.dedupId(options.get("id")) : job;
        return options.containsKey("key") ? job.orderKey(options.get("key")) : job;
    }

    private String job() {
        Message job = jobMessage();
        try {
            job = options.containsKey("required") ? job.requireJob() : job;
            Receipt receipt =
                    client.publish(options.containsKey("awaits") ? job.awaitDelivery(Duration.ofMinutes(1)) : job);
            print(receipt.isDuplicate() ? "duplicate" : "accepted", receipt.messageId());
            return receipt.missedGroups().isEmpty()
                    ? "copies " + receipt.copies()
                    : "missed " + String.join(" ", receipt.missedGroups());
        } catch (NexusdException e) {
            return (e.isTemporary() && e.reason() == NexusdException.Reason.REJECTED ? "TEMPORARY" : e.reason()) + " "
                    + e.getMessage();
        }
    }

    private void publish() {
        AtomicInteger next = new AtomicInteger();
        var _ = publishing.scheduleAtFixedRate(
                () -> {
                    int number = next.getAndIncrement();
                    client.publishAsync(Message.of(options.get("topic"), name + " " + number))
                            .whenComplete((receipt, failure) -> {
                                if (failure == null) {
                                    print("confirmed", number);
                                } else {
                                    print("problem", failure);
                                }
                            });
                },
                0,
                PUBLISH_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
    }

    private void close() {
        publishing.shutdown();
        try {
            publishing.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        while (client.statistics().pending() > 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        client.close();
    }

    private int number(String option, int otherwise) {
        return options.containsKey(option) ? Integer.parseInt(options.get(option)) : otherwise;
    }

    private void print(String event, Object value) {
        System.out.println(name + " " + event + " " + value);
    }
}
