package io.nexusd.bus;

import static io.nexusd.bus.Component.CONFIG;
import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.FRONTEND_GRPC;
import static io.nexusd.bus.Component.LAUNCH;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_DISCOVERY;
import static io.nexusd.bus.Component.MESH_GOSSIP;
import static io.nexusd.bus.Component.MESH_LINK;
import static io.nexusd.bus.Component.STORAGE;
import static io.nexusd.bus.Component.SYSTEMD;
import static io.nexusd.bus.Component.TRACING;

import io.nexusd.model.DrainPhase;
import io.nexusd.model.Settings;
import io.nexusd.security.SecuritySettings;
import java.util.List;

/** The life cycle of the process: listeners, configuration changes, readiness, liveness of event loops, and the drain. */
public final class Lifecycle {
    /**
     * A listener accepts connections. Sent at the start and whenever the listener moves to another address; never for a listener that
     * is turned off. Gossip advertises the ports, admin derives the readiness from it, routing starts a timer, launch waits for the
     * mesh listener. The bridge sends it too, without a receiver.
     */
    @Flow(
            from = {FRONTEND_ADMIN, FRONTEND_GRPC, MESH_LINK},
            to = {CORE_ROUTING, FRONTEND_ADMIN, MESH_GOSSIP, LAUNCH, SYSTEMD})
    public static final Address<ListenerBound> LISTENER_BOUND = new Address<>("lifecycle.listener-bound");

    /**
     * Every configured endpoint was dialed once or the dial timeout has passed. Without configured endpoints, multicast discovery has listened
     * for one beacon interval, or is off. Sent exactly once, unless the process stops first.
     */
    @Flow(from = MESH_DIALER, to = CORE_ROUTING)
    public static final Address<Void> FIRST_ROUND_DONE = new Address<>("lifecycle.first-round-done");

    /** The node has joined its mesh, has none, or has tried for long enough. Publishes no longer wait. Sent exactly once. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_ADMIN)
    public static final Address<Void> JOIN_ENDED = new Address<>("lifecycle.join-ended");

    /** All components are deployed. Sent exactly once, unless the start fails. */
    @Flow(
            from = LAUNCH,
            to = {CORE_ROUTING, FRONTEND_ADMIN, MESH_DIALER})
    public static final Address<Void> STARTED = new Address<>("lifecycle.started");

    /** Whether the readiness waits for the stored jobs to be counted. A node with a disk sends true before STARTED, and false after it. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_ADMIN)
    public static final Address<Boolean> READS_JOBS = new Address<>("lifecycle.reads-jobs");

    /** The node has become ready, or is no longer ready. Sent at each change. */
    @Flow(
            from = FRONTEND_ADMIN,
            to = {FRONTEND_GRPC, SYSTEMD})
    public static final Address<ReadinessChanged> READINESS_CHANGED = new Address<>("lifecycle.readiness-changed");

    /** A new configuration, already validated, is in force. May never be sent. */
    @Flow(
            from = CONFIG,
            to = {
                CORE_ROUTING,
                MESH_DIALER,
                MESH_DISCOVERY,
                FRONTEND_ADMIN,
                FRONTEND_GRPC,
                MESH_GOSSIP,
                LAUNCH,
                MESH_LINK,
                STORAGE,
                TRACING
            })
    public static final Address<ConfigChanged> CONFIG_CHANGED = new Address<>("lifecycle.config-changed");

    /** The node is stopping: frontend.grpc refuses new calls and reads no further publishes, the node is no longer ready, and it dials more often. Sent at most once. */
    @Flow(
            from = LAUNCH,
            to = {CORE_ROUTING, MESH_DIALER, MESH_LINK, FRONTEND_ADMIN, FRONTEND_GRPC, SYSTEMD})
    public static final Address<Draining> DRAINING = new Address<>("lifecycle.draining");

    /** Announces the end of the origin log, and waits until the members know it. A publisher that moves afterwards keeps its order. */
    @Flow(from = LAUNCH, to = CORE_ROUTING)
    public static final Query<Flush, Flushed> SEAL = Query.patient("lifecycle.seal");

    /** Follows SEAL. The publishing calls end, so that their clients move. */
    @Flow(from = LAUNCH, to = FRONTEND_GRPC)
    public static final Address<Void> SEALED = new Address<>("lifecycle.sealed");

    /** Waits until other nodes have what this one keeps for the mesh, or the time has passed. The last phase reports what is left. */
    @Flow(from = LAUNCH, to = CORE_ROUTING)
    public static final Query<HandOver, Flushed> HAND_OVER = Query.patient("lifecycle.hand-over");

    /** Follows HAND_OVER: gossip announces that the node leaves, dialer stops dialing, and the application port closes. Sent at most once. */
    @Flow(
            from = LAUNCH,
            to = {MESH_DIALER, MESH_GOSSIP, CORE_ROUTING, FRONTEND_ADMIN, LAUNCH})
    public static final Address<Void> LEAVING = new Address<>("lifecycle.leaving");

    /** Waits until every accepted publish is routed or the time has passed. */
    @Flow(from = LAUNCH, to = FRONTEND_GRPC)
    public static final Query<Flush, Flushed> FLUSH_PUBLISHES = Query.patient("lifecycle.flush-publishes");

    /** Waits until the workers have done the jobs that neither a member nor a disk can keep, or the time has passed. */
    @Flow(from = LAUNCH, to = CORE_ROUTING)
    public static final Query<Flush, Flushed> FLUSH_JOBS = Query.patient("lifecycle.flush-jobs");

    /** Waits until every routed message is in the outbound queues or the time has passed. */
    @Flow(from = LAUNCH, to = CORE_ROUTING)
    public static final Query<Flush, Flushed> FLUSH_ROUTES = Query.patient("lifecycle.flush-routes");

    /** Waits until the peers have acknowledged all queued messages or the time has passed. */
    @Flow(from = LAUNCH, to = MESH_DIALER)
    public static final Query<Flush, Flushed> FLUSH_LINKS = Query.patient("lifecycle.flush-links");

    /**
     * Waits until all queued messages are written to the streams of subscribers or the time has passed, then ends every stream with
     * UNAVAILABLE.
     */
    @Flow(from = LAUNCH, to = FRONTEND_GRPC)
    public static final Query<Flush, Flushed> FLUSH_STREAMS = Query.patient("lifecycle.flush-streams");

    /**
     * Asks each event loop for a PONG. Sent every two seconds. Launch receives it on the event loop of each verticle, in the name of
     * that verticle; frontend.grpc on the further loops of its connections.
     */
    @Flow(
            from = FRONTEND_ADMIN,
            to = {FRONTEND_GRPC, LAUNCH})
    public static final Address<Void> PING = new Address<>("lifecycle.ping");

    /**
     * An event loop is running. Sent at the start of the loop and as the answer to each PING. A loop that is blocked or
     * overloaded sends it late, which is how it is detected.
     */
    @Flow(
            from = {FRONTEND_GRPC, LAUNCH},
            to = FRONTEND_ADMIN)
    public static final Address<Pong> PONG = new Address<>("lifecycle.pong");

    /**
     * Requests the event loops that are not running, as the liveness probe reports them. Sent before each sign of life to the watchdog of
     * systemd. There is no reply while the event loop of admin itself is blocked.
     */
    @Flow(from = SYSTEMD, to = FRONTEND_ADMIN)
    public static final Query<Void, Liveness> LIVENESS = new Query<>("lifecycle.liveness");

    private Lifecycle() {}

    /** The listeners of a node. */
    public enum ListenerRole {
        MESH,
        APP,
        ADMIN,
        MQTT
    }

    /** The address of a bound listener; the port is the real one, never 0. */
    public record ListenerBound(ListenerRole listener, String host, int port) {}

    /** Whether this node should get traffic, and the reasons if not. */
    public record ReadinessChanged(boolean ready, List<String> reasons) {
        public ReadinessChanged {
            reasons = List.copyOf(reasons);
        }
    }

    /** The configuration before and after the change, and the content of the files that it names. */
    public record ConfigChanged(Settings before, Settings after, SecuritySettings security) {}

    /** The name of an event loop that is running: its component, or its number within the component. */
    public record Pong(String eventLoop) {}

    /** The event loops that are not running; empty while the node is alive. */
    public record Liveness(List<String> stuck) {
        public Liveness {
            stuck = List.copyOf(stuck);
        }
    }

    /** The time limit of the whole drain, and whether the process ends with it. A node that retires drains first, and stops later. */
    public record Draining(int timeoutMs, boolean stops) {
        /** The drain of a node that stops. */
        public Draining(int timeoutMs) {
            this(timeoutMs, true);
        }
    }

    /** The time limit of a step of the drain. */
    public record Flush(int withinMs) {
        public static final Flush UNLIMITED = new Flush(Integer.MAX_VALUE);
    }

    /** One of the phases of the handover. */
    public record HandOver(DrainPhase phase, Flush limit) {}

    /** The number of messages that were left at the end of the step. */
    public record Flushed(long messagesLeft) {}
}
