package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links;
import io.nexusd.model.Bytes;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes the links of a sparse mesh as the {@link LinkPlan} decides, and holds the gossip frames and queries that wait for a link.
 * Runs on dialer's event loop.
 */
final class MemberLinks implements PeerChannel.Demand {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLinks.class);

    private static final long RETRY_POLL_MS = 100;
    private static final int MAX_HELD_BYTES = 1024 * 1024;
    private static final int MAX_QUERIES = 256;
    private static final int STARVED_FACTOR = 4;

    /** What waits for the link to one node. */
    private static final class Waiting {
        private final long sinceMs = MonotonicClock.nowMs();
        private final List<Bytes> frames = new ArrayList<>();
        private final List<Promise<Link>> queries = new ArrayList<>();
        private int bytes;
    }

    private final Vertx vertx;
    private final Bus bus;
    private final LinkPlan plan;
    private final Channels channels;
    private final DialScheduler scheduler;
    private final Supplier<Settings> settings;
    private final Map<NodeId, Waiting> waiting = new HashMap<>();
    private final Map<NodeId, Integer> openQueries = new HashMap<>();
    private boolean isScheduled;
    private boolean isPolling;
    private boolean isLeaving;
    private boolean isStarved;

    MemberLinks(
            Vertx vertx,
            Bus bus,
            LinkPlan plan,
            Channels channels,
            DialScheduler scheduler,
            Supplier<Settings> settings) {
        this.vertx = vertx;
        this.bus = bus;
        this.plan = plan;
        this.channels = channels;
        this.scheduler = scheduler;
        this.settings = settings;
    }

    @Override
    public void want(NodeId id) {
        if (plan.want(id)) {
            dialSoon();
        }
    }

    @Override
    public boolean opensOnDemand(NodeId id) {
        return plan.opensOnDemand(id);
    }

    /** From now on, links are opened only for messages. */
    void leave() {
        isLeaving = true;
    }

    /** Dials what is due at the end of this turn of the event loop. */
    void dialSoon() {
        if (!isScheduled && plan.isSparse()) {
            isScheduled = true;
            vertx.runOnContext(v -> dialDue());
        }
    }

    private void dialDue() {
        isScheduled = false;
        plan.takeDue(MonotonicClock.nowMs()).forEach(this::dial);
        if (plan.hasWaiting() && !isPolling) {
            isPolling = true;
            vertx.setTimer(RETRY_POLL_MS, timer -> {
                isPolling = false;
                dialSoon();
            });
        }
    }

    private void dial(LinkPlan.Dial dial) {
        NodeId id = dial.id();
        Future<Void> attempt = isLeaving && channels.isQuiet(id) && !waiting.containsKey(id)
                ? Future.failedFuture("this node is leaving")
                : scheduler.dialMember(id, dial.endpoint(), dialTimeoutMs());
        attempt.onComplete(result -> {
            if (plan.onDialed(id, MonotonicClock.nowMs())) {
                onUnreachable(
                        dial, result.failed() ? String.valueOf(result.cause().getMessage()) : "the link broke");
            }
            dialSoon();
        });
    }

    /** A starved event loop takes longer for each step of a handshake, and an attempt that it gives up has to be repeated. */
    private int dialTimeoutMs() {
        return settings.get().peers().dialTimeoutMs() * (isStarved ? STARVED_FACTOR : 1);
    }

    void setStarved(boolean starved) {
        isStarved = starved;
    }

    private void onUnreachable(LinkPlan.Dial dial, String reason) {
        NodeId id = dial.id();
        abandon(id, reason);
        if (plan.onBroken(id) && plan.isMember(id) && !isLeaving) {
            LOG.info("dial failed, will retry peer={} endpoint={} error={}", id, dial.endpoint(), reason);
            bus.publish(Links.LINK_DOWN, new Links.LinkDown(id));
        }
    }

    /** Gives up the frames and queries that wait for a node. */
    void abandon(NodeId id, String reason) {
        Waiting left = waiting.remove(id);
        if (left != null) {
            left.queries.forEach(query -> query.fail("no link to " + id + ": " + reason));
        }
    }

    /** A new link is up. To be called before it gets messages. */
    void onLinked(Link link) {
        plan.onLinked(link.peer().id(), link.dialed(), MonotonicClock.nowMs());
        Waiting held = waiting.remove(link.peer().id());
        if (held != null) {
            held.frames.forEach(link::sendGossip);
            held.queries.forEach(query -> query.complete(link));
        }
    }

    void send(Gossip.Frame frame) {
        Link link = channels.link(frame.peer());
        if (link != null) {
            plan.onUsed(frame.peer(), MonotonicClock.nowMs());
            link.sendGossip(frame.bytes());
            return;
        }
        Waiting held = waiting.computeIfAbsent(frame.peer(), id -> new Waiting());
        if (held.bytes < MAX_HELD_BYTES) {
            held.bytes += frame.bytes().size();
            held.frames.add(frame.bytes());
        }
        want(frame.peer());
    }

    /** Makes a query over the link to a node. In a sparse mesh, it opens the link to a member and keeps it open. */
    <T> Future<T> overLink(NodeId id, Function<Link, Future<T>> query) {
        openQueries.merge(id, 1, Integer::sum);
        return link(id).compose(query).onComplete(done -> {
            openQueries.computeIfPresent(id, (same, open) -> open == 1 ? null : open - 1);
            plan.onUsed(id, MonotonicClock.nowMs());
        });
    }

    private Future<Link> link(NodeId id) {
        Link link = channels.link(id);
        if (link != null) {
            return Future.succeededFuture(link);
        }
        if (!plan.isSparse() || !plan.isMember(id) || openQueries.getOrDefault(id, 0) > MAX_QUERIES) {
            return Future.failedFuture("no link to " + id);
        }
        Promise<Link> linked = Promise.promise();
        waiting.computeIfAbsent(id, same -> new Waiting()).queries.add(linked);
        want(id);
        return linked.future();
    }

    /** Whether a member is no neighbour, and nothing waits for its link. */
    boolean mayRest(NodeId id) {
        return !plan.isLasting(id) && plan.isMember(id) && !isBusy(id);
    }

    private boolean isBusy(NodeId id) {
        return !channels.isQuiet(id) || openQueries.containsKey(id);
    }

    /** Closes the idle links, and gives up what has waited for too long. To be called about once a second. */
    void tick() {
        long nowMs = MonotonicClock.nowMs();
        long longestWaitMs = 2L * settings.get().peers().dialTimeoutMs();
        if (!waiting.isEmpty()) {
            waiting.keySet().stream()
                    .filter(id -> nowMs - waiting.get(id).sinceMs > longestWaitMs)
                    .toList()
                    .forEach(id -> abandon(id, "no answer within " + longestWaitMs + " ms"));
        }
        for (Link link : channels.links()) {
            NodeId id = link.peer().id();

            if (plan.closesIdle(
                    id,
                    channels.nextSequence(id),
                    isBusy(id),
                    plan.idleMs(
                            id, link.hasCarriedMessages(), settings.get().mesh().linkIdleMs()),
                    nowMs)) {
                LOG.debug("idle link closed peer={} name={}", id, link.peer().name());
                link.announceIdle();
                channels.unlink(id);
                scheduler.onIdle(id);
                bus.publish(Links.LINK_DOWN, new Links.LinkDown(id, true));
            }
        }
    }
}
