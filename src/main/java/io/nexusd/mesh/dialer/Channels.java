package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests.PeerRoutes;
import io.nexusd.bus.Notes;
import io.nexusd.bus.Routing.Forward;
import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.core.flow.BackpressureMonitor;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.core.flow.PendingReply;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Spans;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channels to all members, and the links to nodes that are not members yet. A sequence number is never used twice for a node, even if
 * the node was removed in between, so that a message in flight cannot be mistaken for another one. Messages for a member that was removed
 * become {@link UndeliveredMessages}. Lives on dialer's event loop.
 */
final class Channels {
    private static final Logger LOG = LoggerFactory.getLogger(Channels.class);

    /** The largest number of removed nodes whose next sequence number is remembered. */
    private static final int MAX_REMEMBERED = 4096;

    /** Notified when the link to a node breaks. */
    @FunctionalInterface
    interface BrokenLinkHandler {
        void onBroken(NodeId id, LinkEnd end);
    }

    /** The series of a former member stays this long, for a last scrape and for a successor with its name. */
    private static final long SERIES_LINGER_MS = 60_000;

    private final Vertx vertx;
    private final List<String> lingeringNames = new ArrayList<>();
    private final Bus bus;
    private final Meters meters;
    private final Supplier<Settings> settings;
    private final BrokenLinkHandler onBroken;
    private final BackpressureMonitor backpressure;
    private final Map<NodeId, PeerChannel> members = new HashMap<>();
    private final Map<NodeId, Link> links = new HashMap<>();
    private final UndeliveredMessages undelivered;
    private final Settlements settlements;
    private final QueueBudget budget;
    private Consumer<Link> onLinked = link -> {};
    private PeerChannel.Demand demand = PeerChannel.Demand.NONE;
    private final Map<NodeId, Long> nextSequences = new BoundedMap<>(MAX_REMEMBERED);

    Channels(Vertx vertx, Bus bus, Meters meters, Supplier<Settings> settings, BrokenLinkHandler onBroken) {
        this.vertx = vertx;
        this.bus = bus;
        this.meters = meters;
        this.settings = settings;
        this.onBroken = onBroken;
        backpressure = new BackpressureMonitor(vertx);
        budget = new QueueBudget(bus.memory());
        undelivered = new UndeliveredMessages(bus, meters, settings, budget);
        settlements = new Settlements(bus);
        applyLimits();
    }

    /** Sets who opens links on demand. To be called before the first member. */
    void setDemand(PeerChannel.Demand newDemand) {
        demand = newDemand;
    }

    /** Sets who learns of each new link. */
    void onLinked(Consumer<Link> handler) {
        onLinked = handler;
    }

    /** Sends over a new link. */
    void linked(Link link) {
        onLinked.accept(link);
        NodeId id = link.peer().id();
        links.put(id, link);
        PeerChannel channel = members.get(id);
        if (channel != null) {
            channel.attach(link);
        } else {
            link.listen(newChannel(id));
        }
    }

    /** Accepts messages for a new member. */
    void memberUp(NodeId id) {
        if (members.containsKey(id)) {
            return;
        }
        PeerChannel channel = newChannel(id);
        members.put(id, channel);
        Link link = links.get(id);
        if (link != null) {
            channel.attach(link);
        }
    }

    /** Removes a member. Its successor, another instance of the same node, may get the messages that were not acknowledged. */
    void memberDown(NodeId id, Optional<NodeId> successor) {
        PeerChannel channel = members.remove(id);
        if (channel != null) {
            List<Outbox.Entry> left = new ArrayList<>(channel.close());
            nextSequences.put(id, channel.nextSequence());
            removeSeriesLater(channel.name());
            settlements.unreachable(id, left);
            left.addAll(0, undelivered.takeBack(id));
            if (successor.isPresent()) {
                undelivered.keep(left, successor.get(), channel.name());
            } else {
                undelivered.drop(left, channel.name());
            }
        }
        Link link = links.remove(id);
        if (link != null) {
            link.close();
        }
    }

    private void removeSeriesLater(String name) {
        lingeringNames.add(name);
        vertx.setTimer(SERIES_LINGER_MS, timer -> {
            lingeringNames.remove(name);
            Set<String> inUse = new HashSet<>(lingeringNames);
            members.values().forEach(member -> inUse.add(member.name()));
            meters.forwarded().retain(inUse);
        });
    }

    /** Messages are forwarded to the peer by this interest from now on. The matching messages for its previous instance precede them. */
    void routed(PeerRoutes routes) {
        PeerChannel channel = members.get(routes.id());
        if (channel == null) {
            return;
        }
        List<Outbox.Entry> claimed = undelivered.claim(routes);
        if (!claimed.isEmpty()) {
            // The limit of the queue has to include the room that the claimed messages have released.
            channel.balance();
            claimed.forEach(entry -> channel.offer(entry, Settings.BackpressurePolicy.DROP_OLDEST, 0, null));
            LOG.info("delivering queued messages to restarted peer peer={} messages={}", routes.id(), claimed.size());
            channel.pump();
        }
    }

    /** Sends a note to a member. */
    void send(Notes.Encoded note, NoteQueue.Priority priority) {
        PeerChannel channel = members.get(note.peer());
        if (channel != null) {
            channel.send(note.note(), priority);
        }
    }

    /** Closes the links to nodes that are not members. */
    void closeUnverified() {
        links.values().removeIf(link -> {
            boolean unverified = !members.containsKey(link.peer().id());
            if (unverified) {
                link.close();
            }
            return unverified;
        });
    }

    /** Closes the link to a node. Messages for a member stay in its queue. */
    void unlink(NodeId id) {
        Link link = links.remove(id);
        PeerChannel channel = members.get(id);
        if (channel != null) {
            channel.detach();
        } else if (link != null) {
            link.close();
        }
    }

    /**
     * Sends messages, each encoded once. The reply is late while a message waits for room, or while a link is behind but making progress.
     *
     * @return what full queues did, by the index of the message
     */
    Future<List<OverflowCount>> forward(Forward forward) {
        long nowNs = System.nanoTime();
        Settings.Delivery delivery = settings.get().delivery();
        long waitUntilNs = nowNs + delivery.blockTimeoutMs() * 1_000_000L;
        Set<PeerChannel> touched = new LinkedHashSet<>();
        Spans.Maker spans = bus.spans().maker();
        PendingReply<List<OverflowCount>> reply = new PendingReply<>(full -> full);
        boolean mayWait = delivery.blockTimeoutMs() > 0;
        PeerChannel last = null;
        for (int i = 0; i < forward.forwardings().size(); i++) {
            Forwarding forwarding = forward.forwardings().get(i);
            EncodedEnvelope encoded = EnvelopeEncoder.forNodes(forwarding.envelope());
            int index = i;
            for (Receiver receiver : forwarding.receivers()) {
                Outbox.Entry entry = new Outbox.Entry(
                        forwarding.envelope(),
                        encoded,
                        receiver.direct(),
                        receiver.sharedFilters(),
                        receiver.hops(),
                        receiver.deliveries());
                entry.confirmedAs(forwarding.receipt());
                PeerChannel channel = members.get(receiver.id());
                if (channel == null) {
                    settlements.unreachable(receiver.id(), List.of(entry));
                    undelivered.drop(List.of(entry), "");
                    continue;
                }
                if (channel != last && touched.add(channel)) {
                    channel.balance();
                }
                last = channel;
                if (spans != null) {
                    trace(spans, entry, channel);
                }
                BoundedQueue.WaitingProducer producer =
                        !mayWait || channel.accepts(entry) ? null : evicted -> reply.released(index, evicted);
                switch (channel.offer(entry, delivery.backpressurePolicy(), waitUntilNs, producer)) {
                    case BLOCKED -> {
                        reply.blocked(index);
                        backpressure.watch(channel);
                    }
                    case DROPPED -> reply.dropped(index);
                    case QUEUED -> {}
                }
            }
        }
        for (PeerChannel channel : touched) {
            channel.pump();
            if (mayWait && channel.shouldThrottle(nowNs)) {
                reply.delay();
                channel.hold(reply::proceed, waitUntilNs, nowNs);
                backpressure.watch(channel);
            }
        }
        return reply.offered();
    }

    private static void trace(Spans.Maker spans, Outbox.Entry entry, PeerChannel channel) {
        Spans.Span span = spans.begin(Spans.Step.FORWARD, entry.envelope);
        if (span != null) {
            span.put("nexusd.peer", channel.name());
            entry.tracedBy(span);
        }
    }

    /** Drops expired messages, and messages that restarted peers have not claimed in time. */
    void reap(long nowNs) {
        members.values().forEach(channel -> channel.reap(nowNs));
        undelivered.reap(nowNs);
    }

    /** Applies the limits of the current settings. */
    void applyLimits() {
        Settings.Mesh mesh = settings.get().mesh();
        budget.setLimits(mesh.outboundQueueBytes(), mesh.outboundTotalBytes());
        members.values().forEach(channel -> channel.setLimits(mesh));
    }

    /** Whether nothing waits for a node, or for its acknowledgement. */
    boolean isQuiet(NodeId id) {
        PeerChannel channel = members.get(id);
        return channel == null || channel.isQuiet();
    }

    /** The number of the next message or note for a member, 0 for any other node. */
    long nextSequence(NodeId id) {
        PeerChannel channel = members.get(id);
        return channel == null ? 0 : channel.nextSequence();
    }

    /** The size of all queues. */
    long bytes() {
        return budget.usedBytes();
    }

    Link link(NodeId id) {
        return links.get(id);
    }

    boolean isLinked(NodeId id) {
        return links.containsKey(id);
    }

    /** A copy of the current links, since a write to a link may break it. */
    List<Link> links() {
        return List.copyOf(links.values());
    }

    /** The number of messages that are queued for this member or not acknowledged by it. */
    int waitingFor(NodeId id) {
        PeerChannel channel = members.get(id);
        return channel == null ? 0 : channel.waiting();
    }

    /** Returns how many messages wait for each member. */
    Map<NodeId, Integer> queues() {
        Map<NodeId, Integer> waiting = new HashMap<>();
        members.forEach((id, channel) -> waiting.put(id, channel.waiting()));
        return waiting;
    }

    Map<NodeId, Integer> queuePercents() {
        Map<NodeId, Integer> percents = new HashMap<>();
        members.forEach((id, channel) -> percents.put(id, (int) (100 * channel.fill())));
        return percents;
    }

    /** The number of queued messages for all members. */
    long waiting() {
        long waiting = undelivered.size();
        for (PeerChannel member : members.values()) {
            waiting += member.waiting();
        }
        return waiting;
    }

    private PeerChannel newChannel(NodeId id) {
        Settings.Mesh mesh = settings.get().mesh();
        Outbox outbox =
                new Outbox(mesh.outboundQueueLimit(), mesh.outboundQueueBytes(), nextSequences.getOrDefault(id, 1L));
        return new PeerChannel(id, id.value(), bus, meters, settlements, outbox, budget, demand, end -> {
            links.remove(id);
            onBroken.onBroken(id, end);
        });
    }
}
