package io.nexusd.client;

import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.model.DaemonAddress;
import io.nexusd.model.MonotonicClock;
import io.nexusd.transport.connect.ConnectionActivity;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.StreamHeartbeat;
import io.nexusd.transport.grpc.StreamTokens;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.RequestOptions;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** An open connection to a daemon, with its calls. Lives on the event loop of its client. */
final class Link {
    static final long MIN_USEFUL_MS = 1000;

    /** The text of a call that can be repeated, because HTTP/2 has stated that it had no effect. */
    private static final String UNPROCESSED = "the daemon has closed the connection without processing the call";

    private static final int MAX_MESSAGE_BYTES = 512 * 1024 * 1024;
    private static final int MAX_SILENT_CHECKS = 3;
    private static final Buffer PING = Buffer.buffer(new byte[Long.BYTES]);

    /** The receiver of the results of one call. */
    interface CallHandler {
        /** The call is open. Messages can be written to it. */
        void onOpen(ClientCall call);

        void onMessages(List<MessageSlice> messages);

        /** The call has ended, or could not be opened. Called exactly once. */
        void onEnd(GrpcStatus status, String text, Optional<RefusalCode> code);
    }

    /** The receiver of what concerns the connection as a whole. */
    interface Owner {
        /** The daemon refuses calls, although the connection is open. */
        void onRefused(Link link, String reason);

        /** The daemon takes no more calls over this connection, and continues those that are open. */
        void onGoAway(Link link, String reason);

        /** The connection is closed. */
        void onClosed(Link link, String reason);
    }

    private final Owner owner;
    private final Connector connector;
    private final HttpClientConnection connection;
    private final DaemonAddress daemon;
    private final ConnectionActivity activity;
    private final Map<CallHandler, Optional<ClientCall>> calls = new HashMap<>();
    private final long openedMs = MonotonicClock.nowMs();
    /** Whether the daemon has answered a call or a check. */
    private boolean heard;

    private Optional<String> token = Optional.empty();

    /** Null unless the token can change. */
    private StreamTokens renewed;

    private boolean leaving;
    private boolean closed;
    private String reason = "the connection was closed";
    /** Why the daemon closes the connection; empty if it has not stated it. */
    private String refusal = "";

    /** The last stream that the daemon processes, according to its GOAWAY. */
    private long lastStreamId = Long.MAX_VALUE;

    Link(Owner owner, Connector connector, HttpClientConnection connection, DaemonAddress daemon) {
        this.owner = owner;
        this.connector = connector;
        this.connection = connection;
        this.daemon = daemon;
        activity = ConnectionActivity.of(connection);
        connection.goAwayHandler(goAway -> {
            if (goAway.getDebugData() != null && goAway.getDebugData().length() > 0) {
                refusal = goAway.getDebugData().toString();
                reason = refusal;
            }
            leaving = true;
            lastStreamId = goAway.getLastStreamId();
            owner.onGoAway(this, refusal.isEmpty() ? "the daemon takes no more calls over this connection" : refusal);
        });
        connection.closeHandler(v -> close(reason));
        // Each call reports the failure. Without this handler, the HTTP client logs an error for every one of them.
        connection.exceptionHandler(failure -> {});
    }

    DaemonAddress daemon() {
        return daemon;
    }

    /** Whether the daemon has served calls for some time, so that a loss of the connection is no repeated failure. */
    boolean wasUseful() {
        return heard && MonotonicClock.nowMs() - openedMs > MIN_USEFUL_MS;
    }

    boolean isClosed() {
        return closed;
    }

    /** Whether the connection is closed when its calls have ended, and takes no more. */
    boolean isLeaving() {
        return leaving;
    }

    /** Lets later streams follow the changes of the token. */
    void renewStreams(Consumer<String> onProblem) {
        renewed = new StreamTokens(connection, daemon.endpoint(), token, onProblem);
    }

    /** Sets the token of later calls, and of the streams that follow it. */
    void token(Optional<String> fresh) {
        token = fresh;
        if (renewed == null) {
            Connector.identify(connection, fresh);
        } else {
            renewed.use(fresh);
        }
    }

    Optional<String> token() {
        return token;
    }

    /** Sets the flow control window of the whole connection. */
    void windowBytes(int bytes) {
        if (!closed && connection.getWindowSize() < bytes) {
            connection.setWindowSize(bytes);
        }
    }

    /** Opens a call of the SidecarService. */
    void open(String method, CallHandler handler) {
        if (closed) {
            handler.onEnd(GrpcStatus.UNAVAILABLE, reason, Optional.empty());
            return;
        }
        calls.put(handler, Optional.empty());
        String path = ServiceNames.path(ServiceNames.SIDECAR, method);
        RequestOptions options =
                handler instanceof UnaryCall ? new RequestOptions().setURI(path) : withHeartbeats(path);
        Future<ClientCall> opening = renewed == null || handler instanceof UnaryCall
                ? ClientCall.open(connection, daemon.endpoint(), options, MAX_MESSAGE_BYTES)
                : renewed.open(options, MAX_MESSAGE_BYTES);
        opening.onSuccess(call -> opened(call, handler))
                .onFailure(e -> ended(handler, GrpcStatus.UNAVAILABLE, String.valueOf(e.getMessage())));
    }

    /** Makes a unary call with an encoded request. */
    void call(String method, Buffer frame, Consumer<MessageSlice> onResponse, CallFailure onFailure) {
        call(method, frame, onResponse, (status, text, code) -> onFailure.accept(status, text));
    }

    /** As above, for a caller that acts on the code of a refusal. */
    void call(String method, Buffer frame, Consumer<MessageSlice> onResponse, CodedFailure onFailure) {
        open(method, new UnaryCall(frame, onResponse, onFailure));
    }

    /** The receiver of the failure of a call, with its code. */
    interface CodedFailure {
        void accept(GrpcStatus status, String text, Optional<RefusalCode> code);
    }

    /** The receiver of the failure of a call. */
    interface CallFailure {
        void accept(GrpcStatus status, String text);
    }

    /** Checks that the daemon answers; closes the connection if nothing comes in time. On a slow link, the answer waits behind messages. */
    void check(ClientLoop loop, long withinMs) {
        boolean[] answered = {false};
        long bytesBefore = activity.bytesRead();
        connection.ping(PING).onSuccess(pong -> {
            answered[0] = true;
            heard = true;
        });
        loop.runAfter(withinMs, () -> {
            if (!answered[0] && activity.bytesRead() == bytesBefore) {
                close("the daemon did not answer within " + withinMs + " ms");
            }
        });
    }

    /**
     * Ends the streams whose heartbeats have stopped behind a proxy. A stream stays if nobody or its own daemon answers on the connection,
     * since the link may only be slow. To be called once in each interval of heartbeats.
     */
    void checkStreams(ClientLoop loop) {
        calls.values().forEach(call -> call.ifPresent(ClientCall::countCheck));
        if (calls.values().stream().flatMap(Optional::stream).noneMatch(Link::isSilent)) {
            return;
        }
        RequestOptions health = withHeartbeats(ServiceNames.path(ServiceNames.HEALTH, "Check"));
        ClientCall.open(connection, daemon.endpoint(), health, MAX_MESSAGE_BYTES)
                .onSuccess(probe -> {
                    probe.onMessages(answer -> endSilentStreams(probe.node()));
                    probe.write(GrpcFrames.wrap(new byte[GrpcFrames.PREFIX_BYTES]));
                    probe.halfClose();
                    loop.runAfter(StreamHeartbeat.INTERVAL_MS, probe::cancel);
                });
    }

    private void endSilentStreams(String answeringNode) {
        new HashMap<>(calls)
                .forEach((handler, open) -> open.filter(
                                call -> isSilent(call) && !call.node().equals(answeringNode))
                        .ifPresent(call -> {
                            ended(handler, GrpcStatus.UNAVAILABLE, "the daemon behind the proxy does not answer");
                            call.cancel();
                        }));
    }

    private static boolean isSilent(ClientCall call) {
        return call.silentChecks() > MAX_SILENT_CHECKS;
    }

    private static RequestOptions withHeartbeats(String path) {
        return new RequestOptions().setURI(path).putHeader(StreamHeartbeat.REQUEST_HEADER, "1");
    }

    /** Closes the connection when its calls have ended. */
    void leave(String why) {
        leaving = true;
        reason = why;
        closeIfLeft();
    }

    /** Closes the connection. Its calls end at once, also if the daemon does not react. */
    void close(String why) {
        if (closed) {
            return;
        }
        closed = true;
        reason = why;
        connection.close();
        connector.close();
        // First, so that no call is opened on this connection again.
        owner.onClosed(this, why);
        Map<CallHandler, Optional<ClientCall>> open = new HashMap<>(calls);
        open.forEach((handler, call) -> {
            ended(handler, GrpcStatus.UNAVAILABLE, why);
            call.ifPresent(ClientCall::cancel);
        });
    }

    private void opened(ClientCall call, CallHandler handler) {
        if (!calls.containsKey(handler)) {
            call.cancel();
            return;
        }
        calls.put(handler, Optional.of(call));
        call.onMessages(messages -> {
            heard = true;
            handler.onMessages(messages);
        });
        call.onEnd((status, text) -> {
            if (status == GrpcStatus.UNAVAILABLE && call.streamId() > lastStreamId) {
                ended(handler, status, UNPROCESSED, Optional.of(RefusalCode.NOT_READY));
            } else {
                ended(handler, status, text, call.refusalCode());
            }
        });
        if (!call.isOver()) {
            handler.onOpen(call);
        }
    }

    private void ended(CallHandler handler, GrpcStatus status, String text) {
        ended(handler, status, text, Optional.empty());
    }

    private void ended(CallHandler handler, GrpcStatus status, String text, Optional<RefusalCode> code) {
        if (calls.remove(handler) == null) {
            return;
        }
        boolean isLost = status == GrpcStatus.UNAVAILABLE && !code.equals(Optional.of(RefusalCode.POSTPONED));
        String why = isLost && !refusal.isEmpty() ? refusal : text;
        if (isLost && !closed) {
            owner.onRefused(this, why);
        }
        handler.onEnd(status, why, code);
        closeIfLeft();
    }

    private void closeIfLeft() {
        if (leaving && calls.isEmpty()) {
            close(reason);
        }
    }

    /** A call with one request and one response. */
    private static final class UnaryCall implements CallHandler {
        private final Buffer frame;
        private final Consumer<MessageSlice> onResponse;
        private final CodedFailure onFailure;
        private boolean answered;

        UnaryCall(Buffer frame, Consumer<MessageSlice> onResponse, CodedFailure onFailure) {
            this.frame = frame;
            this.onResponse = onResponse;
            this.onFailure = onFailure;
        }

        @Override
        public void onOpen(ClientCall call) {
            call.write(frame);
            call.halfClose();
        }

        @Override
        public void onMessages(List<MessageSlice> messages) {
            if (!answered) {
                answered = true;
                onResponse.accept(messages.get(0));
            }
        }

        @Override
        public void onEnd(GrpcStatus status, String text, Optional<RefusalCode> code) {
            if (!answered) {
                answered = true;
                onFailure.accept(
                        status == GrpcStatus.OK ? GrpcStatus.INTERNAL : status,
                        status == GrpcStatus.OK ? "the call ended without a response" : text,
                        code);
            }
        }
    }
}
