package io.nexusd.core.jobs.intake;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Submission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The room that this node has promised to jobs which their senders have yet to submit. Other submissions leave that room free, and a job with a
 * promise is not refused for a limit. Does no I/O. Not thread-safe.
 */
final class Promises {
    private static final int MAX_PROMISES = 65_536;
    private static final int PROMISE_BYTES = 160;

    private record Key(NodeId sender, long number) {}

    /** {@code heldBytes} is 0 for a job that will wait for its room. */
    private record Promise(String group, String principal, int jobBytes, long heldBytes, long untilNs) {}

    private final NotePeers peers;
    private final Map<Key, Promise> open = new HashMap<>();
    private final Map<String, Long> bytesByGroup = new HashMap<>();
    private final Map<String, Long> bytesByPrincipal = new HashMap<>();
    private long heldBytes;

    Promises(NotePeers peers) {
        this.peers = peers;
    }

    /** Beyond the maximum number of promises, the job is judged again when it is submitted. */
    void add(NodeId sender, Submission submission, JobCopy job, boolean holdsRoom) {
        remove(sender, submission.getPromise());
        if (open.size() < MAX_PROMISES) {
            int bytes = Job.bytes(job.message());
            Promise promise = new Promise(
                    job.group(),
                    submission.getPrincipal(),
                    bytes,
                    holdsRoom ? bytes : 0,
                    peers.clock().nowNs() + Submitter.TIMEOUT_NS);
            open.put(new Key(sender, submission.getPromise()), promise);
            count(promise, promise.heldBytes());
        }
    }

    boolean covers(NodeId sender, Submission submission, JobCopy job) {
        Promise promise = open.isEmpty() ? null : open.get(new Key(sender, submission.getPromise()));
        return promise != null && promise.group().equals(job.group()) && promise.jobBytes() >= Job.bytes(job.message());
    }

    void remove(NodeId sender, long number) {
        Promise promise = open.isEmpty() ? null : open.remove(new Key(sender, number));
        if (promise != null) {
            count(promise, -promise.heldBytes());
        }
    }

    private void count(Promise promise, long change) {
        heldBytes += change;
        count(bytesByGroup, promise.group(), change);
        count(bytesByPrincipal, promise.principal(), change);
    }

    private static void count(Map<String, Long> sums, String key, long change) {
        if (sums.merge(key, change, Long::sum) == 0) {
            sums.remove(key);
        }
    }

    /** Removes the promises whose senders have ended or given up. */
    void expire() {
        for (Key key : List.copyOf(open.keySet())) {
            boolean hasEnded = !key.sender().equals(peers.self()) && !peers.isMember(key.sender());
            if (hasEnded || open.get(key).untilNs() - peers.clock().nowNs() <= 0) {
                remove(key.sender(), key.number());
            }
        }
    }

    Admissions.Promised promised(String group) {
        return heldBytes == 0
                ? Admissions.Promised.NOTHING
                : new Admissions.Promised(heldBytes, bytesByGroup.getOrDefault(group, 0L));
    }

    long bytesOf(String principal) {
        return bytesByPrincipal.getOrDefault(principal, 0L);
    }

    /** The memory of this table. */
    long bytes() {
        return (long) PROMISE_BYTES * open.size();
    }
}
