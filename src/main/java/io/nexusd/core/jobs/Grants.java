package io.nexusd.core.jobs;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Waves;
import io.nexusd.core.jobs.Job.State;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Capability;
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
import java.util.Set;

/**
 * The owner's side of the dispatch: offers jobs to nodes with workers, grants what they pull, and asks them what they hold when that is
 * in doubt. Does no I/O. Not thread-safe.
 */
final class Grants {
    private static final int GRANT_BYTES = 512 * 1024;
    /** A node that has not answered an offer in this time no longer keeps it from others. */
    private static final long OFFER_NS = 100_000_000L;
    /** The last reports of a node that leaves may follow the news of its departure. */
    private static final long LAST_REPORTS_MS = 1000;

    /** Workers that were busy for long do not get all jobs to make up for it. */
    private static final double MAX_LEAD = 64;

    /** A later end of a delay is left to the tick, so that it costs no polling. */
    private static final long DUE_SOON_NS = 2_000_000_000L;

    private final NotePeers peers;
    private final GroupTable groups;
    private final GroupMembers members;
    private final Backlog backlog;
    private final Attempts attempts;
    private final Pauses pauses;
    private final JobEffects effects;
    private final JobPost post;
    /** The unanswered inquiry of each node. Such a node gets no job, so that its answer covers all its leases. */
    private final Map<NodeId, Long> inquiries = new HashMap<>();

    private long lastInquiry;
    /** The last inquiry that went to many nodes at once. Unlike a direct note, it can be lost. */
    private long sharedInquiry;

    private long inquiredNs;
    private boolean isUncertain;
    private boolean isStopped;

    Grants(
            NotePeers peers,
            GroupTable groups,
            GroupMembers members,
            Backlog backlog,
            Attempts attempts,
            Pauses pauses,
            JobEffects effects,
            JobPost post) {
        this.peers = peers;
        this.groups = groups;
        this.members = members;
        this.backlog = backlog;
        this.attempts = attempts;
        this.pauses = pauses;
        this.effects = effects;
        this.post = post;
    }

    /** Offers to the workers of this node, which are preferred unless their group spreads. */
    void offerHere() {
        if (isUncertain && !awaitsAnswers()) {
            isUncertain = false;
            inquiries.keySet().stream().filter(this::awaitsShared).toList().forEach(this::inquire);
            backlog.select(job -> job.state == State.UNCERTAIN).forEach(backlog::release);
        }
        for (GroupQueue queue : backlog.changed()) {
            queue.wake(peers.clock().nowNs());
            if (!isTurnOfOthers(queue)) {
                offer(queue, peers.self(), 0);
            }
        }
    }

    /** Whether the workers of this node are ahead, and another node is not known to be busy. */
    private boolean isTurnOfOthers(GroupQueue queue) {
        GroupTable.Group group = queue.lead > 0 ? groups.get(queue.group) : null;
        return group != null
                && members.isSpread(queue.group)
                && group.nodes.keySet().stream()
                        .anyMatch(node -> group.workersOn(node) > 0
                                && peers.isReachable(node)
                                && isServed(node)
                                && queue.availableFor(node) > 0
                                && (!queue.offered.contains(node) || queue.asked.containsKey(node)));
    }

    private void countLead(GroupQueue queue, boolean isHere, int jobs) {
        GroupTable.Group group = groups.get(queue.group);
        int here = group == null ? 0 : group.workersOn(peers.self());
        if (here > 0 && group.workers > here && members.isSpread(queue.group)) {
            double lead = queue.lead + (isHere ? (double) jobs / here : (double) -jobs / (group.workers - here));
            queue.lead = Math.max(-MAX_LEAD, Math.min(lead, MAX_LEAD));
        }
    }

    /** Offers what is left to other nodes in turn, to at most one for each job. Returns whether something waits for a timeout. */
    boolean offerElsewhere() {
        long nowNs = peers.clock().nowNs();
        backlog.changed().removeIf(queue -> {
            // The workers of this node may have waited for the turn of a node that is silent.
            boolean isDueHere = queue.asked.values().removeIf(askedNs -> nowNs - askedNs > OFFER_NS) && queue.lead > 0;
            GroupTable.Group group = groups.get(queue.group);
            List<NodeId> nodes = group == null || queue.queued() == 0 ? List.of() : List.copyOf(group.nodes.keySet());
            for (int i = 0, first = queue.turn; i < nodes.size(); i++) {
                int at = (first + i) % nodes.size();
                if (peers.isMember(nodes.get(at)) && offer(queue, nodes.get(at), queue.asked.size())) {
                    queue.asked.put(nodes.get(at), nowNs);
                    queue.turn = at + 1;
                }
            }
            return !isDueHere && queue.asked.isEmpty() && !queue.isDueBy(nowNs + DUE_SOON_NS);
        });
        return isUncertain || !backlog.changed().isEmpty();
    }

    /** To be called about once a second. */
    void tick() {
        long soonNs = peers.clock().nowNs() + DUE_SOON_NS;
        for (GroupQueue queue : backlog.queues()) {
            if (queue.isDueBy(soonNs)) {
                backlog.changed().add(queue);
            }
        }
    }

    private boolean offer(GroupQueue queue, NodeId node, int promised) {
        GroupTable.Group group = groups.get(queue.group);
        boolean isDue = group != null
                && group.workersOn(node) > 0
                && isServed(node)
                && queue.availableFor(node) > promised
                && !pauses.holds(queue.group)
                && queue.offered.add(node);
        if (isDue) {
            post.send(node, Note.newBuilder().setOffer(queue.group).build());
        }
        return isDue;
    }

    private boolean isServed(NodeId node) {
        return !isStopped && !inquiries.containsKey(node) && (node.equals(peers.self()) || peers.isMember(node));
    }

    void onPull(NodeId from, Pull pull) {
        GroupQueue queue = backlog.queue(pull.getGroup());
        if (queue != null) {
            queue.asked.remove(from);
            backlog.changed().add(queue);
        }
        if (pull.getJobs() <= 0) {
            return;
        }
        boolean isServed = queue != null
                && isServed(from)
                && !pauses.holds(queue.group)
                && !(from.equals(peers.self()) && isTurnOfOthers(queue));
        List<JobCopy> jobs = isServed ? lease(queue, from, pull.getJobs()) : List.of();
        boolean hasMore = isServed && queue.availableFor(from) > queue.asked.size();
        if (queue != null && !hasMore) {
            queue.offered.remove(from);
        }
        Grant.Builder grant = Grant.newBuilder().setGroup(pull.getGroup()).setMore(hasMore);
        post.send(from, Note.newBuilder().setGrant(grant), jobs);
    }

    private List<JobCopy> lease(GroupQueue queue, NodeId node, int wanted) {
        boolean isHere = node.equals(peers.self());
        int sharers = isHere ? 1 : 1 + queue.asked.size();
        int share = Math.min(wanted, (queue.availableFor(node) + sharers - 1) / sharers);
        List<JobCopy> jobs = new ArrayList<>();
        int room = GRANT_BYTES;
        for (Job job = queue.nextFor(node);
                job != null && jobs.size() < share && (jobs.isEmpty() || job.noteBytes() <= room);
                job = queue.nextFor(node)) {
            if (backlog.isExpired(job)) {
                backlog.drop(job, Removal.EXPIRED);
            } else {
                room -= job.noteBytes();
                jobs.add(job.copy());
                backlog.lease(job, node);
            }
        }
        countLead(queue, isHere, jobs.size());
        if (!isHere) {
            effects.forwarded(node, jobs.size());
        }
        return jobs;
    }

    /** A node may have forgotten the offer of a queue, which may be null. */
    void offerAgain(GroupQueue queue, NodeId node) {
        if (queue != null) {
            queue.offered.remove(node);
            backlog.changed().add(queue);
        }
    }

    /** Grants to a member or its reports may have been lost. */
    void onReset(NodeId node) {
        inquiries.remove(node);
        backlog.queues().forEach(queue -> offerAgain(queue, node));
        if (!backlog.isEmpty()) {
            inquire(node);
        }
    }

    /** Takes back the leases of a removed member. Its handlers may have started any of them. */
    void onDown(NodeId node) {
        inquiries.remove(node);
        backlog.queues().forEach(queue -> offerAgain(queue, node));
        backlog.leasedTo(node)
                .forEach(job -> attempts.takeBack(
                        job,
                        JobStatus.due(
                                job.status.deliveries() + 1,
                                peers.isDraining(node) ? LAST_REPORTS_MS : 0,
                                "the node of its worker has ended",
                                peers.clock().nowNs())));
    }

    /** Asks the nodes that may hold jobs what they hold. Uncertain jobs wait for the answers. */
    void inquireOfAll() {
        isUncertain = true;
        inquiredNs = peers.clock().nowNs();
        inquire(peers.self());
        Set<NodeId> concerned = new LinkedHashSet<>(
                inquiries.keySet().stream().filter(this::awaitsShared).toList());
        backlog.queues().forEach(queue -> concerned.addAll(members.nodesWith(queue.group)));
        // The question must not overtake the grants that are on their way.
        Set<NodeId> lessees = new LinkedHashSet<>();
        backlog.select(job -> job.state == State.LEASED && peers.isMember(job.node))
                .forEach(job -> lessees.add(job.node));
        Waves.Audience audience = peers.waves().audience(Capability.JOBS, concerned, lessees);
        audience.singly().forEach(this::inquire);
        if (!audience.together().isEmpty()) {
            Set<String> sources = new HashSet<>();
            backlog.select(job -> true).forEach(job -> sources.add(job.id.source()));
            sharedInquiry = ++lastInquiry;
            audience.together().forEach(node -> inquiries.put(node, sharedInquiry));
            Inquire.Builder note = Inquire.newBuilder().setId(sharedInquiry).addAllSources(sources);
            peers.waves()
                    .ask(audience.together(), Note.newBuilder().setInquire(note).build(), this::awaitsShared);
        }
    }

    private boolean awaitsShared(NodeId node) {
        return inquiries.getOrDefault(node, -1L) == sharedInquiry;
    }

    private void inquire(NodeId node) {
        inquiries.put(node, ++lastInquiry);
        Inquire.Builder inquire = Inquire.newBuilder().setId(lastInquiry);
        post.send(node, Note.newBuilder().setInquire(inquire).build());
    }

    boolean awaitsAnswers() {
        return peers.clock().nowNs() - inquiredNs < NotePeers.PATIENCE_NS
                && inquiries.keySet().stream()
                        .anyMatch(
                                node -> node.equals(peers.self()) || peers.isReachable(node) || peers.isArriving(node));
    }

    void onHolding(NodeId from, Outcomes holding) {
        if (!inquiries.remove(from, holding.getId())) {
            return;
        }
        Set<JobId> held = new HashSet<>();
        for (JobOutcome outcome :
                JobCodec.decodeOutcomes(holding.getOutcomesList(), peers.clock().nowNs())) {
            held.add(outcome.job());
            attempts.onOutcome(from, outcome);
        }
        backlog.leasedTo(from).stream()
                .filter(job -> !held.contains(job.id))
                .forEach(job -> attempts.takeBack(job, job.status));
        backlog.changed().addAll(backlog.queues());
    }

    /** Grants nothing more, because another node is about to own the jobs. */
    void stop() {
        isStopped = true;
    }
}
