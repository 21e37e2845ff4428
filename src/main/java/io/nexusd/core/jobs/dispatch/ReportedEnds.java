package io.nexusd.core.jobs.dispatch;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The jobs that workers of this node have finished, until their owner has stored and replicated those ends. Only this node can tell the next
 * owner of them, so no limit applies to their number. Does no I/O. Not thread-safe.
 */
final class ReportedEnds {
    /** An owner is asked to confirm this many ends at once, since each request makes it wait for its disk and its replica. */
    private static final int BATCH = 2048;

    /** How long an end whose owner is gone waits for the inquiry of the next one, which may be behind a partition. */
    private static final long ORPHAN_NS = TimeUnit.HOURS.toNanos(2);

    private static final int END_BYTES = 112;

    private static final class Unconfirmed {
        private final List<JobId> jobs = new ArrayList<>();

        /** The number of the first jobs that the open request covers; 0 for no request. */
        private int asked;

        private long serial;
    }

    private final NotePeers peers;
    private final JobPost post;
    private final Map<NodeId, Unconfirmed> byOwner = new HashMap<>();

    /** The ends that no owner will confirm, with the time when that became known. */
    private final Map<JobId, Long> orphans = new LinkedHashMap<>();

    private long lastSerial;
    private int unconfirmed;

    ReportedEnds(NotePeers peers, JobPost post) {
        this.peers = peers;
        this.post = post;
    }

    /** Adds an end that is being reported to another node. */
    void add(NodeId owner, JobId job) {
        if (!peers.isMember(owner)) {
            orphan(job);
        } else {
            byOwner.computeIfAbsent(owner, first -> new Unconfirmed()).jobs.add(job);
            unconfirmed++;
        }
    }

    /** To be called after the reports to an owner have been sent. */
    void onSent(NodeId owner) {
        Unconfirmed ends = byOwner.get(owner);
        if (ends != null && ends.asked == 0 && ends.jobs.size() >= BATCH) {
            ends.asked = ends.jobs.size();
            ends.serial = ++lastSerial;
            post.send(owner, LeaseNote.newBuilder().setSerial(ends.serial).setFlush(true), List.of());
        }
    }

    void onFlushed(NodeId owner, long serial) {
        Unconfirmed ends = byOwner.get(owner);
        if (ends != null && ends.serial == serial) {
            ends.jobs.subList(0, ends.asked).clear();
            unconfirmed -= ends.asked;
            ends.asked = 0;
            expire();
        }
    }

    /** An owner is gone, or reports to it may have been lost. */
    void onReset(NodeId owner) {
        Unconfirmed ends = byOwner.remove(owner);
        if (ends != null) {
            unconfirmed -= ends.jobs.size();
            ends.jobs.forEach(this::orphan);
        }
    }

    private void orphan(JobId job) {
        expire();
        orphans.putIfAbsent(job, peers.clock().nowNs());
    }

    private void expire() {
        Iterator<Long> oldest = orphans.values().iterator();
        while (oldest.hasNext() && peers.clock().nowNs() - oldest.next() > ORPHAN_NS) {
            oldest.remove();
        }
    }

    boolean isOrphan(JobId job) {
        return !orphans.isEmpty() && orphans.containsKey(job);
    }

    /** All these ends, some more than once. */
    Stream<JobId> all() {
        expire();
        return Stream.concat(
                orphans.keySet().stream(), byOwner.values().stream().flatMap(ends -> ends.jobs.stream()));
    }

    long bytes() {
        return (long) END_BYTES * (unconfirmed + orphans.size());
    }
}
