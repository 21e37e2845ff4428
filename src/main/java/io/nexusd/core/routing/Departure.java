package io.nexusd.core.routing;

import io.nexusd.bus.Retirement;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.jobs.service.JobService;
import io.nexusd.core.replay.ReplayService;
import io.nexusd.core.roaming.RoamingService;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Unplaced;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handover of a draining node. It lasts until other members have its jobs, sessions and logs, or its time is over, and reports what is
 * left. Lives on the event loop of the router.
 */
final class Departure {

    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);
    /** Peers whose retained messages differ say so in each heartbeat, so these are equal after some quiet seconds. */
    private static final long RETAINED_QUIET_NS = 5_000_000_000L;
    /** They never are while they change all the time. A peer has fetched what it lacked within this time. */
    private static final long RETAINED_LIMIT_NS = 30_000_000_000L;

    private static final long RETIREMENT_CHECK_MS = 250;

    private final NoteExchange notes;
    private final NotePeers peers;
    private final JobService jobs;
    private final RoamingService roaming;
    private final ReplayService replay;
    private final Disk disk;
    private final Meters meters;
    private boolean isHandingOver;
    private boolean isRetiring;
    private boolean isRetired;
    private long differedNs;

    Departure(
            NoteExchange notes,
            JobService jobs,
            RoamingService roaming,
            ReplayService replay,
            Disk disk,
            Meters meters) {
        this.disk = disk;
        this.notes = notes;
        this.peers = notes.peers();
        this.jobs = jobs;
        this.roaming = roaming;
        this.replay = replay;
        this.meters = meters;
    }

    /**
     * Hands everything over.
     *
     * @param looksUpPeers whether DNS may name a successor although this node has been alone
     */
    Future<Void> handOver(Vertx vertx, int withinMs, boolean looksUpPeers) {
        long beganNs = peers.clock().nowNs();
        long limitNs = withinMs * 1_000_000L;
        begin(vertx, withinMs);
        return notes.when(() -> {
                    long passedNs = peers.clock().nowNs() - beganNs;
                    if (passedNs >= limitNs / 2) {
                        jobs.node().adoptFromSilent();
                    }
                    if (passedNs >= limitNs * 3 / 4) {
                        jobs.node().hurry();
                    }
                    return passedNs >= limitNs || !lasts(looksUpPeers);
                })
                .compose(v -> disk.committed())
                .transform(committed -> {
                    report(disk.isOn() && committed.succeeded());
                    return Future.succeededFuture();
                });
    }

    private void begin(Vertx vertx, int withinMs) {
        if (!isHandingOver) {
            isHandingOver = true;
            jobs.handOver();
            roaming.handOver();
            long latestNs = peers.clock().nowNs() + withinMs * 1_000_000L / 2;
            replay.handOver(
                    vertx,
                    withinMs,
                    () -> !jobs.node().isCongested() || peers.clock().nowNs() - latestNs >= 0);
        }
    }

    void onRetainedDiffer() {
        differedNs = peers.clock().nowNs();
    }

    /** Hands everything over without a time limit, and returns what is left. */
    Retirement.Progress retire(Vertx vertx, Retirement.Step step) {
        if (!isRetiring) {
            if (!disk.isOn()) {
                return Retirement.Progress.refused(
                        "this node has no data directory; stop it, which hands over what it has");
            }
            if (peers.standby(member -> peers.has(member, Capability.MERGE)).isEmpty()) {
                return Retirement.Progress.refused(
                        "no other node is in reach that can take the data of this one; start one of this release first");
            }
            isRetiring = true;
            differedNs = peers.clock().nowNs();
            jobs.node().retire();
        }
        if (step.areClientsGone() && !isHandingOver) {
            begin(vertx, 0);
            awaitRetirement(vertx, peers.clock().nowNs());
        }
        RetireResponse.Builder left = RetireResponse.newBuilder()
                .setJobs(jobs.node().open())
                .setSessions(roaming.remaining())
                .setDone(isRetired && isEmpty());
        return new Retirement.Progress(Optional.empty(), left.build());
    }

    private boolean isEmpty() {
        return !lasts(true) && roaming.remaining() == 0;
    }

    private void awaitRetirement(Vertx vertx, long beganNs) {
        long nowNs = peers.clock().nowNs();
        isRetired = isEmpty() && (nowNs - differedNs >= RETAINED_QUIET_NS || nowNs - beganNs >= RETAINED_LIMIT_NS);
        if (isRetired) {
            LOG.info("retired: the other nodes have everything; stop this node, and delete its data directory");
        } else {
            vertx.setTimer(RETIREMENT_CHECK_MS, timer -> awaitRetirement(vertx, beganNs));
        }
    }

    private boolean lasts(boolean looksUpPeers) {
        boolean mayGetHeir = looksUpPeers || peers.joining().mayMeetPeers();
        // The copies for other owners stay until these have another standby, or no longer need one.
        return replay.isHandingOver()
                || roaming.isMoving()
                || jobs.awaitsGroups()
                || (mayGetHeir && (!jobs.node().isHandedOver() || roaming.undelivered() > 0));
    }

    private void report(boolean isOnDisk) {
        if (!isOnDisk) {
            report(Unplaced.JOBS, jobs.node().open(), "they are lost unless a standby has them");
        } else if (jobs.node().open() > 0) {
            LOG.info(
                    "jobs stay in the data directory until this node starts again jobs={}",
                    jobs.node().open());
        }
        if (roaming.remaining() > roaming.undelivered()) {
            LOG.info(
                    "sessions stay in the data directory until this node starts again sessions={}",
                    roaming.remaining());
        }
        report(Unplaced.SESSIONS, roaming.undelivered(), "these MQTT sessions and named subscriptions end");
        long messages = replay.node().unplacedMessages();
        if (replay.node().mayBeMissed()) {
            report(Unplaced.MESSAGES, messages, "subscribers and workers that are out of reach miss them");
        } else if (messages > 0 && peers.joining().hasMet()) {
            LOG.info("no member can take over the origin log messages={}", messages);
        }
        if (jobs.node().copyBytes() > 0) {
            LOG.warn(
                    "jobs of other nodes lose their second copy bytes={}",
                    jobs.node().copyBytes());
        }
    }

    private void report(Unplaced what, long count, String consequence) {
        if (count > 0) {
            meters.unplaced(what, count);
            LOG.error(
                    "no member has taken over what={} count={}: {}; keep another node with free memory in reach, or raise"
                            + " delivery.drain-timeout-ms",
                    Meters.text(what),
                    count,
                    consequence);
        }
    }
}
