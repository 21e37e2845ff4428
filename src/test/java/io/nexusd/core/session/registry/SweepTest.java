package io.nexusd.core.session.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.core.session.MemorySink;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.queue.NoOutlet;
import io.nexusd.model.Settings;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SweepTest {
    private final Meters meters = new Meters(new SimpleMeterRegistry());
    private final Settings settings = new TestSettings().build();
    private final List<Session> over = new ArrayList<>();

    @Test
    void shouldVisitAllSessionsOfTheDefaultLimitInOneTick() {
        List<Session> sessions = pausedUntilZero(settings.app().maxSubscriptions());
        Sweep sweep = new Sweep(sessions);

        advance(sweep);

        assertThat(sweep.isComplete()).isTrue();
        assertThat(over).isEqualTo(sessions);
    }

    @Test
    void shouldSpreadMoreOverSeveralTicksAndSkipThoseThatEndMeanwhile() {
        List<Session> sessions = pausedUntilZero(Sweep.SESSIONS_PER_TICK + 2);
        Sweep sweep = new Sweep(sessions);

        advance(sweep);
        assertThat(over).hasSize(Sweep.SESSIONS_PER_TICK);
        assertThat(sweep.isComplete()).isFalse();

        sessions.get(sessions.size() - 1).end(Meters.Dropped.UNSUBSCRIBED);
        advance(sweep);
        assertThat(over).isEqualTo(sessions.subList(0, sessions.size() - 1));
        assertThat(sweep.isComplete()).isTrue();
    }

    @Test
    void shouldVisitSomeSessionsInATickThatHasNoTime() {
        List<Session> sessions = pausedUntilZero(Sweep.FEW_SESSIONS + 1);
        Sweep sweep = new Sweep(sessions);

        sweep.advance(1, () -> false, (session, outcome) -> over.add(session));
        assertThat(over).hasSize(Sweep.FEW_SESSIONS);

        sweep.advance(1, () -> false, (session, outcome) -> over.add(session));
        assertThat(over).isEqualTo(sessions);
    }

    @Test
    void shouldVisitIdleSessionsAmongManyInEachFourthPass() {
        assertThat(passesWithHeartbeat(Sweep.FEW_SESSIONS + 1)).containsExactly(4, 8);
    }

    @Test
    void shouldVisitIdleSessionsAmongFewInEachPass() {
        assertThat(passesWithHeartbeat(Sweep.FEW_SESSIONS)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8);
    }

    @Test
    void shouldEndSessionsInTimeThatWereIdleBeforeTheirPause() {
        List<Session> sessions = pausedUntilZero(Sweep.FEW_SESSIONS + 1);
        sessions.forEach(session -> stream(session, new MemorySink()));
        sessions.get(0).pause(0);

        advance(new Sweep(List.of()).next(sessions));

        assertThat(over).containsExactly(sessions.get(0));
    }

    /** The passes are an hour apart, so that each visit sends a heartbeat. */
    private List<Integer> passesWithHeartbeat(int count) {
        List<Session> sessions = pausedUntilZero(count);
        MemorySink sink = new MemorySink();
        sessions.forEach(session -> stream(session, sink));
        List<Integer> passes = new ArrayList<>();
        Sweep sweep = new Sweep(List.of());
        for (int pass = 1; pass <= 8; pass++) {
            sink.notices.clear();
            sweep = sweep.next(sessions);
            sweep.advance(TimeUnit.HOURS.toNanos(pass), () -> true, (session, outcome) -> over.add(session));
            if (sink.notices.stream().anyMatch(Notice.Heartbeat.class::isInstance)) {
                passes.add(pass);
            }
        }
        return passes;
    }

    private static void stream(Session session, MemorySink sink) {
        session.attach(sink, 0);
        session.start(new Notice.SubscriptionInfo(session.id(), List.of("#"), false, 0, false), 0);
    }

    private void advance(Sweep sweep) {
        sweep.advance(1, () -> true, (session, outcome) -> over.add(session));
    }

    private List<Session> pausedUntilZero(int count) {
        Caller caller = Caller.anonymous("127.0.0.1:1", true);
        SubscribeOptions options = new SubscribeOptions("", List.of("#"), "", 0, false, false);
        List<Session> sessions = IntStream.range(0, count)
                .mapToObj(i -> new Session(caller, "s" + i, options, settings.delivery(), meters, NoOutlet.INSTANCE))
                .toList();
        sessions.forEach(session -> session.pause(0));
        return sessions;
    }
}
