package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.segment.OpenId;
import io.nexusd.core.jobs.segment.OpenIds;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets the key holder of a group know the ids of the open jobs of this node. The holder is usually their owner or their replica, and finds the
 * ids beside the bodies. Otherwise this node lends it each id for a limited time, again and again until the job ends. So an id cannot stay in
 * use for good if the news of that end is lost. Does no I/O. Not thread-safe.
 */
public final class LentIds {
    /** A quarter of it must be enough for the replica of this node to take the jobs over. */
    private static final long MIN_LOAN_NS = TimeUnit.MINUTES.toNanos(1);

    private final MeshClock clock;
    private final Syncs syncs;
    private final IdStore ids;
    private final OpenIds openIds;
    private final Supplier<JobRules> rules;

    LentIds(MeshClock clock, Syncs syncs, IdStore ids, OpenIds openIds, Supplier<JobRules> rules) {
        this.clock = clock;
        this.syncs = syncs;
        this.ids = ids;
        this.openIds = openIds;
        this.rules = rules;
    }

    /** Puts the ids that a holder needs under a name into the {@link IdStore}, from which they go to the holder. Returns whether none is left. */
    public boolean lend(String name, NodeId holder) {
        boolean isComplete = true;
        for (SegmentSync sync : syncs.totals.named(name).stream()
                .filter(bucket -> bucket.state.hasIds() && bucket.state.isCleared())
                .flatMap(bucket -> bucket.segments.stream())
                .toList()) {
            isComplete &= lend(name, holder, sync);
        }
        return isComplete;
    }

    private boolean lend(String name, NodeId holder, SegmentSync sync) {
        long nowNs = clock.nowNs();
        long loanNs = Math.max(MIN_LOAN_NS, rules.get().keys().windowNs());
        boolean isReplica = sync.target != null && sync.target.node.equals(holder);
        if (isReplica && (!sync.isCompared || sync.missing().isEmpty())) {
            return sync.isCompared;
        }
        if (holder.equals(sync.lentTo) && nowNs - sync.lentNs < loanNs / 4) {
            return true;
        }
        List<IdTable.Entry> due = new ArrayList<>();
        sync.segment.forEachId(id -> {
            IdTable.Entry known = ids.get(name, id.digest());
            if (id.isInUse(nowNs)
                    && (!isReplica || sync.lacks(id.slot))
                    && (known == null || known.untilNs() - nowNs < loanNs / 2)) {
                due.add(entry(name, id, nowNs + loanNs));
            }
        });
        if (!due.isEmpty() && ids.table().bytes() >= rules.get().keys().limitBytes() && !sync.hasLentIds) {
            if (!sync.needsHolder) {
                sync.needsHolder = true;
                syncs.review(sync);
            }
            return false;
        }
        ids.putAll(name, due);
        sync.hasLentIds |= !due.isEmpty();
        sync.lentTo = holder;
        sync.lentNs = nowNs;
        return true;
    }

    private static IdTable.Entry entry(String name, OpenId id, long untilNs) {
        UUID messageId = id.messageId();
        return new IdTable.Entry(
                name, id.digest(), messageId.getMostSignificantBits(), messageId.getLeastSignificantBits(), untilNs);
    }

    /** Whether the retry of an operator continues a job, so that its id stays in use. A twin is no successor, and has the same number. */
    private boolean hasSuccessor(OpenId id, JobCopy job) {
        OpenId successor = openIds.find(id.digest(), other -> {
            JobCopy copy = other.segment.inMemory(other.slot);
            return copy != null
                    && !other.hasFailed()
                    && other.messageId().equals(id.messageId())
                    && copy.message().number() != job.message().number();
        });
        return successor != null;
    }

    /** A job is about to end or to fail, so its id lasts only for the rest of its window. */
    void onEnding(SegmentSync sync, int slot) {
        OpenId id = sync.hasLentIds ? sync.segment.id(slot) : null;
        JobCopy job = id == null ? null : sync.segment.inMemory(slot);
        if (job == null || hasSuccessor(id, job)) {
            return;
        }
        String name = SharedFilter.nameOf(job.group());
        IdTable.Entry lent = ids.get(name, id.digest());
        long leftNs =
                rules.get().keys().windowNs() - clock.sinceNs(job.message().number());
        if (lent != null && lent.messageId().equals(job.message().messageId())) {
            if (leftNs <= 0) {
                ids.remove(name, List.of(lent));
            } else if (lent.untilNs() - clock.nowNs() > leftNs) {
                ids.putAll(name, List.of(entry(name, id, clock.nowNs() + leftNs)));
            }
        }
    }
}
