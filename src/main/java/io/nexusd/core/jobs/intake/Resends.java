package io.nexusd.core.jobs.intake;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The jobs that their clients may send to this node again, after a lost confirmation. Does no I/O. Not thread-safe. */
public final class Resends {
    static final int ENTRY_BYTES = 128;

    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(5);

    /** A client sends again within this time, so no limit ends it. New jobs are refused instead when the memory is full. */
    private static final long MIN_KEPT_NS = TimeUnit.SECONDS.toNanos(30);

    /** The two halves of a message id, and the rest of its confirmation. */
    private record Confirmed(long high, long low, boolean isDuplicate, byte nodes, byte disks, long untilNs) {}

    private final MeshClock clock;
    private final JobStore store;
    private final Supplier<JobRules> rules;
    private final Digests digests = new Digests();
    private final Map<UUID, Confirmed> confirmed = new LinkedHashMap<>();

    /** The repetitions that wait for the outcome of their first publish. The windows of the publishing calls bound them. */
    private final Map<UUID, List<Consumer<Acceptance>>> open = new HashMap<>();

    public Resends(MeshClock clock, JobStore store, Supplier<JobRules> rules) {
        this.clock = clock;
        this.store = store;
        this.rules = rules;
    }

    public UUID idOf(Envelope message, JobOptions options) {
        return digests.of(message.topic(), options.resendId());
    }

    public boolean isKnown(UUID id) {
        return confirmed.containsKey(id) || open.containsKey(id);
    }

    /** Answers a known publish like its first. */
    public void repeat(UUID id, Consumer<Acceptance> reply) {
        Confirmed first = confirmed.get(id);
        if (first == null) {
            open.get(id).add(reply);
        } else {
            reply.accept(Acceptance.repeating(
                    new UUID(first.high(), first.low()).toString(),
                    first.isDuplicate(),
                    new Copies(first.nodes(), first.disks())));
        }
    }

    /** Notes a publish that is not known, and returns what takes its outcome. */
    public Consumer<Acceptance> begin(UUID id) {
        open.put(id, new ArrayList<>(0));
        return outcome -> {
            if (outcome.copies().isJob()) {
                UUID message = UUID.fromString(outcome.messageId());
                confirmed.put(
                        id,
                        new Confirmed(
                                message.getMostSignificantBits(),
                                message.getLeastSignificantBits(),
                                outcome.isDuplicate(),
                                (byte) outcome.copies().nodes(),
                                (byte) outcome.copies().disks(),
                                clock.nowNs() + KEPT_NS));
                store.charge(ENTRY_BYTES);
                trim();
            }
            open.remove(id)
                    .forEach(reply -> reply.accept(
                            !outcome.copies().isJob()
                                    ? outcome
                                    : Acceptance.repeating(
                                            outcome.messageId(), outcome.isDuplicate(), outcome.copies())));
        };
    }

    /** Forgets the publishes that are too old or too many. */
    public void trim() {
        long limit = rules.get().keys().limitBytes() / 3 / ENTRY_BYTES;
        Iterator<Confirmed> all = confirmed.values().iterator();
        while (all.hasNext()
                && all.next().untilNs() - clock.nowNs() <= (confirmed.size() > limit ? KEPT_NS - MIN_KEPT_NS : 0)) {
            all.remove();
            store.charge(-ENTRY_BYTES);
        }
    }
}
