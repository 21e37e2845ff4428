package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentReader;
import io.nexusd.proto.jobs.SegmentPart;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Brings each target the older jobs that its digest lacks, one segment in each merge. Does no I/O. Not thread-safe. */
final class Repairs {
    /** The repairs that may be on a link. New jobs wait behind them, so while there are such jobs, it has one merge at a {@link RepairPace}. */
    private static final long WINDOW_BYTES = 2 * 1024 * 1024;

    private static final int DRAIN_WINDOWS = 3;

    /** A node is idle when nothing has waited for a replica in this time. */
    private static final long IDLE_NS = 500_000_000L;

    /** A node that is about to end offers its only copies again after this time. */
    private static final long RETRY_NS = 250_000_000L;

    private final NotePeers peers;
    private final JobDisk disk;
    private final JobEffects effects;
    private final SegmentReader reader;
    private final Syncs syncs;
    private final SegmentSender sender;

    /** Whether the jobs that are only on the disk wait for a server that is about to return with their copies. */
    private boolean isDeferred;

    private long idleFromNs;

    Repairs(
            NotePeers peers,
            JobDisk disk,
            JobEffects effects,
            SegmentReader reader,
            Syncs syncs,
            SegmentSender sender) {
        this.peers = peers;
        this.disk = disk;
        this.effects = effects;
        this.reader = reader;
        this.syncs = syncs;
        this.sender = sender;
        idleFromNs = peers.clock().nowNs();
    }

    void setDeferred(boolean defers) {
        isDeferred = defers;
    }

    /** A publish or a job waits for a replica. */
    void onWait() {
        idleFromNs = peers.clock().nowNs() + IDLE_NS;
    }

    private boolean isPaced() {
        return !peers.isDraining(peers.self()) && idleFromNs - peers.clock().nowNs() > 0;
    }

    private boolean isWindowFull(PeerLink link) {
        int windows = peers.isDraining(peers.self()) ? DRAIN_WINDOWS : 1;
        return isPaced() ? link.repairBytes > 0 : link.repairBytes >= windows * WINDOW_BYTES;
    }

    /** Whether the jobs of this node would end with its drain. */
    boolean hasOnlyCopies() {
        return peers.isDraining(peers.self()) && (!disk.isOn() || disk.isFailing());
    }

    /** Whether a node can be expected to take the jobs of a segment. */
    boolean takes(PeerLink link, Segment segment) {
        if (hasOnlyCopies()) {
            return link.hasRoom() || link.sinceDeclinedNs() >= RETRY_NS;
        }
        return link.hasRoom() && (link.hasDiskRoom() || mayUseMemory(link, segment));
    }

    /** Whether a node that has declined jobs has the memory for any job of a segment that is only on this node. */
    boolean takesPart(PeerLink link, SegmentSync sync) {
        Segment segment = sync.segment;
        return !link.hasRoom()
                && mayUseMemory(link, segment)
                && sync.uncopied().stream()
                        .mapToObj(segment::inMemory)
                        .anyMatch(job -> (job == null ? segment.jobBytes() : Segment.bytes(job)) <= link.roomBytes());
    }

    private boolean mayUseMemory(PeerLink link, Segment segment) {
        return !needsDisk(segment) || !peers.placement().hasDisk(link.node);
    }

    private boolean needsDisk(Segment segment) {
        return disk.isOn() && segment.isOnDisk() && !hasOnlyCopies();
    }

    /** Begins the repairs for a node in reach that its window allows. */
    void advance(PeerLink link) {
        if (!link.isRepairDue) {
            return;
        }
        link.isRepairDue = false;
        if (disk.isFailing()) {
            link.behind.stream().filter(this::needsSalvage).toList().forEach(link.behind::addLast);
        }
        // A repair may change the set, so the visited segments leave it until the end.
        List<SegmentSync> visited = new ArrayList<>();
        for (int left = link.behind.size(); left > 0 && !link.behind.isEmpty() && !isWindowFull(link); left--) {
            SegmentSync sync = link.behind.removeFirst();
            if (sync.missing().isEmpty()) {
                sync.isAwaited = false;
                continue;
            }
            visited.add(sync);
            if (yieldsToWorkers(sync)) {
                link.isRepairDue = true;
                break;
            }
            if (mayBegin(link, sync)) {
                begin(link, sync);
            }
        }
        visited.reversed().stream().filter(sync -> link.equals(sync.target)).forEach(link.behind::addFirst);
    }

    private boolean mayBegin(PeerLink link, SegmentSync sync) {
        return sync.isCompared
                && !sync.isRepairing
                && (takes(link, sync.segment) || (link.repairBytes == 0 && takesPart(link, sync)))
                && !awaitsComparison(sync);
    }

    /** Whether only a failing disk has the missing jobs of a segment. The jobs in memory go first, so that they do not wait for it. */
    private boolean needsSalvage(SegmentSync sync) {
        return disk.isFailing() && sync.missesOnlyRows();
    }

    private boolean yieldsToWorkers(SegmentSync sync) {
        return sync.isCleared
                && !sync.isAwaited
                && !peers.isDraining(peers.self())
                && syncs.ownership.isStarting(sync.segment);
    }

    /** The other servers may tell a new owner that its jobs have ended. A node with the only copies has no time to find out. */
    private boolean awaitsComparison(SegmentSync sync) {
        return syncs.isOwner(sync) && !sync.isCleared && !sync.isLeaving && !hasOnlyCopies();
    }

    private void begin(PeerLink link, SegmentSync sync) {
        Segment segment = sync.segment;
        BitSet slots = takes(link, segment) ? (BitSet) sync.missing().clone() : sync.uncopied();
        slots.andNot(sync.unconfirmed);
        boolean salvages = needsSalvage(sync);
        if (disk.isFailing()
                ? !salvages
                : isDeferred && !sync.isAwaited && syncs.isOwner(sync) && !link.node.equals(sync.heir)) {
            sync.missing().stream()
                    .filter(slot -> segment.inMemory(slot) == null)
                    .forEach(slots::clear);
        }
        if (slots.isEmpty()) {
            return;
        }
        if (isPaced() && takes(link, segment)) {
            slots.stream()
                    .skip(link.repairPace.jobs())
                    .findFirst()
                    .ifPresent(surplus -> slots.clear(surplus, Segment.JOBS));
        }
        long beganNs = peers.clock().nowNs();
        long bytes = slots.cardinality() * segment.jobBytes();
        long limitBytes = takes(link, segment) ? Long.MAX_VALUE : link.roomBytes();
        int generation = sync.generation;
        sync.isRepairing = true;
        link.repairBytes += bytes;
        Consumer<Boolean> end = continues -> {
            sync.isRepairing = false;
            link.repairBytes -= bytes;
            link.isRepairDue |= continues;
            link.repairPace.onMerged(slots.cardinality(), peers.clock().nowNs() - beganNs);
        };
        Consumer<Optional<List<Item>>> onRead = items -> {
            List<Item> fitting = fitting(items.orElse(List.of()), limitBytes);
            if (fitting.isEmpty() || generation != sync.generation) {
                end.accept(items.isPresent() && limitBytes == Long.MAX_VALUE);
            } else {
                MergeDraft draft = new MergeDraft(link);
                draft.testsRoom = limitBytes == Long.MAX_VALUE;
                send(link, draft, sync, fitting, end);
            }
        };
        if (salvages) {
            // The segments take turns, since the disk may never yield the first ones.
            link.behind.remove(sync);
            link.behind.add(sync);
            reader.salvage(segment, slots, onRead);
        } else {
            reader.read(segment, slots, onRead);
        }
    }

    private static List<Item> fitting(List<Item> items, long limitBytes) {
        List<Item> fitting = new ArrayList<>();
        long leftBytes = limitBytes;
        for (Item item : items) {
            if (Segment.bytes(item.job()) <= leftBytes) {
                leftBytes -= Segment.bytes(item.job());
                fitting.add(item);
            }
        }
        return fitting;
    }

    private void send(PeerLink link, MergeDraft draft, SegmentSync sync, List<Item> items, Consumer<Boolean> end) {
        SegmentPart.Builder part = draft.addPart(sync.segment);
        BitSet sent = new BitSet();
        for (Item item : items) {
            sent.set(item.slot());
            draft.addJob(part, item);
            sender.addPredecessor(part, sync, item.slot());
        }
        draft.merge.setNeedsDisk(needsDisk(sync.segment)).setOnlyCopy(hasOnlyCopies());
        int generation = sync.generation;
        draft.onAnswer(answer -> {
            end.accept(true);
            if (MergeDraft.isTaken(answer) && generation == sync.generation) {
                sync.missing().andNot(sent);
                sync.isTargetOnDisk &= answer.getOnDisk();
                syncs.review(sync);
                sender.onRepaired();
                if (syncs.isOwner(sync) && sync.heir == null) {
                    effects.moved(Move.REPAIRED, peers.name(link.node), sync.segment.asJobs(sent.cardinality()));
                }
            }
        });
        draft.send(answer -> sender.onAnswer(link, answer));
    }
}
