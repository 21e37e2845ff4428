package io.nexusd.core.cluster;

import io.nexusd.bus.AlignedTimer;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Links;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Notes;
import io.nexusd.bus.Routing;
import io.nexusd.codec.NoteRules;
import io.nexusd.core.cluster.rights.SidecarGate;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Position;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.telemetry.RateLimitedLog;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the protocols between routers to the bus. In: members, links, notes. Out: notes. Lets the protocols advance after each input, and
 * by a timer while they wait for a timeout. Lives on the event loop of the router.
 */
public final class NoteExchange {
    private static final Logger LOG = LoggerFactory.getLogger(NoteExchange.class);
    private static final long POLL_MS = 20;
    private static final long TICK_MS = 1000;

    /** The time between two calls of {@link Protocol#tick}. */
    public static final long TICK_NS = TICK_MS * 1_000_000;

    /** One of the protocols. */
    public interface Protocol {
        /** Gets every note, and ignores the kinds of other protocols. */
        void onNote(NodeId from, Note note);

        /** A member was added to the table of peers. */
        default void onUp(NodeIdentity peer) {}

        /** A member is a new neighbour, or notes to or from it may have been lost. */
        default void onReset(NodeId peer) {}

        /** A member was removed. The table of peers still has it. */
        default void onDown(Membership.PeerDown down) {}

        /** A member has become silent, or was heard again. */
        default void onSuspected(NodeId peer, boolean isSuspected) {}

        /** The host of a node has refused a connection to it, or has accepted one. */
        default void onDialed(NodeId peer, boolean isRefused) {}

        /** Does what the last inputs allow; returns whether something waits for a timeout. */
        default boolean advance() {
            return false;
        }

        /** Called once a second, also on an idle node: protocols take a longer silence for a freeze of the process. */
        default void tick() {}
    }

    private final Vertx vertx;
    private final Bus bus;
    private final NotePeers peers;
    private final SidecarGate gate;
    private final RateLimitedLog log;
    private final List<Protocol> protocols = new ArrayList<>();
    private final Map<Promise<Void>, BooleanSupplier> conditions = new LinkedHashMap<>();
    /** Where each member answered last. */
    private final Map<NodeId, Endpoint> dialed = new BoundedMap<>(Position.MAX_ORIGINS);

    private final Runnable onAdvanced;
    private boolean isAdvanceScheduled;
    private boolean isPolling;
    private boolean isWoken;
    private boolean isOnlyTick;
    private boolean isRestoring;

    public NoteExchange(Vertx vertx, Bus bus, NodeId self, SidecarGate gate, Runnable onAdvanced) {
        this.gate = gate;
        this.onAdvanced = onAdvanced;
        this.vertx = vertx;
        this.bus = bus;
        MeshClock clock = new MeshClock(System::nanoTime, ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()));
        peers = new NotePeers(self, clock, this::post);
        log = new RateLimitedLog(vertx, 10, 60_000, suppressed -> LOG.warn("more invalid notes count={}", suppressed));
    }

    public SidecarGate gate() {
        return gate;
    }

    /** Has the sidecars repeat what this node has refused under earlier rules. */
    public void retryRefused() {
        gate.takeRefused().forEach(this::start);
    }

    public NotePeers peers() {
        return peers;
    }

    public void listen(List<Protocol> all) {
        protocols.addAll(all);
        bus.answer(Notes.RECEIVED, received -> {
            receive(received);
            wake();
            return Future.succeededFuture(Routing.Received.WITHOUT_RECEIPTS);
        });
        bus.on(Notes.RESET, this::start);
        bus.on(Gossip.NEIGHBOURS, changed -> peers.setNeighbours(changed).forEach(this::start));
        bus.on(Membership.PEER_UP, up -> {
            gate.onUp(up.peer());
            peers.onUp(up.peer());
            protocols.forEach(protocol -> protocol.onUp(up.peer()));
            wake();
        });
        bus.on(Membership.PEER_CHANGED, peers::onChanged);
        bus.on(Membership.PEER_DOWN, down -> {
            protocols.forEach(protocol -> protocol.onDown(down));
            peers.onDown(down.id());
            gate.onDown(down.id());
            dialed.remove(down.id());
            wake();
        });
        bus.on(Membership.PEER_SUSPECTED, changed -> {
            peers.setSuspected(changed.id(), changed.suspected());
            protocols.forEach(protocol -> protocol.onSuspected(changed.id(), changed.suspected()));
            wake();
        });
        bus.on(Links.LINK_UP, up -> {
            peers.setLinked(up.peer().id(), true);
            dialed.put(up.peer().id(), up.dialed());
            onDialed(up.peer().id(), false);
            wake();
        });
        bus.on(
                Links.DIAL_REFUSED,
                refused -> dialed.forEach((id, endpoint) -> {
                    if (endpoint.equals(refused)) {
                        onDialed(id, true);
                    }
                }));
        bus.on(Links.LINK_DOWN, down -> {
            if (down.idle()) {
                peers.onIdle(down.id());
            } else {
                peers.setLinked(down.id(), false);
            }
            wake();
        });
        bus.on(Links.LOCAL_HEARTBEAT, own -> peers.locate(own.self()));
        bus.on(Links.PROSPECT, peers.joining()::setProspect);
        bus.on(Lifecycle.FIRST_ROUND_DONE, peers.joining()::onFirstRoundDone);
        new AlignedTimer(vertx, this::tick).every(TICK_MS);
    }

    /** Holds ticks and advances back while the protocols read the data directory. They would act on a part of it, and overwrite the rest. */
    public Future<Void> whileRestoring(Supplier<Future<Void>> restore) {
        isRestoring = true;
        return restore.get().onSuccess(v -> {
            isRestoring = false;
            wake();
        });
    }

    private void tick() {
        if (isRestoring) {
            return;
        }
        scheduleAdvance();
        for (Protocol protocol : protocols) {
            try {
                protocol.tick();
            } catch (RuntimeException e) {
                LOG.error(
                        "periodic work failed protocol={}", protocol.getClass().getSimpleName(), e);
            }
        }
        peers.waves().tick();
    }

    private void onDialed(NodeId peer, boolean isRefused) {
        peers.setRefused(peer, isRefused);
        protocols.forEach(protocol -> protocol.onDialed(peer, isRefused));
        if (isRefused && (peers.isDraining(peers.self()) || peers.placement().isBelow(peer))) {
            wake();
        }
    }

    private void post(NodeId to, Note note) {
        gate.to(to, note).ifPresent(allowed -> send(to, allowed));
    }

    private void send(NodeId to, Note note) {
        Notes.Encoded encoded = new Notes.Encoded(to, Bytes.wrap(note.toByteArray()));
        // Most messages of a log have arrived already, whereas jobs and sessions without a disk may have no other copy.
        if (note.hasBequest() && peers.rank(peers.self()) != Rank.SERVER_WITH_DISK) {
            bus.publish(Notes.SEND_BULK, encoded);
        } else if (note.hasSegments() && peers.isDraining(peers.self())) {
            bus.publish(Notes.SEND_HANDOVER, encoded);
        } else {
            bus.publish(Notes.SEND, encoded);
        }
    }

    private void receive(Notes.Encoded received) {
        try {
            NodeId from = received.peer();
            NoteRules.parse(received.note())
                    .ifPresent(note -> gate.from(from, received.sidecar(), note)
                            .ifPresentOrElse(
                                    allowed -> peers.receive(from, allowed, this::onNote),
                                    () -> gate.answerToRefused(from, note)
                                            .ifPresent(answer -> peers.send(from, answer))));
        } catch (NoteRules.Invalid e) {
            if (log.tryAcquire()) {
                LOG.warn(
                        "invalid note ignored peer={} error={}",
                        received.peer(),
                        SafeText.excerpt(String.valueOf(e.getMessage())));
            }
        }
    }

    private void start(NodeId peer) {
        if (peers.start(peer)) {
            protocols.forEach(protocol -> protocol.onReset(peer));
            wake();
        }
    }

    private void onNote(NodeId from, Note note) {
        if (note.hasHello()) {
            protocols.forEach(protocol -> protocol.onReset(from));
        } else {
            protocols.forEach(protocol -> protocol.onNote(from, note));
        }
    }

    /** Lets the protocols advance at the end of this turn of the event loop. */
    public void wake() {
        isWoken = true;
        scheduleAdvance();
    }

    /** Whether nothing but the tick has caused the present advance. */
    public boolean isOnlyTick() {
        return isOnlyTick;
    }

    private void scheduleAdvance() {
        if (!isAdvanceScheduled) {
            isAdvanceScheduled = true;
            vertx.runOnContext(v -> advance());
        }
    }

    private void advance() {
        isAdvanceScheduled = false;
        if (isRestoring) {
            return;
        }
        isOnlyTick = !isWoken;
        isWoken = false;
        boolean waits = false;
        for (Protocol protocol : protocols) {
            waits |= protocol.advance();
        }
        waits |= peers.waves().advance();
        onAdvanced.run();
        for (Promise<Void> waiting : List.copyOf(conditions.keySet())) {
            if (conditions.get(waiting).getAsBoolean()) {
                conditions.remove(waiting);
                waiting.complete();
            }
        }
        if ((waits || !conditions.isEmpty()) && !isPolling) {
            isPolling = true;
            vertx.setTimer(POLL_MS, timer -> {
                isPolling = false;
                wake();
            });
        }
    }

    /** Completes when a condition holds that inputs or time will bring about. */
    public Future<Void> when(BooleanSupplier condition) {
        Promise<Void> met = Promise.promise();
        conditions.put(met, condition);
        wake();
        return met.future();
    }

    /** Starts an operation of a protocol, and returns its result. */
    public <T> Future<T> ask(Consumer<Consumer<T>> operation) {
        Promise<T> result = Promise.promise();
        operation.accept(result::tryComplete);
        wake();
        return result.future();
    }
}
