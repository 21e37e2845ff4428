package io.nexusd.core.session.service;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Recovery;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Routing;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.FlushListener;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SessionException.Reason;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.SubscriptionIds;
import io.nexusd.core.session.durable.HeldSubscription;
import io.nexusd.core.session.durable.NameHolder;
import io.nexusd.core.session.durable.NameSink;
import io.nexusd.core.session.durable.NamedSubscription;
import io.nexusd.core.session.durable.NamedSubscriptions;
import io.nexusd.core.session.queue.DeadLetters;
import io.nexusd.core.session.registry.Resumptions;
import io.nexusd.core.session.registry.Session;
import io.nexusd.core.session.registry.SessionKeys;
import io.nexusd.core.session.registry.SessionLifecycle;
import io.nexusd.core.session.registry.SessionRegistry;
import io.nexusd.core.session.registry.SessionState;
import io.nexusd.core.session.registry.StoredDeliveries;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.core.session.storage.SessionStore;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The subscriptions of one frontend, for any protocol. Opens, resumes, pauses and ends them. A subscription whose stream is closed lingers
 * for some time, because the application may resume it. In: requests with sinks, deliveries of the router. Out: events to the sinks,
 * subscriptions to the router. Lives on the event loop of the verticle that calls {@link #start}.
 */
public final class Sessions {
    private static final long DRAIN_CHECK_MS = 20;
    private static final int JUDGED_PER_TURN = 1000;

    private final Vertx vertx;
    private final FilterHints hints = new FilterHints();
    private final Bus bus;

    private final SessionRules rules;
    private final Supplier<Settings> settings;
    private final SubscriptionIds ids;
    private final SessionRegistry registry;
    private final SessionLifecycle lifecycle;
    private final Resumptions resumptions;
    private final SessionKeys keys;
    private final NamedSubscriptions names;
    private final SessionStore store;
    private final NodeId self;
    private boolean isDraining;
    /** Streams that the node has ended because it is stopping, so the list does not grow for long. */
    private final List<Future<Void>> ended = new ArrayList<>();

    private Jobs.OpenGroups openGroups = Jobs.OpenGroups.ANY;

    /**
     * Creates the subscriptions of a frontend.
     *
     * @param flushListener notified when several sinks are written in one turn
     */
    public Sessions(
            Vertx vertx,
            Bus bus,
            NodeId self,
            Meters meters,
            SessionRules rules,
            SecureRandom random,
            FlushListener flushListener) {
        this.vertx = vertx;
        this.bus = bus;

        this.rules = rules;
        this.settings = rules.settings();
        ids = new SubscriptionIds(random);
        store = new SessionStore(bus);
        registry = new SessionRegistry(
                vertx, bus, meters, rules, store, flushListener, new DeadLetters(vertx, bus, self, meters, rules));
        lifecycle = new SessionLifecycle(bus, meters, settings, registry, registry.outlet());
        this.self = self;
        resumptions = new Resumptions(bus, registry, lifecycle);
        keys = new SessionKeys(registry);

        names = new NamedSubscriptions(
                new NamedSubscription.Services(vertx, bus, self, store, this::hold), registry, settings, meters);
    }

    public SessionStore store() {
        return store;
    }

    public boolean isDraining() {
        return isDraining;
    }

    /** The view of these subscriptions for calls that go through another node. */
    public SessionKeys keys() {
        return keys;
    }

    /** Receives deliveries, and answers queries of operators, on the event loop of the calling verticle. */
    public void start() {
        StoredDeliveries stored = new StoredDeliveries(registry, store);
        bus.answer(Routing.DELIVER, deliver -> store.isEmpty() ? registry.deliver(deliver) : stored.deliver(deliver));
        bus.answer(
                Roaming.BEHIND,
                readers -> Future.succeededFuture(registry.backlogs().behind(readers)));
        names.listen();
        bus.on(Lifecycle.SEALED, names::seal);
        bus.on(Jobs.OPEN_GROUPS, changed -> openGroups = changed);
        bus.on(Jobs.LEASED, registry::onLeased);
        bus.on(Jobs.CANCELLED, registry::onCancelled);
        bus.on(Routing.RETAINED_FOUND, registry::onRetainedFound);
        bus.answer(Inspection.SUBSCRIPTIONS, wanted -> Future.succeededFuture(registry.views()));
        bus.on(Recovery.INTERRUPTED, event -> {
            long nowNs = System.nanoTime();
            for (Session session : List.copyOf(registry.all())) {
                if (session.mailbox().onInterrupted(event, nowNs)) {
                    session.flush(nowNs);
                }
            }
        });
        bus.on(
                Recovery.FLOOR,
                floor -> registry.all().stream()
                        .filter(session -> session.state() instanceof SessionState.Streaming)
                        .forEach(session -> session.mailbox().onFloor(floor)));
    }

    /**
     * Opens a subscription. Its first event is written once the router knows it.
     *
     * @throws SessionException if the request violates a rule, or the maximum number of subscriptions is reached
     */
    public void subscribe(Caller caller, SubscribeOptions request, SubscriberSink stream) {
        SubscriptionRules.check(request, settings.get().app());
        checkRights(caller, request);
        hints.log(request.filters());
        SubscriberSink sink = InterestWait.before(stream, request, bus);
        SubscribeOptions options = request.with(request.filters(), request.retained());
        String id = ids.next(settings.get().cluster().id(), options.clientId(), options.filters(), options.group());
        if (options.isNamed()) {
            names.claim(new NameHolder(caller, id, options, Optional.empty(), sink), false);
            return;
        }
        if (options.isShared() && options.acknowledgement().isPresent()) {
            admitWorker(options.group(), options.filters());
        }
        Session session = lifecycle.create(caller, id, options);
        registry.noteIssued(session);
        lifecycle.open(session, sink);
    }

    /**
     * Opens a subscription that its frontend keeps across the connections of its application. The frontend has checked the filters, of which
     * there may be none, and the rights. It also limits their number; they take nothing of {@code app.max-subscriptions}.
     *
     * @param brought what the subscription brings from another node
     * @param journal stores its messages, and has those from before a restart; {@link Journal#NONE} for a member of a group
     */
    public HeldSubscription hold(
            Caller caller,
            SubscribeOptions options,
            SubscriberSink sink,
            HeldSubscription.Remainder brought,
            Journal journal) {
        HeldSubscription.Remainder moved = journal.takeLoaded()
                .map(loaded -> new HeldSubscription.Remainder(loaded.messages(), loaded.position()))
                .orElse(brought);
        String id = ids.next(settings.get().cluster().id(), options.clientId(), options.filters(), options.group());
        Session session = lifecycle.createHeld(caller, id, options);
        session.mailbox().discardFirst(sink::mayDiscard);
        HeldSubscription held = new HeldSubscription(session, moved.position(), registry, bus);
        if (journal.isOn()) {
            held.keepIn(journal, sink, moved.messages());

        } else {
            session.mailbox().notePassedIn(journal);
            held.keepInMemory(sink, moved.messages());
        }
        if (moved.position().isEmpty()) {
            lifecycle.open(session, sink);
        } else {
            resumptions.resumeCreated(
                    session, new ResumeOptions(id, false, List.of(), options, moved.position()), sink);
        }
        return held;
    }

    /**
     * Checks that a held subscription may get a further filter.
     *
     * @throws SessionException if there is no memory for it
     */
    public void admitFilter(String filter) {
        registry.subscriptionMemory().admitFilter(filter);
    }

    /**
     * Checks that a worker may join or begin its groups.
     *
     * @throws SessionException if there are too many groups for a new one
     */
    public void admitWorker(String group, List<String> filters) {
        SubscriptionRules.checkGroups(group, filters, openGroups.only());
    }

    /**
     * Resumes a subscription. A stream that is still open ends. The caller's own subscriptions are the only ones that are known to it.
     *
     * @throws SessionException if the request violates a rule, if this node has made the id for another caller, or if the subscription is
     *     unknown and the request has no filters
     */
    public void resume(Caller caller, ResumeOptions request, SubscriberSink stream) {
        SubscriptionRules.check(request, settings.get().app());
        SubscriptionRules.checkCluster(request, settings.get().cluster().id());
        Session session = registry.get(caller, request.id());
        if (request.options().isNamed()) {
            resumeNamed(caller, request, stream);
            return;
        }
        if (session != null && session.sink() instanceof NameSink) {
            throw new SessionException(
                    Reason.FAILED_PRECONDITION,
                    "the subscription '" + SafeText.excerpt(request.id())
                            + "' has a name; resume it with options that have durable");
        }
        SubscribeOptions known = session == null ? request.options() : session.options();
        checkRights(caller, known);
        boolean hasFilters =
                !request.filters().isEmpty() || !request.options().filters().isEmpty();
        SubscriberSink sink = InterestWait.before(stream, request.options(), bus);
        boolean wasElsewhere = hasFilters
                && request.position()
                        .filter(position -> !position.home().equals(self.value()))
                        .isPresent();
        if (session == null || wasElsewhere) {
            checkRights(caller, request.options());
            checkRights(caller, request.filters(), request.options().group());
            // Without filters, the id is refused like any unknown one.
            if (hasFilters && registry.isIssuedToAnother(caller, request.id())) {
                throw SessionException.unknown(request.id(), "");
            }
            if (session != null) {
                replace(session);
            }
            resumptions.resumeUnknown(caller, request, sink);
        } else {
            resumptions.resumeKnown(session, caller, request, sink);
        }
    }

    /** An id that no node has made is that of a new holder. */
    private void resumeNamed(Caller caller, ResumeOptions request, SubscriberSink stream) {
        SubscribeOptions options = request.options()
                .with(
                        request.filters().isEmpty() ? request.options().filters() : request.filters(),
                        request.retained() || request.options().retained());
        SubscriptionRules.check(options, settings.get().app());
        checkRights(caller, options);
        String id = request.hasIssuedId()
                ? request.id()
                : ids.next(settings.get().cluster().id(), options.clientId(), options.filters(), "");
        SubscriberSink sink = InterestWait.before(stream, options, bus);
        names.claim(new NameHolder(caller, id, options, request.position(), sink), request.hasIssuedId());
    }

    /**
     * Checks that a caller may {@link #hold} a further subscription. One that arrives from another node needs no check.
     *
     * @throws SessionException if the caller has reached its limit
     */
    public void admitHeld(Caller caller) {
        registry.quotas().admit(caller, registry::remove);
    }

    /**
     * Holds a poll for jobs to the rules, rights and limits of a subscription, until {@link #endPoll}.
     *
     * @throws SessionException if it is refused
     */
    public void beginPoll(Caller caller, String group, String filter) {
        SubscriptionRules.check(
                new SubscribeOptions("", List.of(filter), group, 0, false, false),
                settings.get().app());
        checkRights(caller, List.of(filter), group);
        hints.log(List.of(filter));
        int limit = settings.get().app().maxSubscriptions();
        if (registry.quotas().polls() >= limit) {
            throw new SessionException(
                    Reason.LIMIT,
                    "this node has " + limit
                            + " waiting polls, the maximum (app.max-subscriptions); use another node, or raise it");
        }
        admitHeld(caller);
        admitFilter(filter);
        admitWorker(group, List.of(filter));
        registry.quotas().countPoll(caller, 1);
    }

    public void endPoll(Caller caller) {
        registry.quotas().countPoll(caller, -1);
    }

    /** Ends a session that is outdated, because its subscription has been on another node since. */
    private void replace(Session session) {
        SubscriberSink before = session.sink();
        registry.remove(session, Meters.Dropped.SUPERSEDED);
        if (before != null) {
            before.end(EndReason.RESUMED_ELSEWHERE);
        }
    }

    /**
     * Ends or pauses a subscription.
     *
     * @return the time in milliseconds for which a paused subscription can be resumed, otherwise 0
     * @throws SessionException if the caller has no subscription with this id
     */
    public long unsubscribe(Caller caller, String id, boolean pause) {
        if (id.isEmpty()) {
            throw new SessionException(
                    Reason.INVALID, "subscription_id is empty; it is in the first event of every subscription");
        }
        Session session = registry.get(caller, id);
        if (session == null) {
            throw SessionException.unknown(id, "; it has ended, or is another node's");
        }
        SubscriberSink sink = session.sink();
        long keptMs = 0;
        if (pause) {
            keptMs = settings.get().history().pausedSubscriptionTtlMs();
            if (sink instanceof NameSink named) {
                named.owner().pause();
                return settings.get().history().durableSubscriptionTtlMs();
            }
            lifecycle.pause(session, System.nanoTime() + keptMs * 1_000_000);
        } else {
            registry.remove(session, Meters.Dropped.UNSUBSCRIBED);
        }
        if (sink != null) {
            sink.end(EndReason.UNSUBSCRIBED);
        }
        return keptMs;
    }

    /**
     * Queues nothing more for a subscription, and ends it when its stream has sent the queued messages. One with acknowledgements ends at once,
     * and one with a name is paused.
     *
     * @throws SessionException if the caller has no subscription with this id
     */
    public void drain(Caller caller, String id) {
        Session session = registry.get(caller, id);
        if (session == null || session.options().acknowledgement().isPresent()) {
            unsubscribe(caller, id, session != null && session.sink() instanceof NameSink);
        } else if (registry.isRouted(session) || session.sink() == null) {
            registry.unroute(session);
            endWhenSent(session);
        }
    }

    private void endWhenSent(Session session) {
        if (!registry.has(session)) {
            return;
        }
        if (session.sink() == null || session.mailbox().queued() == 0) {
            unsubscribe(session.caller(), session.id(), false);
        } else {
            vertx.setTimer(DRAIN_CHECK_MS, timer -> endWhenSent(session));
        }
    }

    /**
     * Applies the report of an application about deliveries.
     *
     * @throws SessionException if the report violates a rule, if the caller has no subscription with this id, or if the subscription has no
     *     acknowledgements
     */
    public Acknowledgement.Outcome acknowledge(Caller caller, Acknowledgement report) {
        SubscriptionRules.check(report);
        Session session = registry.get(caller, report.id());
        if (session == null) {
            throw SessionException.unknown(report.id(), "; it has ended, or is another node's");
        }
        return session.acknowledge(report, System.nanoTime());
    }

    /**
     * Gives a subscription the rights of a renewed credential.
     *
     * @throws SessionException if they do not allow it. It keeps its messages, as when a resume is denied
     */
    public void renew(Caller caller, String id) {
        Session session = registry.get(caller, id);
        if (session != null) {
            checkRights(caller, session.options());
            session.setCaller(caller);
            registry.quotas().put(session);
        }
    }

    /** Applies changed limits to every subscription. */
    public void applyLimits() {
        Settings.Delivery delivery = settings.get().delivery();
        registry.all().forEach(session -> {
            session.mailbox().setWhenFull(delivery.storedWhenFull());
            session.mailbox().setLimits(delivery.subscriberQueueLimit(), delivery.subscriberQueueBytes());
        });
    }

    /**
     * Ends the subscriptions that changed access rules no longer allow, and drops their messages. A subscription whose credential was
     * revoked can be resumed with another credential of the same principal.
     */
    public void applyAccess() {
        registry.quotas().reset(registry.all());
        judge(new ArrayDeque<>(registry.all()));
    }

    /** Checks some subscriptions, and the others in later turns of the event loop. */
    private void judge(Deque<Session> waiting) {
        Access access = rules.access().get();
        for (int i = 0; i < JUDGED_PER_TURN && !waiting.isEmpty(); i++) {
            Session session = waiting.poll();
            if (registry.has(session)) {
                SubscribeOptions options = session.options();
                boolean mayBeWider = session.sink() != null && session.sink().withholdsDenied();
                (mayBeWider
                                ? access.partialSubscription(session.caller(), options.filters(), options.group())
                                : access.subscription(session.caller(), options.filters(), options.group()))
                        .ifPresent(refusal -> revoke(session, refusal));
            }
        }
        if (!waiting.isEmpty()) {
            vertx.runOnContext(v -> judge(waiting));
        }
    }

    private void revoke(Session session, Refusal refusal) {
        rules.audit().revoked(session.caller(), refusal);
        SubscriberSink sink = session.sink();
        registry.remove(session, Meters.Dropped.ACCESS_DENIED);
        if (sink != null) {
            sink.end(EndReason.ACCESS_DENIED, refusal.text());
        }
    }

    private void checkRights(Caller caller, SubscribeOptions options) {
        checkRights(caller, options.filters(), options.group());
        String deadLetterTopic = options.acknowledgement()
                .map(AcknowledgementRules::deadLetterTopic)
                .orElse("");
        if (!deadLetterTopic.isEmpty()) {
            DeadLetters.refusal(rules.access().get(), caller, deadLetterTopic)
                    .ifPresent(refusal -> refuse(caller, refusal));
        }
    }

    private void checkRights(Caller caller, List<String> filters, String group) {
        rules.access().get().subscription(caller, filters, group).ifPresent(refusal -> refuse(caller, refusal));
    }

    private void refuse(Caller caller, Refusal refusal) {
        rules.audit().refused(caller, refusal);
        throw new SessionException(Reason.DENIED, refusal.text());
    }

    /** Performs the periodic work of every session now, without waiting for the timer. */
    public void tick() {
        registry.tick();
    }

    /** The number of messages that wait for sinks or acknowledgements. */
    public long queued() {
        return registry.all().stream()
                .mapToLong(session ->
                        session.mailbox().queued() + session.mailbox().inFlight())
                .sum();
    }

    /** Stops routing to all subscriptions, so that their queues run empty. They get later messages on the node where they resume. */
    public void beginDrain() {
        isDraining = true;
        for (Session session : registry.all()) {
            registry.unroute(session);
            session.mailbox().stopCatchingUp();
        }
    }

    /** Ends the subscriptions to which this node can deliver nothing more, and their streams. */
    public void endIdle(EndReason reason) {
        ended.addAll(names.handOver(false));
        end(
                session -> !(session.sink() instanceof NameSink)
                        && session.mailbox().inFlight() == 0
                        && (session.mailbox().queued() == 0
                                || session.sink() == null
                                || session.mailbox().isCatchingUp()),
                reason);
    }

    /** Ends every subscription and every stream. */
    public void endAll(EndReason reason) {
        ended.addAll(names.handOver(true));
        end(session -> true, reason);
    }

    /** Completes when the streams that were ended by {@link #endIdle} and {@link #endAll} have sent everything, or are closed. */
    public Future<Void> ended() {
        return Future.join(List.copyOf(ended)).mapEmpty();
    }

    private void end(Predicate<Session> condition, EndReason reason) {
        for (Session session : registry.all().stream().filter(condition).toList()) {
            SubscriberSink sink = session.sink();
            session.mailbox().leaveRunningJobs(System.nanoTime());
            session.leave(System.nanoTime());
            registry.remove(session);
            if (sink != null) {
                ended.add(sink.end(reason));
            }
        }
    }
}
