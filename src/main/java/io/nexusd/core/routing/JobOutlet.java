package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.JobEffects;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.replay.ReplayNode;
import io.nexusd.core.store.History;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.ReplayNote.Page;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SafeText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the effects of the {@code JobNode}: leases to the sessions, receipts, and the ledger. Lives on the event loop of the router. */
final class JobOutlet implements JobEffects {
    private static final Logger LOG = LoggerFactory.getLogger(JobOutlet.class);

    private final Bus bus;
    private final Meters meters;
    private final NotePeers peers;
    private final RouteTable routes;
    private final History history;
    private final ReplayNode replay;
    private final Confirmations confirmations;
    private final Dispatch.Listener listener;
    private final List<Jobs.Lease> leases = new ArrayList<>();
    /** The jobs that were lost since the last log line, by group and reason. */
    private final Map<Map.Entry<String, Meters.Dropped>, Long> lost = new HashMap<>();
    /** Null while no lease waits to be sent. */
    private GroupNumbers numbers;

    JobOutlet(
            Bus bus,
            Meters meters,
            NotePeers peers,
            RouteTable routes,
            History history,
            ReplayNode replay,
            Confirmations confirmations,
            Dispatch.Listener listener) {
        this.bus = bus;
        this.meters = meters;
        this.peers = peers;
        this.routes = routes;
        this.history = history;
        this.replay = replay;
        this.confirmations = confirmations;
        this.listener = listener;
    }

    @Override
    public void lease(long id, long handle, JobCopy job) {
        Envelope envelope = job.message().unpack();
        boolean fromPeer = !envelope.source().equals(peers.self().value());
        boolean mayBeKnown = job.deliveries() > 0
                || !routes.route(envelope.topic()).subscriptions().isEmpty();
        numbers = numbers == null ? new GroupNumbers(history, routes) : numbers;
        leases.add(new Jobs.Lease(id, handle, envelope, numbers.of(envelope, mayBeKnown), job.deliveries(), fromPeer));
        if (fromPeer && !mayBeKnown) {
            listener.onRouted(envelope, true, 1, 0);
        }
    }

    /** Sends the collected leases. */
    void flush() {
        if (!leases.isEmpty()) {
            bus.publish(Jobs.LEASED, new Jobs.Leased(List.copyOf(leases)));
        }
        leases.clear();
        numbers = null;
    }

    @Override
    public void entered(long jobs) {
        meters.targets(jobs);
    }

    @Override
    public long memoryLeft(long ownedBytes) {
        return bus.memory().room(Holder.JOBS) + bus.memory().held(Holder.JOBS) - ownedBytes;
    }

    @Override
    public void forwarded(NodeId to, int jobs) {
        meters.forwarded(peers.name(to), jobs);
    }

    @Override
    public void superseded() {
        meters.dropped(Meters.Dropped.SUPERSEDED, 1);
    }

    @Override
    public void dropped(Meters.Dropped reason, JobCopy job) {
        meters.dropped(reason, job.message().topic(), 1);
        if (reason != Meters.Dropped.SUPERSEDED && reason != Meters.Dropped.EXPIRED) {
            lost.merge(Map.entry(job.group(), reason), 1L, Long::sum);
        }
    }

    @Override
    public void dropped(Meters.Dropped reason, String group, long jobs) {
        if (jobs > 0) {
            meters.dropped(reason, SharedFilter.filterOf(group), jobs);
            lost.merge(Map.entry(group, reason), jobs, Long::sum);
        }
    }

    void logLosses() {
        lost.forEach((what, jobs) -> LOG.warn(
                "jobs dropped group={} reason={} jobs={}",
                SafeText.excerpt(what.getKey()),
                Meters.text(what.getValue()),
                jobs));
        lost.clear();
    }

    @Override
    public void settled(long receipt, NodeId node, boolean isDelivered) {
        confirmations.onJobSettled(receipt, node, isDelivered);
    }

    @Override
    public List<Packed> missedBy(String group, long since) {
        // If its members were known before the group was, the messages have been pushed to them.
        return routes.groups().hasNode(group, any -> true) ? List.of() : logged(group, since);
    }

    @Override
    public List<Packed> missedBy(String group, long since, long until) {
        long end = Math.min(until, peers.joining().joinedAt());
        return since >= end || replay.firstNumber() > end
                ? List.of()
                : logged(group, since).stream()
                        .filter(message -> message.number() <= end)
                        .toList();
    }

    private List<Packed> logged(String group, long since) {
        Page page = replay.publishedAfter(since, SharedFilter.filterOf(group));
        if (page.evictedThrough() > since) {
            LOG.error(
                    "messages have left the origin log before their group was known here, and become no jobs group={}; declare the group in jobs.groups, or raise history.log-bytes",
                    SafeText.excerpt(group));
        }
        return page.messages();
    }
}
