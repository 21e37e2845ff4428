package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Standby;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Tells owners when this node has room for their replicas. With full backlogs, all jobs have a replica only if each node stands by for one
 * other. Does no I/O. Not thread-safe.
 */
final class Vacancies {
    /** An owner that has found no other standby asks again within this time. */
    private static final long WAITING_NS = 12_000_000_000L;

    /** Enough for a snapshot. */
    private static final long EXCHANGE_NS = 3_000_000_000L;

    /** Less than this part of a backlog counts as nothing. */
    private static final int MARGIN_DIVISOR = 16;

    /** The most that this node held when it declined an owner. */
    private record Refusal(long heldBytes, long atNs) {}

    private final NotePeers peers;
    private final JobStore store;
    private final StandbyCopies copies;
    private final Standby standby;
    private final Map<NodeId, Refusal> refusals = new LinkedHashMap<>();
    private final Map<NodeId, NodeId> waitingByOwner = new LinkedHashMap<>();
    private long exchangeNs;
    private int turn;

    Vacancies(JobParts parts, StandbyCopies copies, Standby standby) {
        peers = parts.peers();
        store = parts.store();
        this.copies = copies;
        this.standby = standby;
        exchangeNs = peers.clock().nowNs();
    }

    private long heldBytes() {
        return store.bytes() + copies.bytes();
    }

    void onDeclined(NodeId owner) {
        long before = refusals.containsKey(owner) ? refusals.get(owner).heldBytes() : 0;
        refusals.put(
                owner, new Refusal(Math.max(before, heldBytes()), peers.clock().nowNs()));
    }

    void onAccepted(NodeId owner) {
        refusals.remove(owner);
    }

    /** The room of an owner's own replicas was not enough for it. */
    void onDiscarded(NodeId owner) {
        refusals.computeIfPresent(owner, (same, before) -> new Refusal(heldBytes(), before.atNs()));
    }

    /**
     * Has the owners of other incomplete snapshots try again at the next tick, and then {@link #yields yield}. Two could otherwise each fill half of the room, and
     * neither would get a standby. An owner that does not try may have ended, so its replicas stay.
     */
    void askToYield(NodeId waiting, Predicate<NodeId> mayYield) {
        for (NodeId owner : refusals.keySet()) {
            if (!owner.equals(waiting) && copies.hasPartialSnapshot(owner) && mayYield.test(owner)) {
                waitingByOwner.put(owner, waiting);
            }
        }
    }

    /** Gives the room of an owner that has just sent a note to one that still waits for it, and returns whether there is one. */
    boolean yields(NodeId owner) {
        NodeId waiting = waitingByOwner.remove(owner);
        if (waiting == null || !refusals.containsKey(waiting)) {
            return false;
        }
        // If the other one does not come, the next tick offers the room to this owner again.
        onDeclined(owner);
        copies.removeSnapshot(owner);
        waitingByOwner.remove(waiting);
        offer(waiting, Verdict.Vacancy.FREED);
        return true;
    }

    /** Whether an owner may be waiting for room on this node. */
    boolean isCrowded() {
        return !refusals.isEmpty();
    }

    /** To be called about once a second. */
    void tick(long backlogBytes) {
        long nowNs = peers.clock().nowNs();
        long margin = backlogBytes / MARGIN_DIVISOR;
        refusals.values().removeIf(refusal -> nowNs - refusal.atNs() > WAITING_NS);
        waitingByOwner
                .entrySet()
                .removeIf(pair -> !refusals.containsKey(pair.getKey()) || !refusals.containsKey(pair.getValue()));
        waitingByOwner.keySet().forEach(owner -> offer(owner, Verdict.Vacancy.FREED));
        for (NodeId owner : List.copyOf(refusals.keySet())) {
            if (heldBytes() < refusals.get(owner).heldBytes() - margin) {
                refusals.remove(owner);
                offer(owner, Verdict.Vacancy.FREED);
            }
        }
        if (!standby.exists()
                && !store.isEmpty()
                && copies.bytes() < margin
                && exchangeNs - nowNs <= 0
                && !peers.isDraining(peers.self())) {
            List<NodeId> full =
                    peers.reachable().stream().filter(standby::hasDeclined).toList();
            if (!full.isEmpty()) {
                exchangeNs = nowNs + EXCHANGE_NS;
                offer(full.get(Math.floorMod(turn++, full.size())), Verdict.Vacancy.IN_EXCHANGE);
            }
        }
    }

    private void offer(NodeId owner, Verdict.Vacancy vacancy) {
        if (peers.has(owner, Capability.JOB_LEASES)) {
            peers.send(
                    owner,
                    Note.newBuilder()
                            .setCopied(Verdict.newBuilder()
                                    .setSerial(FormerStandbys.OUT_OF_SEQUENCE)
                                    .setVacancy(vacancy)));
        }
    }
}
