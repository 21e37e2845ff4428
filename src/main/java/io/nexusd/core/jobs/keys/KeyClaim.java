package io.nexusd.core.jobs.keys;

import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.StoredKeyHolder;
import java.util.Comparator;
import java.util.List;

/** What this node knows of the holder of one group. Not thread-safe. */
public final class KeyClaim {

    /** Claims that are equal by this differ at most in their revision. */
    static final Comparator<KeyHolder> BY_TERM =
            Comparator.comparingLong(KeyHolder::getEpoch).thenComparing(KeyHolder::getNode);

    public final String group;
    KeyHolder holder;

    /** Null while no claim is known. */
    NodeId node;

    /** Whether this node is the holder, and has all ids of the group. */
    boolean isReady;

    /** Whether it also owns all ordered jobs that running nodes have. */
    boolean isComplete;

    /** The ids that this node has yet to send to the holder; null for all that it has. */
    List<IdTable.Entry> unsentIds;

    boolean isSendingIds;

    /** Whether the holder has, or is about to be sent, the ids of the open jobs of this node; and whether those are to be checked again. */
    boolean areIdsLent;

    boolean isLendingDue;
    long retryNs;

    /** Whether this node has told an inquirer that it has keys, and owes the holder the news of their end. */
    boolean hasStatedKeys;

    /** Whether a publish waits for a holder. */
    boolean isWanted;

    /** The names of the nodes whose data directories are awaited. */
    List<String> awaited = List.of();

    /** The open inquiry; 0 for none. */
    long poll;

    long nextInquiryNs;
    int inquiries;

    /** How often this node has left the claim to a node with more of its jobs. */
    int concessions;

    /** For how many ticks its ordered jobs have waited for missing ones. */
    int stalledTicks;

    /** Until when an id may belong to a job that another server has just lost. */
    long lossUntilNs;

    KeyClaim(String group, long nowNs) {
        lossUntilNs = nowNs;
        this.group = group;
        retryNs = nowNs;
        holder = KeyHolder.newBuilder().setGroup(group).build();
        nextInquiryNs = nowNs;
    }

    /** Adopts a claim if it is higher, and returns whether it was. */
    boolean adopt(KeyHolder stated, long nowNs) {
        int byTerm = BY_TERM.compare(stated, holder);
        if (byTerm > 0) {
            node = new NodeId(stated.getNode());
            isReady = false;
            isComplete = false;
            unsentIds = null;
            areIdsLent = false;
            awaited = List.of();
            inquiries = 0;
            concessions = 0;
            nextInquiryNs = nowNs;
        }
        boolean isHigher = byTerm > 0 || (byTerm == 0 && stated.getRevision() > holder.getRevision());
        holder = isHigher ? stated : holder;
        return isHigher;
    }

    /** Adopts the claim in a row. */
    void restore(StoredKeyHolder row, long nowNs) {
        adopt(row.getHolder(), nowNs);
    }

    Bytes row() {
        return Bytes.wrap(StoredKeyHolder.newBuilder().setHolder(holder).build().toByteArray());
    }

    /** Whether another server has lately said that its disk has lost jobs of the group. */
    public boolean mayLackJobs(long nowNs) {
        return lossUntilNs - nowNs > 0;
    }

    public KeyHolder holder() {
        return holder;
    }

    public boolean isReady() {
        return isReady;
    }
}
