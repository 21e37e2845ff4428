package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.JobId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * What the servers know of jobs that may have been admitted twice, because the answer to their submission was lost. The two admissions are in
 * different segments, whose ends do not merge. So the servers share facts by the id of the job, and keep them like deduplication ids. A fact is
 * never revoked, and none lets both admissions end unless the job is finished or has a successor. Does no I/O. Not thread-safe.
 */
public final class Twins {
    /** The other admission may be behind a partition, or on a stopped server. */
    private static final long KEPT_NS = TimeUnit.HOURS.toNanos(2);

    /** What has happened to a job. */
    public enum Fact {
        /** Its owner has lost the submitting node, which may not have got the answer. */
        UNANSWERED,
        /** A server has admitted and confirmed a repeated submission of the job. */
        READMITTED,
        /** After one of the other facts, the job was done, cancelled or deleted, or has got a dead letter or a successor. */
        DONE
    }

    private final NotePeers peers;
    private final PeerLinks links;
    private final IdStore ids;
    private final Digests digests = new Digests();
    private final List<IdTable.Entry> unsent = new ArrayList<>();

    Twins(NotePeers peers, PeerLinks links, IdStore ids) {
        this.peers = peers;
        this.links = links;
        this.ids = ids;
    }

    /** Records a fact of some jobs, for this node and the other servers. */
    public void add(Fact fact, Collection<JobId> jobs) {
        if (jobs.isEmpty()) {
            return;
        }
        long untilNs = peers.clock().nowNs() + KEPT_NS;
        List<IdTable.Entry> entries = jobs.stream()
                .map(job -> new IdTable.Entry(
                        IdTable.TWINS,
                        keyOf(fact, digestOf(job)),
                        1,
                        0,
                        untilNs,
                        peers.clock().next()))
                .toList();
        ids.merge(IdTable.TWINS, entries);
        unsent.addAll(entries);
    }

    /** A job of this node has ended in such a way that no other admission of it may run. A successor has to be committed first. */
    public void onDone(JobId job) {
        if (!isEmpty()) {
            UUID digest = digestOf(job);
            if (knows(Fact.UNANSWERED, digest) || knows(Fact.READMITTED, digest)) {
                add(Fact.DONE, List.of(job));
            }
        }
    }

    /** Whether another admission of a job has ended in that way. */
    public boolean isDone(JobId job) {
        return !isEmpty() && knows(Fact.DONE, digestOf(job));
    }

    /** Whether a later admission runs instead of a job in a series. Ordered jobs meet at one owner, which keeps their order. */
    public boolean isReplaced(JobId job, Series series) {
        return !isEmpty() && series.kind() == Series.Kind.PLAIN && knows(Fact.READMITTED, digestOf(job));
    }

    private boolean knows(Fact fact, UUID digest) {
        return ids.get(IdTable.TWINS, keyOf(fact, digest)) != null;
    }

    private UUID digestOf(JobId job) {
        return digests.of(job.group(), job.source(), Long.toString(job.number()));
    }

    /** Each fact has an entry of its own, so that a later fact does not replace an earlier one. */
    private static UUID keyOf(Fact fact, UUID digest) {
        return new UUID(
                digest.getMostSignificantBits(),
                digest.getLeastSignificantBits() + fact.name().hashCode());
    }

    public boolean isEmpty() {
        return ids.table().of(IdTable.TWINS).isEmpty();
    }

    /** Sends all facts to a server that may lack some. They precede the comparison that it awaits before it grants jobs. */
    void sendAll(PeerLink link) {
        send(link, List.copyOf(ids.table().of(IdTable.TWINS)));
    }

    /** Sends the new facts to the other servers. */
    void flush() {
        if (!unsent.isEmpty()) {
            links.witnesses().forEach(link -> send(link, unsent));
            unsent.clear();
        }
    }

    private void send(PeerLink link, List<IdTable.Entry> entries) {
        for (List<IdTable.Entry> page : Parts.of(entries, entry -> 1, IdStore.PAGE)) {
            MergeDraft draft = new MergeDraft(link);
            draft.addIds(page, peers.clock().nowNs());
            draft.merge.setOnlyCopy(true);
            draft.testsRoom = false;
            draft.send(answer -> {});
        }
    }
}
