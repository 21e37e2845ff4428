package io.nexusd.transport.grpc;

import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.GrpcMethod.CallHandler;
import io.nexusd.transport.grpc.GrpcMethod.ControlHandler;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The entry of all gRPC calls on one event loop of a listener. Owns the registry of methods: a call is served if its method is registered
 * and its caller meets the requirement of the method, and refused otherwise.
 */
public final class CallDispatcher {
    private static final int UNSUPPORTED_MEDIA_TYPE = 415;

    private final Map<String, GrpcMethod> methods = new HashMap<>();
    private final Audit audit;
    private final Admission admission;
    private final Supplier<Settings> settings;
    private final Executor verticleLoop;
    private final CallObserver observer;
    /** Serves requests that are no gRPC calls. */
    private Handler<HttpServerRequest> others = this::refuseMediaType;

    /** Made at the first call that needs it, so that it does not delay the start. */
    private ControlServer controlServer;

    /** Null unless this listener offers heartbeats. */
    private String nodeTag;

    private Function<String, Optional<String>> wrongPort = path -> Optional.empty();
    private boolean draining;

    /**
     * Creates a dispatcher.
     *
     * @param verticleLoop runs actions in order on the event loop of the verticle
     */
    public CallDispatcher(
            Collection<GrpcMethod> methods,
            Supplier<Access> access,
            Audit audit,
            Supplier<Settings> settings,
            Executor verticleLoop,
            CallObserver observer) {
        for (GrpcMethod method : methods) {
            if (this.methods.put(method.path(), method) != null) {
                throw new IllegalArgumentException("two entries for " + method.path());
            }
        }
        this.audit = audit;
        this.admission = new Admission(access, audit);
        this.settings = settings;
        this.verticleLoop = verticleLoop;
        this.observer = observer;
    }

    /** Sets the receiver of requests that are no gRPC calls, which are refused otherwise. */
    public void onOtherRequest(Handler<HttpServerRequest> handler) {
        others = handler;
    }

    /** Sets the function that explains a path of another listener; see {@link WrongPort}. */
    public void explainWrongPort(Function<String, Optional<String>> hintOfPath) {
        wrongPort = hintOfPath;
    }

    /** Lets clients ask for a {@link StreamHeartbeat}. Callers without a credential see the tag of the node too, so it is not its id. */
    public void offerHeartbeats(NodeId self) {
        nodeTag = Integer.toHexString(self.value().hashCode());
    }

    private boolean wantsHeartbeats(HttpServerRequest request) {
        return nodeTag != null && request.getHeader(StreamHeartbeat.REQUEST_HEADER) != null;
    }

    /** Decides about the callers of this event loop, also for other protocols. */
    public Admission admission() {
        return admission;
    }

    /** Whether a gRPC method has this path. */
    public boolean serves(String path) {
        return methods.containsKey(path);
    }

    /** Refuses new calls of the services that end with the drain. */
    public void drain() {
        draining = true;
    }

    /** Serves or refuses a request. */
    public void dispatch(HttpServerRequest request) {
        if (!ServerCall.accepts(request)) {
            others.handle(request);
            return;
        }
        RequestHead head = RequestHead.of(request);
        if (head.refused(settings.get().connections().maxMetadataBytes()) || head.refusedAsCall()) {
            // The calls of a client that has waited for room may all have expired when it reconnects.
            admission.identify(request);
            return;
        }
        String path = request.path();
        GrpcMethod method = methods.get(path);
        if (method == null) {
            admission.identify(request);
            head.refuse(
                    GrpcStatus.UNIMPLEMENTED, wrongPort.apply(path).orElse("Method not found: " + withoutSlash(path)));
            observer.onUnknownMethod(path, GrpcStatus.UNIMPLEMENTED);
            return;
        }
        Caller caller = admission.admit(request, method.requirement(), head);
        if (caller == null) {
            return;
        }
        if (draining && method.service().endsWithDrain()) {
            call(head, method).end(StatusTexts.draining());
        } else {
            serve(caller, request, head, method);
        }
    }

    /** Refuses a request that is no gRPC call. */
    public void refuseMediaType(HttpServerRequest request) {
        RequestHead head = RequestHead.of(request);
        if (head.refused(settings.get().connections().maxMetadataBytes())) {
            return;
        }
        Optional<String> hint = wrongPort.apply(request.path());
        if (hint.isPresent()) {
            head.refuseAtWrongPort(UNSUPPORTED_MEDIA_TYPE, hint.get());
        } else {
            request.response().setStatusCode(UNSUPPORTED_MEDIA_TYPE).end();
            head.resetIfAnswered();
        }
    }

    /** Ends the open streams whose callers would be refused now. */
    public void judgeStreams() {
        admission.judge();
    }

    private void serve(Caller caller, HttpServerRequest request, RequestHead head, GrpcMethod method) {
        if (isAdministration(method.requirement())) {
            audit.administered(caller, method.name());
        }
        if (wantsHeartbeats(request)) {
            request.response().putHeader(StreamHeartbeat.NODE_HEADER, nodeTag);
        }
        if (method.handler() instanceof ControlHandler handler) {
            serveControl(caller, request, head, method, handler);
        } else {
            serveMessages(caller, request, head, method, (CallHandler) method.handler());
        }
    }

    private void serveControl(
            Caller caller, HttpServerRequest request, RequestHead head, GrpcMethod method, ControlHandler handler) {
        ControlCall call = head.controlCall(
                method.shape(),
                () -> maxRequestBytes(method),
                method.service().loop() == Loop.CONNECTION ? Runnable::run : verticleLoop,
                (message, open) -> handler.serve(caller, message, open));
        if (remember(caller, request, method, call)) {
            call.onStreamClosed(() -> admission.forget(call));
        }
        call.onEnded(observer.onCall(method));
        if (controlServer == null) {
            controlServer = new ControlServer(Vertx.currentContext().owner(), methods.values());
        }
        controlServer.serve(request, call);
    }

    private void serveMessages(
            Caller caller, HttpServerRequest request, RequestHead head, GrpcMethod method, CallHandler handler) {
        boolean crosses = method.service().loop() != Loop.CONNECTION;
        ServerCall call = crosses
                ? withShape(head.call(() -> maxRequestBytes(method), verticleLoop), method)
                : call(head, method);
        if (remember(caller, request, method, call)) {
            call.onStreamClosed(() -> admission.forget(call));
        }
        call.onEnded(observer.onCall(method));
        if (method.shape() != Shape.UNARY && wantsHeartbeats(request)) {
            call.sendHeartbeats();
        }
        if (crosses) {
            verticleLoop.execute(() -> handler.serve(caller, call));
        } else {
            handler.serve(caller, call);
        }
    }

    /** Tracks a call if it can be revoked; returns whether it can. */
    private boolean remember(Caller caller, HttpServerRequest request, GrpcMethod method, OpenCall call) {
        // The request of a unary call may arrive long after its headers.
        boolean canBeRevoked =
                (method.shape() != Shape.UNARY || !caller.isAnonymous()) && method.requirement() != Requirement.NONE;
        if (canBeRevoked) {
            // The handler of a control call keeps its first caller, so it could not apply other rights.
            String streamId = call instanceof ServerCall ? request.getHeader(ServiceNames.STREAM_ID_HEADER) : null;
            admission.remember(caller, method.requirement(), streamId, call);
        }
        return canBeRevoked;
    }

    private static boolean isAdministration(Requirement requirement) {
        return requirement == Requirement.INSPECT
                || requirement == Requirement.WATCH
                || requirement == Requirement.ADMINISTER;
    }

    private ServerCall call(RequestHead head, GrpcMethod method) {
        return withShape(head.call(() -> maxRequestBytes(method)), method);
    }

    private static ServerCall withShape(ServerCall call, GrpcMethod method) {
        return switch (method.shape()) {
            case UNARY -> call.withOneRequest();
            case SERVER_STREAM -> call.withOneRequest().withStreamedResponses();
            case CLIENT_STREAM, BIDI_STREAM -> call.withMessageTimeout();
        };
    }

    private int maxRequestBytes(GrpcMethod method) {
        return method.service().maxRequestBytes().applyAsInt(settings.get());
    }

    private static String withoutSlash(String path) {
        return path == null || path.isEmpty() ? "" : path.substring(1);
    }
}
