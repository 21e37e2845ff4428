package io.nexusd.core.session.registry;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SessionException.Reason;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.model.Settings;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * The transitions of a session, with their effects on the registry and the router: created, attached to a sink, routed, detached. Lives on
 * the event loop of the sessions.
 */
public final class SessionLifecycle {
    /**
     * The time for which a subscription lingers after its client has cancelled the call. Most such clients have finished with it, but some
     * cancel their calls before they resume on another connection. A subscription that keeps unacknowledged messages lingers as long as after
     * a broken connection, because these messages would be lost.
     */
    private static final long LEFT_LINGER_NS = 5_000_000_000L;

    private final Bus bus;
    private final Meters meters;
    private final Supplier<Settings> settings;
    private final SessionRegistry registry;
    private final SessionOutlet outlet;

    public SessionLifecycle(
            Bus bus, Meters meters, Supplier<Settings> settings, SessionRegistry registry, SessionOutlet outlet) {
        this.outlet = outlet;
        this.bus = bus;
        this.meters = meters;
        this.settings = settings;
        this.registry = registry;
    }

    /** Creates a session with a new handle. At the maximum number of sessions, a lingering one ends. */
    public Session create(Caller caller, String id, SubscribeOptions options) {
        registry.quotas().admit(caller, registry::remove);
        int limit = settings.get().app().maxSubscriptions();
        if (registry.limited() >= limit) {
            registry.all().stream()
                    .filter(other -> other.state() instanceof SessionState.Lingering)
                    .findFirst()
                    .ifPresent(registry::remove);
        }
        if (registry.limited() >= limit) {
            throw new SessionException(
                    Reason.LIMIT,
                    "this node has " + registry.limited()
                            + " subscriptions, as many as are allowed (app.max-subscriptions); end one or use another"
                            + " node");
        }
        registry.subscriptionMemory().admit(options.filters());
        return newSession(caller, id, options);
    }

    /** Creates a session that does not count against that maximum. */
    public Session createHeld(Caller caller, String id, SubscribeOptions options) {
        Session session = newSession(caller, id, options);
        registry.noteHeld(session);
        return session;
    }

    private Session newSession(Caller caller, String id, SubscribeOptions options) {
        Session session = new Session(caller, id, options, settings.get().delivery(), meters, outlet);
        registry.assignHandle(session);
        return session;
    }

    /** Attaches the first sink of a new session. Its first event is written once the router knows it. */
    public void open(Session session, SubscriberSink sink) {
        session.attach(sink, System.nanoTime());
        connect(session, sink);
        route(session)
                .onSuccess(subscribed -> {
                    if (isCurrent(session, sink)) {
                        session.mailbox().addRetained(subscribed.retained());
                        session.start(
                                new Notice.SubscriptionInfo(
                                        session.id(), session.options().filters(), false, 0, false),
                                System.nanoTime());
                        registry.balance();
                    }
                })
                .onFailure(e -> sink.end(EndReason.NOT_READY));
    }

    /** Registers a session and connects it to the events of its sink. */
    void connect(Session session, SubscriberSink sink) {
        registry.put(session);
        sink.open(session.options(), new SubscriberSink.Listener() {
            @Override
            public void onWritable() {
                session.flush(System.nanoTime());
            }

            @Override
            public void onClosed() {
                if (isCurrent(session, sink)) {
                    linger(session, sink.hasLeft());
                }
            }
        });
    }

    /** Adds a session to the router. */
    Future<Interests.Subscribed> route(Session session) {
        SubscribeOptions options = session.options();
        return bus.request(
                        Interests.SUBSCRIBE,
                        new Interests.Subscribe(
                                session.handle(),
                                options.filters(),
                                options.group(),
                                options.retained(),
                                options.acknowledgement().map(AcknowledgementRules::terms),
                                options.backpressure(),
                                registry.isHeld(session),
                                session.id(),
                                session.mailbox().journal().isOn()
                                        ? session.mailbox().journal().key()
                                        : ""))
                .andThen(added -> {
                    if (added.succeeded()) {
                        session.mailbox().begin(added.result().start());
                    }
                });
    }

    /** Whether the session still exists and has this sink. Both may have changed while the router was asked. */
    boolean isCurrent(Session session, SubscriberSink sink) {
        return session.sink() == sink && registry.has(session);
    }

    /** Detaches a session from its sink, if it has one. The session ends unless the application resumes it in time. */
    public void pause(Session session, long untilNs) {
        detached(session, session.pause(untilNs));
    }

    private void linger(Session session, boolean left) {
        long lingerNs = settings.get().history().lingerMs() * 1_000_000L;
        if (lingerNs == 0) {
            registry.remove(session, left ? Meters.Dropped.UNSUBSCRIBED : Meters.Dropped.DISCONNECTED);
            return;
        }
        boolean isShort = left && !session.mailbox().keepsMessages();
        long untilNs = System.nanoTime() + (isShort ? Math.min(lingerNs, LEFT_LINGER_NS) : lingerNs);
        detached(session, session.linger(left, untilNs));
    }

    private void detached(Session session, List<Redelivery> unassigned) {
        if (session.options().isShared()) {
            // Other members receive the later messages.
            registry.unroute(session);
        }
        registry.reassign(unassigned);
        registry.onStateChanged(session);
    }
}
