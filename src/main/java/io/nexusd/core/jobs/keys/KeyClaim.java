package io.nexusd.core.jobs.keys;

import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.StoredKeyHolder;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What this node knows of the holder of one group. Not thread-safe. */
public final class KeyClaim {

    /** Claims that are equal by this differ at most in their revision. */
    static final Comparator<KeyHolder> BY_TERM =
            Comparator.comparingLong(KeyHolder::getEpoch).thenComparing(KeyHolder::getNode);

    public final String group;
    KeyHolder holder;

    /** Null while no claim is known. */
    NodeId node;

    /** Whether this node is the holder, and no member has keys of the group any more. */
    boolean isReady;

    /** Whether this node is the holder, and another one still had keys at the last inquiry. */
    boolean isOwed;

    /** Whether this process has known the holder as a member. */
    boolean wasMember;
    /** When it last did, or else learned of the group. */
    long seenNs;

    /** Whether a publish waits for a holder. */
    boolean isWanted;

    /** Whether the rows of this directory include ordered jobs, and whether they did at the start. */
    boolean hasOrderedRows;

    boolean isRestoring;

    /** The shared filters whose ordered jobs may have spilled, on any node. */
    final Set<String> spilled = new TreeSet<>();
    /** The names of the nodes whose data directories are awaited. */
    List<String> awaited = List.of();

    /** The open inquiry; 0 for none. */
    long poll;

    long nextInquiryNs;
    int inquiries;

    KeyClaim(String group, long nowNs) {
        this.group = group;
        seenNs = nowNs;
        holder = KeyHolder.newBuilder().setGroup(group).build();
        nextInquiryNs = nowNs;
    }

    /** Adopts a claim if it is higher, and returns whether it was. */
    boolean adopt(KeyHolder stated, long nowNs) {
        int byTerm = BY_TERM.compare(stated, holder);
        if (byTerm > 0) {
            node = new NodeId(stated.getNode());
            isReady = false;
            isOwed = false;
            wasMember = false;
            awaited = List.of();
            inquiries = 0;
            nextInquiryNs = nowNs;
        }
        boolean isHigher = byTerm > 0 || (byTerm == 0 && stated.getRevision() > holder.getRevision());
        holder = isHigher ? stated : holder;
        return isHigher;
    }

    void restore(StoredKeyHolder row, long nowNs) {
        adopt(row.getHolder(), nowNs);

        isRestoring = row.getHasOrderedJobs();
        hasOrderedRows |= isRestoring;
        spilled.addAll(row.getSpilledList());
    }

    Bytes row() {
        return Bytes.wrap(StoredKeyHolder.newBuilder()
                .setHolder(holder)
                .setHasOrderedJobs(hasOrderedRows)
                .addAllSpilled(spilled)
                .build()
                .toByteArray());
    }

    public KeyHolder holder() {
        return holder;
    }

    public boolean isReady() {
        return isReady;
    }

    public boolean isRestoring() {
        return isRestoring;
    }
}
