package io.nexusd.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Routing;
import io.nexusd.core.routing.RouterVerticle;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.MemorySink;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.durable.HeldSubscription;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Position;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What reaches a subscription late: filters after the end of its routing, and the messages of its other copies. */
class HeldSubscriptionTest {
    private static final SubscribeOptions DEVICE = new SubscribeOptions(
            "device",
            List.of("t"),
            "",
            0,
            false,
            true,
            Optional.of(new AcknowledgementRules(10, 0, 0, "")),
            Optional.empty(),
            0);

    private final Vertx vertx = Vertx.vertx();
    private final Bus bus = new Bus(vertx);
    private final Meters meters = new Meters(new SimpleMeterRegistry());
    private final Settings settings = new TestSettings().build();
    private final MemoryFrontendVerticle frontend = new MemoryFrontendVerticle(bus, settings, meters);
    private final MemorySink sink = new MemorySink();

    private HeldSubscription held;

    @BeforeEach
    void subscribe() throws Exception {
        MemoryRun.await(vertx.deployVerticle(new RouterVerticle(bus, settings, new NodeId("self"), 0, meters)));
        MemoryRun.await(vertx.deployVerticle(frontend));
        SubscribeOptions options = new SubscribeOptions(
                "client", List.of("secret/#"), "", 0, false, true, Optional.empty(), Optional.empty(), 0);
        held = MemoryRun.await(frontend.call(sessions -> sessions.hold(
                Caller.anonymous("", true), options, sink, HeldSubscription.Remainder.NONE, Journal.NONE)));
        assertThat(routedFilters()).containsExactly("secret/#");
    }

    @AfterEach
    void close() throws Exception {
        MemoryRun.await(vertx.close());
    }

    @Test
    void shouldLeaveNoRouteInTheTurnOfARevocation() throws Exception {
        MemoryRun.await(MemoryRun.await(frontend.call(sessions -> {
            frontend.access = Access.of(
                    new Access.Credentials(
                            false, Optional.empty(), Optional.empty(), Settings.TokensInClear.LOOPBACK, Set.of()),
                    AccessRules.parse(
                                    "rules: [{who: [anonymous], allow: [subscribe], topics: ['public/#']}]", "acl.yaml")
                            .rules(),
                    Settings.AdminAuth.VIEWS,
                    false);
            sessions.applyAccess();
            return held.setFilters(List.of("public/#", "secret/#"), List.of(), 0, 0);
        })));

        assertThat(sink.ended).contains(EndReason.ACCESS_DENIED);
        assertThat(routedFilters()).isEmpty();
    }

    @Test
    void shouldLeaveNoRouteOnADrainingNode() throws Exception {
        MemoryRun.await(MemoryRun.await(frontend.call(sessions -> {
            sessions.beginDrain();
            return held.setFilters(List.of("public/#", "secret/#"), List.of(), 0, 0);
        })));

        assertThat(routedFilters()).isEmpty();
    }

    @Test
    void shouldDeliverOnceWhatTwoOtherCopiesHave() throws Exception {
        HeldSubscription stored = MemoryRun.await(frontend.call(sessions -> sessions.hold(
                Caller.anonymous("", true), DEVICE, new MemorySink(), HeldSubscription.Remainder.NONE, Journal.NONE)));

        int waiting = MemoryRun.await(frontend.call(sessions -> {
            stored.merge(List.of(Envelopes.of("first", "t")), Optional.empty(), message -> true);
            stored.merge(
                    List.of(Envelopes.of("first", "t"), Envelopes.of("second", "t")),
                    Optional.empty(),
                    message -> true);
            return stored.waiting();
        }));

        assertThat(waiting).isEqualTo(2);
    }

    @Test
    void shouldDeliverWhatOnlyALogHasBeforeTheMessagesOfAnotherCopy() throws Exception {
        Caller caller = Caller.anonymous("", true);
        MemorySink device = new MemorySink();
        HeldSubscription session = MemoryRun.await(frontend.call(
                sessions -> sessions.hold(caller, DEVICE, device, HeldSubscription.Remainder.NONE, Journal.NONE)));
        await().until(() -> MemoryRun.await(frontend.call(sessions -> session.hasBegun())));
        // Without its route, it misses messages as behind a cut.
        setFilter(session, "other");
        Envelope second = publishTwo(caller).envelope();
        setFilter(session, "t");

        MemoryRun.await(frontend.call(sessions -> {
            session.merge(List.of(second), Optional.empty(), message -> true);
            return session;
        }));

        await().until(() -> MemoryRun.await(frontend.call(sessions -> device.messages.stream()
                .anyMatch(message -> message.envelope().messageId().equals("second")))));
        assertThat(device.messages)
                .map(message -> message.envelope().messageId())
                .containsExactly("first", "second");
    }

    private void setFilter(HeldSubscription session, String filter) throws Exception {
        MemoryRun.await(
                MemoryRun.await(frontend.call(sessions -> session.setFilters(List.of(filter), List.of(), 0, 0))));
    }

    /** Puts two messages into the log, and returns the second. */
    private QueuedMessage publishTwo(Caller caller) throws Exception {
        MemorySink witness = new MemorySink();
        MemoryRun.await(frontend.call(sessions -> {
            sessions.subscribe(caller, new SubscribeOptions("", List.of("t"), "", 0, false, false), witness);
            return witness;
        }));
        await().until(() -> routedFilters().contains("t"));
        MemoryRun.await(bus.request(Routing.PUBLISH, new Routing.Publish(List.of(own("first"), own("second")))));
        await().until(() -> MemoryRun.await(frontend.call(sessions -> witness.messages.size())) == 2);
        return witness.messages.get(1);
    }

    @ParameterizedTest(name = "stored here: {0}")
    @ValueSource(booleans = {false, true})
    void shouldMergeABroughtMessageWithItsLogThoughALaterOneWasPassed(boolean isStored) throws Exception {
        Caller caller = Caller.anonymous("", true);
        HeldSubscription first = MemoryRun.await(frontend.call(sessions ->
                sessions.hold(caller, DEVICE, new MemorySink(), HeldSubscription.Remainder.NONE, Journal.NONE)));
        await().until(() -> MemoryRun.await(frontend.call(sessions -> first.hasBegun())));
        HeldSubscription.Remainder before = MemoryRun.await(frontend.call(sessions -> first.leave()));
        QueuedMessage ahead = publishTwo(caller);
        Envelope passed =
                Envelopes.message("passed", "t").numbered(ahead.envelope().number() + 1, "t");
        Optional<Position> position = before.position().map(at -> at.after(Map.of(passed.source(), passed.number())));
        MemorySink moved = new MemorySink();

        List<QueuedMessage> brought = List.of(new QueuedMessage(passed, 0, QueuedMessage.Kind.LIVE, true, 0), ahead);
        MemoryRun.await(frontend.call(sessions -> {
            HeldSubscription next = sessions.hold(
                    caller,
                    DEVICE,
                    moved,
                    new HeldSubscription.Remainder(isStored ? List.of() : brought, position),
                    Journal.NONE);
            if (isStored) {
                next.keepIn(Journal.NONE, moved, brought);
            }
            return next;
        }));

        await().until(() -> MemoryRun.await(frontend.call(sessions -> moved.messages.size())) >= 3);
        assertThat(moved.messages)
                .map(message -> message.envelope().messageId())
                .containsExactly("passed", "first", "second");
    }

    private static Envelope own(String id) {
        return new Envelope(id, "t", Bytes.utf8(id), "", 0, "self", false, "", 0, Map.of(), Envelope.NEVER);
    }

    private Set<String> routedFilters() throws Exception {
        return MemoryRun.await(bus.request(Interests.TOPICS))
                .subscriptionsByFilter()
                .keySet();
    }
}
