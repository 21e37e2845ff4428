package io.nexusd.launch.sidecar;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.core.flow.DrainWait;
import io.nexusd.core.publish.PublishCoalescer;
import io.nexusd.core.publish.Publisher;
import io.nexusd.core.publish.SinglePublishes;
import io.nexusd.frontend.StateCalls;
import io.nexusd.frontend.TrackedJobCalls;
import io.nexusd.frontend.admin.AdminCalls;
import io.nexusd.frontend.grpc.ConnectionCalls;
import io.nexusd.frontend.grpc.JobCalls;
import io.nexusd.frontend.grpc.RetainedCalls;
import io.nexusd.frontend.http.ApplicationCalls;
import io.nexusd.frontend.http.HttpFrontend;
import io.nexusd.frontend.http.HttpRules;
import io.nexusd.frontend.http.Subscriptions;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.grpc.CallDispatcher;
import io.nexusd.transport.grpc.CallObserver;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.WrongPort;
import io.nexusd.transport.listen.KeyWait;
import io.nexusd.transport.listen.ServerLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * The application port on one event loop. Connects gRPC and HTTP to the connections of that loop. In: requests; settings,
 * readiness and the drain from the verticle, which may run on another event loop. Out: publishes to the router, all other calls of
 * the SidecarService to the verticle.
 */
final class ConnectionWorker {
    /**
     * The resources that all workers of a node share.
     *
     * @param newestId see {@link MessageIds}
     * @param verticleMethods the methods that are served on the event loop of the verticle
     * @param subscriptions those over HTTP
     */
    record Shared(
            Vertx vertx,
            Bus bus,
            NodeId self,
            AdminCalls admin,
            Audit audit,
            AtomicLong newestId,
            List<GrpcMethod> verticleMethods,
            Subscriptions subscriptions) {}

    private final Shared shared;
    private final Context context;
    private final Executor loop;
    private final ConnectionCalls grpc;
    private final SinglePublishes singlePublishes;
    private final StateCalls state;
    private final TrackedJobCalls jobs;
    private final List<GrpcMethod> methods;
    private final CallDispatcher calls;
    private final HttpFrontend http;
    private final KeyWait requests;
    private Settings settings;
    private Access access;
    private ReadinessChanged readiness;

    /**
     * Creates a worker. Its methods may be called on any event loop.
     *
     * @param context a context on the event loop of the worker
     * @param verticleLoop runs actions on the event loop of the verticle, in order
     * @param seed of the message ids
     */
    ConnectionWorker(
            Shared shared,
            Context context,
            Executor verticleLoop,
            Settings settings,
            Access access,
            ReadinessChanged readiness,
            long seed) {
        this.shared = shared;
        this.context = context;
        this.loop = EventLoops.on(context);
        this.settings = settings;
        this.access = access;
        this.readiness = readiness;
        PublishCoalescer coalescer = new PublishCoalescer(shared.vertx(), shared.bus(), () -> this.settings);
        Publisher publisher = new Publisher(
                shared.self(),
                new MessageIds(shared.newestId(), seed),
                () -> this.settings,
                () -> this.access,
                shared.audit(),
                shared.bus().spans());
        grpc = new ConnectionCalls(shared.bus(), coalescer, publisher);
        singlePublishes = new SinglePublishes(shared.bus(), coalescer, publisher);
        methods = new ArrayList<>(shared.verticleMethods());
        methods.addAll(grpc.methods());
        state = new StateCalls(shared.bus(), publisher, () -> this.access, shared.audit());
        methods.addAll(new RetainedCalls(state).methods());
        jobs = new TrackedJobCalls(shared.bus(), () -> this.access);
        methods.addAll(new JobCalls(jobs).methods());
        methods.addAll(shared.admin().unary(() -> this.readiness));
        calls = new CallDispatcher(
                methods, () -> this.access, shared.audit(), () -> this.settings, verticleLoop, CallObserver.NONE);
        http = new HttpFrontend(
                calls,
                new ApplicationCalls(shared.bus(), singlePublishes, () -> this.access, shared.audit()),
                state,
                jobs,
                shared.subscriptions(),
                this::httpRules);
        calls.offerHeartbeats(shared.self());
        calls.explainWrongPort(path ->
                WrongPort.hint(ListenerRole.APP, path, 0, this.settings.mesh().port()));
        calls.onOtherRequest(http::handle);
        requests = new KeyWait(() -> this.access, issuer -> refreshKeys(issuer, verticleLoop), calls::dispatch);
    }

    /** The verticle asks, because it passes new keys to this worker before it gets the reply. */
    private Future<Void> refreshKeys(String issuer, Executor verticleLoop) {
        Promise<Void> refreshed = Promise.promise();
        verticleLoop.execute(() -> shared.bus()
                .request(Configuration.REFRESH_KEYS, new Configuration.KeysWanted(issuer))
                .onComplete(refreshed));
        return refreshed.future();
    }

    private HttpRules httpRules() {
        Settings.App app = settings.app();
        return new HttpRules(
                app.http().enabled(),
                app.http().corsOrigins(),
                app.http().hostNames(),
                app.maxPayloadBytes(),
                settings.connections().maxMetadataBytes());
    }

    /** All methods of the application port. */
    List<GrpcMethod> methods() {
        return methods;
    }

    /** The event loop with its receiver of requests, for the listener. */
    ServerLoop serverLoop() {
        return new ServerLoop(context, requests);
    }

    /** Adds this event loop to those that the watchdog checks. */
    void answerPings(String name) {
        loop.execute(() -> shared.bus().answerPings(name));
    }

    /** Applies changed settings and rights, to open calls too. */
    void apply(Settings changed, Access changedAccess) {
        loop.execute(() -> {
            settings = changed;
            access = changedAccess;
            calls.judgeStreams();
            state.judge();
            jobs.judge();
        });
    }

    /** Runs a test of the open calls on this event loop. */
    Future<Boolean> test(Predicate<Admission> test) {
        return Future.future(result -> loop.execute(() -> result.complete(test.test(calls.admission()))));
    }

    void setReadiness(ReadinessChanged changed) {
        loop.execute(() -> readiness = changed);
    }

    /** Refuses new calls, and stops reading the open publishing calls. */
    void drain() {
        loop.execute(() -> {
            calls.drain();
            http.drain();
            state.drain();
            jobs.drain();
            grpc.halt();
        });
    }

    /** Ends the open publishing calls as soon as their requests are answered. */
    void releasePublishers() {
        loop.execute(grpc::releasePublishers);
    }

    /** Completes when every accepted publish is routed or the time has passed, with the number of calls that have unrouted ones. */
    Future<Long> settled(int withinMs) {
        Promise<Long> settled = Promise.promise();
        loop.execute(() ->
                DrainWait.until(shared.vertx(), this::unsettledCalls, withinMs).onComplete(settled));
        return settled.future();
    }

    private long unsettledCalls() {
        return singlePublishes.unsettled() + grpc.unsettled();
    }
}
