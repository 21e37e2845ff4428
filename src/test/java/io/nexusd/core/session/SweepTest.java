package io.nexusd.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.model.Settings;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import java.util.ArrayList;
import java.util.List;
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

    private void advance(Sweep sweep) {
        sweep.advance(1, (session, outcome) -> over.add(session));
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
