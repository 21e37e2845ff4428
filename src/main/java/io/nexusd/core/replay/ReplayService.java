package io.nexusd.core.replay;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Recovery;
import io.nexusd.bus.Recovery.Found;
import io.nexusd.bus.Routing;
import io.nexusd.codec.EventSize;
import io.nexusd.core.cluster.Drainable;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.flow.DrainWait;
import io.nexusd.core.store.Store;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link ReplayNode} to the sessions, the drain and the meters. Lives on the event loop of the router. */
public final class ReplayService implements NoteExchange.Protocol, Drainable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayService.class);

    private static final int TICKS_PER_FLOOR = 5;

    private final Bus bus;
    private final Meters meters;
    private final NoteExchange notes;
    private final ReplayNode node;
    private final Runnable balance;
    /** Read by metrics scrapes on other threads. */
    private final AtomicLong coveredSeconds = new AtomicLong();

    private final AtomicLong bytes = new AtomicLong();
    private Consumer<String> interruptionListener = origin -> {};
    private long maxEventBytes;
    private long ticks;

    /** Creates the service. {@code balance} sets the limits of its logs, and charges them to the budget. */
    public ReplayService(
            Bus bus,
            Meters meters,
            NoteExchange notes,
            BiPredicate<NodeId, List<String>> isRouted,
            Store store,
            Settings settings,
            Runnable balance) {
        this.balance = balance;
        this.bus = bus;
        this.meters = meters;
        this.notes = notes;
        node = new ReplayNode(
                notes.peers(),
                store,
                settings.cluster().id(),
                new ReplayLimits(0, 0, settings.history().lingerMs() * 1_000_000L),
                isRouted,
                this::interrupt);
        apply(settings);
        meters.gauge(MeterId.ORIGIN_LOG_COVERED, coveredSeconds);
        meters.gauge(MeterId.ORIGIN_LOG_BYTES, bytes);
        measure();
    }

    public void apply(Settings settings) {

        node.setCluster(settings.cluster().id());
        maxEventBytes = EventSize.limit(settings.app().maxPayloadBytes());
    }

    /** Sets what gets the id of each origin of which messages may be missing. */
    public void setInterruptionListener(Consumer<String> listener) {
        interruptionListener = listener;
    }

    private void interrupt(Recovery.Interrupted event) {
        bus.publish(Recovery.INTERRUPTED, event);
        interruptionListener.accept(event.origin());
    }

    public ReplayNode node() {
        return node;
    }

    public void listen(Vertx vertx) {
        bus.answer(Recovery.SURVEY, survey -> notes.ask(reply -> node.survey(survey, reply)));
        bus.answer(
                Recovery.READ,
                read -> notes.<Found>ask(reply -> node.read(read, reply)).map(this::withoutOversized));
        bus.on(
                Membership.INTEREST_UNCONFIRMED,
                wait -> wait.members().forEach(id -> node.onUnconfirmed(id, wait.withinNs())));
        bus.on(Lifecycle.LEAVING, node::onLeft);
        bus.answer(Lifecycle.SEAL, flush -> {
            node.seal();
            notes.wake();
            return DrainWait.until(vertx, node::unaware, flush.withinMs()).map(Lifecycle.Flushed::new);
        });
    }

    /** Leaves out what a link would refuse too: messages of a node with a higher limit, which would end the stream of the subscriber. */
    private Found withoutOversized(Found found) {
        List<Envelope> fitting = new ArrayList<>();
        for (Envelope message : found.messages()) {
            if (EventSize.of(message) <= maxEventBytes) {
                fitting.add(message);
            } else {
                meters.refused(Meters.Refused.OVERSIZED);
            }
        }
        return new Found(
                found.progress(),
                fitting,
                found.through(),
                found.loss(),
                found.evictedThrough(),
                found.lostSince(),
                found.hasJumped());
    }

    /** Delays the result of a publish until another node knows its topics, and so could report its loss. */
    public <T> Future<T> whenWitnessed(Future<T> published) {
        long announcements = node.announcements();
        return node.isWitnessed(announcements)
                ? published
                : notes.when(() -> node.isWitnessed(announcements)).compose(v -> published);
    }

    /** Sends the notes that have to precede these messages. */
    public void beforeForward(List<Routing.Forwarding> forwardings) {
        if (node.mayPrecedeMessages()) {
            List<Routing.Receiver> last = List.of();
            for (Routing.Forwarding forwarding : forwardings) {
                // Messages on one topic share their list.
                if (!forwarding.receivers().equals(last)) {
                    last = forwarding.receivers();
                    last.forEach(receiver -> node.beforeForward(receiver.id()));
                }
            }
        }
    }

    /** Notes how far the messages of a peer have arrived. */
    public void onPeerMessages(List<Routing.Incoming> messages) {
        for (int i = messages.size() - 1; i >= 0; i--) {
            if (messages.get(i).envelope().number() != 0) {
                node.onForwarded(messages.get(i).envelope());
                return;
            }
        }
    }

    @Override
    public void handOver(int withinMs) {
        node.handOver();
        notes.wake();
    }

    @Override
    public Optional<String> pending(boolean mayGetHeir) {
        return Optional.of("a member to take over the origin logs").filter(text -> node.isHandingOver());
    }

    @Override
    public void reportLeftovers(boolean isOnDisk, Drainable.Losses losses) {
        long messages = node.unplacedMessages();
        if (node.mayBeMissed()) {
            losses.add(Meters.Unplaced.MESSAGES, messages, "subscribers and workers that are out of reach miss them");
        } else if (messages > 0 && notes.peers().joining().hasMet()) {
            LOG.info("no member can take over the origin log messages={}", messages);
        }
    }

    @Override
    public void onNote(NodeId from, Note note) {
        node.onNote(from, note);
        // Logs and copies of jobs arrive as notes.
        balance.run();
    }

    @Override
    public void onUp(NodeIdentity peer) {
        node.onUp(peer);
    }

    @Override
    public void onReset(NodeId peer) {
        node.onReset(peer);
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        node.onDown(down.id(), down.reason());
    }

    @Override
    public void onSuspected(NodeId peer, boolean isSuspected) {
        node.onSuspected(peer, isSuspected);
    }

    @Override
    public void onDialed(NodeId peer, boolean isRefused) {
        node.onDialed(peer, isRefused);
    }

    @Override
    public boolean advance() {
        return node.advance();
    }

    @Override
    public void tick() {
        node.tick();
        balance.run();
        measure();
        if (++ticks % TICKS_PER_FLOOR == 0 && !node.isLate()) {
            bus.publish(Recovery.FLOOR, node.floor());
        }
    }

    private void measure() {
        coveredSeconds.set(TimeUnit.NANOSECONDS.toSeconds(node.coveredNs()));
        bytes.set(node.bytes());
    }
}
