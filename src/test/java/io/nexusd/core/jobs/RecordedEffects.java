package io.nexusd.core.jobs;

import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Sender;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** Records the effects of a node, and keeps its ledger. */
public final class RecordedEffects implements JobEffects {
    /** A job that a worker has. */
    public record Lease(long id, long worker, JobCopy job, boolean isClaimed) {}

    /** Jobs that have come from another node or format, or have gone to another node. */
    public record Moved(Move move, String otherNode, long jobs) {}

    public final List<Lease> leases = new ArrayList<>();

    /** The leases whose workers were told to stop. */
    public final Set<Long> stopped = new HashSet<>();

    public final List<Moved> moves = new ArrayList<>();
    public final Map<Removal, Long> removed = new EnumMap<>(Removal.class);
    /** The effects outside the ledger, as text. */
    public final List<String> events = new ArrayList<>();
    /** The origin log. */
    public final List<Packed> log = new ArrayList<>();

    public long memoryBytes = Long.MAX_VALUE / 2;

    /** The part of that memory which the store does not hold. */
    public LongSupplier otherBytes = () -> 0;

    /** The jobs that have entered the ledger and not left it. */
    public long balance;

    public long forwarded;

    @Override
    public void lease(long id, long handle, JobCopy job, boolean isClaimed) {
        leases.add(new Lease(id, handle, job, isClaimed));
    }

    @Override
    public void stop(long lease, long handle) {
        stopped.add(lease);
    }

    @Override
    public void delivered(JobCopy job) {
        balance--;
    }

    @Override
    public void entered(long jobs) {
        balance += jobs;
    }

    @Override
    public long memoryLeft(long ownedBytes) {
        return memoryBytes - otherBytes.getAsLong() - ownedBytes;
    }

    @Override
    public void forwarded(NodeId to, int jobs) {
        balance -= jobs;
        forwarded += jobs;
    }

    @Override
    public void moved(Move move, String otherNode, long jobs) {
        moves.add(new Moved(move, otherNode, jobs));
    }

    @Override
    public void damaged(String group, int jobs, boolean haveReplicas) {
        events.add("damaged " + jobs + (haveReplicas ? " with replicas" : ""));
    }

    @Override
    public void superseded() {
        balance--;
    }

    @Override
    public void dropped(Removal reason, JobCopy job) {
        dropped(reason, job.group(), 1);
    }

    @Override
    public void dropped(Removal reason, String group, long jobs) {
        if (jobs != 0) {
            balance -= jobs;
            removed.merge(reason, jobs, Long::sum);
        }
    }

    @Override
    public void settled(long receipt, NodeId node, boolean isDelivered) {
        events.add((isDelivered ? "delivered " : "undelivered ") + receipt + " at " + node.value());
    }

    @Override
    public List<Packed> missedBy(String group, long since) {
        return missedBy(group, since, Long.MAX_VALUE);
    }

    @Override
    public List<Packed> missedBy(String group, long since, long until) {
        return log.stream()
                .filter(message -> message.number() > since && message.number() <= until)
                .toList();
    }

    @Override
    public void groupsEvicted(int groups) {
        events.add("evicted " + groups);
    }

    @Override
    public void holding(String name) {
        events.add("holding " + name);
    }

    @Override
    public void failed(JobCopy job) {
        events.add("failed " + job.message().topic());
    }

    @Override
    public void warn(String text) {
        events.add(text);
    }

    @Override
    public String refusedForMemory() {
        return "no memory";
    }

    @Override
    public String refusedForLimit(Sender sender) {
        return "the limit of " + sender.principal();
    }
}
