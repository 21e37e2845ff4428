package io.nexusd.sim;

import io.nexusd.client.NexusdException;
import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.Timeline.Span;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What a publisher of jobs may expect on a bad day: a refusal has no effect, and one sick server delays only itself. */
final class PublishRules {
    /** After this time, the other servers take the jobs of a sick one. */
    private static final long AVOIDED_NS = 20 * Reach.SECOND;

    /** A commit that takes this long counts as slow, so a disk just below it delays a job by two of them. */
    private static final long QUICK_NS = 2 * Reach.SECOND;

    /** The words of a failure that is no refusal. */
    private static final String IN_DOUBT = "could not be confirmed";

    private final Simulation sim;

    PublishRules(Simulation sim) {
        this.sim = sim;
    }

    /** The refused publishes that a worker or subscriber got. A publish that its client has repeated after a fault may have had an effect before. */
    Stream<Publication> effectiveRefusals() {
        return sim.ledger
                .all()
                .filter(message -> message.failure instanceof NexusdException failure
                        && failure.reason() == NexusdException.Reason.REJECTED
                        && !failure.getMessage().contains(IN_DOUBT)
                        && !message.isRetained
                        && faults(message.sentNs - Checker.SETTLE.toNanos(), message.answeredNs)
                                .isEmpty())
                .filter(message ->
                        sim.ledger.groups.values().stream().anyMatch(group -> group.runs.containsKey(message))
                                || sim.ledger.subscribers.stream().anyMatch(one -> one.received.contains(message)));
    }

    /**
     * The jobs that have waited too long at a healthy node, while one of three or more servers was frozen or had a slow disk. They belong to a group
     * without workers, which never slows its publishers.
     */
    Stream<Publication> stalledJobs(String topic) {
        return sim.ledger
                .all()
                .filter(job -> job.topic.equals(topic) && job.isConfirmed() && job.answeredNs - job.sentNs > QUICK_NS)
                .filter(job -> {
                    List<Span> faults = faults(job.sentNs - AVOIDED_NS, job.answeredNs);
                    return faults.size() == 1 && isSickServer(faults.get(0), job) && isLate(job, faults.get(0));
                });
    }

    private List<Span> faults(long fromNs, long toNs) {
        return sim.timeline.spans().stream()
                .filter(span -> span.kind != Kind.WORKER && span.fromNs <= toNs && span.toNs >= fromNs)
                .toList();
    }

    private boolean isSickServer(Span fault, Publication job) {
        List<Daemon> servers = sim.daemons.values().stream()
                .filter(daemon -> !daemon.isSidecar && daemon.openNs < job.sentNs && daemon.stopNs > job.answeredNs)
                .toList();
        return Set.of(Kind.PAUSE, Kind.SLOW_DISK).contains(fault.kind)
                && !fault.touches(job.origin.ip)
                && servers.size() >= 3
                && servers.stream().anyMatch(server -> fault.touches(server.ip));
    }

    private static boolean isLate(Publication job, Span fault) {
        return job.sentNs > fault.fromNs + AVOIDED_NS
                || (fault.kind == Kind.PAUSE && job.answeredNs - job.sentNs > Checker.SETTLE.toNanos());
    }
}
