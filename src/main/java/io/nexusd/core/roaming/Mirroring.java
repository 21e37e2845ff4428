package io.nexusd.core.roaming;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Storage;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Standby;
import io.nexusd.core.disk.Disk;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.MirrorOffer;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Keeps the sessions of each server on a second disk: connects both sides to the bus and to the notes. Lives on the event loop of the router. */
final class Mirroring {

    /** The statement that sessions wait is repeated after this many seconds. It holds for as long as an origin log keeps a message. */
    private static final int REPEAT_TICKS = 3;

    private final Bus bus;
    private final Turns turns;
    private final NotePeers peers;
    private final Disk disk;
    private final Supplier<String> directory;
    private final MirrorSender sender;
    private final MirrorReceiver receiver;
    private final Mirrors mirrors;
    /** Read by metrics scrapes on other threads. */
    private final AtomicInteger singleDisk = new AtomicInteger();

    private boolean isLoaded;
    private long loadedCommits;
    private long waitingTicks;

    Mirroring(
            Bus bus,
            Meters meters,
            NotePeers peers,
            Turns turns,
            Disk disk,
            Supplier<String> directory,
            Mirrors mirrors) {
        this.bus = bus;
        this.turns = turns;
        this.disk = disk;
        this.directory = directory;
        this.mirrors = mirrors;
        this.peers = peers;
        sender = new MirrorSender(peers, this::page, directory);
        receiver = new MirrorReceiver(peers, disk, bus.memory(), mirrors);
        meters.gauge(MeterId.SESSIONS_SINGLE_DISK, singleDisk);
    }

    private Future<List<Storage.Row>> page(String key, long number) {
        return bus.request(
                        Storage.READ, new Storage.Read(Storage.Table.SESSIONS, key, number, false, Standby.NOTE_BYTES))
                .map(Storage.Page::rows)
                .andThen(any -> turns.wake());
    }

    void listen() {
        bus.on(Roaming.COMMITTING, changes -> {
            sender.onCommitting(changes);
            turns.onInput();
            if (sender.hasUnsent()) {
                turns.wake();
            }
        });
        bus.answer(Roaming.COMMITTED, () -> turns.<Void>ask(reply -> sender.onCommitted(() -> reply.accept(null))));
        bus.on(Storage.REPAIRED, repaired -> {
            receiver.onRepaired();
            turns.onInput();
        });
    }

    /** The sessions of this node are loaded, so it can be the keeper of others. */
    void onLoaded(boolean hasSessions, long commits) {
        loadedCommits = commits;
        isLoaded = true;
        if (hasSessions) {
            sender.onSession();
        }
        peers.neighbours().forEach(this::onReset);
    }

    /** Pages need their second disk without a session too. */
    void onPagesLeft() {
        sender.onSession();
    }

    /** The server that has the second copy of this one's sessions. */
    Optional<NodeId> keeper() {
        return sender.standby().node();
    }

    private boolean takesPart(NodeId node) {
        boolean hasDisk = node.equals(peers.self())
                ? isLoaded && disk.isOn()
                : peers.placement().hasDisk(node);
        return hasDisk && !peers.placement().isSidecar(node) && !peers.isRestricted(node);
    }

    private void offer(NodeId member, boolean asks) {
        if (takesPart(peers.self()) && takesPart(member)) {
            peers.send(
                    member,
                    Note.newBuilder()
                            .setMirrorOffer(MirrorOffer.newBuilder()
                                    .setDirectory(directory.get())
                                    .setCommits(loadedCommits)
                                    .setAsks(asks)));
        }
    }

    /** In a sparse mesh, the successor of a holder need not be a neighbour. */
    void onUp(NodeId member) {
        if (mirrors.awaits(peers.name(member))) {
            offer(member, true);
        }
    }

    void onReset(NodeId member) {
        offer(member, true);
        sender.standby().onReset(member);
        receiver.onReset(member);
    }

    void onDown(NodeId member) {
        sender.onDown(member);
        receiver.endFeed(member);
        mirrors.onDown(member);
    }

    void onNote(NodeId from, Note note) {
        if (!takesPart(from) || !takesPart(peers.self())) {
            return;
        }
        switch (note.getKindCase()) {
            case MIRROR_CHANGES -> receiver.onChanges(from, note.getMirrorChanges());
            case MIRROR_STORED -> sender.onVerdict(from, note.getMirrorStored());
            default -> {
                sender.onKeeper(from);
                mirrors.onDirectory(
                        from,
                        note.getMirrorOffer().getDirectory(),
                        note.getMirrorOffer().getCommits());
                if (note.getMirrorOffer().getAsks()) {
                    offer(from, false);
                }
            }
        }
    }

    /** Returns whether a commit waits for a timeout. */
    boolean advance() {
        mirrors.advance();
        return sender.advance();
    }

    void tick(boolean hasSessions) {
        singleDisk.set(hasSessions && takesPart(peers.self()) && sender.lacksMirror() ? 1 : 0);
        sender.standby().reconsider();
        mirrors.tick();
        waitingTicks = mirrors.hasWaitingSessions() ? waitingTicks + 1 : 0;
        if (waitingTicks % REPEAT_TICKS == 1) {
            // Thousands of sessions take longer to continue than the origin logs would keep their new messages.
            peers.joining().onSessionsWait();
            peers.waves().tell(Note.newBuilder().setSessionsWait(true).build());
        }
    }

    long heldBytes() {
        return sender.heldBytes() + receiver.heldBytes() + mirrors.heldBytes();
    }
}
