package io.nexusd.core.jobs.groups;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.proto.jobs.WorkerTerms;
import io.nexusd.proto.notes.Wire.Grant;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Pull;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The workers of this node and their credit. Pulls jobs from the owners that have offered some, in turn, so that one worker with a window of
 * 1 serves any number of origins fairly. Does no I/O. Not thread-safe.
 */
public final class Workers {
    /** A worker gets no further job while its leases have this size. */
    private static final long WORKER_BYTES = 16L * 1024 * 1024;
    /** After this time, the credit of an unanswered pull is used for other owners. */
    private static final long PULL_NS = 500_000_000L;

    /**
     * How long a pull may wait for a job, and the longest gap between jobs at which pulls do so. It is short, because the owner would grant a
     * job to a node that has just died.
     */
    public static final long WAIT_NS = 10_000_000L;

    /** An MQTT client states no concurrency, so more jobs would wait for it while other members are free. */
    private static final int SHARED_WINDOW = 32;

    /** A member of groups that acknowledges messages. */
    public static final class Worker {
        public final long handle;
        final List<String> groups;
        final Optional<BacklogPolicy> whenFull;
        final long joinedAt;
        boolean isMqtt;
        private WorkerTerms terms = WorkerTerms.getDefaultInstance();

        /** Whether it takes at most {@link #SHARED_WINDOW} jobs, whatever its credit. */
        BooleanSupplier isCapped = () -> false;

        /** Runs when it may have room for a further job. */
        private Runnable onFreed = () -> {};

        int credit;
        int overdueHandlers;
        int leases;
        long bytes;
        long lastLease;

        Worker(long handle, List<String> groups, Optional<BacklogPolicy> whenFull, long joinedAt) {
            this.handle = handle;
            this.groups = groups;
            this.whenFull = whenFull;
            this.joinedAt = joinedAt;
        }

        public void setCredit(int jobs) {
            credit = jobs;
            onFreed.run();
        }

        public void onLeased(long lease, int jobBytes) {
            leases++;
            bytes += jobBytes;
            lastLease = lease;
        }

        public void onLeaseEnded(int jobBytes) {
            leases--;
            bytes -= jobBytes;
            onFreed.run();
        }

        public WorkerTerms terms() {
            return terms;
        }

        public void setTerms(WorkerTerms stated) {
            terms = stated;
        }

        public List<String> groups() {
            return groups;
        }

        int free() {
            return bytes >= WORKER_BYTES
                    ? 0
                    : Math.max(0, (isCapped.getAsBoolean() ? Math.min(credit, SHARED_WINDOW) : credit) - leases);
        }
    }

    /** The jobs of a group at one owner. */
    private record Source(String group, NodeId owner) {}

    /** A source that has jobs. The offer with the lowest serial has waited longest. */
    private static final class Offer {
        private final Source source;
        private final long serial;
        private boolean expectsAnswer;

        Offer(Source source, long serial) {
            this.source = source;
            this.serial = serial;
        }
    }

    /** An unanswered pull, and the credit that it has taken from each worker. */
    private record Pending(Map<Worker, Integer> reserved, long untilNs) {}

    private final MeshClock clock;
    private final JobPost post;
    private final Map<Long, Worker> byHandle = new HashMap<>();
    private final Map<String, List<Worker>> byGroup = new HashMap<>();
    /** By group and owner, the offers for which no pull has been sent. */
    private final Map<String, Map<NodeId, Offer>> offers = new HashMap<>();

    /** The offers that the next step visits. The others wait for credit, or for the answer to an earlier pull. */
    private final Set<Offer> due = new TreeSet<>(Comparator.comparingLong(offer -> offer.serial));

    /** The workers that may have got room for a job since the last step. */
    private final Set<Worker> freed = new LinkedHashSet<>();

    private final Map<Source, Pending> pulls = new HashMap<>();
    private final Map<Worker, Integer> reserved = new HashMap<>();

    /** When other nodes have granted their last job, if that was within {@link #WAIT_NS}. */
    private final Map<Source, Long> emptiedNs = new HashMap<>();

    /** The sources among these that have done so twice in that time, and will probably have another job soon. */
    private final Set<Source> frequent = new HashSet<>();

    private LongConsumer onRemoved = handle -> {};
    private long lastSerial;

    public Workers(MeshClock clock, JobPost post) {
        this.clock = clock;
        this.post = post;
    }

    /** Sets what gets the handle of each worker that has left. */
    public void onRemoved(LongConsumer action) {
        onRemoved = action;
    }

    void add(Worker worker) {
        byHandle.put(worker.handle, worker);
        worker.onFreed = () -> freed.add(worker);
        worker.groups.forEach(group ->
                byGroup.computeIfAbsent(group, key -> new ArrayList<>()).add(worker));
    }

    /** Removes a worker, and returns its groups. Its session still reports its leases. */
    List<String> remove(long handle) {
        Worker worker = byHandle.remove(handle);
        if (worker == null) {
            return List.of();
        }
        worker.groups.forEach(group ->
                byGroup.computeIfPresent(group, (key, all) -> all.remove(worker) && all.isEmpty() ? null : all));
        worker.groups.forEach(this::wake);
        onRemoved.accept(handle);
        return worker.groups;
    }

    public Optional<Worker> find(long handle) {
        return Optional.ofNullable(byHandle.get(handle));
    }

    List<Worker> of(String group) {
        return byGroup.getOrDefault(group, List.of());
    }

    public void onOffer(NodeId from, String group) {
        offer(new Source(group, from)).expectsAnswer = true;
    }

    /** Adds an offer unless it is known, and makes it due. */
    private Offer offer(Source source) {
        Offer offer = offers.computeIfAbsent(source.group(), first -> new HashMap<>(2))
                .computeIfAbsent(source.owner(), first -> new Offer(source, ++lastSerial));
        due.add(offer);
        return offer;
    }

    private Map<NodeId, Offer> offersOf(String group) {
        return offers.getOrDefault(group, Map.of());
    }

    private void wake(String group) {
        due.addAll(offersOf(group).values());
    }

    private void forget(Source source) {
        offers.computeIfPresent(source.group(), (group, byOwner) -> {
            byOwner.remove(source.owner());
            return byOwner.isEmpty() ? null : byOwner;
        });
    }

    public void onGrant(NodeId from, Grant grant) {
        Source source = new Source(grant.getGroup(), from);
        endPull(source);
        if (grant.getMore()) {
            offer(source);
        } else if (grant.getJobs().getMessagesCount() > 0) {
            Long earlierNs = emptiedNs.put(source, clock.nowNs());
            if (earlierNs != null && clock.nowNs() - earlierNs < WAIT_NS) {
                frequent.add(source);
            }
        }
    }

    /** Gives up the pulls from an owner. It offers again if it is still a member. */
    public void onReset(NodeId owner) {
        for (Source source : List.copyOf(pulls.keySet())) {
            if (source.owner().equals(owner)) {
                endPull(source);
            }
        }
    }

    public void onDown(NodeId owner) {
        onReset(owner);
        emptiedNs.keySet().removeIf(source -> source.owner().equals(owner));
        List.copyOf(offers.keySet()).forEach(group -> forget(new Source(group, owner)));
        due.removeIf(offer -> offer.source.owner().equals(owner));
    }

    private void endPull(Source source) {
        release(pulls.remove(source));
        wake(source.group());
    }

    private void release(Pending pull) {
        if (pull != null) {
            pull.reserved()
                    .forEach((worker, jobs) ->
                            reserved.computeIfPresent(worker, (same, all) -> all.equals(jobs) ? null : all - jobs));
            freed.addAll(pull.reserved().keySet());
            pull.reserved().clear();
        }
    }

    /** Pulls what the credit allows, except for paused groups; returns whether credit waits for an answer. */
    public boolean pull(Predicate<String> isPaused) {
        long nowNs = clock.nowNs();
        for (Pending pull : pulls.values()) {
            if (pull.untilNs() - nowNs <= 0) {
                release(pull);
            }
        }
        freed.forEach(worker -> worker.groups.forEach(this::wake));
        freed.clear();
        due.removeIf(offer -> answer(offer, isPaused.test(offer.source.group()), nowNs));
        emptiedNs.values().removeIf(atNs -> nowNs - atNs >= WAIT_NS);
        frequent.removeIf(
                source -> !emptiedNs.containsKey(source) || isPaused.test(source.group()) || pullAhead(source, nowNs));
        return !reserved.isEmpty();
    }

    /** Pulls for an offer if the credit allows. Returns whether the offer needs no visit before its group is woken. */
    private boolean answer(Offer offer, boolean isPaused, long nowNs) {
        Source source = offer.source;
        int jobs = isPaused || pulls.containsKey(source) ? 0 : reserve(source, nowNs);
        if (offer.expectsAnswer || jobs > 0) {
            offer.expectsAnswer = false;
            send(source, jobs, false);
        }
        if (jobs > 0 || of(source.group()).isEmpty()) {
            forget(source);
            return true;
        }
        // No event tells that a pause has ended, or that a worker is no longer capped.
        return !isPaused && of(source.group()).stream().noneMatch(worker -> worker.isMqtt);
    }

    /** Pulls one job before its offer, for an idle worker that keeps credit for other owners. Returns whether it has. */
    private boolean pullAhead(Source source, long nowNs) {
        if (pulls.containsKey(source) || offersOf(source.group()).containsKey(source.owner())) {
            return false;
        }
        for (Worker worker : of(source.group())) {
            if (worker.leases == 0 && unreserved(worker) > 1) {
                reserve(source, worker, 1, nowNs);
                send(source, 1, true);
                return true;
            }
        }
        return false;
    }

    private void send(Source source, int jobs, boolean mayWait) {
        Pull.Builder note = Pull.newBuilder()
                .setGroup(source.group())
                .setJobs(jobs)
                .setMayWait(mayWait)
                .setTerms(termsOf(source.group()));
        post.send(source.owner(), Note.newBuilder().setPull(note).build());
    }

    /** Terms that cover every worker of a group, since any may get a job. */
    private WorkerTerms termsOf(String group) {
        int leaseMs = 0;
        boolean claims = false;
        for (Worker worker : of(group)) {
            leaseMs = Math.max(leaseMs, worker.terms.getLeaseMs());
            claims |= worker.terms.getClaims();
        }
        return WorkerTerms.newBuilder().setLeaseMs(leaseMs).setClaims(claims).build();
    }

    private int reserve(Source source, long nowNs) {
        int jobs = 0;
        for (Worker worker : of(source.group())) {
            int free = unreserved(worker);
            if (free > 0) {
                reserve(source, worker, free, nowNs);
                jobs += free;
            }
        }
        return jobs;
    }

    private int unreserved(Worker worker) {
        return worker.free() - reserved.getOrDefault(worker, 0);
    }

    private void reserve(Source source, Worker worker, int jobs, long nowNs) {
        pulls.computeIfAbsent(source, key -> new Pending(new HashMap<>(), nowNs + PULL_NS))
                .reserved()
                .put(worker, jobs);
        reserved.merge(worker, jobs, Integer::sum);
    }

    /** The least busy worker of a group that has credit, or null. The one that has failed with the job comes last. */
    public Worker choose(String group, Worker failed) {
        return choose(group, failed, true);
    }

    /** The same, among MQTT clients only if they may get the job. */
    public Worker choose(String group, Worker failed, boolean mayBeMqtt) {
        Worker best = null;
        for (Worker worker : of(group)) {
            boolean isBetter = best == null
                    || best == failed
                    || (worker != failed
                            && (worker.leases == best.leases
                                    ? worker.lastLease < best.lastLease
                                    : worker.leases < best.leases));
            if (worker.free() > 0 && isBetter && (mayBeMqtt || !worker.isMqtt)) {
                best = worker;
            }
        }
        return best;
    }
}
