package io.nexusd.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.Flush;
import io.nexusd.bus.Lifecycle.Flushed;
import io.nexusd.bus.Query;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class DrainPlanTest {
    private static final long TIMEOUT_NS = 10_000_000_000L;
    private static final List<Query<Flush, Flushed>> STEPS = List.of(
            Lifecycle.FLUSH_PUBLISHES,
            Lifecycle.FLUSH_ROUTES,
            Lifecycle.FLUSH_LINKS,
            Lifecycle.SEAL,
            Lifecycle.FLUSH_STREAMS,
            Lifecycle.HAND_OVER);

    private final AtomicLong nowNs = new AtomicLong();

    @Test
    void shouldKeepTimeForTheHandoverWhenAllOtherStepsHang(Vertx vertx) {
        assertThat(limitsMs(vertx, Set.copyOf(STEPS)).get(Lifecycle.HAND_OVER)).isGreaterThanOrEqualTo(2_400);
        assertThat(nowNs.get()).isLessThanOrEqualTo(TIMEOUT_NS);
    }

    @Test
    void shouldGiveRunningJobsMostOfTheTime(Vertx vertx) {
        assertThat(limitsMs(vertx, Set.of(Lifecycle.FLUSH_STREAMS)))
                .containsEntry(Lifecycle.FLUSH_STREAMS, 7_000)
                .containsEntry(Lifecycle.HAND_OVER, 2_600);
    }

    @Test
    void shouldGiveTheHandoverWhatOtherStepsLeave(Vertx vertx) {
        assertThat(limitsMs(vertx, Set.of())).containsEntry(Lifecycle.HAND_OVER, 9_600);
    }

    /** Drains with some steps that use all of their time, and returns the last limit of each step. */
    private Map<Query<Flush, Flushed>, Integer> limitsMs(Vertx vertx, Set<Query<Flush, Flushed>> hanging) {
        Bus bus = new Bus(vertx);
        Map<Query<Flush, Flushed>, Integer> limits = new ConcurrentHashMap<>();
        for (Query<Flush, Flushed> step : STEPS) {
            bus.answer(step, flush -> {
                limits.put(step, flush.withinMs());
                nowNs.addAndGet(hanging.contains(step) ? flush.withinMs() * 1_000_000L : 0);
                return Future.succeededFuture(new Flushed(0));
            });
        }
        new DrainPlan(vertx, bus, nowNs::get, TIMEOUT_NS).run().await();
        return limits;
    }
}
