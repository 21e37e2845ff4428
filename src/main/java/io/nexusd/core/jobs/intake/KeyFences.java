package io.nexusd.core.jobs.intake;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps ordered jobs from passing a refused one. Their publisher may have sent them before it learned of the refusal, so they are refused
 * too, until it repeats that job or pauses. Does no I/O. Not thread-safe.
 */
public final class KeyFences {
    private static final long PAUSE_NS = 1_000_000_000L;
    /** A publisher that still sends after this time has seen the refusal, and ignores it. */
    private static final long LIMIT_NS = 10_000_000_000L;

    /** Further fences keep no text. None is forgotten early, since a job would then pass the refused one. */
    private static final int MAX_TEXTS = 4096;

    private static final int FENCE_BYTES = 192;
    private static final int TEXT_BYTES = 832;

    private record Fence(int job, long number, Acceptance.Refusal refusal, long sinceNs, long hitNs) {}

    private final MeshClock clock;
    private final Map<UUID, Fence> fences = new HashMap<>();
    private final Digests digests = new Digests();

    KeyFences(MeshClock clock) {
        this.clock = clock;
    }

    static List<String> keyOf(Envelope message, JobOptions options) {
        return List.of(message.sender().principal(), options.orderKey());
    }

    private UUID digestOf(Envelope message, JobOptions options) {
        return digests.of(message.sender().principal(), options.orderKey());
    }

    private static int identify(Envelope message, JobOptions options) {
        return Objects.hash(message.topic(), options.dedupId().isEmpty() ? message.payload() : options.dedupId());
    }

    static Acceptance.Refusal behind(Acceptance.Refusal first) {
        return new Acceptance.Refusal(
                first.cause(),
                "an earlier job with this order key was refused, so repeat that one first or pause for a second: "
                        + first.reason());
    }

    /** Notes the refusal of the latest publish. */
    public void onRefused(Envelope message, JobOptions options, Acceptance.Refusal refusal) {
        onRefused(message, Long.MAX_VALUE, options, refusal);
    }

    /** Groups answer in any order, so the fence is at the refused publish with the lowest number. */
    void onRefused(Envelope message, long number, JobOptions options, Acceptance.Refusal refusal) {
        if (options.orderKey().isEmpty()) {
            return;
        }
        UUID key = digestOf(message, options);
        Fence known = fences.get(key);
        if (known == null || number < known.number()) {
            Acceptance.Refusal kept = fences.size() < MAX_TEXTS
                    ? refusal
                    : new Acceptance.Refusal(refusal.cause(), "see the error of that job");
            fences.put(key, new Fence(identify(message, options), number, kept, clock.nowNs(), clock.nowNs()));
        }
    }

    /** The refusal of a new publish that would pass a refused one. */
    public Optional<Acceptance.Refusal> check(Envelope message, JobOptions options) {
        Fence fence =
                fences.isEmpty() || options.orderKey().isEmpty() ? null : fences.remove(digestOf(message, options));
        if (fence == null || isOver(fence) || fence.job() == identify(message, options)) {
            return Optional.empty();
        }
        fences.put(
                digestOf(message, options),
                new Fence(fence.job(), fence.number(), fence.refusal(), fence.sinceNs(), clock.nowNs()));
        return Optional.of(behind(fence.refusal()));
    }

    private boolean isOver(Fence fence) {
        return clock.nowNs() - fence.hitNs() >= PAUSE_NS || clock.nowNs() - fence.sinceNs() >= LIMIT_NS;
    }

    /** To be called about once a second. */
    public void tick() {
        fences.values().removeIf(this::isOver);
    }

    public long bytes() {
        return (long) FENCE_BYTES * fences.size() + (long) TEXT_BYTES * Math.min(MAX_TEXTS, fences.size());
    }
}
