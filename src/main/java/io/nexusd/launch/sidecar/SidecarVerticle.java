package io.nexusd.launch.sidecar;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.Flush;
import io.nexusd.bus.Lifecycle.Flushed;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.core.flow.DrainWait;
import io.nexusd.core.publish.Publisher;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.frontend.admin.AdminCalls;
import io.nexusd.frontend.grpc.SessionCalls;
import io.nexusd.frontend.http.Subscriptions;
import io.nexusd.frontend.mqtt.MqttFrontend;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.SecuritySettings;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.listen.RebindableListener;
import io.nexusd.transport.listen.UnixListener;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.grpc.common.GrpcStatus;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Hosts the frontends of applications, as the component {@code frontend.grpc}. Owns the sessions, which run on its event loop, and the workers that serve the connections on as many
 * event loops as there are processors, of which its own is the first. In: calls, deliveries of the router, readiness, the drain. Out:
 * publishes and subscriptions to the router.
 */
public final class SidecarVerticle extends VerticleBase {

    private final Bus bus;
    private final NodeId self;
    private final Meters meters;
    private final Audit audit;
    private Settings settings;
    private Access access;
    private final SessionCalls grpc = new SessionCalls();
    private final List<ConnectionWorker> workers = new ArrayList<>();
    private Sessions sessions;
    private RebindableListener listener;
    private UnixListener socket;
    private MqttFrontend mqtt;
    private AdminCalls admin;
    private ReadinessChanged readiness = new ReadinessChanged(false, List.of("the node is starting"));
    private boolean draining;

    public SidecarVerticle(Bus bus, Settings settings, SecuritySettings security, NodeId self, Meters meters) {
        this.bus = bus;
        this.settings = settings;
        this.access = security.access();
        this.audit = new Audit(meters.security());
        this.self = self;
        this.meters = meters;
    }

    @Override
    public Future<?> start() {
        SecureRandom random = new SecureRandom();
        AtomicLong newestId = new AtomicLong();
        SessionRules rules = new SessionRules(() -> settings, () -> access, audit);
        sessions = new Sessions(vertx, bus, self, meters, rules, random, grpc.flushListener());
        sessions.start();
        MessageIds ids = new MessageIds(newestId, random.nextLong());
        mqtt = new MqttFrontend(
                vertx,
                bus,
                sessions,
                new Publisher(self, ids, rules.settings(), rules.access(), audit, bus.spans()),
                rules,
                meters);
        admin = new AdminCalls(vertx, bus, meters, () -> access, audit);
        List<GrpcMethod> methods = new ArrayList<>(grpc.start(vertx, bus, sessions, rules, this::holdsOnAnyLoop));
        methods.add(admin.watch());
        bus.on(Lifecycle.READINESS_CHANGED, this::onReadiness);
        bus.on(Lifecycle.DRAINING, draining -> onDraining());
        bus.on(Lifecycle.SEALED, () -> {
            workers.forEach(ConnectionWorker::releasePublishers);
            mqtt.handOver();
        });
        bus.answer(Lifecycle.FLUSH_PUBLISHES, this::onFlushPublishes);
        bus.answer(Lifecycle.FLUSH_STREAMS, this::onFlushStreams);
        bus.on(
                Lifecycle.CONFIG_CHANGED,
                changed -> apply(changed.after(), changed.security().access()));

        ConnectionWorker.Shared shared = new ConnectionWorker.Shared(
                vertx, bus, self, admin, audit, newestId, methods, new Subscriptions(sessions, EventLoops.on(context)));
        int processors = Runtime.getRuntime().availableProcessors();
        for (Context loop : EventLoops.beginningWith(context, processors)) {
            Executor ownLoop = loop == context ? Runnable::run : EventLoops.on(context);
            workers.add(new ConnectionWorker(shared, loop, ownLoop, settings, access, readiness, random.nextLong()));
        }
        for (int i = 1; i < workers.size(); i++) {
            workers.get(i).answerPings("connections-" + i);
        }
        listener = new RebindableListener(
                vertx,
                bus,
                ListenerRole.APP,
                workers.stream().map(ConnectionWorker::serverLoop).toList());
        socket = new UnixListener(vertx, bus, workers.get(0).serverLoop());
        mqtt.listen();
        return sessions.store()
                .load(vertx, settings)
                .compose(
                        v -> listener.open(settings.app().bind(), settings.app().port()))
                .compose(v ->
                        socket.listen(settings.app().socket(), settings.app().socketMode()))
                .compose(v -> mqtt.start());
    }

    @Override
    public Future<?> stop() {
        return Future.join(listener.close(), socket.close(), mqtt.stop());
    }

    /** Applies changed limits and rights, to existing subscriptions too, and a changed address. */
    private void apply(Settings changed, Access changedAccess) {
        settings = changed;
        if (access != changedAccess) {
            access = changedAccess;
            sessions.applyAccess();
            admin.applyAccess();
        }
        workers.forEach(worker -> worker.apply(changed, changedAccess));
        sessions.applyLimits();
        listener.move(changed.app().bind(), changed.app().port());
        socket.listen(changed.app().socket(), changed.app().socketMode());
        mqtt.apply();
    }

    private Future<Boolean> holdsOnAnyLoop(Predicate<Admission> test) {
        List<Future<Boolean>> results =
                workers.stream().map(worker -> worker.test(test)).toList();
        Promise<Boolean> any = Promise.promise();
        Future.all(results)
                .onSuccess(all ->
                        context.runOnContext(v -> any.complete(results.stream().anyMatch(Future::result))));
        return any.future();
    }

    private void onReadiness(ReadinessChanged changed) {
        readiness = changed;
        workers.forEach(worker -> worker.setReadiness(changed));
        grpc.setServing(changed.ready() && !draining);
    }

    private void onDraining() {
        draining = true;
        grpc.setServing(false);
        workers.forEach(ConnectionWorker::drain);
        mqtt.drain();
    }

    private Future<Flushed> onFlushPublishes(Flush flush) {
        List<Future<Long>> left = new ArrayList<>(List.of(mqtt.settled(flush.withinMs())));
        workers.forEach(worker -> left.add(worker.settled(flush.withinMs())));
        return Future.join(left)
                .map(all -> new Flushed(left.stream().mapToLong(Future::result).sum()));
    }

    private Future<Flushed> onFlushStreams(Flush flush) {
        long deadlineNs = System.nanoTime() + flush.withinMs() * 1_000_000L;
        sessions.beginDrain();
        return DrainWait.until(vertx, this::stillQueued, flush.withinMs()).compose(left -> {
            sessions.endAll(EndReason.DRAINING);
            grpc.endStreams();
            admin.endAll(GrpcStatus.UNAVAILABLE, StatusTexts.DRAINING);
            // Closing the connections now would discard bytes that wait for the HTTP/2 windows of the clients.
            long withinMs = Math.max(1, (deadlineNs - System.nanoTime()) / 1_000_000);
            return sessions.ended()
                    .timeout(withinMs, TimeUnit.MILLISECONDS)
                    .otherwiseEmpty()
                    .map(closed -> new Flushed(left));
        });
    }

    private long stillQueued() {
        sessions.tick();
        // Subscribers without queued messages can reconnect elsewhere at once.
        sessions.endIdle(EndReason.DRAINING);
        return sessions.queued();
    }
}
