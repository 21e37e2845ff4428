package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Unheard;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Fact;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The partitions that were so long that floors have passed the messages of the other side. A subscription that began during one has reported no
 * loss, and its position does not tell when it began. It sets {@link Origin#absence}. Does no I/O. Not thread-safe.
 */
final class Absences {
    private final MeshClock clock;
    private final Supplier<ReplayLimits> limits;
    private final long startedNs;
    /** Whether an absence is recorded. Mixing those of both sides of a partition would hide which origins were separated. */
    private boolean hasSide;

    Absences(MeshClock clock, Supplier<ReplayLimits> limits) {
        this.clock = clock;
        this.limits = limits;
        startedNs = clock.nowNs();
    }

    /** To be called before an origin gains a holder. */
    void onHeld(Origin origin, NodeId holder) {
        // An heir also brings logs that had ended before this node began.
        if (origin.isRemoved || holder.value().equals(origin.id)) {
            boolean wasLostEarly = origin.absentSince == 0 && origin.lostAt > 0;
            lasting(origin, wasLostEarly ? removedAt(origin) : origin.absentSince)
                    .ifPresent(time -> set(origin, time));
        }
    }

    /** Copies the absences that ended before this node started, from the first greeting that has any. */
    void onGreeting(List<Fact> facts, Function<String, Origin> known) {
        if (hasSide) {
            return;
        }
        for (Fact fact : facts) {
            Origin origin = known.apply(fact.getOrigin());
            if (origin != null
                    && fact.getAbsentUntil() > 0
                    && clock.sinceNs(fact.getAbsentUntil()) > clock.nowNs() - startedNs) {
                set(origin, new Unheard(origin.id, fact.getAbsentSince(), fact.getAbsentUntil()));
            }
        }
    }

    private void set(Origin origin, Unheard time) {
        origin.absence = Optional.of(time);
        hasSide = true;
    }

    /** The absence of an origin that has just returned. */
    Optional<Unheard> justEnded(Origin origin) {
        return origin.absence.filter(time -> clock.sinceNs(time.until()) < LogReads.JOINING_NS);
    }

    /**
     * The time around a floor in which an origin and the home of a position were apart, since this node lacked just one of them.
     *
     * @param home null if it is unknown
     */
    Optional<Unheard> between(Origin origin, Origin home, long floor) {
        Optional<Unheard> ofOrigin = origin.absence.filter(time -> time.covers(floor));
        Optional<Unheard> ofHome = home == null ? Optional.empty() : around(home, floor);
        if (ofHome.isEmpty()) {
            return ofOrigin;
        }
        boolean hasPublished = origin.firstAt > 0 && origin.firstAt <= floor;
        return ofHome.filter(time -> hasPublished && around(origin, floor).isEmpty())
                .map(time -> new Unheard(origin.id, time.since(), time.until()));
    }

    /** Also an absence that has not ended. It counts from the removal, which no floor of a killed node follows. */
    private Optional<Unheard> around(Origin origin, long floor) {
        return origin.absence
                .filter(time -> time.covers(floor))
                .or(() -> lasting(origin, removedAt(origin)).filter(time -> origin.lostAt > 0 && time.covers(floor)));
    }

    private Optional<Unheard> lasting(Origin origin, long since) {
        boolean isLong = since > 0 && clock.sinceNs(since) > limits.get().floorLagNs();
        return isLong && origin.holders.isEmpty() && origin.sealedAt == 0
                ? Optional.of(new Unheard(origin.id, since, clock.next()))
                : Optional.empty();
    }

    private long removedAt(Origin origin) {
        return clock.ago(clock.nowNs() - origin.endedNs);
    }
}
