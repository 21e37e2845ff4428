package io.nexusd.frontend.grpc;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.codec.EventSize;
import io.nexusd.codec.ProtoFieldReader;
import io.nexusd.core.flow.DrainWait;
import io.nexusd.core.publish.Publisher;
import io.nexusd.frontend.admin.AdminCalls;
import io.nexusd.frontend.http.HttpFrontend;
import io.nexusd.frontend.http.HttpRules;
import io.nexusd.frontend.http.Subscriptions;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.Admin;
import io.nexusd.proto.sidecar.Sidecar;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.grpc.CallDispatcher;
import io.nexusd.transport.grpc.CallObserver;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.nexusd.transport.grpc.ServerCall;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.listen.KeyWait;
import io.nexusd.transport.listen.ServerLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.health.v1.HealthProto;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The application port on one event loop. Serves the connections of that loop, and owns their publishing calls. In: requests; settings,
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
    private final Set<PublishCall> publishCalls = new HashSet<>();
    private final PublishIntake intake;
    private final ProtoFieldReader batch = new ProtoFieldReader();
    private final SinglePublishes singlePublishes;
    private final List<GrpcMethod> methods;
    private final CallDispatcher calls;
    private final HttpFrontend http;
    private final KeyWait requests;
    private Settings settings;
    private Access access;
    private ReadinessChanged readiness;
    /** Null until the first request for a description. */
    private ReflectionService reflection;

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
        intake = new PublishIntake(
                shared.bus(),
                new PublishCoalescer(shared.vertx(), shared.bus()),
                new Publisher(
                        shared.self(),
                        new MessageIds(shared.newestId(), seed),
                        () -> this.settings,
                        () -> this.access,
                        shared.audit(),
                        shared.bus().spans()),
                () -> this.settings);
        singlePublishes = new SinglePublishes(intake);
        methods = new ArrayList<>(shared.verticleMethods());
        methods.addAll(publishMethods());
        methods.addAll(shared.admin().unary(() -> this.readiness));
        methods.addAll(ReflectionService.methods(this::reflection));
        calls = new CallDispatcher(
                methods, () -> this.access, shared.audit(), () -> this.settings, verticleLoop, CallObserver.NONE);
        http = new HttpFrontend(
                calls,
                new HttpCalls(shared.bus(), singlePublishes, () -> this.access, shared.audit()),
                shared.subscriptions(),
                this::httpRules);
        calls.onOtherRequest(http::handle);
        requests = new KeyWait(() -> this.access, () -> refreshKeys(verticleLoop), calls::dispatch);
    }

    /** The verticle asks, because it passes new keys to this worker before it gets the reply. */
    private Future<Void> refreshKeys(Executor verticleLoop) {
        Promise<Void> refreshed = Promise.promise();
        verticleLoop.execute(
                () -> shared.bus().request(Configuration.REFRESH_KEYS).onComplete(refreshed));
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

    private List<GrpcMethod> publishMethods() {
        GrpcService sidecar =
                new GrpcService(ServiceNames.SIDECAR, Loop.CONNECTION, ConnectionWorker::maxRequestBytes, true);
        return List.of(
                sidecar.call(
                        "Publish",
                        Shape.UNARY,
                        Requirement.PUBLISH,
                        (caller, call) -> publish(caller, PublishCall.Shape.UNARY, call)),
                sidecar.call(
                        "PublishStream",
                        Shape.BIDI_STREAM,
                        Requirement.PUBLISH,
                        (caller, call) -> publish(caller, PublishCall.Shape.STREAM, call)),
                sidecar.call(
                        "PublishBatchStream",
                        Shape.BIDI_STREAM,
                        Requirement.PUBLISH,
                        (caller, call) -> publish(caller, PublishCall.Shape.BATCHES, call)));
    }

    /** The size limit of a request of the SidecarService. */
    static int maxRequestBytes(Settings settings) {
        return (int) Math.min(Integer.MAX_VALUE, (long) settings.app().maxPayloadBytes() + EventSize.ENVELOPE_BYTES);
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
        });
    }

    /** Ends the streams whose credentials have expired. */
    void judgeExpiry() {
        loop.execute(calls::judgeExpiry);
    }

    void setReadiness(ReadinessChanged changed) {
        loop.execute(() -> readiness = changed);
    }

    /** Refuses new calls, and stops reading the open publishing calls. */
    void drain() {
        loop.execute(() -> {
            calls.drain();
            http.drain();
            publishCalls.forEach(PublishCall::halt);
        });
    }

    /** Ends the open publishing calls as soon as their requests are answered. */
    void releasePublishers() {
        loop.execute(() ->
                List.copyOf(publishCalls).forEach(call -> call.drain(GrpcStatus.UNAVAILABLE, StatusTexts.DRAINING)));
    }

    /** Completes when every accepted publish is routed or the time has passed, with the number of calls that have unrouted ones. */
    Future<Long> settled(int withinMs) {
        Promise<Long> settled = Promise.promise();
        loop.execute(() ->
                DrainWait.until(shared.vertx(), this::unsettledCalls, withinMs).onComplete(settled));
        return settled.future();
    }

    private long unsettledCalls() {
        return singlePublishes.unsettled()
                + publishCalls.stream().filter(call -> !call.isSettled()).count();
    }

    private void publish(Caller caller, PublishCall.Shape shape, ServerCall call) {
        PublishCall publishCall = new PublishCall(caller, shape, call, intake, batch);
        publishCalls.add(publishCall);
        call.onClosed(reason -> publishCalls.remove(publishCall));
    }

    private ReflectionService reflection() {
        if (reflection == null) {
            reflection = new ReflectionService(List.of(
                    Sidecar.getDescriptor().findServiceByName("SidecarService"),
                    Admin.getDescriptor().findServiceByName("AdminService"),
                    HealthProto.getDescriptor().findServiceByName("Health")));
        }
        return reflection;
    }
}
