package io.nexusd.frontend.memory;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.MessageCounts;
import io.nexusd.bus.Routing;
import io.nexusd.core.routing.RouterVerticle;
import io.nexusd.core.session.MemorySink;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A node that consists of the router and a frontend in memory. It runs in a separate class loader, so its result has types of the JDK only.
 */
public final class MemoryRun implements Callable<Map<String, Object>> {
    private static final Caller CALLER = Caller.anonymous("", true);
    private static final int MESSAGES = 20;

    private final Vertx vertx = Vertx.vertx();
    private final Bus bus = new Bus(vertx);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final Meters meters = new Meters(registry);
    private final Settings settings = new TestSettings().build();
    private final MemoryFrontendVerticle frontend = new MemoryFrontendVerticle(bus, settings, meters);

    private int published;

    /** Subscribes, pauses and resumes while messages are published; returns the events of the subscriber. */
    @Override
    public Map<String, Object> call() throws Exception {
        try {
            await(vertx.deployVerticle(new RouterVerticle(bus, settings, new NodeId("self"), 0, meters)));
            await(vertx.deployVerticle(frontend));
            MemorySink first = new MemorySink();
            MemorySink second = new MemorySink();
            run(sessions -> sessions.subscribe(CALLER, options(""), first));
            String id = ((Notice.SubscriptionInfo) first.notices.get(0)).id();
            publish();
            long pausedMs = onSessions(sessions -> sessions.unsubscribe(CALLER, id, true));
            publish();
            ResumeOptions resume = new ResumeOptions(id, false, List.of(), options(""), Optional.empty());
            run(sessions -> sessions.resume(CALLER, resume, second));
            publish();
            long queued = onSessions(Sessions::queued);
            return Map.of(
                    "paused", pausedMs > 0,
                    "first", first.received(Kind.LIVE),
                    "replayed", second.received(Kind.REPLAYED),
                    "live", second.received(Kind.LIVE),
                    "unaccounted",
                            MessageCounts.of(registry, "targets")
                                    - MessageCounts.of(registry, "delivered")
                                    - MessageCounts.of(registry, "dropped")
                                    - queued);
        } finally {
            await(vertx.close());
        }
    }

    private void publish() throws Exception {
        List<Envelope> messages = IntStream.range(0, MESSAGES)
                .mapToObj(i -> Envelopes.message(String.valueOf(++published), "a/b"))
                .toList();
        await(bus.request(Routing.PUBLISH, new Routing.Publish(messages)));
        // The streams are written at the end of the turn in which the messages arrived.
        run(sessions -> {});
    }

    private static SubscribeOptions options(String group) {
        return new SubscribeOptions("", List.of("a/#"), group, 0, false, false);
    }

    private void run(Consumer<Sessions> operation) throws Exception {
        onSessions(sessions -> {
            operation.accept(sessions);
            return 0;
        });
    }

    private <T> T onSessions(Function<Sessions, T> operation) throws Exception {
        return await(frontend.call(operation));
    }

    static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
