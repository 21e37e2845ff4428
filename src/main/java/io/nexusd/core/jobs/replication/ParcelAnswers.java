package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.store.Durability;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.Replicator;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Decides when the sender of a parcel may delete the jobs that this node has taken from it. Does no I/O. Not thread-safe. */
final class ParcelAnswers {
    private record Answer(NodeId sender, List<JobId> jobs, Consumer<Boolean> reply) {}

    private final NotePeers peers;
    private final JobDisk disk;
    private final Durability durability;
    private final Replication replication;
    private final StandbyCopies copies;
    private final HandedJobs handed;
    private final Evictions evictions;

    /** The windows of their senders bound them. */
    private final List<Answer> withheld = new ArrayList<>();

    /** The replies that are due, with their receivers. */
    private final Map<Consumer<Boolean>, NodeId> unsent = new LinkedHashMap<>();

    ParcelAnswers(
            JobParts parts, Replication replication, StandbyCopies copies, HandedJobs handed, Evictions evictions) {
        this.evictions = evictions;
        peers = parts.peers();
        disk = parts.disk();
        durability = parts.store().durability();
        this.replication = replication;
        this.copies = copies;
        this.handed = handed;
    }

    /**
     * Replies whether the jobs are kept. After a failed commit the sender keeps them too, at the risk that they run twice. An urgent parcel ends
     * the wait for the standby for all parcels of its sender.
     */
    void whenKept(NodeId sender, List<JobCopy> jobs, boolean isUrgent, Consumer<Boolean> reply) {
        unsent.put(reply, sender);
        if (peers.placement().isSidecar(peers.self()) && !peers.placement().isSidecar(sender) && !jobs.isEmpty()) {
            replication.onCopiesLeft(sender, jobs);
        }
        // The sender then sends no more than its window beyond the room of this node.
        Consumer<Boolean> answer = isKept -> evictions.whenSettled(() -> replyOnce(reply, isKept));
        if (isUrgent) {
            List<Consumer<Boolean>> due = unsent.keySet().stream()
                    .filter(one -> unsent.get(one).equals(sender))
                    .toList();
            disk.whenCommitted(failure -> due.forEach(one -> replyOnce(one, failure.isEmpty())));
        } else if (peers.isDraining(sender)) {
            await(new Answer(sender, jobs.stream().map(JobCopy::id).toList(), answer), false);
        } else {
            durability.await(Durability.Scope.ADDITIONS, outcome -> answer.accept(outcome.isCommitted()));
        }
    }

    private void replyOnce(Consumer<Boolean> reply, boolean isKept) {
        if (unsent.remove(reply) != null) {
            reply.accept(isKept);
        }
    }

    private void await(Answer answer, boolean wasWithheld) {
        durability.await(Durability.Scope.HANDOVER, outcome -> {
            if (outcome.isCommitted() && !answer.jobs().isEmpty()) {
                if (outcome.replica() != Replicator.Kept.ON_DISK && servesAsSecondDisk(answer.sender(), wasWithheld)) {
                    answer.jobs().forEach(job -> copies.remove(answer.sender(), job));
                    withheld.add(answer);
                    return;
                }
                handed.onKept(answer.sender(), answer.jobs());
            }
            answer.reply().accept(outcome.isCommitted());
        });
    }

    /** Without an answer, the sender leaves the rows on its disk. Its next process learns that they were taken over. */
    private boolean servesAsSecondDisk(NodeId sender, boolean wasWithheld) {
        // A drain of this node stores the jobs on a second disk only if it has an heir.
        return replication.returnsWithDisk(sender)
                && (!peers.isDraining(peers.self())
                        || (wasWithheld
                                && peers.placement().heirs(any -> true, true).isEmpty()));
    }

    /** While all standbys decline the jobs of this node, those of a sender with a disk would lose their second copy here. */
    boolean areSaferAt(NodeId sender) {
        return peers.isDraining(sender)
                && peers.placement().hasDisk(sender)
                && replication.canStore()
                && !replication.canCopy();
    }

    /** To be called about once a second. */
    void tick() {
        List<Answer> due = List.copyOf(withheld);
        withheld.clear();
        due.stream().filter(answer -> peers.isMember(answer.sender())).forEach(answer -> await(answer, true));
    }

    /** A sender that ends without an answer has not told its standby of these jobs. */
    void onDown(NodeId sender) {
        unsent.values().removeIf(sender::equals);
        withheld.stream()
                .filter(answer -> answer.sender().equals(sender))
                .forEach(answer -> HandedJobs.announce(peers, sender, answer.jobs()));
    }

    long bytes() {
        return withheld.isEmpty()
                ? 0
                : HandedJobs.JOB_BYTES
                        * withheld.stream()
                                .mapToLong(answer -> answer.jobs().size())
                                .sum();
    }
}
