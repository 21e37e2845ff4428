package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.replication.IdStore;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The order keys whose running job was deleted. A hold is an entry among the ids of its group, so it is stored, replicated and handed over like them. Does no I/O. Not thread-safe. */
final class KeyHolds {
    /** The upper half of the digest of each hold. */
    private static final long MARK = 0x686f_6c64L;

    private static final long FNV_PRIME = 0x100_0000_01b3L;

    private final IdStore ids;

    /** The value of an entry is the number of its job and the attempt. The node of the worker is null unless this node has granted the job. */
    private record Hold(IdTable.Entry entry, NodeId node) {}

    /** The holds that this node has made or met, by the number of their job. */
    private final Map<Long, Hold> known = new HashMap<>();

    KeyHolds(IdStore ids) {
        this.ids = ids;
    }

    /** A collision only delays another key. */
    private static UUID digest(String key) {
        long hash = MARK;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * FNV_PRIME;
        }
        return new UUID(MARK, hash);
    }

    /** Holds the key of a job that this node has granted to a node, or with null of one whose status has its lease. */
    void add(JobCopy job, NodeId node, long untilNs) {
        String name = SharedFilter.nameOf(job.group()).intern();
        int attempt = job.deliveries() + (node == null ? 0 : 1);
        IdTable.Entry hold = new IdTable.Entry(
                name, digest(OrderKey.of(job.message()).key()), job.id().number(), attempt, untilNs);
        IdTable.Entry written = ids.put(hold);
        known.put(hold.high(), new Hold(written, node));
        ids.store(name, List.of(written));
    }

    boolean blocks(String name, String key) {
        IdTable.Entry hold = ids.get(name, digest(key));
        if (hold != null) {
            known.merge(hold.high(), new Hold(hold, null), (old, met) -> new Hold(hold, old.node()));
        }
        return hold != null;
    }

    /** Ends the hold of a job unless the report is of an earlier attempt, and returns whether it did. */
    boolean end(JobId job, NodeId reporter, int attempt) {
        Hold found = known.get(job.number());
        if (found == null) {
            return false;
        }
        IdTable.Entry hold = found.entry();
        boolean isCurrent = attempt >= hold.low() || (reporter != null && reporter.equals(found.node()));
        if (!isCurrent || !SharedFilter.nameOf(job.group()).equals(hold.group())) {
            return false;
        }
        known.remove(job.number());
        if (hold.equals(ids.get(hold.group(), hold.digest()))) {
            ids.remove(hold.group(), List.of(hold));
        }
        return true;
    }

    /** Returns whether the time of any hold has passed. */
    boolean expire(long nowNs) {
        return known.values().removeIf(hold -> hold.entry().untilNs() - nowNs <= 0);
    }
}
