package io.nexusd.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.core.routing.RouterVerticle;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.MemorySink;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SessionException.Reason;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.model.Envelopes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The sessions of a frontend beside a router. */
class MemoryFrontendTest {
    private static final Caller ALICE = new Caller("alice", Caller.Proof.NONE, "", true);
    private static final Caller BOB = new Caller("bob", Caller.Proof.NONE, "", true);
    private static final SubscribeOptions OPTIONS = new SubscribeOptions("", List.of("a"), "", 0, false, false);

    private final Vertx vertx = Vertx.vertx();
    private final Bus bus = new Bus(vertx);
    private final TestSettings settings = new TestSettings();
    private MemoryFrontendVerticle frontend;

    @AfterEach
    void close() throws Exception {
        MemoryRun.await(vertx.close());
    }

    private void deploy() throws Exception {
        Settings built = settings.build();
        Meters meters = new Meters(new SimpleMeterRegistry());
        frontend = new MemoryFrontendVerticle(bus, built, meters);
        MemoryRun.await(vertx.deployVerticle(new RouterVerticle(bus, built, new NodeId("self"), 0, meters)));
        MemoryRun.await(vertx.deployVerticle(frontend));
    }

    @Test
    void shouldShowASubscriptionToItsOwnPrincipalOnly() throws Exception {
        deploy();
        MemorySink sink = subscribe(ALICE);
        String id = id(sink);

        assertRefused(Reason.NOT_FOUND, sessions -> sessions.resume(BOB, resume(id), new MemorySink()));
        assertRefused(Reason.NOT_FOUND, sessions -> sessions.unsubscribe(BOB, id, false));
        assertThat(sink.ended).isEmpty();
        run(sessions -> sessions.unsubscribe(ALICE, id, false));
        assertThat(sink.ended).contains(EndReason.UNSUBSCRIBED);
    }

    @Test
    void shouldMoveASubscriptionToTheStreamThatResumesIt() throws Exception {
        deploy();
        MemorySink first = subscribe(ALICE);
        MemoryRun.await(publish("1"));
        run(sessions -> {});
        MemorySink second = new MemorySink();
        run(sessions -> sessions.resume(ALICE, resume(id(first)), second));
        MemoryRun.await(publish("2"));
        run(sessions -> {});

        assertThat(first.ended).contains(EndReason.RESUMED_ELSEWHERE);
        assertThat(first.received(Kind.LIVE)).containsExactly("a=1");
        // Without a position, the subscriber may not have read the first message.
        await().until(() -> MemoryRun.await(frontend.call(sessions -> second.messages.size())) == 2);
        assertThat(second.messages)
                .extracting(message -> message.envelope().messageId())
                .containsExactly("1", "2");
    }

    @Test
    void shouldDelayTheReplyToAPublisherUntilASubscriberHasRoom() throws Exception {
        settings.policy = BackpressurePolicy.BLOCK;
        settings.subscriberQueueLimit = 1;
        settings.blockTimeoutMs = 60_000;
        deploy();
        MemorySink sink = subscribe(ALICE);
        run(sessions -> sink.slow = true);
        Future<Routing.Published> published = publish("1", "2", "3");
        run(sessions -> {});
        assertThat(published.isComplete()).isFalse();
        run(sessions -> sink.resume());

        assertThat(MemoryRun.await(published).overflows())
                .containsExactly(new OverflowCount(1, 0, 1, 0), new OverflowCount(2, 0, 1, 0));
        run(sessions -> {});
        assertThat(sink.received(Kind.LIVE)).containsExactly("a=1", "a=2", "a=3");
    }

    @Test
    void shouldReplyToAPublisherThatHasWaitedLongEnough() throws Exception {
        settings.policy = BackpressurePolicy.BLOCK;
        settings.subscriberQueueLimit = 1;
        settings.blockTimeoutMs = 1;
        deploy();
        MemorySink sink = subscribe(ALICE);
        run(sessions -> sink.slow = true);

        assertThat(MemoryRun.await(publish("1", "2")).overflows()).containsExactly(new OverflowCount(1, 1, 1, 0));
        run(sessions -> sink.resume());
        assertThat(sink.received(Kind.LIVE)).containsExactly("a=2");
    }

    @Test
    void shouldRefuseASubscriptionBeyondTheLimit() throws Exception {
        settings.maxSubscriptions = 2;
        deploy();
        subscribe(ALICE);
        MemorySink second = subscribe(BOB);

        assertRefused(Reason.LIMIT, sessions -> sessions.subscribe(ALICE, OPTIONS, new MemorySink()));
        run(sessions -> second.close());
        assertThat(id(subscribe(ALICE))).as("in place of the one that lingered").isNotEmpty();
        assertRefused(Reason.LIMIT, sessions -> sessions.subscribe(ALICE, OPTIONS, new MemorySink()));
    }

    private MemorySink subscribe(Caller caller) throws Exception {
        MemorySink sink = new MemorySink();
        run(sessions -> sessions.subscribe(caller, OPTIONS, sink));
        return sink;
    }

    private static String id(MemorySink sink) {
        return ((Notice.SubscriptionInfo) sink.notices.get(0)).id();
    }

    private static ResumeOptions resume(String id) {
        return new ResumeOptions(id, false, List.of(), OPTIONS, Optional.empty());
    }

    private Future<Routing.Published> publish(String... ids) {
        return bus.request(
                Routing.PUBLISH,
                new Routing.Publish(
                        Stream.of(ids).map(id -> Envelopes.message(id, "a")).toList()));
    }

    private void run(Consumer<Sessions> operation) throws Exception {
        MemoryRun.await(frontend.call(sessions -> {
            operation.accept(sessions);
            return 0;
        }));
    }

    private void assertRefused(Reason reason, Consumer<Sessions> operation) {
        assertThatThrownBy(() -> run(operation))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        SessionException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(reason));
    }
}
