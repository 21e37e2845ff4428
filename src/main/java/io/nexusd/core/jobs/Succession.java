package io.nexusd.core.jobs;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.note.JobNote.Copied;
import io.nexusd.model.note.JobNote.Copy;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.Report;
import io.nexusd.model.note.JobNote.Result;
import io.nexusd.model.note.JobNote.TakeOver;
import io.nexusd.model.note.JobNote.TookOver;
import io.nexusd.telemetry.Meters;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * The changes of ownership. As a standby, this node takes over the jobs of an owner that has died or drains; as a draining owner, it hands
 * its own over. Does no I/O. Not thread-safe.
 */
final class Succession {
    /** An owner may exceed its limit by the margin for small groups. */
    private static final int SLACK_DIVISOR = 4;

    private final NotePeers peers;
    private final GroupTable groups;
    private final Backlog backlog;
    private final Replication replication;
    private final Grants grants;
    private final JobEffects effects;
    private final StandbyCopies copies = new StandbyCopies();
    /** The origins whose jobs were taken over without their consent. */
    private final Set<NodeId> presumedDead = BoundedMap.newSet(1024);

    /** Null unless this node is handing over. */
    private LongConsumer onDone;

    private List<Job> handed = List.of();
    private long handedSerial;
    /** The standby that was last asked to take over, or null. */
    private NodeId heir;

    Succession(NotePeers peers, GroupTable groups, Backlog backlog, Grants grants, JobEffects effects) {
        this.peers = peers;
        this.groups = groups;
        this.backlog = backlog;
        this.replication = backlog.replication();
        this.grants = grants;
        this.effects = effects;
    }

    void onCopy(NodeId owner, Copy note, long backlogBytes, long maxBytes) {
        if (!peers.isMember(owner)) {
            return;
        }
        boolean isKept = copies.apply(owner, note, Math.min(maxBytes, backlogBytes + backlogBytes / SLACK_DIVISOR));
        if (isKept && note.isComplete()) {
            giveBack(owner);
        }
        peers.send(owner, new Copied(note.serial(), isKept));
    }

    long copyBytes() {
        return copies.bytes();
    }

    void onDiscard(NodeId owner) {
        copies.take(owner);
        giveBack(owner);
    }

    /** An origin that was presumed dead is alive, and its jobs have a second copy again. */
    private void giveBack(NodeId origin) {
        if (presumedDead.remove(origin)) {
            backlog.select(job -> job.isProvisional && job.id.source().equals(origin.value()))
                    .forEach(job -> backlog.drop(job, Meters.Dropped.SUPERSEDED));
        }
    }

    void onDown(NodeId owner, RemovalReason reason) {
        if (reason == RemovalReason.DEAD || reason == RemovalReason.REPLACED || peers.isDraining(owner)) {
            adopt(owner, true);
        } else {
            copies.take(owner);
        }
    }

    void onTakeOver(NodeId owner, TakeOver request) {
        if (peers.isDraining(peers.self()) || !copies.isAt(owner, request.serial())) {
            peers.send(owner, new TookOver(request.serial(), false));
            return;
        }
        adopt(owner, false);
        replication.whenCopied(() -> peers.send(owner, new TookOver(request.serial(), true)));
    }

    private void adopt(NodeId owner, boolean isPresumedDead) {
        Collection<JobCopy> jobs = copies.take(owner);
        for (JobCopy copy : jobs) {
            boolean isProvisional = isPresumedDead && copy.message().source().equals(owner.value());
            Job known = backlog.get(copy.id());
            if (known == null) {
                groups.obtain(copy.group(), peers.clock().next(), 0);
                backlog.add(copy, Job.State.UNCERTAIN).isProvisional = isProvisional;
            } else {
                known.isProvisional &= isProvisional;
            }
        }
        if (!jobs.isEmpty()) {
            presumedDead.add(owner);
            grants.inquireOfAll();
        }
    }

    /** Hands all jobs to the standby. {@code done} gets the number of those that no member could take. */
    void handOver(LongConsumer done) {
        onDone = done;
        copies.owners().stream().filter(owner -> !peers.isReachable(owner)).forEach(owner -> adopt(owner, true));
        grants.stop();
        if (!backlog.isEmpty()) {
            // The answers prove that every grant has arrived, so the next owner will learn of all leases.
            grants.inquireOfAll();
            replication.setEnabled(true);
        }
    }

    /** Passes on to the next owner what workers have completed while the jobs were on their way. */
    void onReport(NodeId from, Report report) {
        if (heir != null && !heir.equals(from)) {
            peers.send(
                    heir,
                    new Report(report.outcomes().stream()
                            .filter(outcome -> outcome.result() != Result.RETURNED)
                            .toList()));
        }
    }

    void onTookOver(NodeId from, TookOver answer) {
        if (!replication.isPinned() || answer.serial() != handedSerial) {
            return;
        }
        if (!answer.isTaken()) {
            replication.decline();
            return;
        }
        List<Job> open =
                handed.stream().filter(job -> job.state != Job.State.CLOSED).toList();
        effects.forwarded(from, (int)
                open.stream().filter(job -> job.state != Job.State.LEASED).count());
        open.forEach(backlog::close);
        replication.onReset(from);
    }

    /** Continues the handover; returns whether it lasts. */
    boolean advance() {
        if (onDone != null && !replication.isPinned()) {
            Optional<NodeId> standby = replication.upToDate();
            if (replication.isAlone() || (backlog.isEmpty() && standby.isPresent())) {
                onDone.accept(backlog.select(job -> true).size());
                onDone = null;
            } else if (standby.isPresent() && !grants.awaitsAnswers()) {
                heir = standby.get();
                handed = backlog.select(job -> true);
                handedSerial = replication.serial();
                replication.setPinned(true);
                peers.send(heir, new TakeOver(handedSerial));
            }
        }
        return onDone != null;
    }
}
