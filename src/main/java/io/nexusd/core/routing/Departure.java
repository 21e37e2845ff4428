package io.nexusd.core.routing;

import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Retirement;
import io.nexusd.core.cluster.Checklist;
import io.nexusd.core.cluster.Drainable;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.model.DrainPhase;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Unplaced;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handover of a draining node. It lasts until other members have its jobs, sessions and logs, or its time is over, and reports what is
 * left. Lives on the event loop of the router.
 */
final class Departure {

    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);

    private final NoteExchange notes;
    private final NotePeers peers;
    private final List<Drainable> holders;
    private final Checklist<Drainable> handover;
    private final Disk disk;
    private final Meters meters;
    private boolean isHandingOver;
    private boolean isRetired;

    Departure(NoteExchange notes, List<Drainable> holders, Disk disk, Meters meters) {
        this.notes = notes;
        this.peers = notes.peers();
        this.holders = holders;
        handover = new Checklist<>(() -> holders);
        this.disk = disk;
        this.meters = meters;
    }

    /**
     * Runs a phase of the handover.
     *
     * @param looksUpPeers whether DNS may name a successor although this node has been alone
     */
    Future<Void> handOver(Lifecycle.HandOver step, boolean looksUpPeers) {
        if (!isHandingOver) {
            isHandingOver = true;
            holders.forEach(holder -> holder.handOver(step.limit().withinMs()));
        }
        boolean isUnlimited = step.limit().equals(Lifecycle.Flush.UNLIMITED);
        long untilNs = peers.clock().nowNs() + step.limit().withinMs() * 1_000_000L;
        Future<Void> ended = notes.when(() -> {
            holders.forEach(holder -> holder.proceed(step.phase()));
            boolean mayGetHeir = looksUpPeers || peers.joining().mayMeetPeers();
            return (!isUnlimited && untilNs - peers.clock().nowNs() <= 0)
                    || handover.all(holder -> holder.pending(mayGetHeir).isEmpty());
        });
        if (isUnlimited) {
            return ended.onSuccess(v -> {
                isRetired = true;
                LOG.info("retired: the other nodes have everything; stop this node, and delete its data directory");
            });
        }
        return step.phase() == DrainPhase.LAST_ATTEMPT ? ended.compose(v -> reportLeftovers()) : ended;
    }

    private List<String> pending(boolean mayGetHeir) {
        return holders.stream()
                .flatMap(holder -> holder.pending(mayGetHeir).stream())
                .toList();
    }

    /** Makes the drain a retirement, and adds its progress to the counts of what is left. */
    Retirement.Progress retire(RetireResponse.Builder left) {
        if (!disk.isOn()) {
            return Retirement.Progress.refused(
                    "this node has no data directory; stop it, which hands over what it has");
        }
        if (!peers.isRetiring()
                && peers.placement().heirs(peers::isMember, true).isEmpty()) {
            return Retirement.Progress.refused(
                    "no other node is in reach that can take the data of this one; start a server with a data directory first");
        }
        peers.onRetiring();
        List<String> pending = isHandingOver ? pending(true) : List.of();
        return new Retirement.Progress(
                Optional.empty(),
                left.addAllWaitsFor(pending)
                        .setDone(isRetired && pending.isEmpty())
                        .build());
    }

    private Future<Void> reportLeftovers() {
        return disk.committed()
                .andThen(commit -> holders.forEach(
                        holder -> holder.reportLeftovers(disk.isOn() && commit.succeeded(), this::report)))
                .otherwiseEmpty();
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
