package io.nexusd.core.jobs.dispatch;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Waves;
import io.nexusd.core.jobs.context.Deadlines;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupMembers;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.Pauses;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.store.GroupQueue;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobOrigins;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.notes.Wire.Grant;
import io.nexusd.proto.notes.Wire.Inquire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Outcomes;
import io.nexusd.proto.notes.Wire.Pull;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The owner's side of the dispatch: offers jobs to nodes with workers, grants what they pull, and asks them what they hold when that is
 * in doubt. Does no I/O. Not thread-safe.
 */
public final class Grants {
    static final int GRANT_BYTES = 512 * 1024;
    /** A node that has not answered an offer in this time no longer keeps it from others. */
    private static final long OFFER_NS = 100_000_000L;
    /** The last reports of a node that leaves may follow the news of its departure. */
    private static final long LAST_REPORTS_MS = 1000;

    /** Workers that were busy for long do not get all jobs to make up for it. */
    private static final double MAX_LEAD = 64;

    /** A later end of a delay is left to the tick, so that it costs no polling. */
    private static final long DUE_SOON_NS = 2_000_000_000L;

    private static final int WITHHELD_BYTES = 48;

    /** The offers of one queue. */
    private static final class Offers {
        /** The nodes that will pull when they have credit. */
        private final Set<NodeId> offered = new HashSet<>();
        /** Those of them that have not answered the offer yet, and since when. */
        private final Map<NodeId, Long> asked = new HashMap<>();

        private int turn;
        /** In a group that spreads: the jobs that each worker of this node has got beyond each of the others. */
        private double lead;
    }

    private final Map<GroupQueue, Offers> offers = new HashMap<>();

    /** When the queues that are not among the changed ones have to be offered again. */
    private final Deadlines deadlines = new Deadlines();

    private final NotePeers peers;
    private final GroupTable groups;
    private final GroupMembers members;
    private final JobStore store;
    private final Attempts attempts;
    private final Pauses pauses;
    private final JobEffects effects;
    private final JobPost post;
    /** The unanswered inquiry of each node. Such a node gets no job, so that its answer covers all its leases. */
    private final Map<NodeId, Long> inquiries = new HashMap<>();

    /** The queues that each of these nodes is to be offered when it has answered. */
    private final Map<NodeId, Set<GroupQueue>> withheld = new HashMap<>();

    private final ClaimWaits claims;
    private final WaitingPulls waiting;

    /** Whether the last inquiry has yet to end. A node may fall silent during it. */
    private boolean isInquiring;

    /** After a freeze, a replica may have run the jobs. None is granted until the members have had the time to say so. */
    private boolean isThawing;

    private long lastInquiry;
    /** The last inquiry that went to many nodes at once. Unlike a direct note, it can be lost. */
    private long sharedInquiry;

    private long inquiredNs;
    private long inquiredSerial;
    private boolean isUncertain;
    private boolean isStopped;

    public Grants(
            NotePeers peers,
            GroupTable groups,
            GroupMembers members,
            JobStore store,
            Attempts attempts,
            Pauses pauses,
            JobEffects effects,
            JobPost post) {
        this.peers = peers;
        this.groups = groups;
        this.members = members;
        this.store = store;
        this.attempts = attempts;
        this.pauses = pauses;
        this.effects = effects;
        this.post = post;
        claims = attempts.claims;
        waiting = new WaitingPulls(peers.clock());
        store.segments().setWaits(this::awaitsAnswers, claims::awaits);
        store.onQueueRemoved(queue -> {
            offers.remove(queue);
            withheld.values().forEach(queues -> queues.remove(queue));
            deadlines.remove(queue.group);
        });
    }

    private Offers offers(GroupQueue queue) {
        return offers.computeIfAbsent(queue, absent -> new Offers());
    }

    /** Offers to the workers of this node, which are preferred unless their group spreads. */
    public void offerHere() {
        if (store.segments().takeNeedForInquiry()) {
            inquireOfAll();
        }
        if (claims.expire() && store.onClaimsEnded()) {
            // A former owner may have returned during the wait, and run some of the jobs.
            ask();
        }
        if (isUncertain && !awaitsAnswers()) {
            isUncertain = false;
            if (isInquiring) {
                isInquiring = false;
                awaitClaimsOfSilent(inquiries.keySet());
            }
            inquiries.keySet().stream().filter(this::awaitsShared).toList().forEach(this::inquire);
            if (inquiries.isEmpty()) {
                store.screening().onAnswered(claims::awaits);
            }
            // The answers do not cover the jobs that were loaded after the question.
            if (store.resolve(inquiredSerial, claims::holds)
                    && !store.segments().defersInquiry()) {
                inquireOfAll();
            }
        }
        for (GroupQueue queue : store.changed()) {
            attempts.expire(queue);
            store.wake(queue);
            if (!isTurnOfOthers(queue) && beginOffer(queue, peers.self(), 0)) {
                sendOffer(queue, peers.self());
            }
        }
    }

    /** Sets whether grants pause after a freeze. */
    public void withhold(boolean thawLasts) {
        boolean wasThawing = isThawing;
        isThawing = thawLasts;
        if (wasThawing && !isThawing) {
            store.changed().addAll(store.queues());
        }
    }

    /** Whether the workers of this node are ahead, and another node is not known to be busy. */
    private boolean isTurnOfOthers(GroupQueue queue) {
        GroupTable.Group group = offers(queue).lead > 0 ? groups.get(queue.group) : null;
        return group != null
                && members.isSpread(queue.group)
                && group.nodes().keySet().stream()
                        .anyMatch(node -> group.workersOn(node) > 0
                                && peers.isReachable(node)
                                && isServed(node)
                                && queue.availableFor(node) > 0
                                && (!offers(queue).offered.contains(node)
                                        || offers(queue).asked.containsKey(node)));
    }

    private void countLead(GroupQueue queue, boolean isHere, int jobs) {
        GroupTable.Group group = groups.get(queue.group);
        int here = group == null ? 0 : group.workersOn(peers.self());
        if (here > 0 && group.workers() > here && members.isSpread(queue.group)) {
            double lead =
                    offers(queue).lead + (isHere ? (double) jobs / here : (double) -jobs / (group.workers() - here));
            offers(queue).lead = Math.max(-MAX_LEAD, Math.min(lead, MAX_LEAD));
        }
    }

    /** Offers what is left to other nodes in turn, to at most one for each job. Returns whether something waits for a timeout. */
    public boolean offerElsewhere() {
        long nowNs = peers.clock().nowNs();
        if (!waiting.isEmpty()) {
            store.advanceKeys();
            waiting.expire(this::grant);
        }
        store.changed().removeIf(queue -> {
            // The workers of this node may have waited for the turn of a node that is silent.
            boolean isDueHere = offers(queue).asked.values().removeIf(askedNs -> nowNs - askedNs > OFFER_NS)
                    && offers(queue).lead > 0;
            GroupTable.Group group = groups.get(queue.group);
            List<NodeId> nodes = group == null || queue.queued() == 0
                    ? List.of()
                    : List.copyOf(group.nodes().keySet());
            for (int i = 0, first = offers(queue).turn; i < nodes.size(); i++) {
                int at = (first + i) % nodes.size();
                NodeId node = nodes.get(at);
                if (peers.isMember(node)
                        && beginOffer(queue, node, offers(queue).asked.size())) {
                    offers(queue).turn = at + 1;
                    waiting.take(node, queue.group).ifPresentOrElse(pull -> grant(node, pull), () -> {
                        offers(queue).asked.put(node, nowNs);
                        sendOffer(queue, node);
                    });
                }
            }
            boolean rests = !isDueHere && offers(queue).asked.isEmpty() && !queue.isDueBy(nowNs + DUE_SOON_NS);
            if (rests) {
                queue.forNextEnds(endNs -> deadlines.add(queue.group, endNs - DUE_SOON_NS));
            }
            return rests;
        });
        return isUncertain
                || isThawing
                || !waiting.isEmpty()
                || (!claims.isEmpty() && !store.isEmpty())
                || !store.changed().isEmpty();
    }

    /** To be called about once a second. */
    public void tick() {
        deadlines
                .takeDue(peers.clock().nowNs())
                .forEach(group -> store.changed().add(store.queue(group)));
    }

    public long bytes() {
        return deadlines.bytes()
                + WITHHELD_BYTES
                        * withheld.values().stream().mapToLong(Set::size).sum();
    }

    /** Returns whether a node is to learn of the jobs of a queue now. It then counts as having got the offer. */
    private boolean beginOffer(GroupQueue queue, NodeId node, int promised) {
        GroupTable.Group group = groups.get(queue.group);
        if (group == null
                || group.workersOn(node) == 0
                || queue.availableFor(node) <= promised
                || offers(queue).offered.contains(node)) {
            return false;
        }
        if (inquiries.containsKey(node)) {
            withheld.computeIfAbsent(node, first -> new LinkedHashSet<>()).add(queue);
        }
        return isServed(node) && !isHeld(queue) && offers(queue).offered.add(node);
    }

    private void sendOffer(GroupQueue queue, NodeId node) {
        post.send(node, Note.newBuilder().setOffer(queue.group).build());
    }

    /** Whether a group is paused, or its next job would have a result for which there is no room. */
    private boolean isHeld(GroupQueue queue) {
        Job next = store.outcomes().isOverrun() ? queue.nextFor(peers.self()) : null;
        return pauses.holds(queue.group) || (next != null && next.isTracked);
    }

    boolean isServed(NodeId node) {
        return !isStopped
                && !isThawing
                && !inquiries.containsKey(node)
                && (node.equals(peers.self()) || peers.isMember(node));
    }

    public void onPull(NodeId from, Pull pull) {
        GroupQueue queue = store.queue(pull.getGroup());
        if (queue != null) {
            offers(queue).asked.remove(from);
            store.changed().add(queue);
        }
        if (pull.getJobs() <= 0) {
            return;
        }
        if (pull.getMayWait() && queue != null && queue.availableFor(from) == 0) {
            offers(queue).offered.remove(from);
            waiting.add(from, pull);
        } else {
            grant(from, pull);
        }
    }

    private void grant(NodeId from, Pull pull) {
        GroupQueue queue = store.queue(pull.getGroup());
        boolean isServed = queue != null
                && isServed(from)
                && !isHeld(queue)
                && !(from.equals(peers.self()) && isTurnOfOthers(queue));
        List<JobCopy> jobs = isServed ? lease(queue, from, pull) : List.of();
        boolean hasMore =
                isServed && queue.availableFor(from) > offers(queue).asked.size();
        if (queue != null && !hasMore) {
            offers(queue).offered.remove(from);
        }
        Grant.Builder grant = Grant.newBuilder().setGroup(pull.getGroup()).setMore(hasMore);
        post.send(from, Note.newBuilder().setGrant(grant), jobs);
    }

    private List<JobCopy> lease(GroupQueue queue, NodeId node, Pull pull) {
        boolean isHere = node.equals(peers.self());
        int sharers = isHere ? 1 : 1 + offers(queue).asked.size();
        int share = Math.min(pull.getJobs(), (queue.availableFor(node) + sharers - 1) / sharers);
        List<JobCopy> jobs = next(
                queue, node, share, job -> store.lease(job, node, Attempts.holdMs(pull.getTerms(), job.order != null)));
        countLead(queue, isHere, jobs.size());
        if (!isHere) {
            effects.forwarded(node, jobs.size());
        }
        return jobs;
    }

    /** Answers a poll. Its leases are safe before its worker has the jobs, because no node would tell the next owner of them. */
    public void onTake(NodeId from, LeaseNote request) {
        GroupQueue queue = store.queue(request.getGroups(0));
        boolean isServed = queue != null && !isStopped && !isThawing && !isHeld(queue);
        JobStatus.Lease lease = JobCodec.decodeLease(request.getTake().getLease());
        List<JobCopy> jobs = isServed
                ? next(
                        queue,
                        from,
                        request.getTake().getJobs(),
                        job -> store.detach(
                                job,
                                JobStatus.leased(
                                        job.status().deliveries() + 1,
                                        lease,
                                        job.status().error(),
                                        peers.clock().nowNs())))
                : List.of();
        LeaseNote.Builder answer = request.toBuilder().setAvailable(isServed ? queue.availableFor(from) : 0);
        if (answer.getAvailable() == 0) {
            offerAgain(queue, from);
        }
        if (jobs.isEmpty()) {
            post.send(from, answer, jobs);
        } else {
            store.durability().await(Durability.Scope.CHANGES, outcome -> post.send(from, answer, jobs));
        }
    }

    /** Leases the next jobs for a node, as far as they fit into a note, and returns them as they were before. */
    private List<JobCopy> next(GroupQueue queue, NodeId node, int share, Consumer<Job> lease) {
        List<JobCopy> jobs = new ArrayList<>();
        int room = GRANT_BYTES;
        for (Job job = queue.nextFor(node);
                job != null && jobs.size() < share && (jobs.isEmpty() || job.noteBytes() <= room);
                job = queue.nextFor(node)) {
            if (store.isExpired(job)) {
                store.drop(job, Removal.EXPIRED);
            } else if (job.isCancelled()) {
                store.cancel(job);
            } else if (!store.yieldToTwin(job)) {
                room -= job.noteBytes();
                jobs.add(job.copy());
                lease.accept(job);
            }
        }
        return jobs;
    }

    /** A node may have forgotten the offer of a queue, which may be null. */
    public void offerAgain(GroupQueue queue, NodeId node) {
        if (queue != null) {
            offers(queue).offered.remove(node);
            store.changed().add(queue);
        }
    }

    /** Grants to a member or its reports may have been lost. */
    public void onReset(NodeId node) {
        forget(node);
        if (!store.isEmpty()) {
            inquire(node);
        }
    }

    private void forget(NodeId node) {
        waiting.remove(node);
        inquiries.remove(node);
        withheld.remove(node);
        store.queues().forEach(queue -> offerAgain(queue, node));
    }

    public ClaimWaits claims() {
        return claims;
    }

    /** The workers that may have jobs whose leases are not recorded. The end of a drain records all. */
    public int unrecordedWorkers() {
        return isStopped ? 0 : claims.workers();
    }

    /** Takes back the leases of a removed member. Its handlers may have started any of them. */
    public void onDown(NodeId node) {
        forget(node);
        store.leasedTo(node)
                .forEach(job -> attempts.takeBack(
                        job,
                        job.running().hasLease()
                                ? job.running()
                                : JobStatus.due(
                                        job.status().deliveries() + 1,
                                        peers.isDraining(node) ? LAST_REPORTS_MS : 0,
                                        Attempts.NODE_ENDED,
                                        peers.clock().nowNs())));
    }

    /** Asks the nodes that may hold jobs what they hold. Uncertain jobs wait for the answers. */
    public void inquireOfAll() {
        awaitClaimsOfSilent(ask());
        isInquiring = true;
    }

    /** Returns the nodes that have workers, or owe an answer. */
    private Set<NodeId> ask() {
        isUncertain = true;
        inquiredNs = peers.clock().nowNs();
        inquiredSerial = store.lastSerial();
        store.screening().onAsked();
        JobOrigins origins = store.origins();
        long lowest = Math.min(origins.firstNumber(), store.screening().firstNumber());
        long firstNumber = lowest == Long.MAX_VALUE ? 0 : lowest;
        inquire(peers.self(), firstNumber);
        Set<NodeId> concerned = new LinkedHashSet<>(
                inquiries.keySet().stream().filter(this::awaitsShared).toList());
        concerned.addAll(members.nodesWithAny(group -> store.queue(group) != null || store.failed(group) > 0));
        // The first owner of a repeated job knows of its end for longer than the node of its worker.
        if (store.hasUncertainTwins()) {
            peers.placement().jobOwners().stream().filter(peers::isReachable).forEach(concerned::add);
        }

        // The question must not overtake the grants that are on their way.
        Set<NodeId> lessees = new LinkedHashSet<>(store.lessees());
        lessees.removeIf(node -> !peers.isMember(node));
        Waves.Audience audience = peers.waves().audience(concerned, lessees);
        audience.singly().forEach(node -> inquire(node, firstNumber));
        if (!audience.together().isEmpty()) {
            boolean coversDisk = !store.screening().isEmpty() || store.backlog().hasFailed();
            sharedInquiry = ++lastInquiry;
            audience.together().forEach(node -> inquiries.put(node, sharedInquiry));
            Inquire.Builder note = Inquire.newBuilder()
                    .setId(sharedInquiry)
                    .addAllSources(coversDisk ? Set.of() : origins.sources())
                    .setFirstNumber(firstNumber);
            peers.waves()
                    .ask(audience.together(), Note.newBuilder().setInquire(note).build(), this::awaitsShared);
        }
        return concerned;
    }

    private void awaitClaimsOfSilent(Set<NodeId> nodes) {
        nodes.stream()
                .filter(node -> peers.isMember(node) && !peers.isReachable(node) && !peers.isArriving(node))
                .forEach(claims::onLost);
    }

    private boolean awaitsShared(NodeId node) {
        return inquiries.getOrDefault(node, -1L) == sharedInquiry;
    }

    private void inquire(NodeId node) {
        inquire(node, 0);
    }

    private void inquire(NodeId node, long firstNumber) {
        inquiries.put(node, ++lastInquiry);
        Inquire.Builder inquire = Inquire.newBuilder().setId(lastInquiry).setFirstNumber(firstNumber);
        post.send(node, Note.newBuilder().setInquire(inquire).build());
    }

    public boolean awaitsAnswers() {
        return peers.clock().nowNs() - inquiredNs < NotePeers.PATIENCE_NS
                && inquiries.keySet().stream()
                        .anyMatch(
                                node -> node.equals(peers.self()) || peers.isReachable(node) || peers.isArriving(node));
    }

    public void onHolding(NodeId from, Outcomes holding) {
        store.segments().onAnswer(holding.getOutcomesCount());
        if (!inquiries.remove(from, holding.getId())) {
            return;
        }
        Set<JobId> held = new HashSet<>();
        List<JobOutcome> outcomes =
                JobCodec.decodeOutcomes(holding.getOutcomesList(), peers.clock().nowNs());
        store.screening().onNamed(outcomes.stream().map(JobOutcome::job));
        for (JobOutcome outcome : outcomes) {
            held.add(outcome.job());
            attempts.onOutcome(from, outcome);
        }
        store.leasedTo(from).stream()
                .filter(job -> !held.contains(job.id))
                .forEach(job -> attempts.takeBack(job, job.status()));
        Optional.ofNullable(withheld.remove(from)).ifPresent(store.changed()::addAll);
    }

    /** Grants nothing more, because another node is about to own the jobs. */
    public void stop() {
        isStopped = true;
    }
}
