package io.nexusd.launch;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.bus.AlignedTimer;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ListenerBound;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.bus.LogControl;
import io.nexusd.bus.Retirement;
import io.nexusd.config.ConfigVerticle;
import io.nexusd.config.EffectiveConfig;
import io.nexusd.core.memory.Heap;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.routing.RouterVerticle;
import io.nexusd.frontend.admin.AdminVerticle;
import io.nexusd.launch.sidecar.SidecarVerticle;
import io.nexusd.mesh.dialer.DialerVerticle;
import io.nexusd.mesh.discovery.DiscoveryVerticle;
import io.nexusd.mesh.gossip.GossipVerticle;
import io.nexusd.mesh.link.MeshApiVerticle;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.Level;
import io.nexusd.model.Version;
import io.nexusd.proto.admin.LogLevelResponse;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.SidecarAccess;
import io.nexusd.security.SidecarCertificates;
import io.nexusd.storage.StorageVerticle;
import io.nexusd.systemd.ServiceManager;
import io.nexusd.systemd.SystemdVerticle;
import io.nexusd.telemetry.Meters;
import io.nexusd.tracing.TracingVerticle;
import io.nexusd.transport.FileAccess;
import io.nexusd.transport.listen.ConnectionLimits;
import io.nexusd.transport.listen.GuardedTransport;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.transport.Transport;
import io.vertx.micrometer.MicrometerMetricsFactory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One daemon: its Vertx instance, its bus and its verticles, in the order of their start. A process can contain several nodes, which
 * share nothing.
 */
public final class Node implements ProcessSignals.Running {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** With less memory for requests, the node would refuse even the calls by which it is inspected. */
    private static final long MIN_REQUEST_BYTES = 1 << 20;

    private final Vertx vertx;
    private final Bus bus;
    private final Drains drains;
    private final PrometheusMeterRegistry registry;
    private final Meters meters;
    private final GuardedTransport connections;
    private final ListenerTls tls;
    /** Replaced on an event loop, read by the thread that stops the node. */
    private volatile Settings settings;

    private final NodeId id;
    /** Written on an event loop before the start completes, read by any thread. */
    private final Map<ListenerRole, ListenerBound> listeners = new ConcurrentHashMap<>();

    private volatile Consumer<Settings> onSettings = changed -> {};
    /** The log level that was set by a command and overrides the configured one. */
    private volatile Optional<Level> levelOverride = Optional.empty();

    private volatile Consumer<Level> onLevel = level -> {};

    private Node(
            NodeId id,
            Vertx vertx,
            Settings settings,
            PrometheusMeterRegistry registry,
            Meters meters,
            MemoryBudget memory,
            GuardedTransport connections,
            ListenerTls tls) {
        this.vertx = vertx;
        this.registry = registry;
        this.meters = meters;
        this.connections = connections;
        this.tls = tls;
        this.settings = settings;
        bus = new Bus(vertx, memory);
        drains = new Drains(vertx, bus, this::settings);
        this.id = id;
    }

    /**
     * Starts a daemon.
     *
     * @return the node once its listeners accept connections; fails with a message for the user if a listener cannot be opened, after
     *     everything has been stopped
     */
    public static Future<Node> start(EffectiveConfig config) {
        return start(config, Transport.NIO);
    }

    /** Starts a daemon that uses the given transport. */
    public static Future<Node> start(EffectiveConfig config, Transport transport) {
        return start(config, transport, Optional.empty());
    }

    /** Starts a daemon that notifies the service manager, if there is one. */
    static Future<Node> start(EffectiveConfig config, Transport transport, Optional<ServiceManager> manager) {
        ListenerTls tls = new ListenerTls(config.security().tls());
        Settings settings = config.settings();
        CoarseClock clock = new CoarseClock();
        PrometheusMeterRegistry registry = ProcessMeters.registry(clock);
        Meters meters = new Meters(registry);
        MemoryBudget memory = new MemoryBudget(memoryLimit(settings));
        GuardedTransport connections = new GuardedTransport(transport, limits(settings), memory, meters);
        Vertx vertx = Vertx.builder()
                .with(new VertxOptions()
                        .setEventLoopPoolSize(Math.max(2, Runtime.getRuntime().availableProcessors()))
                        .setWorkerPoolSize(2)
                        .setInternalBlockingPoolSize(2)
                        .setFileSystemOptions(FileAccess.withoutCache())
                        .setMetricsOptions(ProcessMeters.ofVertx()))
                .withMetrics(new ConnectionMeters.Factory(new MicrometerMetricsFactory(registry)))
                .withTransport(connections)
                .build();
        vertx.runOnContext(v -> new AlignedTimer(vertx, clock::tick).every(CoarseClock.TICK_MS));
        NodeId id = SidecarCertificates.ownPrincipal(config.security().tls())
                .map(SidecarCertificates::newId)
                .orElseGet(NodeId::random);
        Node node = new Node(id, vertx, settings, registry, meters, memory, connections, tls);
        return tls.applyFirst(connections)
                .compose(v -> node.deploy(config, manager))
                .map(node)
                .recover(e -> vertx.close().transform(closed -> Future.failedFuture(e)));
    }

    public NodeId id() {
        return id;
    }

    public Settings settings() {
        return settings;
    }

    /** Returns what is charged to the memory budget. */
    long heldBytes() {
        return bus.memory().held();
    }

    /** Returns how many links were renewed since the start. */
    int renewedLinks() {
        return (int) meters.reconnects();
    }

    /** Sets the handler of the settings. It is called at once, and again after each change. */
    public void onSettings(Consumer<Settings> handler) {
        onSettings = handler;
        handler.accept(settings);
    }

    /** Sets the handler that changes the log level. */
    public void onLevel(Consumer<Level> handler) {
        onLevel = handler;
    }

    @Override
    public int drainTimeoutMs() {
        return settings.delivery().drainTimeoutMs();
    }

    /** Reloads the configuration files; the result is logged. */
    @Override
    public void reload() {
        bus.request(Configuration.RELOAD).onFailure(e -> LOG.warn("config reload failed error={}", e.getMessage()));
    }

    /** Returns the bound addresses of the listeners. */
    public Map<ListenerRole, ListenerBound> listeners() {
        return listeners.isEmpty() ? Map.of() : new EnumMap<>(listeners);
    }

    /**
     * Drains and stops the node within delivery.drain-timeout-ms: it rejects new calls, delivers queued messages, ends the streams, hands
     * over what it keeps for the mesh, announces its departure and closes the connections.
     */
    @Override
    public Future<Void> stop() {
        LOG.info("draining timeout_ms={}", settings.delivery().drainTimeoutMs());
        // Without a context, since the event loops have ended when this promise completes.
        Promise<Void> stopped = Promise.promise();
        drains.beforeStop()
                .onComplete(v -> vertx.close().onComplete(closed -> {
                    LOG.info("stopped");
                    stopped.complete();
                }));
        return stopped.future();
    }

    private Future<LogLevelResponse> onLogLevel(LogControl.ChangeLevel wanted) {
        Level configured = settings.log().level();
        wanted.level().ifPresent(level -> {
            LOG.info("log level changed old={} new={}", levelOverride.orElse(configured), level);
            levelOverride = Optional.of(level);
            onLevel.accept(level);
        });
        return Future.succeededFuture(LogLevelResponse.newBuilder()
                .setLevel(levelOverride.orElse(configured).name())
                .setConfigured(configured.name())
                .build());
    }

    private static long memoryLimit(Settings settings) {
        return Heap.limit(settings.memory().limitBytes());
    }

    private static ConnectionLimits limits(Settings all) {
        Settings.Connections settings = all.connections();
        Settings.App app = all.app();
        return new ConnectionLimits(
                TimeUnit.MILLISECONDS.toNanos(settings.keepaliveIntervalMs()),
                TimeUnit.MILLISECONDS.toNanos(settings.keepaliveTimeoutMs()),
                TimeUnit.MILLISECONDS.toNanos(settings.requestTimeoutMs()),
                TimeUnit.MILLISECONDS.toNanos(settings.idleTimeoutMs()),
                settings.maxPerPort(),
                settings.maxControlFramesPerSecond(),
                settings.maxRequestBytes() > 0 ? Math.max(MIN_REQUEST_BYTES, settings.maxRequestBytes()) : 0,
                new ConnectionLimits.Port(
                        TimeUnit.MILLISECONDS.toNanos(all.mesh().handshakeTimeoutMs()),
                        settings.maxPerPort(),
                        settings.maxPerPort()),
                new ConnectionLimits.Port(
                        TimeUnit.MILLISECONDS.toNanos(app.handshakeTimeoutMs()),
                        app.maxConnections(),
                        app.maxConnectionsPerAddress()),
                new ConnectionLimits.Port(
                        TimeUnit.MILLISECONDS.toNanos(all.mqtt().handshakeTimeoutMs()),
                        all.mqtt().maxConnections(),
                        all.mqtt().maxConnectionsPerAddress()));
    }

    private Future<Void> deploy(EffectiveConfig config, Optional<ServiceManager> manager) {
        ProcessMeters.bind(registry, bus);
        MemoryMeters.bind(registry, bus.memory());
        SecuritySettings security = settings.node().role() == Settings.Role.SIDECAR
                ? SidecarAccess.awaiting(config.security())
                : config.security();
        Promise<Void> meshBound = Promise.promise();
        long startedAtMs = System.currentTimeMillis();
        bus.on(Lifecycle.LISTENER_BOUND, bound -> {
            listeners.put(bound.listener(), bound);
            if (bound.listener() == ListenerRole.MESH) {
                meshBound.tryComplete();
            }
        });
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> {
            boolean sameLevel =
                    changed.before().log().level() == changed.after().log().level();
            settings = changed.after();
            List<String> reach = Reach.describe(settings);
            if (!reach.equals(Reach.describe(changed.before()))) {
                reach.forEach(LOG::info);
            }
            bus.memory().setLimit(memoryLimit(settings));
            connections.limits(limits(settings));
            tls.onChanged(changed.security().tls(), connections, vertx, bus);
            onSettings.accept(changed.after());
            levelOverride = sameLevel ? levelOverride : Optional.empty();
            levelOverride.ifPresent(onLevel);
        });
        // Clients that keep reconnecting get a refusal for their last call, and not a connection that closes under it.
        bus.on(Lifecycle.LEAVING, () -> connections.stopAccepting(ListenerRole.APP));
        bus.answer(LogControl.LEVEL, this::onLogLevel);
        bus.answer(Retirement.RETIRE, drains::retire);
        RouterVerticle router = new RouterVerticle(bus, settings, security.access(), id, startedAtMs, meters);
        SidecarVerticle sidecar = new SidecarVerticle(bus, settings, security, id, meters);
        DialerVerticle dialer = new DialerVerticle(bus, settings, security, id, meters);
        MeshApiVerticle links = new MeshApiVerticle(bus, settings, security.access(), id, meters);
        GossipVerticle gossip =
                new GossipVerticle(bus, settings, security.tls(), id, Version.current(), startedAtMs, meters);
        ConfigVerticle reloads = new ConfigVerticle(bus, meters, config);
        // Receivers of events are deployed before their senders, the mesh listener after the components that serve
        // peers, and the source of configuration changes last.
        List<Deployable> inOrder = new ArrayList<>();
        manager.ifPresent(found -> inOrder.add(new SystemdVerticle(bus, found)));
        inOrder.add(new AdminVerticle(bus, settings, security, config.isAdminPortDefault(), meters, registry));
        StorageVerticle storage = new StorageVerticle(bus, settings, meters);
        if (settings.data().hasDirectory()) {
            inOrder.add(storage);
        }
        if (SeparationVerticle.isNeeded(config)) {
            inOrder.add(new SeparationVerticle(bus, settings));
        }
        inOrder.addAll(List.of(
                router,
                dialer,
                gossip,
                sidecar,
                new DiscoveryVerticle(bus, settings, security, id, meters),
                links,
                new TracingVerticle(bus, settings, id, Version.current()),
                reloads));
        // On a shared event loop, a message is usually read, routed and written without a change of thread.
        // Links get loops of their own only where there are processors for them. Periodic work would delay messages.
        SharedLoop messageLoop = new SharedLoop();

        Map<Deployable, SharedLoop> loops = new HashMap<>(
                Map.of(storage, messageLoop, router, messageLoop, sidecar, messageLoop, reloads, messageLoop.other()));
        if (Runtime.getRuntime().availableProcessors() <= 2) {
            loops.putAll(Map.of(dialer, messageLoop, links, messageLoop, gossip, messageLoop.other()));
        }
        Future<?> done = Future.succeededFuture();
        for (Deployable verticle : inOrder) {
            Deployable watched = WatchedVerticle.of(bus, verticle);
            Deployable placed =
                    loops.containsKey(verticle) ? loops.get(verticle).with(watched) : watched;
            done = done.compose(v -> vertx.deployVerticle(placed));
        }
        // The mesh listener is bound last, so the addresses of the others are known.
        return done.compose(v -> meshBound.future()).onSuccess(v -> bus.publish(Lifecycle.STARTED));
    }
}
