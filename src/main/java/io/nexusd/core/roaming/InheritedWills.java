package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.DueWill;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Testaments;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.proto.notes.Wire.Titles;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The wills whose clients may have connected elsewhere: the copies of other nodes, and those that this node has postponed. Each is published
 * when it is due, unless a later connection with its client id is known. Does no I/O. Not thread-safe.
 *
 * <p>A node that dies while its standby changes leaves its wills at two nodes. A standby therefore tells all members which wills it has
 * taken over, and later which it has published. The one with the higher id waits longer, and publishes only what the other has not.
 */
final class InheritedWills {
    /** The time for the clients of a dead node to reconnect, besides the time until its removal. */
    private static final long GRACE_NS = 3_000_000_000L;
    /** The time after a pause of this node in which it meets the others again, and learns what it has missed. */
    private static final long DOUBT_NS = 2 * NotePeers.PATIENCE_NS;
    /** A longer time between two ticks was a pause. */
    private static final long PAUSE_NS = 3_000_000_000L;

    private static final long MAX_DELAY_MS = Integer.MAX_VALUE * 1000L;

    private static final int REMEMBERED_CLAIMS = 32_768;
    private static final int REMEMBERED_HOLDERS = 4;
    private static final int EPOCHS_PER_NOTE = 2048;

    private record Waiting(Testament will, NodeId holder, long sinceNs, long dueNs) {}

    private final NotePeers peers;
    private final RoamingNode.Frontend frontend;
    /** The waiting wills count against its limit too. */
    private final InheritedCopies copies = new InheritedCopies();

    private final Map<String, Waiting> waiting = new LinkedHashMap<>();
    /** The stamps of the latest connections, by the hashes of their keys and owners. */
    private final Map<Long, Long> latest = BoundedMap.leastRecentlyUsed(REMEMBERED_CLAIMS);
    /** What was published for each holder, which learns of it if it returns. */
    private final Map<NodeId, List<Title>> executed = new BoundedMap<>(REMEMBERED_HOLDERS);

    /** When a standby with a lower id took over a will that this node has too, by the same hashes. */
    private final Map<Long, Long> takenOverNs = new BoundedMap<>(REMEMBERED_CLAIMS);

    private long tickedNs;
    private long doubtEndsNs;

    InheritedWills(NotePeers peers, RoamingNode.Frontend frontend) {
        this.peers = peers;
        this.frontend = frontend;
        tickedNs = peers.clock().nowNs();
        doubtEndsNs = tickedNs;
    }

    /** Identifies the key and the owner of an epoch. */
    static long hash(Title epoch) {
        long hash = epoch.getOwner().hashCode();
        for (int i = 0; i < epoch.getKey().length(); i++) {
            hash = hash * 1_099_511_628_211L + epoch.getKey().charAt(i);
        }
        return hash;
    }

    /** A client has connected, to this node or another. */
    void onClaimed(Title epoch) {
        latest.merge(hash(epoch), epoch.getStamp(), Math::max);
        Waiting one = waiting.get(epoch.getKey());
        if (one != null && isOutdated(one.will())) {
            forget(epoch.getKey());
        }
    }

    private boolean isOutdated(Testament will) {
        return latest.getOrDefault(hash(will.getTitle()), 0L) > will.getTitle().getStamp();
    }

    private void forget(String key) {
        Waiting one = waiting.remove(key);
        if (one != null) {
            copies.release(one.will());
        }
    }

    void onCopies(NodeId from, Testaments note) {
        if (!note.getFirst() && note.getSerial() == 0 && peers.isMember(from)) {
            note.getChangesList().forEach(will -> onTakenOver(from, will.getTitle()));
        } else if (peers.isMember(from)) {
            copies.apply(from, note);
        } else if (note.getFirst()) {
            copies.take(from);
        }
    }

    private void onTakenOver(NodeId standby, Title epoch) {
        boolean isHere = waiting.containsKey(epoch.getKey())
                || copies.byHolder().values().stream().anyMatch(kept -> kept.containsKey(epoch.getKey()));
        if (isHere && standby.compareTo(peers.self()) < 0) {
            takenOverNs.put(hash(epoch), peers.clock().nowNs());
        }
    }

    /** The number of wills since the start for which there was no room. */
    long uncopied() {
        return copies.uncopied();
    }

    /** A node that leaves has published its wills, and one that was dismissed still has its clients. */
    void onDown(NodeId holder, RemovalReason reason) {
        List<Testament> wills = copies.take(holder);
        if (reason == RemovalReason.DEAD || reason == RemovalReason.REPLACED) {
            wills.forEach(will ->
                    await(will, holder, Math.max(GRACE_NS, Math.min(will.getDelayMs(), MAX_DELAY_MS) * 1_000_000)));
            tellAll(
                    wills.stream()
                            .filter(will -> !isOutdated(will))
                            .map(Testament::getTitle)
                            .toList(),
                    InheritedWills::takeoverNote);
        }
    }

    private void tellAll(List<Title> epochs, Function<List<Title>, Note> note) {
        if (!epochs.isEmpty()) {
            Parts.of(epochs, epoch -> 1, EPOCHS_PER_NOTE)
                    .forEach(part -> peers.waves().tell(note.apply(part)));
        }
    }

    private static Note takeoverNote(List<Title> epochs) {
        Testaments.Builder wills = Testaments.newBuilder();
        epochs.forEach(epoch -> wills.addChangesBuilder().setTitle(epoch));
        return Note.newBuilder().setTestaments(wills).build();
    }

    private static Note publishedNote(List<Title> epochs) {
        return Note.newBuilder()
                .setExecuted(Titles.newBuilder().addAllTitles(epochs))
                .build();
    }

    /** A node that returns has its wills still, and copies them again. */
    void onUp(NodeId holder) {
        waiting.values().stream()
                .filter(one -> one.holder().equals(holder))
                .map(one -> one.will().getTitle().getKey())
                .toList()
                .forEach(this::forget);
    }

    /** Keeps a will of this node, or one that came too late for its takeover, until later connections would be known. */
    void postpone(Testament will) {
        if (peers.joining().mayMeetPeers()) {
            await(will, peers.self(), DOUBT_NS);
        } else {
            frontend.onWillDue(new DueWill(will, peers.self(), 0));
        }
    }

    /** Keeps a will from the disk, until its holder and its client have had the time to return. */
    void onLoaded(NodeId holder, Testament will) {
        await(will, holder, Math.max(DOUBT_NS, Math.min(will.getDelayMs(), MAX_DELAY_MS) * 1_000_000));
    }

    private void await(Testament will, NodeId holder, long delayNs) {
        if (!isOutdated(will)) {
            forget(will.getTitle().getKey());
            if (copies.reserve(will)) {
                long nowNs = peers.clock().nowNs();
                waiting.put(will.getTitle().getKey(), new Waiting(will, holder, nowNs, nowNs + delayNs));
            }
        }
    }

    /** A standby, of this node or another, has published these wills. */
    void onExecuted(Titles note) {
        for (Title epoch : note.getTitlesList()) {
            // As if the client had connected again, which also stops a will that is about to be postponed.
            onClaimed(SessionEpochs.of(epoch.getKey(), epoch.getOwner(), epoch.getStamp() + 1));
            frontend.onWillSpent(epoch);
        }
    }

    /** To be called about once a second. */
    void tick() {
        long nowNs = peers.clock().nowNs();
        doubtEndsNs = nowNs - tickedNs > PAUSE_NS ? nowNs + DOUBT_NS : doubtEndsNs;
        tickedNs = nowNs;
        if (!waiting.isEmpty() && nowNs - doubtEndsNs >= 0) {
            publish(waiting.values().stream().filter(one -> isDue(one, nowNs)).toList());
        }
        executed.entrySet().removeIf(entry -> {
            boolean hasReturned = peers.isReachable(entry.getKey());
            if (hasReturned) {
                Parts.of(entry.getValue(), epoch -> 1, EPOCHS_PER_NOTE)
                        .forEach(part -> peers.send(entry.getKey(), publishedNote(part)));
            }
            return hasReturned;
        });
    }

    private boolean isDue(Waiting one, long nowNs) {
        if (one.dueNs() - nowNs > 0) {
            return false;
        }
        Long otherSinceNs = takenOverNs.get(hash(one.will().getTitle()));
        return otherSinceNs == null || nowNs - otherSinceNs >= one.dueNs() - one.sinceNs() + DOUBT_NS;
    }

    /** Publishes the waiting wills, early rather than never, because this node drains. */
    void executeAll() {
        publish(List.copyOf(waiting.values()));
    }

    private void publish(List<Waiting> due) {
        due.forEach(this::execute);
        tellAll(
                due.stream()
                        .filter(one -> !one.holder().equals(peers.self()))
                        .map(one -> one.will().getTitle())
                        .toList(),
                InheritedWills::publishedNote);
    }

    private void execute(Waiting one) {
        forget(one.will().getTitle().getKey());
        if (!one.holder().equals(peers.self())) {
            executed.computeIfAbsent(one.holder(), node -> new ArrayList<>())
                    .add(one.will().getTitle());
        }
        long lateMs = (peers.clock().nowNs() - one.sinceNs()) / 1_000_000;
        frontend.onWillDue(new DueWill(one.will(), one.holder(), Math.max(1, lateMs)));
    }

    long heldBytes() {
        return copies.heldBytes();
    }
}
