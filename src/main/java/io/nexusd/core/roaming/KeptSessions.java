package io.nexusd.core.roaming;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.session.storage.RecoveredSession;
import io.nexusd.core.session.storage.SessionImage;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.AbsentHolders;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.SessionChanges;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.proto.notes.Wire.Verdict;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keeper's side of {@link RemoteJournal}: the rows of the sessions of other nodes, in memory and on this node's disk. It continues a
 * session when its holder has ended, or when its client asks through a node that cannot reach the holder. Lives on the event loop of the router.
 */
final class KeptSessions {
    private static final Logger LOG = LoggerFactory.getLogger(KeptSessions.class);
    /** All replicas together take at most this part of the memory limit. */
    private static final int MEMORY_DIVISOR = 3;

    /** Begins the id under which the sessions are stored that have left a running holder. */
    private static final String DEPARTED = "left-";

    private static final class Replica {
        private final SessionImage image = new SessionImage();
        /** The keys of the sessions that this node has taken over. */
        private final Set<String> continued = new HashSet<>();
        /** Whether it was read from the disk, so that no standby has the wills. */
        private boolean isLoaded;

        /** Whether all its sessions are continued here, and wait for their commit. */
        private boolean isOrphaned;
    }

    /** A transaction whose last part has not arrived. */
    private static final class Transaction {
        private final List<Range> deletes = new ArrayList<>();
        private final List<Row> puts = new ArrayList<>();
        private final Set<Integer> departed = new HashSet<>();
        private boolean isSnapshot;
        private long bytes;
    }

    private final NotePeers peers;
    private final Disk disk;
    private final MemoryBudget budget;
    private final Account memory;
    private final RoamingNode node;
    private final RoamingNode.Frontend frontend;
    private final Map<NodeId, Replica> replicas = new LinkedHashMap<>();
    private final Map<NodeId, Transaction> open = new HashMap<>();
    /** The holders of which no change is missing since their last snapshot. */
    private final Set<NodeId> following = new HashSet<>();

    /** The holders that were declined while the disk was failing. They would not ask again for ten seconds. */
    private final Set<NodeId> awaitingDisk = new HashSet<>();

    KeptSessions(NotePeers peers, Disk disk, MemoryBudget budget, RoamingNode node, RoamingNode.Frontend frontend) {
        this.peers = peers;
        this.disk = disk;
        this.budget = budget;
        this.node = node;
        this.frontend = frontend;
        memory = budget.open(Holder.SUBSCRIPTIONS);
    }

    Future<Void> load() {
        return disk.load(Table.SESSION_REPLICAS, row -> {
                    int slash = row.key().lastIndexOf('/');
                    Replica replica = replicas.computeIfAbsent(
                            new NodeId(row.key().substring(0, slash)), holder -> new Replica());
                    replica.isLoaded = true;
                    replica.image.put(new Row(
                            Table.SESSIONS, row.key().substring(slash + 1), row.number(), row.state(), row.message()));
                })
                .onSuccess(v -> charge());
    }

    /** Passes on the holders of the replicas, each with the filters of its sessions. */
    void forEachHolder(BiConsumer<AbsentHolders.Holder, List<String>> consumer) {
        replicas.forEach((holder, replica) -> consumer.accept(
                AbsentHolders.Holder.newBuilder()
                        .setNode(holder.value())
                        .setName(holder.value())
                        .build(),
                replica.image.filters()));
    }

    void onChanges(NodeId holder, SessionChanges note) {
        if (!peers.isMember(holder)) {
            // The hello that follows its admission makes it start again.
            return;
        }
        if (note.getSerial() == 0) {
            open.remove(holder);
            keepDeparted(holder, Set.copyOf(note.getDepartedList()));
            release(holder);
        } else if (!note.getFirst() && !following.contains(holder)) {
            answer(holder, 0, true);
        } else if (!isTooLate(holder, note) && stage(holder, note)) {
            if (note.getLast()) {
                apply(holder, open.remove(holder));
            }
            disk.committed().onComplete(commit -> answer(holder, note.getSerial(), commit.succeeded()));
        } else {
            open.remove(holder);
            // The replica stays as it was. Later changes would not fit it, so only a snapshot continues it.
            following.remove(holder);
            answer(holder, 0, false);
        }
        charge();
    }

    /** A draining node continues the sessions of a holder that it cannot reach. That one still runs, and has not counted on the snapshot. */
    private boolean isTooLate(NodeId holder, SessionChanges note) {
        return note.getFirst() && peers.isDraining(peers.self()) && !peers.isReachable(holder);
    }

    private boolean stage(NodeId holder, SessionChanges note) {
        if (note.getFirst()) {
            open.remove(holder);
            following.add(holder);
        }
        Transaction transaction = open.computeIfAbsent(holder, first -> new Transaction());
        transaction.isSnapshot |= note.getFirst();
        transaction.departed.addAll(note.getDepartedList());
        transaction.bytes += (long) RemoteJournal.DEPARTED_BYTES * note.getDepartedCount();
        Storage.Changes part = ChangeNotes.decode(note, peers.clock().nowNs());
        transaction.deletes.addAll(part.deletes());
        transaction.puts.addAll(part.puts());
        transaction.bytes += ChangeNotes.bytes(part);
        boolean hasMessages = part.puts().stream().anyMatch(row -> row.message().isPresent());
        return hasMemory(holder, transaction)
                && !disk.isFailing()
                && (!hasMessages || disk.refusal(Table.SESSIONS, "").isEmpty());
    }

    /** A holder gets three quarters of what the others leave, so that a large backlog does not shut them out. */
    private boolean hasMemory(NodeId holder, Transaction transaction) {
        charge();
        long kept = replicas.containsKey(holder) ? replicas.get(holder).image.bytes() : 0;
        long free = budget.limit() / MEMORY_DIVISOR - (memory.bytes() - kept - transaction.bytes);
        return budget.room(Holder.SUBSCRIPTIONS) >= 0
                && transaction.bytes + (transaction.isSnapshot ? 0 : kept) <= free / 4 * 3;
    }

    private void apply(NodeId holder, Transaction transaction) {
        if (transaction.isSnapshot) {

            keepDeparted(holder, transaction.departed);
            release(holder);
        }
        Replica replica = replicas.computeIfAbsent(holder, first -> new Replica());
        replica.image.apply(new Storage.Changes(transaction.deletes, transaction.puts));
        transaction.deletes.stream()
                .filter(range -> range.from() == SessionRowCodec.HEAD)
                .forEach(range -> replica.continued.remove(range.key()));
        transaction.deletes.forEach(
                range -> disk.delete(Table.SESSION_REPLICAS, diskKey(holder, range.key()), range.from(), range.to()));
        transaction.puts.forEach(row -> disk.put(
                Table.SESSION_REPLICAS,
                diskKey(holder, row.key()),
                row.number(),
                row.state(),
                row.message().orElse(null)));
    }

    /**
     * The sessions that left a holder while no server could store them may have moved to a node that has ended since. They are continued like
     * those of an ended holder, and merged with any later copy.
     */
    private void keepDeparted(NodeId holder, Set<Integer> departed) {
        Replica old = replicas.get(holder);
        if (old == null || !disk.isOn()) {
            return;
        }
        List<Row> rows = old.image.rowsOf(key -> departed.contains(key.hashCode()) && !old.continued.contains(key));
        if (!rows.isEmpty()) {
            NodeId orphan = new NodeId(DEPARTED + peers.clock().next());
            Transaction copy = new Transaction();
            copy.puts.addAll(rows);
            apply(orphan, copy);
            replicas.get(orphan).isLoaded = old.isLoaded;
        }
    }

    private void release(NodeId holder) {
        Optional.ofNullable(replicas.remove(holder))
                .ifPresent(replica -> replica.image.keys().forEach(key -> erase(holder, key)));
    }

    private void erase(NodeId holder, String key) {
        disk.delete(Table.SESSION_REPLICAS, diskKey(holder, key), 0, Long.MAX_VALUE);
    }

    private static String diskKey(NodeId holder, String key) {
        return holder.value() + "/" + key;
    }

    private void answer(NodeId holder, long serial, boolean isAccepted) {
        if (!isAccepted && disk.isFailing()) {
            awaitingDisk.add(holder);
        }
        peers.send(
                holder,
                Note.newBuilder()
                        .setSessionsStored(
                                Verdict.newBuilder().setSerial(serial).setAccepted(isAccepted)));
    }

    /** The holder does not know that a restarted keeper has its former replica. */
    void onReset(NodeId holder) {
        if (replicas.containsKey(holder) && !following.contains(holder)) {
            answer(holder, 0, true);
        }
    }

    /** The sessions stay, also those of a dismissed holder: it may end at any time, and has no other copy. */
    void onDown(NodeId holder) {
        open.remove(holder);
        following.remove(holder);
        awaitingDisk.remove(holder);
        charge();
    }

    /** The nodes for which this one stores the session of a principal. */
    List<NodeId> holdersOf(Title wanted) {
        return replicas.keySet().stream()
                .filter(holder -> {
                    Replica replica = replicas.get(holder);
                    return replica.image.hasSession(wanted.getKey())
                            && !replica.continued.contains(wanted.getKey())
                            && replica.image.epoch(wanted.getKey()).getOwner().equals(wanted.getOwner());
                })
                .toList();
    }

    /** Continues a session of one of the {@link #holdersOf}. A holder that still runs then gives it up. */
    void takeOver(NodeId holder, Title wanted) {
        recover(holder, replicas.get(holder), wanted.getKey());
        peers.send(holder, RivalEpochs.note(List.of(wanted)));
    }

    /** Takes over from the holders that have ended; returns whether a decision waits for time to pass. */
    boolean advance() {
        inviteDeclined();
        boolean waits = !awaitingDisk.isEmpty();
        for (NodeId holder : List.copyOf(replicas.keySet())) {
            Replica replica = replicas.get(holder);
            if (!replica.isOrphaned && hasEnded(holder, replica)) {
                takeOverAll(holder, replica);
            }
            waits |= replica.isLoaded && !peers.isMember(holder);
        }
        return waits;
    }

    private boolean hasEnded(NodeId holder, Replica replica) {
        if (peers.isReachable(holder)) {
            return false;
        }
        return peers.isDraining(peers.self())
                || (peers.isMember(holder)
                        ? peers.isRefused(holder)
                        : !replica.isLoaded || peers.joining().isLeftAlone());
    }

    private void takeOverAll(NodeId holder, Replica replica) {
        open.remove(holder);
        following.remove(holder);
        List<String> keys =
                replica.image.keys().stream().filter(replica.image::hasSession).toList();
        int before = replica.continued.size();
        keys.forEach(key -> recover(holder, replica, key));
        if (replica.continued.size() > before) {
            LOG.info("sessions taken over from={} sessions={}", peers.name(holder), replica.continued.size() - before);
        }
        if (replica.continued.containsAll(keys)) {
            replica.isOrphaned = true;
            frontend.onTakingOver(holder);

            // The replica stays until the sessions have rows of their own.
            frontend.whenStored(() -> {
                if (replica.equals(replicas.get(holder))) {
                    release(holder);
                    charge();
                }
            });
        }
    }

    private void recover(NodeId holder, Replica replica, String key) {
        // A copy that is leaving has rows under the same key.
        if (node.isLeaving(key) || !replica.continued.add(key)) {
            return;
        }
        try {
            RecoveredSession session = replica.image.recover(
                    key, replica.isLoaded ? OptionalLong.of(disk.awayMs()) : OptionalLong.empty());
            boolean hasDeparted = holder.value().startsWith(DEPARTED);
            // A holder that runs has dealt with the will.
            Optional<Testament> will = session.will().filter(any -> !hasDeparted);
            node.onRecovered(holder, session.parcel(), will, replica.isLoaded || hasDeparted);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "the replica of a session is invalid, and is dropped from={} error={}",
                    peers.name(holder),
                    SafeText.excerpt(String.valueOf(e.getMessage())));
        }
    }

    /** To be called about once a second. Repeats the commits of takeovers that have failed. */
    void tick() {
        if (!disk.isFailing()) {
            replicas.values().forEach(replica -> replica.isOrphaned = false);
        }
    }

    /** A holder may be draining, and have little time left. */
    private void inviteDeclined() {
        if (!disk.isFailing() && !awaitingDisk.isEmpty()) {
            // Earlier releases ignore a verdict with this serial.
            Verdict vacancy = Verdict.newBuilder()
                    .setSerial(Long.MAX_VALUE)
                    .setVacancy(Verdict.Vacancy.FREED)
                    .build();
            awaitingDisk.forEach(holder -> peers.send(holder, Note.newBuilder().setSessionsStored(vacancy)));
            awaitingDisk.clear();
        }
    }

    /** Whether sessions of a holder are stored here, and have no commit of their own. */
    boolean hasOf(NodeId holder) {
        return replicas.containsKey(holder);
    }

    /** The number of nodes whose sessions this one stores. */
    long holders() {
        return replicas.values().stream()
                .filter(replica -> replica.image.hasSessions())
                .count();
    }

    private void charge() {
        memory.set(replicas.values().stream()
                        .mapToLong(replica -> replica.image.bytes())
                        .sum()
                + open.values().stream()
                        .mapToLong(transaction -> transaction.bytes)
                        .sum());
    }
}
