package io.nexusd.core.roaming;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.bus.Storage;
import io.nexusd.core.cluster.Drainable;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Placement;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.GetMqttClientsResponse;
import io.nexusd.proto.notes.Wire.AwaitSessions;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.RollCall;
import io.nexusd.proto.notes.Wire.SessionsContinued;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link RoamingNode} to the frontend and the drain. Lives on the event loop of the router. */
public final class RoamingService implements NoteExchange.Protocol, RoamingNode.Frontend, Drainable {
    private static final Logger LOG = LoggerFactory.getLogger(RoamingService.class);
    private static final String NO_KEEPER =
            "no server has room for the MQTT sessions and durable subscriptions of this node; delete unused ones, or give the servers more memory or a higher data.max-bytes";

    // Other nodes quote these in the error of a publish, and cut a longer text.
    private static final String NO_SERVER = "the sidecar reaches no server; start a server";
    private static final String NO_ROOM = "no server has room for its sessions; check the servers";

    private static final int REMEMBERED_TAKEOVERS = 1024;

    private final Bus bus;
    private final Disk disk;
    private final EndingRows endings;
    private final NoteExchange notes;
    private final RoamingNode node;
    private final ClientCensus census;
    private final Account memory;
    private long warnedUncopied;
    private long warnedUncopiedNames;
    private final Placement placement;
    private final RemoteJournal journal;
    private final KeptSessions kept;
    private final PageExchange pages;
    private final Mirrors mirrors;
    private final Mirroring mirroring;
    private final FullFilters full;
    private final Set<NodeId> takenOver = BoundedMap.newSet(REMEMBERED_TAKEOVERS);

    /** Whether this node drains, and has given up a session that continues elsewhere. */
    private boolean haveSessionsLeft;

    private boolean isStarted;
    private boolean isDeclined;
    private boolean keeperLacksPlace;
    /** Whether sessions are stored, on the disk of this node or at a keeper. */
    private boolean hasDisk;
    /** The commits that are awaited, and whether the last one has succeeded. */
    private int committing;

    private boolean isStored;

    /** Creates the service. The id of the data directory is known before {@link #restore}. */
    public RoamingService(Bus bus, Meters meters, NoteExchange notes, Disk disk, Supplier<String> directory) {
        this.disk = disk;
        endings = new EndingRows(disk);
        this.bus = bus;
        this.notes = notes;
        memory = bus.memory().open(Holder.SUBSCRIPTIONS);
        node = new RoamingNode(notes.peers(), this);
        placement = notes.peers().placement();
        journal = new RemoteJournal(notes.peers());
        kept = new KeptSessions(notes.peers(), disk, bus.memory(), node, this);
        pages = new PageExchange(bus, notes, disk, node, journal::isStored);
        mirrors = new Mirrors(notes.peers(), disk, node, this, pages.sender(), notes::wake);
        mirroring = new Mirroring(bus, meters, notes, disk, directory, mirrors);
        full = new FullFilters(notes.peers());
        census = new ClientCensus(
                notes.peers(),
                (selection, reply) -> (ClientCensus.isOfNames(selection)
                                ? bus.request(Roaming.NAMES, selection)
                                : bus.request(Roaming.CLIENTS, selection))
                        // A deletion is reported after its commit.
                        .compose(clients -> hasDisk && selection.getEnds()
                                ? bus.request(Roaming.STORED)
                                        .compose(v -> disk.committed())
                                        .map(clients)
                                : Future.succeededFuture(clients))
                        .onSuccess(clients -> {
                            reply.accept(clients);
                            notes.wake();
                        }));
    }

    public void listen() {
        mirroring.listen();
        bus.on(Roaming.CLAIM, claim -> {
            node.onClaim(claim);
            notes.wake();
        });
        bus.on(Lifecycle.STARTED, () -> {
            isStarted = true;
            storeRemotelyIfOutranked();
        });
        bus.answer(
                Roaming.COMMIT,
                changes -> notes.<Void>ask(reply -> journal.commit(changes, () -> {
                    reportRoom();
                    reply.accept(null);
                })));
        bus.on(Roaming.RESTORED, node::onRestored);
        bus.on(Roaming.ENDED, node::onEnded);
        bus.on(Roaming.PAGES_LEFT, left -> {
            mirroring.onPagesLeft();
            pages.onLeft(left);
        });
        bus.on(Roaming.FULL, own -> {
            full.setOwn(own.getFullList());
            notes.wake();
        });
        bus.on(Roaming.LOADED, loaded -> {
            hasDisk = true;
            node.onLoaded(loaded);
            mirroring.onLoaded(node.sessions() > 0, loaded.commits());
            notes.wake();
        });
        bus.on(Roaming.PROTECTION, node::onProtection);
        bus.on(Roaming.WILL_POSTPONED, node::onWillPostponed);
        bus.on(Roaming.WILL_CHANGED, will -> {
            node.onWillChanged(will);
            notes.wake();
        });
        bus.on(Roaming.NAME_CHANGED, state -> {
            node.onNameChanged(state);
            notes.wake();
        });
        bus.answer(Roaming.CENSUS, this::count);
        bus.answer(Roaming.DURABLES, selection -> count(selection).map(ClientCensus::durables));
        bus.on(Roaming.RELEASED, released -> {
            haveSessionsLeft |= released.parcel().isPresent()
                    && notes.peers().isDraining(notes.peers().self());
            node.onReleased(released);
            notes.wake();
        });
    }

    private Future<GetMqttClientsResponse> count(RollCall selection) {
        return notes.ask(reply -> census.take(selection, reply));
    }

    /** Why a publish is refused; empty unless a full session of the mesh wants it. */
    public Optional<String> refusal(Envelope message) {
        return full.refusal(message);
    }

    /** Completes when the sessions have committed all earlier deliveries on a disk. */
    public Future<Void> committed() {
        return bus.request(Roaming.STORED)
                .compose(v -> whyInMemory().map(Future::<Void>failedFuture).orElseGet(Future::succeededFuture));
    }

    /** Whether this node drains, and a commit no longer covers all sessions that it has announced. */
    public boolean haveSessionsLeft() {
        return haveSessionsLeft;
    }

    /** Answers the node of a publisher, whose messages wait for sessions that have changed their node. */
    public Future<SessionsContinued> continued(NodeId origin, AwaitSessions question) {
        Optional<NodeId> ended =
                Optional.of(question.getEnded()).filter(id -> !id.isEmpty()).map(NodeId::new);
        SessionsContinued.Builder answer = SessionsContinued.newBuilder()
                .setSerial(question.getSerial())
                .setTookOver(ended.filter(takenOver::contains).isPresent());
        boolean areOnTheirWay = (haveSessionsLeft && node.undelivered() > 0)
                || ended.filter(holder -> mirrors.hasWaitingSessions(holder) || kept.hasOf(holder))
                        .isPresent();
        if (areOnTheirWay || !isStarted) {
            return Future.succeededFuture(answer.build());
        }
        return bus.request(Roaming.CAUGHT_UP, origin)
                .compose(haveRead -> haveRead ? committed().map(true) : Future.succeededFuture(false))
                .otherwise(false)
                .map(isDone -> answer.setDone(isDone).build());
    }

    @Override
    public void onTakingOver(NodeId holder) {
        takenOver.add(holder);
    }

    /** Why the last commit of the sessions of a sidecar is only in its memory; empty if a server has it. */
    public Optional<String> whyInMemory() {
        return journal.isStored() || !placement.isSidecar(notes.peers().self())
                ? Optional.empty()
                : Optional.of(journal.isDeclined() ? NO_ROOM : NO_SERVER);
    }

    /** Reads what the earlier processes have left. */
    public Future<Void> restore() {
        return !disk.isOn()
                ? Future.succeededFuture()
                : endings.load().compose(stored -> {
                    node.restoreEndings(stored, bus.memory().limit());
                    return kept.load().compose(v -> mirrors.load());
                });
    }

    @Override
    public void onEnding(Title ending, boolean isKept) {
        endings.write(ending, isKept);
        if (isKept && node.isRemote()) {
            journal.standby()
                    .node()
                    .or(placement::keeper)
                    .ifPresent(keeper -> notes.peers().send(keeper, Endings.note(List.of(ending))));
        }
    }

    private void storeRemotelyIfOutranked() {
        NotePeers peers = notes.peers();
        if (isStarted
                && !hasDisk
                && !peers.isDraining(peers.self())
                && (placement.isSidecar(peers.self()) || placement.isOutranked())) {
            hasDisk = true;
            node.onRemote(bus.memory().limit());
            bus.publish(Roaming.KEEPER_ROOM, Storage.Room.ENOUGH);
        }
    }

    private void reportRoom() {
        boolean lacksPlace = placement
                .keeper()
                .flatMap(notes.peers()::identity)
                .filter(NodeIdentity::lacksPlace)
                .isPresent();
        if (keeperLacksPlace != lacksPlace) {
            keeperLacksPlace = lacksPlace;
            bus.publish(Roaming.KEEPER_PLACE, new Roaming.KeeperPlace(lacksPlace));
        }
        if (isDeclined != journal.isDeclined()) {
            isDeclined = !isDeclined;
            Optional<String> refusal = Optional.of(NO_KEEPER).filter(text -> isDeclined);
            refusal.ifPresent(LOG::warn);
            bus.publish(Roaming.KEEPER_ROOM, new Storage.Room(refusal, false, Map.of()));
        }
    }

    @Override
    public boolean isKept() {
        return journal.isStored();
    }

    @Override
    public List<NodeId> storedFor(Title wanted) {
        return Stream.concat(kept.holdersOf(wanted).stream(), mirrors.holdersOf(wanted).stream())
                .toList();
    }

    @Override
    public void takeOver(NodeId holder, Title wanted) {
        if (mirrors.hasOf(holder)) {
            mirrors.takeOver(holder, wanted.getKey());
        } else {
            kept.takeOver(holder, wanted);
        }
    }

    @Override
    public boolean isReading(String key) {
        return mirrors.isReading(key);
    }

    @Override
    public boolean isAboutToContinue(Title session) {
        return mirrors.isDue(session);
    }

    @Override
    public boolean canStore() {
        return disk.refusal(Storage.Table.SESSIONS, "").isEmpty();
    }

    /** The last node of a mesh that stops is offered the sessions, jobs and logs of all others, so sessions get a quarter of its memory. */
    @Override
    public boolean hasRoom(long bytes, boolean isMerged) {
        MemoryBudget budget = bus.memory();
        long held = budget.held(Holder.QUEUES);
        boolean isNearlyEmpty = held < budget.limit() / 16;
        return held + bytes <= budget.allowance(Holder.QUEUES) / 8 * 7
                && (isMerged
                        || (budget.room(Holder.SUBSCRIPTIONS) > 0
                                && (isNearlyEmpty || held + bytes <= budget.limit() / 4)));
    }

    @Override
    public void handOver(int withinMs) {
        node.handOver();
        whenStored(() -> {});
    }

    @Override
    public Optional<String> pending(boolean mayGetHeir) {
        NotePeers peers = notes.peers();
        if (node.isMoving()
                || committing > 0
                || (mayGetHeir && undelivered() > 0)
                || (peers.isRetiring() && remaining() > 0)) {
            return Optional.of("a server with a data directory and free memory for the sessions");
        }
        // The holders change to another keeper of this rank, and then release their replicas.
        return Optional.of("another server to store the sessions of sidecars")
                .filter(text -> kept.holders() > 0
                        && (peers.isRetiring()
                                || !placement.heirs(peers::isMember, true).isEmpty()));
    }

    @Override
    public void reportLeftovers(boolean isOnDisk, Drainable.Losses losses) {
        if (node.sessions() > undelivered()) {
            LOG.info(
                    "sessions stay {} sessions={}",
                    !node.isRemote()
                            ? "in the data directory until this node starts again"
                            : "at the server that stores them",
                    node.sessions());
        }
        if (pages.sender().sessions() > 0) {
            LOG.info(
                    "older messages of sessions stay in the data directory, and their keeper or the next start of this node passes them on sessions={}",
                    pages.sender().sessions());
        }
        losses.add(
                Meters.Unplaced.SESSIONS,
                undelivered(),
                journal.wasStored()
                        ? "these MQTT sessions and named subscriptions return to the state that a server last stored"
                        : "these MQTT sessions and named subscriptions end");
    }

    /** The number of sessions that no other node has taken yet, or whose pages are still here. */
    public int remaining() {
        return node.sessions() + pages.sender().sessions();
    }

    /** The number of sessions that would end with this process. */
    private int undelivered() {
        return isStored && journal.isStored() ? 0 : node.undelivered();
    }

    @Override
    public void afterCommit(Consumer<Boolean> action) {
        if (!hasDisk) {
            action.accept(true);
            return;
        }
        committing++;
        bus.request(Roaming.STORED).onComplete(commit -> {
            committing--;
            isStored = commit.succeeded();
            action.accept(isStored);
            notes.wake();
        });
    }

    @Override
    public void onPlaced(Title epoch) {
        if (hasDisk) {
            bus.publish(Roaming.PLACED, epoch);
            // A drain waits for the deletion, or the session would return.
            whenStored(() -> {});
        }
    }

    @Override
    public void onMembers(Roaming.Members members) {
        bus.publish(Roaming.MEMBERS, members);
    }

    @Override
    public void onDecided(Roaming.Decided decided) {
        bus.publish(Roaming.DECIDED, decided);
    }

    @Override
    public void release(Roaming.Release release) {
        bus.publish(Roaming.RELEASE, release);
    }

    @Override
    public void onArrived(Parcel parcel) {
        bus.publish(Roaming.ARRIVED, parcel);
    }

    @Override
    public void onOutdated(Parcel parcel) {
        bus.publish(Roaming.OUTDATED, parcel);
    }

    @Override
    public void onWillDue(Roaming.DueWill will) {
        bus.publish(Roaming.WILL_DUE, will);
    }

    @Override
    public void onWillSpent(Title epoch) {
        bus.publish(Roaming.WILL_SPENT, epoch);
    }

    @Override
    public void onNote(NodeId from, Note note) {
        switch (note.getKindCase()) {
            case ROLL_CALL -> census.onRollCall(from, note);
            case ROLL -> census.onRoll(from, note.getRoll());
            case SESSION_CHANGES -> kept.onChanges(from, note.getSessionChanges());
            case SESSIONS_STORED -> journal.onVerdict(from, note.getSessionsStored());
            case MIRROR_CHANGES, MIRROR_STORED, MIRROR_OFFER -> mirroring.onNote(from, note);
            case PAGE_OFFERS, PAGE_ANSWER -> pages.onNote(from, note);
            case SESSIONS_WAIT -> notes.peers().joining().onSessionsWait();
            case FULL_SESSIONS -> full.onNote(from, note.getFullSessions());
            default -> node.onNote(from, note);
        }
    }

    @Override
    public void onUp(NodeIdentity peer) {
        node.onUp(peer);
        mirroring.onUp(peer.id());
        storeRemotelyIfOutranked();
    }

    @Override
    public void onReset(NodeId peer) {
        node.onReset(peer);
        journal.standby().onReset(peer);
        kept.onReset(peer);
        mirroring.onReset(peer);
        full.onReset(peer);
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        mirroring.onDown(down.id());
        node.onDown(down.id(), down.reason());
        kept.onDown(down.id());
        full.onDown(down.id());
    }

    @Override
    public boolean advance() {
        boolean isCounting = census.advance();
        boolean isWaiting = journal.advance();
        reportRoom();
        node.setHasKeeper(journal.standby().exists());
        isWaiting |= kept.advance();
        isWaiting |= mirroring.advance();
        node.setMirrorKeeper(mirroring.keeper());
        isWaiting |= node.advance();
        pages.advance();
        charge();
        return isWaiting || isCounting;
    }

    private void charge() {
        memory.set(node.willBytes()
                + journal.heldBytes()
                + full.heldBytes()
                + mirroring.heldBytes()
                + pages.sender().heldBytes());
    }

    @Override
    public void tick() {
        node.tick();
        kept.tick();
        pages.sender().tick();
        mirroring.tick(node.sessions() + pages.sender().sessions() > 0);
        full.tick();
        journal.standby().reconsider();
        if (hasDisk
                && !isStored
                && committing == 0
                && notes.peers().isDraining(notes.peers().self())) {
            // The disk may have recovered.
            whenStored(() -> {});
        }
        charge();
        if (node.uncopiedNames() > 2 * warnedUncopiedNames) {
            warnedUncopiedNames = node.uncopiedNames();
            LOG.warn(
                    "no room for copies of named subscriptions, which get a gap if their node is killed copies={}; use fewer filters or more nodes",
                    warnedUncopiedNames);
        }
        if (node.uncopiedWills() > 2 * warnedUncopied) {
            warnedUncopied = node.uncopiedWills();
            LOG.warn(
                    "no room for copies of MQTT wills, which are lost if their node is killed wills={}; use smaller wills or more nodes",
                    warnedUncopied);
        }
    }
}
