package io.nexusd.core.session.registry;

import io.nexusd.bus.AlignedTimer;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Routing.Assignment;
import io.nexusd.bus.Routing.Deliver;
import io.nexusd.bus.Routing.Delivered;
import io.nexusd.bus.Routing.Delivery;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.bus.Routing.RetainedFound;
import io.nexusd.core.flow.BackpressureMonitor;
import io.nexusd.core.session.FlushListener;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.queue.DeadLetters;
import io.nexusd.core.session.queue.LeaseReports;
import io.nexusd.core.session.queue.QueueMemory;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.core.session.queue.Settlements;
import io.nexusd.core.session.queue.UnsentWrites;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.core.session.storage.SessionStore;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Spans;
import io.nexusd.telemetry.SubscriberGauges;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The sessions of one frontend, by handle, and by principal and id. Puts deliveries into their queues and flushes at the end of the turn of the event
 * loop, so that all messages of a turn are sent in one write. Lives on the event loop of the sessions.
 */
public final class SessionRegistry {
    private static final long TICK_MS = 250;

    /** The part of a tick after which a {@link Sweep} leaves its further sessions to the next tick. */
    private static final long SWEEP_NS = 25_000_000L;

    /** Idle sessions need only heartbeats and positions. */
    private static final long IDLE_TICK_MS = 1000;

    private static final long NO_TIMER = -1;
    /** The largest number of ended subscriptions that are remembered. */
    private static final int MAX_ENDED = 1_000;

    private final Vertx vertx;
    private final Bus bus;
    private final Meters meters;
    private final SubscriberGauges.Counts gauges;
    private final Supplier<Settings> settings;
    private final FlushListener flushListener;
    private final SessionQuotas quotas;
    private final Settlements settlements;
    private final SessionOutlet outlet;
    private final BackpressureMonitor backpressure;
    private final QueueMemory memory = new QueueMemory();
    private final Shedding shedding;
    private final StoredBacklogs backlogs;
    private final SubscriptionMemory subscriptionMemory;
    private final LinkReceivers linkReceivers = new LinkReceivers();
    private final Map<Long, Session> byHandle = new HashMap<>();
    /** In the order of creation, so that the oldest lingering session is found first. */
    private final Map<Key, Session> byId = new LinkedHashMap<>();

    /** The principals by the ids that this node has made for their subscriptions. */
    private final Map<String, String> principalsByIssuedId = new HashMap<>();

    /** The reason for which messages that arrive for an ended subscription are counted as dropped, by its handle. */
    private final Map<Long, Meters.Dropped> ended = new BoundedMap<>(MAX_ENDED);

    /** The sessions that their frontend limits. */
    private final Set<Session> held = new HashSet<>();

    private final Set<Session> attached = new HashSet<>();
    /** The sessions that have received messages since the last flush, each once. */
    private final List<Session> unflushed = new ArrayList<>();

    private final List<Runnable> afterFlush = new ArrayList<>();
    private Sweep sweep = new Sweep(List.of());
    private long lastSerial;
    private final AlignedTimer ticks;
    /** Whether a session has had pending work since the last complete sweep. */
    private boolean wasBusy;

    private boolean flushScheduled;
    private final WideFlush wide = new WideFlush();
    private long wideTimer = NO_TIMER;

    /** The ids of one principal. An application may choose an id, so those of others have no effect on its own. */
    private record Key(String principal, String id) {
        static Key of(Session session) {
            return new Key(session.caller().principal(), session.id());
        }
    }

    public SessionRegistry(
            Vertx vertx,
            Bus bus,
            Meters meters,
            SessionRules rules,
            SessionStore store,
            FlushListener flushListener,
            DeadLetters deadLetters) {
        this.settlements = new Settlements(vertx, bus);
        this.vertx = vertx;
        this.bus = bus;
        this.meters = meters;
        this.settings = rules.settings();
        this.quotas = new SessionQuotas(rules);
        this.flushListener = flushListener;
        backpressure = new BackpressureMonitor(vertx);
        ticks = new AlignedTimer(vertx, this::tick);
        gauges = meters.subscribers().join();
        Context loop = vertx.getOrCreateContext();
        UnsentWrites writes = new UnsentWrites(
                memory,
                task -> loop.runOnContext(v -> {
                    task.run();
                    balance();
                }));
        shedding = new Shedding(bus.memory(), memory, writes, byId.values(), meters, settings);
        outlet = new SessionOutlet(
                bus, byId::size, new LeaseReports(vertx, bus), settlements, deadLetters, memory, writes);
        subscriptionMemory = new SubscriptionMemory(bus.memory(), meters);
        backlogs = new StoredBacklogs(vertx, bus, meters, store, settings);
    }

    /** The outlet of these sessions. */
    public SessionOutlet outlet() {
        return outlet;
    }

    public StoredBacklogs backlogs() {
        return backlogs;
    }

    public SubscriptionMemory subscriptionMemory() {
        return subscriptionMemory;
    }

    /** Charges the budget with what the sessions hold, and sheds what exceeds their allowance. */
    public void balance() {
        shedding.balance(System.nanoTime());
    }

    /** Assigns a new handle to a session. */
    void assignHandle(Session session) {
        session.setHandle(++lastSerial);
    }

    /** Adds a session that has a sink and a handle, or updates one that has a new handle. */
    void put(Session session) {
        byHandle.put(session.handle(), session);
        byId.put(Key.of(session), session);
        subscriptionMemory.put(session);
        session.onBusy(this::tickOften);
        onStateChanged(session);
    }

    private void tickOften() {
        wasBusy = true;
        ticks.every(TICK_MS);
    }

    public boolean isRouted(Session session) {
        return byHandle.containsKey(session.handle());
    }

    /** Removes a session from routing; it is still known by its id. */
    public void unroute(Session session) {
        if (byHandle.remove(session.handle()) != null) {
            bus.publish(Interests.UNSUBSCRIBE, new Interests.Unsubscribe(session.handle()));
        }
    }

    /** Ends a session. Its sink, if there is one, stays open. */
    public void remove(Session session) {
        remove(session, Meters.Dropped.DISCONNECTED);
    }

    /** As {@link #remove(Session)}, with the reason for which its messages are dropped. */
    public void remove(Session session, Meters.Dropped reason) {
        unroute(session);
        ended.put(session.handle(), reason);
        byId.remove(Key.of(session));
        held.remove(session);
        backlogs.remove(session);
        principalsByIssuedId.remove(session.id(), session.caller().principal());
        reassign(session.end(reason));
        subscriptionMemory.remove(session);
        onStateChanged(session);
        shedding.charge();
        stopTicksIfIdle();
    }

    private void stopTicksIfIdle() {
        if (byId.isEmpty() && memory.bytes() == 0) {
            // A timer would wake an idle node.
            ticks.stop();
            memory.forgetUnheld();
            sweep = new Sweep(List.of());
            gauges.setQueued(0, 0, 0);
            gauges.setUnacknowledged(0);
        }
    }

    /** Returns the session that a caller has under this id, null when there is none. */
    public Session get(Caller caller, String id) {
        return byId.get(new Key(caller.principal(), id));
    }

    /** Gives a session another id, unless a session of its principal has that. */
    public void rename(Session session, String id) {
        if (get(session.caller(), id) == null) {
            byId.remove(Key.of(session));
            session.setId(id);
            byId.put(Key.of(session), session);
        }
    }

    /** Notes that this node has made the id of a session. */
    public void noteIssued(Session session) {
        principalsByIssuedId.put(session.id(), session.caller().principal());
    }

    /** Whether this node has made the id for a subscription of another application. An id of {@code anonymous} belongs to nobody. */
    public boolean isIssuedToAnother(Caller caller, String id) {
        String principal = principalsByIssuedId.getOrDefault(id, Caller.ANONYMOUS);
        return !principal.equals(Caller.ANONYMOUS) && !principal.equals(caller.principal());
    }

    /** Whether a session has not ended, and no other one has taken its place. */
    public boolean has(Session session) {
        return byId.get(Key.of(session)) == session;
    }

    /** All sessions, in the order of their opening. */
    public Collection<Session> all() {
        return byId.values();
    }

    int size() {
        return byId.size();
    }

    void noteHeld(Session session) {
        held.add(session);
    }

    boolean isHeld(Session session) {
        return held.contains(session);
    }

    /** The number of sessions to which {@code app.max-subscriptions} applies. */
    public int limited() {
        return byId.size() - held.size();
    }

    /** Assigns messages that a group member did not get to another member. */
    void reassign(List<Redelivery> messages) {
        outlet.reassign(messages);
    }

    /** Updates the numbers of sessions with a sink and of each principal. To be called whenever a session is attached or detached. */
    public void onStateChanged(Session session) {
        if (session.sink() == null) {
            attached.remove(session);
        } else {
            attached.add(session);
        }
        gauges.setStreaming(attached.size());
        tickOften();
        if (has(session)) {
            quotas.put(session);
        } else {
            quotas.remove(session);
        }
    }

    public SessionQuotas quotas() {
        return quotas;
    }

    /** Queues messages of the router. For messages of a peer, the reply waits until the streams have accepted as much as they can now. */
    public Future<Delivered> deliver(Deliver deliver) {
        DeliveryRound round =
                new DeliveryRound(settings.get().delivery(), backpressure, linkReceivers, backlogs, System.nanoTime());
        List<Delivery> deliveries = deliver.deliveries();
        boolean fromPeer = false;
        for (int first = 0; first < deliveries.size(); ) {
            fromPeer = deliveries.get(first).fromPeer();
            first += deliverRun(deliveries, first, round);
        }
        if (fromPeer) {
            round.reply().delay();
            afterFlush.add(round.reply()::proceed);
        }
        if (round.hasSubscribersBehind() || memory.bytes() > memory.allowance() / 4) {
            wide.hurry();
        }
        scheduleFlush();
        return round.end(deliver.elsewhere());
    }

    /** The journal of a subscription, which may have ended. */
    Journal journal(long handle) {
        Session session = byHandle.get(handle);
        return session == null ? Journal.NONE : session.mailbox().journal();
    }

    /** Counts a message as dropped for this many subscriptions, which cannot store it. */
    void refuse(Delivery delivery, int subscriptions) {
        meters.dropped(Meters.Dropped.QUEUE_FULL, delivery.envelope().topic(), subscriptions);
        settlements.add(delivery.receipt(), subscriptions, false);
    }

    /** Delivers a message, and those after it that have the same subscribers; returns their number. */
    private int deliverRun(List<Delivery> deliveries, int first, DeliveryRound round) {
        Delivery delivery = deliveries.get(first);
        if (delivery.envelope().expiredAt(round.nowNs())) {
            meters.dropped(Meters.Dropped.EXPIRED, delivery.envelope().topic(), delivery.targets());
            settlements.add(delivery.receipt(), delivery.targets(), false);
            return 1;
        }
        QueuedMessage[] run = DeliveryRuns.from(deliveries, first, round.nowNs());
        // Without iterators, which only the second compiler of the JVM removes.
        List<Long> handles = delivery.subscriptions();
        for (int i = 0, count = handles.size(); i < count; i++) {
            Session session = byHandle.get(handles.get(i));
            if (session == null) {
                drop(run, ended.getOrDefault(handles.get(i), Meters.Dropped.DISCONNECTED));
            } else {
                offer(run, first, session, round);
            }
        }
        if (!delivery.assignments().isEmpty()) {
            deliverToGroups(delivery, run[0], first, round);
        }
        wide.onQueued(run.length, delivery.targets(), round.nowNs());
        return run.length;
    }

    private void drop(QueuedMessage[] run, Meters.Dropped reason) {
        for (QueuedMessage message : run) {
            meters.dropped(reason, message.topic(), 1);
            settlements.add(message.receipt(), 1, false);
        }
    }

    private void deliverToGroups(Delivery delivery, QueuedMessage message, int index, DeliveryRound round) {
        for (Assignment pick : delivery.assignments()) {
            Redelivery redelivery = new Redelivery(
                    delivery.envelope(),
                    pick.sharedFilter(),
                    pick.hops(),
                    pick.deliveries(),
                    pick.handle(),
                    delivery.receipt());
            Session session = byHandle.get(pick.handle());
            if (session == null) {
                reassign(List.of(redelivery));
            } else {
                offer(new QueuedMessage[] {message.assignedWith(redelivery)}, index, session, round);
            }
        }
    }

    private void offer(QueuedMessage[] run, int first, Session session, DeliveryRound round) {
        Spans.Maker spans = bus.spans().maker();
        round.offer(
                spans == null
                        ? run
                        : Arrays.stream(run)
                                .map(message -> traced(spans, message, session))
                                .toArray(QueuedMessage[]::new),
                first,
                session);
        addUnflushed(session);
        session.charge();
        if (shedding.isOverdrawn()) {
            shedding.balance(round.nowNs());
        }
    }

    private static QueuedMessage traced(Spans.Maker spans, QueuedMessage message, Session session) {
        Spans.Span span = spans.begin(Spans.Step.DELIVER, message.envelope());
        if (span == null) {
            return message;
        }
        span.put("nexusd.subscription", session.id());
        return message.tracedBy(span);
    }

    /** Gives jobs to their workers, and returns those whose worker has left. */
    public void onLeased(Jobs.Leased leased) {
        long nowNs = System.nanoTime();
        for (Jobs.Lease lease : leased.leases()) {
            Session session = byHandle.get(lease.handle());
            if (session == null) {
                outlet.leaseEnded(new Jobs.LeaseEnd(lease.id(), Result.RETURNED, lease.deliveries(), 0, ""));
            } else {
                session.mailbox().addJob(lease, nowNs);
                addUnflushed(session);
            }
        }
        scheduleFlush();
    }

    /** Tells workers that jobs of theirs are cancelled. */
    public void onCancelled(Jobs.Cancelled cancelled) {
        for (Jobs.Stop stop : cancelled.stops()) {
            Session session = byHandle.get(stop.handle());
            if (session != null) {
                session.mailbox().stopJob(stop.lease());
                addUnflushed(session);
            }
        }
        scheduleFlush();
    }

    /** Queues a retained message that was fetched from another node after the subscriptions had been opened. */
    public void onRetainedFound(RetainedFound found) {
        for (Long handle : found.subscriptions()) {
            Session session = byHandle.get(handle);
            Kind kind = found.first() ? Kind.RETAINED : Kind.LIVE;
            if (session != null
                    && session.sink() != null
                    && session.mailbox()
                            .addFetched(
                                    found.envelope(),
                                    kind,
                                    settings.get().retained().maxMessages())) {
                addUnflushed(session);
            }
        }
        scheduleFlush();
    }

    /** Performs the periodic work of the next sessions, and ends those that were not resumed in time. */
    public void tick() {
        if (wideTimer != NO_TIMER) {
            vertx.cancelTimer(wideTimer);
            wideTimer = NO_TIMER;
            wide.hurry();
            flush();
        }
        if (sweep.isComplete()) {
            sweep = sweep.next(byId.values());
        }
        long beganNs = System.nanoTime();
        sweep.advance(beganNs, () -> System.nanoTime() - beganNs < SWEEP_NS, this::remove);
        if (sweep.isComplete()) {
            sweep.report(gauges);
            ticks.every(wasBusy || memory.isTight() || byId.size() > Sweep.SESSIONS_PER_TICK ? TICK_MS : IDLE_TICK_MS);
            wasBusy = false;
        } else {
            ticks.every(TICK_MS);
        }
        if (unflushed.isEmpty()) {
            // Otherwise messages would count that are about to be written.
            quotas.tick(System.nanoTime());
        }
        backlogs.review();
        shedding.tick(System.nanoTime());
        stopTicksIfIdle();
    }

    /** The subscriptions as operators see them. */
    public GetClientsResponse views() {
        long nowMs = System.currentTimeMillis();
        GetClientsResponse.Builder views = GetClientsResponse.newBuilder();
        byId.values().forEach(session -> views.addClients(session.view(nowMs)));
        return views.build();
    }

    private void addUnflushed(Session session) {
        if (!session.awaitsFlush(true)) {
            unflushed.add(session);
        }
    }

    private void scheduleFlush() {
        if (wideTimer != NO_TIMER) {
            if (!wide.isDue(unflushed.size(), System.nanoTime())) {
                return;
            }
            vertx.cancelTimer(wideTimer);
            wideTimer = NO_TIMER;
        }
        if (!flushScheduled && (!unflushed.isEmpty() || !afterFlush.isEmpty())) {
            flushScheduled = true;
            vertx.runOnContext(v -> flush());
        }
    }

    private void flush() {
        flushScheduled = false;
        long nowNs = System.nanoTime();
        if (wide.waits(unflushed.size(), nowNs)) {
            wideTimer = vertx.setTimer(WideFlush.WAIT_MS, timer -> {
                wideTimer = NO_TIMER;
                // Behind the deliveries of what this turn has read.
                scheduleFlush();
            });
            return;
        }
        List<Session> ready = new ArrayList<>(unflushed);
        unflushed.clear();
        boolean several = ready.size() > 1;
        if (several) {
            flushListener.onFlushStarted();
        }
        for (Session session : ready) {
            session.awaitsFlush(false);
            session.flush(nowNs);
        }
        if (several) {
            flushListener.onFlushEnded();
        }
        quotas.onFlushed(ready, nowNs);
        shedding.balance(nowNs);
        List<Runnable> done = new ArrayList<>(afterFlush);
        afterFlush.clear();
        done.forEach(Runnable::run);
    }
}
