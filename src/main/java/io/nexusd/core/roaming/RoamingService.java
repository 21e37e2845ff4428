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
import io.nexusd.model.DrainPhase;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.GetMqttClientsResponse;
import io.nexusd.proto.notes.Wire.AbsentHolders;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link RoamingNode} to the frontend and the drain. Lives on the event loop of the router. */
public final class RoamingService
        implements NoteExchange.Protocol, RoamingNode.Frontend, SessionInquiries.Sessions, Drainable {
    private static final Logger LOG = LoggerFactory.getLogger(RoamingService.class);
    private static final String NO_KEEPER =
            "no server has room for the MQTT sessions and durable subscriptions of this node; delete unused ones, or give the servers more memory or a higher data.max-bytes";

    // Other nodes quote these in the error of a publish, and cut a longer text.
    private static final String NO_SERVER = "the sidecar reaches no server; start a server";
    private static final String NO_ROOM = "no server has room for its sessions; check the servers";

    /** The part of the memory limit that the open questions of other nodes may take. */
    private static final int INQUIRIES_DIVISOR = 16;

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
    private final Turns turns;
    private final SessionRoutes routes;
    private final Successions successions;
    private final Moves moves;
    private final SessionInquiries inquiries;
    private final Account parcelMemory;

    /** Whether this node drains, and has given up a session that continues elsewhere. */
    private boolean hasHandedOver;

    /** Whether the members have been told that the drain leaves sessions on the disk. */
    private boolean doSessionsStay;

    private boolean isStarted;
    private boolean isDeclined;
    private boolean keeperLacksPlace;
    /** Whether sessions are stored, on the disk of this node or at a keeper. */
    private boolean hasDisk;
    /** The commits that are awaited, and whether the last one has succeeded. */
    private int committing;

    private boolean isStored;

    /**
     * Creates the service.
     *
     * @param directory the id of the data directory, which is known before {@link #restore}
     * @param isAwaited whether a node has ended, and its sessions are not known to run again; it begins to find that out
     */
    public RoamingService(
            Bus bus,
            Meters meters,
            NoteExchange notes,
            Disk disk,
            Supplier<String> directory,
            SessionRoutes routes,
            Predicate<NodeId> isAwaited) {
        this.routes = routes;
        turns = new Turns(notes);
        successions = new Successions(notes.peers(), disk);
        parcelMemory = bus.memory().open(Holder.QUEUES);
        this.disk = disk;
        endings = new EndingRows(disk);
        this.bus = bus;
        this.notes = notes;
        memory = bus.memory().open(Holder.SUBSCRIPTIONS);
        node = new RoamingNode(notes.peers(), this);
        placement = notes.peers().placement();
        journal = new RemoteJournal(notes.peers());
        kept = new KeptSessions(notes.peers(), disk, bus.memory(), node, this);
        pages = new PageExchange(bus, notes.peers(), turns, disk, node, journal::isStored);
        mirrors = new Mirrors(notes.peers(), disk, node, this, pages.sender(), successions, turns::wake);
        mirroring = new Mirroring(bus, meters, notes.peers(), turns, disk, directory, mirrors);
        moves = new Moves(notes.peers(), routes, node::isLeaving, isAwaited, this::askHolder);
        inquiries = new SessionInquiries(bus, notes.peers(), this, routes, mirrors, moves, successions);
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
                            turns.wake();
                        }));
    }

    public void listen() {
        mirroring.listen();
        bus.on(Roaming.CLAIM, claim -> {
            node.onClaim(claim);
            turns.wake();
        });
        bus.on(Lifecycle.STARTED, () -> {
            isStarted = true;
            turns.onInput();
            storeRemotelyIfOutranked();
        });
        bus.answer(
                Roaming.COMMIT,
                changes -> turns.<Void>ask(reply -> journal.commit(changes, () -> {
                    reportRoom();
                    reply.accept(null);
                })));
        bus.on(Roaming.RESTORED, input(node::onRestored));
        bus.on(Roaming.ENDED, input(node::onEnded));
        bus.on(Roaming.PAGES_LEFT, left -> {
            mirroring.onPagesLeft();
            pages.onLeft(left);
        });
        bus.on(Roaming.FULL, own -> {
            full.setOwn(own.getFullList());
            turns.wake();
        });
        bus.on(Roaming.LOADED, loaded -> {
            hasDisk = true;
            node.onLoaded(loaded);
            mirroring.onLoaded(node.sessions() > 0, loaded.commits());
            turns.wake();
        });
        bus.on(Roaming.PROTECTION, input(node::onProtection));
        bus.on(Roaming.WILL_POSTPONED, input(node::onWillPostponed));
        bus.on(Roaming.WILL_CHANGED, will -> {
            node.onWillChanged(will);
            turns.wake();
        });
        bus.on(Roaming.NAME_CHANGED, state -> {
            node.onNameChanged(state);
            turns.wake();
        });
        bus.answer(Roaming.CENSUS, this::count);
        bus.answer(Roaming.DURABLES, selection -> count(selection).map(ClientCensus::durables));
        bus.on(Roaming.RELEASED, released -> {
            hasHandedOver |= released.parcel().isPresent()
                    && notes.peers().isDraining(notes.peers().self());
            node.onReleased(released);
            turns.wake();
        });
    }

    private <T> Consumer<T> input(Consumer<T> handler) {
        return event -> {
            handler.accept(event);
            turns.onInput();
        };
    }

    private Future<GetMqttClientsResponse> count(RollCall selection) {
        return turns.ask(reply -> census.take(selection, reply));
    }

    /** Why a publish is refused; empty unless a full session of the mesh wants it. */
    public Optional<String> refusal(Envelope message) {
        return full.refusal(message);
    }

    @Override
    public Future<Void> committed() {
        return bus.request(Roaming.STORED)
                .compose(v -> whyInMemory().map(Future::<Void>failedFuture).orElseGet(Future::succeededFuture));
    }

    @Override
    public boolean haveSessionsLeft() {
        // A drain ends the routes of the sessions before it passes them on.
        return hasHandedOver || (notes.peers().isDraining(notes.peers().self()) && node.sessions() > 0);
    }

    /** Whether a commit may not cover all sessions that this node has announced. */
    public boolean mayLackDeliveries() {
        return haveSessionsLeft() || !moves.isEmpty();
    }

    /** Whether a stored session has yet to take in messages from the log of an origin. */
    public Future<Boolean> isAnyBehind(NodeId origin) {
        return bus.request(Roaming.BEHIND, new Roaming.Readers(Optional.of(origin), List.copyOf(routes.keys())))
                .map(behind -> !behind.keys().isEmpty());
    }

    @Override
    public boolean areInTransit(Optional<NodeId> ended) {
        return !isStarted
                || (haveSessionsLeft() && node.sessions() > 0)
                || ended.filter(kept::hasOf).isPresent();
    }

    @Override
    public boolean hasRoomForQuestion() {
        return inquiries.heldBytes() < bus.memory().limit() / INQUIRIES_DIVISOR;
    }

    /** Answers a node that waits for sessions which have changed their holder. */
    public Future<SessionsContinued> continued(NodeId origin, AwaitSessions question) {
        return inquiries.answer(origin, question);
    }

    private void askHolder(NodeId holder, AwaitSessions question) {
        if (holder.equals(notes.peers().self())) {
            continued(holder, question).onSuccess(answer -> moves.onAnswer(holder, answer));
        } else {
            notes.peers().send(holder, Note.newBuilder().setAwaitSessions(question));
        }
    }

    public Successions successions() {
        return successions;
    }

    @Override
    public void onTakingOver(NodeId holder) {
        successions.add(holder);
    }

    /** An operator has stated that the directory of a server is lost. Returns whether a mirror has waited for it. */
    public boolean dismiss(String name) {
        turns.wake();
        return mirrors.dismiss(name);
    }

    /** Why the last commit of the sessions of a sidecar is only in its memory; empty if a server has it. */
    public Optional<String> whyInMemory() {
        return journal.isStored() || !placement.isSidecar(notes.peers().self())
                ? Optional.empty()
                : Optional.of(journal.isDeclined() ? NO_ROOM : NO_SERVER);
    }

    /** Reads what the earlier processes have left, and passes on the nodes of whose sessions they had copies, each with the filters. */
    public Future<Void> restore(BiConsumer<AbsentHolders.Holder, List<String>> onHolder) {
        return !disk.isOn()
                ? Future.succeededFuture()
                : endings.load().compose(stored -> {
                    node.restoreEndings(stored, bus.memory().limit());
                    return kept.load()
                            .compose(v -> mirrors.load())
                            .compose(v -> successions.load())
                            .onSuccess(v -> {
                                kept.forEachHolder(onHolder);
                                mirrors.forEachHolder(onHolder);
                            });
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
        // The queues are about to be charged for the same messages, or have been until now.
        long held = budget.held(Holder.QUEUES) - parcelMemory.bytes();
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
        turns.onInput();
    }

    @Override
    public void proceed(DrainPhase phase) {
        if (phase == DrainPhase.LAST_ATTEMPT
                && !node.isRemote()
                && hasDisk
                && doSessionsStay != (node.sessions() > 0)) {
            doSessionsStay = !doSessionsStay;
            notes.peers()
                    .waves()
                    .tell(Note.newBuilder().setSessionsStay(doSessionsStay).build());
        }
    }

    @Override
    public Optional<String> pending(boolean mayGetHeir) {
        NotePeers peers = notes.peers();
        if (node.isMoving()
                || committing > 0
                || (moves.awaitsSidecar() && !placement.lacksServer())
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
            turns.wake();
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
    public void onStoredPlaced(Title epoch, NodeId holder) {
        moves.onPlaced(epoch.getKey(), holder);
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
        if (release.moves()) {
            moves.onLeaving(release.epoch().getKey());
        }
        bus.publish(Roaming.RELEASE, release);
    }

    @Override
    public void onArrived(Parcel parcel) {
        moves.onArrived(parcel.epoch().getKey());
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
            case SESSIONS_CONTINUED -> moves.onAnswer(from, note.getSessionsContinued());
            default -> {
                if (!node.onNote(from, note)) {
                    return;
                }
            }
        }
        turns.onInput();
    }

    @Override
    public void onUp(NodeIdentity peer) {
        node.onUp(peer);
        successions.remove(peer.id());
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
        turns.onInput();
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        mirroring.onDown(down.id());
        node.onDown(down.id(), down.reason());
        kept.onDown(down.id());
        full.onDown(down.id());
        successions.onDown(down.id());
    }

    @Override
    public boolean advance() {
        if (!turns.takeDue()) {
            return false;
        }
        boolean isWaiting = census.advance();
        isWaiting |= journal.advance();
        reportRoom();
        node.setHasKeeper(journal.standby().exists());
        isWaiting |= kept.advance();
        isWaiting |= mirroring.advance();
        node.setMirrorKeeper(mirroring.keeper());
        isWaiting |= node.advance();
        isWaiting |= moves.advance();
        pages.advance();
        if (!routes.keys().isEmpty() && !node.isRemote()) {
            successions.onOwnSession();
        }
        charge();
        if (isWaiting) {
            turns.onInput();
        }
        return isWaiting;
    }

    private void charge() {
        memory.set(node.willBytes()
                + journal.heldBytes()
                + node.recordBytes()
                + successions.heldBytes()
                + moves.heldBytes()
                + inquiries.heldBytes()
                + full.heldBytes()
                + mirroring.heldBytes()
                + pages.sender().heldBytes());
        parcelMemory.set(node.parcelBytes());
    }

    @Override
    public void tick() {
        turns.onInput();
        successions.tick();
        inquiries.tick();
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
