package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.store.Durability;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.Replicator;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Decides when the sender of a parcel may delete the jobs that this node has taken from it. Does no I/O. Not thread-safe. */
final class ParcelAnswers {
    private record Answer(NodeId sender, List<JobId> jobs, Consumer<Boolean> reply) {}

    private final NotePeers peers;
    private final Durability durability;
    private final Replication replication;
    private final StandbyCopies copies;
    private final HandedJobs handed;

    /** The windows of their senders bound them. */
    private final List<Answer> withheld = new ArrayList<>();

    ParcelAnswers(JobParts parts, Replication replication, StandbyCopies copies, HandedJobs handed) {
        peers = parts.peers();
        durability = parts.store().durability();
        this.replication = replication;
        this.copies = copies;
        this.handed = handed;
    }

    /** Replies whether the jobs are kept. After a failed commit the sender keeps them too, at the risk that they run twice. */
    void whenKept(NodeId sender, List<JobCopy> jobs, Consumer<Boolean> reply) {
        if (peers.isDraining(sender)) {
            await(new Answer(sender, jobs.stream().map(JobCopy::id).toList(), reply));
        } else {
            durability.await(Durability.Scope.ADDITIONS, outcome -> reply.accept(outcome.isCommitted()));
        }
    }

    private void await(Answer answer) {
        durability.await(Durability.Scope.HANDOVER, outcome -> {
            if (outcome.isCommitted() && !answer.jobs().isEmpty()) {
                if (outcome.replica() != Replicator.Kept.ON_DISK && servesAsSecondDisk(answer.sender())) {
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
    private boolean servesAsSecondDisk(NodeId sender) {
        return replication.returnsWithDisk(sender) && !peers.isDraining(peers.self());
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
        due.stream().filter(answer -> peers.isMember(answer.sender())).forEach(this::await);
    }

    /** A sender that ends without an answer has not told its standby of these jobs. */
    void onDown(NodeId sender) {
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
