package io.nexusd.core.jobs;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.JobNote.Copied;
import io.nexusd.model.note.JobNote.Copy;
import io.nexusd.model.note.JobNote.Discard;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The owner's side of the second copy. Chooses the standby, sends it every open job and then the changes, and tells publishers when their
 * jobs are safe. Without a suitable member, one copy has to do. Does no I/O. Not thread-safe.
 */
final class Replication {
    private static final int NOTE_BYTES = 256 * 1024;
    /** The number of unconfirmed notes. */
    private static final int WINDOW = 8;

    private static final long DECLINED_NS = 10_000_000_000L;
    private static final int MAX_FORMER = 64;

    /** A note that is not confirmed, and the number of jobs that were queued up to its last one. */
    private record Sent(long serial, long through, boolean isComplete) {}

    private record Waiter(long through, Runnable proceed) {}

    private final NotePeers peers;
    private final Collection<Job> jobs;
    private final Deque<Job> unsent = new ArrayDeque<>();
    private final Deque<Sent> sent = new ArrayDeque<>();
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private final Map<NodeId, Long> declinedUntilNs = new BoundedMap<>(MAX_FORMER);
    /** The nodes that may still have copies. They keep them until the present standby has all. */
    private final Set<NodeId> former = BoundedMap.newSet(MAX_FORMER);

    private List<Outcome> changes = new ArrayList<>();
    /** Null while there is none. */
    private NodeId standby;

    private long serial;
    private long queued;
    private long confirmed;
    /** The value of {@link #queued} after the jobs that were open when the standby was chosen. */
    private long initial;

    private long progressNs;
    private boolean isEnabled;
    private boolean isUsed;
    private boolean isFirst;
    private boolean isSynced;
    private boolean isPinned;

    /** Creates the replication of a live view of jobs. */
    Replication(NotePeers peers, Collection<Job> jobs) {
        this.peers = peers;
        this.jobs = jobs;
    }

    void setEnabled(boolean enabled) {
        if (isEnabled && !enabled) {
            abandon();
            former.forEach(node -> peers.send(node, new Discard()));
        }
        isEnabled = enabled;
    }

    /** While the standby is taking the jobs over, it gets no changes, and stays even if it begins to drain. */
    void setPinned(boolean pinned) {
        isPinned = pinned;
    }

    void onAdded(Job job) {
        isUsed = true;
        if (standby != null) {
            unsent.add(job);
            queued++;
        }
    }

    void onChanged(Job job, Outcome outcome) {
        if (standby != null && job.isCopied) {
            changes.add(outcome);
        }
    }

    /** Runs an action when the standby has all jobs that were added so far, or there is none. */
    void whenCopied(Runnable proceed) {
        waiters.add(new Waiter(queued, proceed));
    }

    void onCopied(NodeId from, Copied copied) {
        if (!from.equals(standby) || sent.isEmpty() || sent.peek().serial() != copied.serial()) {
            return;
        }
        if (!copied.isKept()) {
            decline();
            return;
        }
        Sent note = sent.remove();
        confirmed = note.through();
        progressNs = peers.clock().nowNs();
        if (note.isComplete() && !isSynced) {
            isSynced = true;
            former.remove(standby);
            former.forEach(node -> peers.send(node, new Discard()));
        }
    }

    /** The standby cannot serve, and is not asked again for some time. */
    void decline() {
        declinedUntilNs.put(standby, peers.clock().nowNs() + DECLINED_NS);
        abandon();
    }

    /** Notes to or from a member were lost. */
    void onReset(NodeId node) {
        if (node.equals(standby)) {
            begin(node);
        } else if (former.contains(node) && (isSynced || !isEnabled)) {
            peers.send(node, new Discard());
        }
    }

    /** Changes to a standby on another host, if one has appeared. */
    void reconsider() {
        if (standby != null && !isPinned && !peers.isOnOtherHost(standby)) {
            choose().filter(peers::isOnOtherHost).ifPresent(this::begin);
        }
    }

    /** Sends what the window allows, and releases publishers; returns whether some still wait. */
    boolean advance() {
        if (standby != null && !(isPinned ? peers.isReachable(standby) : peers.canStandBy(standby))) {
            abandon();
        }
        if (!sent.isEmpty() && peers.clock().nowNs() - progressNs > 2 * NotePeers.PATIENCE_NS) {
            decline();
        }
        if (standby == null && isEnabled && isUsed) {
            choose().ifPresent(this::begin);
        }
        while (standby != null
                && !isPinned
                && sent.size() < WINDOW
                && (isFirst || !unsent.isEmpty() || !changes.isEmpty())) {
            sendNext();
        }
        boolean isAlone = !waiters.isEmpty() && isAlone();
        while (!waiters.isEmpty() && (isAlone || (isSynced && waiters.peek().through() <= confirmed))) {
            waiters.remove().proceed().run();
        }
        return !waiters.isEmpty();
    }

    private Optional<NodeId> choose() {
        long nowNs = peers.clock().nowNs();
        return peers.standby(
                node -> peers.has(node, Capability.JOBS) && declinedUntilNs.getOrDefault(node, nowNs) - nowNs <= 0);
    }

    private void begin(NodeId node) {
        abandon();
        standby = node;
        isFirst = true;
        jobs.forEach(job -> job.isCopied = false);
        unsent.addAll(jobs);
        queued += jobs.size();
        initial = queued;
    }

    private void abandon() {
        if (standby != null) {
            former.add(standby);
        }
        standby = null;
        isSynced = false;
        isPinned = false;
        unsent.clear();
        sent.clear();
        changes.clear();
    }

    private void sendNext() {
        List<JobCopy> copies = new ArrayList<>();
        for (int room = NOTE_BYTES; !unsent.isEmpty(); unsent.remove()) {
            Job job = unsent.peek();
            if (job.state != Job.State.CLOSED) {
                room -= Job.bytes(job.message);
                if (room < 0 && !copies.isEmpty()) {
                    break;
                }
                job.isCopied = true;
                copies.add(job.copy());
            }
        }
        long through = queued - unsent.size();
        progressNs = sent.isEmpty() ? peers.clock().nowNs() : progressNs;
        sent.add(new Sent(++serial, through, through >= initial));
        peers.send(standby, new Copy(serial, isFirst, through >= initial, copies, changes));
        changes = new ArrayList<>();
        isFirst = false;
    }

    /** Whether no member is the standby, or is about to become it. */
    boolean isAlone() {
        return standby == null && !(isEnabled && isUsed && peers.isAnyArriving());
    }

    /** The standby, if it has confirmed every change. */
    Optional<NodeId> upToDate() {
        return isSynced && sent.isEmpty() && unsent.isEmpty() && changes.isEmpty()
                ? Optional.of(standby)
                : Optional.empty();
    }

    boolean isPinned() {
        return isPinned;
    }

    /** The serial of the last note. */
    long serial() {
        return serial;
    }

    /** The number of nodes that have a job once it is confirmed. */
    int copies() {
        return isEnabled && (isUsed ? isSynced : choose().isPresent()) ? 2 : 1;
    }
}
