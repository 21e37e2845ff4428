package io.nexusd.core.replay;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Transfer;
import io.nexusd.core.store.OriginLog;
import io.nexusd.core.store.Store;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.notes.Wire.Bequest;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Logs as the cargo of a draining node, and their arrival at an heir. A node that drains itself inherits nothing more; the
 * sender learns of its drain and starts again with another one. Does no I/O. Not thread-safe.
 */
final class LogHandover implements Transfer.Cargo<LogHandover.Parcel> {

    private static final int PART_BYTES = 512 * 1024;

    /** What goes to one heir. The confirmation of an earlier parcel with the same log does not count for an update. */
    record Parcel(List<OriginLog> logs, boolean isUpdate) {}

    /** The logs of a parcel that is not complete. */
    private static final class Arriving {
        private final Map<String, OriginLog> logs = new LinkedHashMap<>();
        /** For each origin of the parcel, the last number that this node had before it. */
        private final Map<String, Long> knownThrough = new LinkedHashMap<>();

        private long attempt;
        private int parts;
    }

    private final NotePeers peers;
    private final Origins origins;
    private final LogStore logs;
    private final Supplier<ReplayLimits> ownLimits;
    private final Transfer<Parcel> transfer;
    private final Map<NodeId, Arriving> arriving = new HashMap<>();
    private final Deque<Parcel> unsent = new ArrayDeque<>();
    private final List<Parcel> unplaced = new ArrayList<>();

    /** By heir, the parcels that it has taken, until it has passed them on and left. */
    private final Map<NodeId, List<Parcel>> placed = new LinkedHashMap<>();

    /** The members to which the own log was sent. */
    private final Set<NodeId> heirsOfOwn = new LinkedHashSet<>();

    private boolean hasSentLogs;

    LogHandover(NotePeers peers, Origins origins, LogStore logs, Supplier<ReplayLimits> ownLimits) {
        this.ownLimits = ownLimits;
        this.peers = peers;
        this.origins = origins;
        this.logs = logs;
        transfer = new Transfer<>(peers, this);
    }

    /** Sends the logs, once. This may precede {@link #handOver}, since the last deliveries can outlast the heirs. */
    void sendLogs() {
        if (!hasSentLogs) {
            hasSentLogs = true;
            offer(new Parcel(ownLog(), false));
            logs.inherited().values().forEach(log -> offer(new Parcel(List.of(log), false)));
        }
    }

    boolean hasSentLogs() {
        return hasSentLogs;
    }

    /** Sends all that is left. An own log that {@code hasGrown} since it was sent goes to the same heirs again, so that none has an outdated one. */
    void handOver(boolean hasGrown) {
        if (!hasSentLogs) {
            sendLogs();
            return;
        }
        if (hasGrown && !ownLog().isEmpty()) {
            Parcel update = new Parcel(ownLog(), true);
            heirsOfOwn.removeIf(heir -> !peers.canStandBy(heir));
            heirsOfOwn.forEach(heir -> transfer.send(heir, update));
            if (heirsOfOwn.isEmpty()) {
                offer(update);
            } else {
                unplaced.add(update);
            }
        }
    }

    private List<OriginLog> ownLog() {
        return origins.own().topics.isEmpty() ? List.of() : List.of(logs.own());
    }

    private void offer(Parcel parcel) {
        if (!parcel.logs().isEmpty()) {
            unsent.add(parcel);
            unplaced.add(parcel);
        }
    }

    /** Sends what the windows allow; returns whether a parcel is on its way. */
    boolean advance() {
        transfer.advance();
        if (!placed.isEmpty()) {
            recallFromSilent();
        }
        if (unsent.isEmpty() && !unplaced.isEmpty() && transfer.isStalled()) {
            // A second heir does no harm, and a drain has no time to await several silent ones in turn.
            unsent.addAll(unplaced);
        }
        if (!unsent.isEmpty()) {
            transfer.place(unsent::poll);
        }
        return transfer.isBusy();
    }

    /** An heir may be killed while this node still has the logs. */
    private void recallFromSilent() {

        for (NodeId heir : List.copyOf(placed.keySet())) {
            if (!peers.isMember(heir)
                    || (!peers.isReachable(heir)
                            && !peers.placement().heirs(this::suits, false).isEmpty())) {
                unplaced.addAll(placed.get(heir));
                unsent.addAll(placed.remove(heir));
            }
        }
    }

    boolean isPlaced() {
        return unplaced.isEmpty();
    }

    /** The number of messages in the logs that no heir has yet. */
    long unplacedMessages() {
        return unplaced.stream()
                .flatMap(parcel -> parcel.logs().stream())
                .mapToLong(OriginLog::size)
                .sum();
    }

    @Override
    public boolean suits(NodeId member) {
        return true;
    }

    @Override
    public boolean isLost(NodeId receiver, long silentNs) {
        return !peers.canStandBy(receiver) || silentNs > NotePeers.PATIENCE_NS;
    }

    @Override
    public Iterator<Transfer.Piece> pieces(Parcel parcel, NodeId receiver, long id) {
        if (parcel.logs().contains(logs.own())) {
            heirsOfOwn.add(receiver);
        }
        origins.news().introduce(receiver, inheritedIn(parcel));
        Deque<Iterator<Bequest>> sources = new ArrayDeque<>();
        // On the wire, each message repeats its topic.
        parcel.logs().forEach(log -> sources.add(log.parts(PART_BYTES / 2, peers.clock()::nowNs)));
        return new Iterator<>() {
            private int index;

            @Override
            public boolean hasNext() {
                return !sources.isEmpty();
            }

            @Override
            public Transfer.Piece next() {
                Bequest part = sources.element().next();
                if (!sources.element().hasNext()) {
                    sources.remove();
                }
                int bytes = part.getBlocksList().stream()
                        .mapToInt(block -> block.getRecords().size())
                        .sum();
                Bequest.Builder numbered = part.toBuilder()
                        .setAttempt(id)
                        .setIndex(index++)
                        .addAllJumps(logs.jumps(part.getOrigin(), ownLimits.get()));
                Note note = Note.newBuilder()
                        .setBequest(numbered.setLast(sources.isEmpty()))
                        .build();
                return new Transfer.Piece(List.of(note), bytes == 0 ? PART_BYTES / 8 : bytes);
            }
        };
    }

    private List<Origin> inheritedIn(Parcel parcel) {
        return logs.inherited().entrySet().stream()
                .filter(log -> parcel.logs().contains(log.getValue()))
                .map(log -> origins.get(log.getKey()))
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public void onPlaced(Parcel parcel, NodeId receiver) {
        unsent.remove(parcel);
        if (unplaced.remove(parcel)) {
            placed.computeIfAbsent(receiver, first -> new ArrayList<>()).add(parcel);
        }
    }

    @Override
    public void onReturned(Parcel parcel) {
        if (unplaced.contains(parcel) && !unsent.contains(parcel)) {
            unsent.add(parcel);
        }
    }

    void onTaken(NodeId from, long attempt) {
        transfer.onConfirmed(from, attempt);
    }

    /** Notes to or from a node were lost. */
    void onReset(NodeId peer) {
        transfer.onReset(peer);
    }

    void onDown(NodeId peer, RemovalReason reason) {
        arriving.remove(peer);
        if (reason == RemovalReason.LEFT) {
            placed.remove(peer);
        }
    }

    /** The size of the logs of parcels that are not complete. */
    long arrivingBytes() {
        long bytes = 0;
        for (Arriving parcel : arriving.values()) {
            bytes += LogStore.bytes(parcel.logs.values());
        }
        return bytes;
    }

    /** Makes the logs of parcels that are not complete fit beside the inherited ones. */
    void shrink() {
        if (!arriving.isEmpty()) {
            List<OriginLog> all = new ArrayList<>(logs.inherited().values());
            arriving.values().forEach(parcel -> all.addAll(parcel.logs.values()));
            LogStore.shrink(all, ownLimits.get().inheritedBytes());
        }
    }

    void onPart(NodeId from, Bequest part) {
        ReplayLimits limits = ownLimits.get();
        if (part.getIndex() == 0) {
            arriving.put(from, new Arriving());
            arriving.get(from).attempt = part.getAttempt();
        }
        Arriving parcel = arriving.get(from);
        if (parcel == null
                || parcel.attempt != part.getAttempt()
                || parcel.parts != part.getIndex()
                || peers.isDraining(peers.self())
                || !peers.isMember(from)) {
            arriving.remove(from);
            return;
        }

        // A node of release 0.6 also sends parts that belong to no log.
        if (part.getBookmarksCount() + part.getTrailCount() == 0) {
            // A log that comes again is extended, since there may be no room for two.
            OriginLog log = logs.inherited().containsKey(part.getOrigin())
                    ? logs.inherited().get(part.getOrigin())
                    : parcel.logs.computeIfAbsent(
                            part.getOrigin().intern(), origin -> new OriginLog(new Store(origin)));
            long afterNumber = parcel.knownThrough.computeIfAbsent(part.getOrigin(), first -> log.lastNumber());
            log.inherit(
                    part, afterNumber, limits.inheritedBytes(), peers.clock().nowNs());
            shrink();
        }
        parcel.parts++;
        if (part.getLast()) {
            arriving.remove(from);
            logs.inherited().putAll(parcel.logs);
            parcel.logs.keySet().forEach(origin -> logs.setJumps(origin, part.getJumpsList()));
            origins.onInherited(parcel.knownThrough.keySet());
        }
        peers.send(from, Note.newBuilder().setInherited(part.getAttempt()));
    }
}
