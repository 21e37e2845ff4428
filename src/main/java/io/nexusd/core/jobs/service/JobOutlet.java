package io.nexusd.core.jobs.service;

import io.micrometer.core.instrument.Counter;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.replay.ReplayNode;
import io.nexusd.core.store.OriginLog.Page;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Sender;
import io.nexusd.model.SharedFilter;
import io.nexusd.security.Audit;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SafeText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the effects of the {@code JobNode}: leases to the sessions, receipts, and the ledger. Lives on the event loop of the router. */
public final class JobOutlet implements JobEffects {

    private static final Logger LOG = LoggerFactory.getLogger(JobOutlet.class);
    private static final int MAX_LINES = 20;
    private static final int MAX_FAILURE_LINES = 10;

    /** The receipts of publishers that wait for their jobs. */
    public interface Receipts {
        void onJobSettled(long receipt, NodeId node, boolean isDelivered);
    }

    private final Bus bus;
    private final Meters meters;
    private final NotePeers peers;
    private final JobRoutes routes;
    private final ReplayNode replay;
    private final Receipts receipts;
    private final Consumer<Envelope> onArrived;
    private final List<Jobs.Lease> leases = new ArrayList<>();
    private final List<Jobs.Stop> stops = new ArrayList<>();
    /** The jobs that were lost since the last log line, by group and reason. */
    private final Map<Map.Entry<String, Removal>, Long> lost = new LinkedHashMap<>();

    private final Map<Map.Entry<Move, String>, Long> moves = new LinkedHashMap<>();

    private final Map<Removal, Counter> losses = new EnumMap<>(Removal.class);
    private final Audit audit;

    /** The jobs that have failed since the last tick. */
    private int failures;

    /** Null unless the table of groups was full since the last log line. */
    private Integer evictedGroups;

    private Function<String, List<Packed>> earlyPublishes = filter -> List.of();

    /** Creates the outlet. The messages of other nodes that this one first sees as jobs go to {@code onArrived}. */
    public JobOutlet(
            Bus bus,
            Meters meters,
            NotePeers peers,
            JobRoutes routes,
            ReplayNode replay,
            Receipts receipts,
            Consumer<Envelope> onArrived) {
        this.bus = bus;
        this.meters = meters;
        this.peers = peers;
        this.routes = routes;

        this.replay = replay;
        this.receipts = receipts;
        this.onArrived = onArrived;
        audit = new Audit(meters.security());
        Stream.of(Removal.values())
                .filter(Removal::isLoss)
                .forEach(cause -> losses.put(cause, counter(MeterId.JOBS_LOST, Meters.text(cause))));
    }

    private Counter counter(MeterId id, String... labels) {
        return Counter.builder(id.id())
                .description(id.help())
                .tags(id.tags(labels))
                .register(meters.registry());
    }

    @Override
    public void delivered(JobCopy job) {
        meters.delivered(
                job.message().source().equals(peers.self().value()) ? Meters.Delivered.LOCAL : Meters.Delivered.REMOTE,
                1);
    }

    @Override
    public void lease(long id, long handle, JobCopy job, boolean isClaimed) {
        Envelope envelope = job.forWorker();
        boolean fromPeer = !envelope.source().equals(peers.self().value());
        leases.add(new Jobs.Lease(
                id, handle, envelope, job.deliveries(), fromPeer, job.status().error(), isClaimed));

        if (!isClaimed && job.deliveries() == 0) {
            meters.jobTimers()
                    .of(job.group())
                    .queue()
                    .record(
                            Math.max(
                                    0,
                                    peers.clock().sinceNs(envelope.number())
                                            - JobOptions.delayMs(envelope) * 1_000_000),
                            TimeUnit.NANOSECONDS);
        }
        boolean mayBeKnown = isClaimed
                || job.deliveries() > 0
                || !routes.subscriptions(envelope.topic()).isEmpty();
        if (fromPeer && !mayBeKnown) {
            onArrived.accept(envelope);
        }
    }

    @Override
    public void stop(long lease, long handle) {
        stops.add(new Jobs.Stop(lease, handle));
    }

    /** Sends the collected leases, and then the cancellations. */
    void flush() {
        if (!leases.isEmpty()) {
            bus.publish(Jobs.LEASED, new Jobs.Leased(List.copyOf(leases)));
        }
        leases.clear();
        if (!stops.isEmpty()) {
            bus.publish(Jobs.CANCELLED, new Jobs.Cancelled(stops));
            stops.clear();
        }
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
    public void moved(Move move, String otherNode, long jobs) {
        if (jobs > 0) {
            moves.merge(Map.entry(move, otherNode), jobs, Long::sum);
        }
    }

    /** Logs the jobs that have changed their owner or their replica since the last call. */
    void logMoves() {
        moves.forEach((what, jobs) -> {
            String node = what.getValue();
            switch (what.getKey()) {
                case TAKEN_OVER -> LOG.info("jobs taken over from={} jobs={}", node, jobs);
                case HANDED_OVER -> LOG.info("jobs handed over to={} jobs={}", node, jobs);
                case RECEIVED -> LOG.info("jobs received in a handover from={} jobs={}", node, jobs);
                case REPAIRED -> LOG.info("second copy of jobs restored on={} jobs={}", node, jobs);
                case MIGRATED -> LOG.info("jobs migrated from format 1 of the data directory jobs={}", jobs);
            }
        });
        moves.clear();
    }

    @Override
    public void damaged(String group, int jobs, boolean haveReplicas) {
        if (haveReplicas) {
            LOG.error(
                    "rows of jobs are damaged, and are restored from another node group={} jobs={}; check the disk of data.dir",
                    shown(group),
                    jobs);
        } else {
            meters.targets(jobs);
            dropped(Removal.UNREADABLE, group, jobs);
        }
    }

    /** A group as jobs.groups has it. */
    private static String shown(String group) {
        return SafeText.excerpt(SharedFilter.of(group)
                .map(shared -> shared.group() + "/" + shared.filter())
                .orElse(group));
    }

    @Override
    public void superseded() {
        meters.dropped(Meters.Dropped.SUPERSEDED, 1);
    }

    @Override
    public void dropped(Removal reason, JobCopy job) {
        count(reason, job.group(), job.message().topic(), 1);
    }

    @Override
    public void dropped(Removal reason, String group, long jobs) {
        if (jobs > 0) {
            count(reason, group, SharedFilter.filterOf(group), jobs);
        }
    }

    private void count(Removal reason, String group, String topic, long jobs) {
        meters.dropped(reason.counted(), topic, jobs);
        if (reason.isLoss()) {
            losses.get(reason).increment((double) jobs);
        }
        if (!reason.explanation().isEmpty()) {
            boolean isNamed = lost.size() < MAX_LINES || lost.containsKey(Map.entry(group, reason));
            lost.merge(Map.entry(isNamed ? group : "others", reason), jobs, Long::sum);
        }
    }

    @Override
    public void groupsEvicted(int groups) {
        evictedGroups = Objects.requireNonNullElse(evictedGroups, 0) + groups;
    }

    @Override
    public String refusedForMemory() {
        meters.memoryPressure(Meters.Pressure.REFUSED, 1);
        return bus.memory().refusal("a further job");
    }

    @Override
    public String refusedForLimit(Sender sender) {
        return audit.jobLimitReached(sender);
    }

    /** The histograms of a declared group exist before its first job. */
    void onDeclared(String group) {
        meters.jobTimers().of(group);
    }

    @Override
    public void holding(String name) {
        LOG.info("this node holds the deduplication ids and ordered jobs group={}", SafeText.excerpt(name));
    }

    @Override
    public void failed(JobCopy job) {
        if (++failures <= MAX_FAILURE_LINES) {
            LOG.warn(
                    "job failed group={} id={} topic={} attempts={}",
                    shown(job.group()),
                    SafeText.excerpt(job.message().messageId()),
                    SafeText.excerpt(job.message().topic()),
                    job.deliveries());
        }
    }

    @Override
    public void warn(String text) {
        LOG.warn("{}", SafeText.escaped(text));
    }

    /** To be called once a second. */
    void logLosses() {
        lost.forEach((what, jobs) -> (what.getValue().isLoss() ? LOG.atError() : LOG.atWarn())
                .log(
                        "jobs dropped group={} reason={} jobs={}: {}",
                        shown(what.getKey()),
                        Meters.text(what.getValue().counted()),
                        jobs,
                        what.getValue().explanation()));
        lost.clear();
        if (failures > MAX_FAILURE_LINES) {
            LOG.warn("more jobs failed jobs={}; JOBS LIST shows them", failures - MAX_FAILURE_LINES);
        }
        failures = 0;
        if (evictedGroups != null) {
            LOG.error(
                    "too many groups: idle ones end early, and without any the workers of a new one are refused ended={}; reuse the names of groups",
                    evictedGroups);
            evictedGroups = null;
        }
    }

    @Override
    public void settled(long receipt, NodeId node, boolean isDelivered) {
        receipts.onJobSettled(receipt, node, isDelivered);
    }

    void announce(Jobs.OpenGroups groups) {
        bus.publish(Jobs.OPEN_GROUPS, groups);
    }

    /** Sets what gives, for a filter, the messages that the data directory keeps until this node has joined its mesh. */
    public void setEarlyPublishes(Function<String, List<Packed>> matching) {
        earlyPublishes = matching;
    }

    @Override
    public List<Packed> missedBy(String group, long since) {
        // If its members were known before the group was, the messages have been pushed to them.
        return routes.hasNode(group) ? List.of() : published(group, since, Long.MAX_VALUE);
    }

    @Override
    public List<Packed> missedBy(String group, long since, long until) {
        long end = Math.min(until, peers.joining().joinedAt());
        return since >= end ? List.of() : published(group, since, end);
    }

    /** The directory also has the messages of earlier processes, and those that the log has evicted. */
    private List<Packed> published(String group, long since, long end) {
        TreeMap<Long, Packed> byNumber = new TreeMap<>();
        earlyPublishes.apply(SharedFilter.filterOf(group)).forEach(message -> byNumber.put(message.number(), message));
        if (replay.firstNumber() <= end) {
            logged(group, since).forEach(message -> byNumber.put(message.number(), message));
        }
        return List.copyOf(byNumber.subMap(since, false, end, true).values());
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
