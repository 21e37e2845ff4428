package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.model.Endpoint;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.http2.ConnectionWrites;
import io.nexusd.transport.http2.DirectWrites;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The client side of one gRPC call. Runs on the event loop of its connection. In: messages and, exactly once, the end with a status. Out:
 * frames, half-close, cancellation.
 */
public final class ClientCall {
    /** The HTTP/2 error code for a stream that is no longer needed. */
    private static final long CANCEL = 8;

    private final HttpClientRequest request;
    private final GrpcDeframer reader;
    private final DirectWrites writes;
    private final boolean hasHeartbeats;
    private Consumer<List<MessageSlice>> onMessages = messages -> {};
    /** Null until it is set. */
    private CallEndHandler onEnd;
    /** Reports an end before there was a handler for it, as on a connection that takes no more calls; null if there was none. */
    private Runnable earlyEnd;

    private HttpClientResponse response;
    private Optional<RefusalCode> refusalCode = Optional.empty();
    private boolean over;
    private boolean paused;
    private int silentChecks;

    private ClientCall(HttpClientRequest request, int maxMessageBytes) {
        this.request = request;
        this.hasHeartbeats = request.headers().contains(StreamHeartbeat.REQUEST_HEADER);
        this.writes = new DirectWrites(
                request.connection(),
                request::streamId,
                frames -> over ? Future.failedFuture("the call has ended") : request.write(frames));
        this.reader = new GrpcDeframer(maxMessageBytes);
    }

    /**
     * Opens a call and sends its request headers. The handlers have to be set in the turn of the event loop in which the future completes.
     *
     * @param path {@code /package.Service/Method}
     */
    public static Future<ClientCall> open(
            HttpClientConnection connection, Endpoint authority, String path, int maxMessageBytes) {
        return open(connection, authority, new RequestOptions().setURI(path), maxMessageBytes);
    }

    /** As above, with further metadata. */
    public static Future<ClientCall> open(
            HttpClientConnection connection, Endpoint authority, RequestOptions options, int maxMessageBytes) {
        return request(connection, authority, options).map(request -> {
            request.setChunked(true)
                    .putHeader(HttpHeaders.CONTENT_TYPE, "application/grpc")
                    .putHeader("te", "trailers");
            ClientCall call = new ClientCall(request, maxMessageBytes);
            request.exceptionHandler(e -> call.ended(GrpcStatus.UNAVAILABLE, String.valueOf(e.getMessage())));
            request.response()
                    .onSuccess(call::respond)
                    .onFailure(e -> call.ended(GrpcStatus.UNAVAILABLE, String.valueOf(e.getMessage())));
            request.writeHead();
            return call;
        });
    }

    /** Creates the HTTP request of a call, with the credential of its connection. */
    static Future<HttpClientRequest> request(
            HttpClientConnection connection, Endpoint authority, RequestOptions options) {
        options.setMethod(HttpMethod.POST).setHost(authority.authorityHost()).setPort(authority.port());
        return connection.request(options).map(request -> {
            Connector.authorization(connection)
                    .ifPresent(credential -> request.putHeader(HttpHeaders.AUTHORIZATION, credential));
            ConnectionWrites.apply(request.connection());
            return request;
        });
    }

    /** Sets the receiver of messages. It gets all messages that one read completed, in order. */
    public ClientCall onMessages(Consumer<List<MessageSlice>> handler) {
        onMessages = handler;
        return this;
    }

    /** Lets messages be valid only until their receiver returns, which saves memory for each of them. */
    public void reuseMemory() {
        reader.reuseMemory();
    }

    /** Sets the handler for the end of the call, which runs exactly once; UNAVAILABLE means that the connection broke. */
    public ClientCall onEnd(CallEndHandler handler) {
        onEnd = handler;
        if (earlyEnd != null) {
            earlyEnd.run();
        }
        return this;
    }

    /**
     * Writes one or more frames; has no effect after the end. The caller checks {@link #writable()} before.
     *
     * @return completes when the frames are written to the connection, so that their memory may be used again
     */
    public Future<Void> write(Buffer frames) {
        return over ? Future.failedFuture("the call has ended") : writes.write(frames);
    }

    /** Passes what was written to the socket now, instead of at the end of the turn. */
    public void flush() {
        if (!over) {
            writes.queueJoined();
            ConnectionWrites.flushNow(request.connection());
        }
    }

    /** Whether the HTTP/2 window and the connection accept more bytes now. */
    public boolean writable() {
        return !over && !request.writeQueueFull();
    }

    /** Sets the handler that runs each time the stream becomes writable again. */
    public void onWritable(Runnable handler) {
        if (!over) {
            request.drainHandler(v -> handler.run());
        }
    }

    /** Ends the request; nothing can be written afterwards. */
    public void halfClose() {
        if (!over) {
            writes.queueJoined();
            request.end();
        }
    }

    /** Cancels the call. Its handler for the end runs with CANCELLED unless it has run. */
    public void cancel() {
        if (!over) {
            writes.queueJoined();
            // First, since the reset is reported as an exception of the request.
            over = true;
            request.reset(CANCEL);
            report(GrpcStatus.CANCELLED, "cancelled by this side");
        }
    }

    /** The id of its HTTP/2 stream. */
    public long streamId() {
        return request.streamId();
    }

    /** Whether the call has ended. */
    public boolean isOver() {
        return over;
    }

    /** The {@link StreamHeartbeat#NODE_HEADER} of the response; empty before it, and from a daemon without heartbeats. */
    public String node() {
        String node = response == null ? null : response.getHeader(StreamHeartbeat.NODE_HEADER);
        return node == null ? "" : node;
    }

    /** The code with which the server has ended the call; empty before the end, and if it has stated none. */
    public Optional<RefusalCode> refusalCode() {
        return refusalCode;
    }

    /** Counts a periodic check, if the call is being read and expects heartbeats. */
    public void countCheck() {
        boolean expects = hasHeartbeats && !paused && (response == null || !node().isEmpty());
        silentChecks = expects ? silentChecks + 1 : 0;
    }

    /** The number of checks since the last received byte. */
    public int silentChecks() {
        return silentChecks;
    }

    /** Stops reading. The HTTP/2 window bounds the messages that still arrive. */
    public void pause() {
        if (!over && response != null) {
            paused = true;
            response.pause();
        }
    }

    /** Continues reading. */
    public void resume() {
        if (!over && response != null) {
            paused = false;
            response.resume();
        }
    }

    private void respond(HttpClientResponse opened) {
        response = opened;
        response.exceptionHandler(e -> ended(GrpcStatus.UNAVAILABLE, String.valueOf(e.getMessage())));
        if (response.statusCode() != 200) {
            ended(GrpcStatus.UNAVAILABLE, "HTTP status " + response.statusCode());
            return;
        }
        response.handler(this::read);
        response.endHandler(v -> {
            String status = response.trailers().get("grpc-status");
            String text = response.trailers().get("grpc-message");
            String code = response.trailers().get(RefusalCode.TRAILER);
            if (status == null) {
                code = response.getHeader(RefusalCode.TRAILER);
                status = response.getHeader("grpc-status");
                text = response.getHeader("grpc-message");
            }
            refusalCode = RefusalCode.parse(code);
            ended(statusOf(status), text == null ? "" : GrpcFrames.decodeText(text));
        });
    }

    private void read(Buffer chunk) {
        if (over) {
            return;
        }
        try {
            silentChecks = 0;
            List<MessageSlice> messages = hasHeartbeats ? withoutHeartbeats(reader.read(chunk)) : reader.read(chunk);
            if (!messages.isEmpty()) {
                onMessages.accept(messages);
            }
        } catch (GrpcStatusException e) {
            request.reset(CANCEL);
            ended(e.status(), e.getMessage());
        } catch (RuntimeException e) {
            request.reset(CANCEL);
            ended(GrpcStatus.INTERNAL, e.toString());
        }
    }

    private static List<MessageSlice> withoutHeartbeats(List<MessageSlice> messages) {
        for (int i = 0; i < messages.size(); i++) {
            if (StreamHeartbeat.matches(messages.get(i))) {
                return messages.stream()
                        .filter(each -> !StreamHeartbeat.matches(each))
                        .toList();
            }
        }
        return messages;
    }

    private void ended(GrpcStatus status, String text) {
        if (!over) {
            over = true;
            report(status, text);
        }
    }

    private void report(GrpcStatus status, String text) {
        if (onEnd == null) {
            earlyEnd = () -> onEnd.onEnd(status, text);
        } else {
            onEnd.onEnd(status, text);
        }
    }

    private static GrpcStatus statusOf(String code) {
        if (code == null) {
            return GrpcStatus.UNKNOWN;
        }
        try {
            GrpcStatus status = GrpcStatus.valueOf(Integer.parseInt(code));
            return status == null ? GrpcStatus.UNKNOWN : status;
        } catch (NumberFormatException e) {
            return GrpcStatus.UNKNOWN;
        }
    }
}
