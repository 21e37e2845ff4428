package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.transport.grpc.OpenCall;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http.ServerSentEvents;
import io.nexusd.transport.http2.GuardedConnections;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A response of Server-Sent Events. It begins with the first event, so a subscription that is refused before gets a problem document instead. Runs on
 * the event loop of the connection.
 */
final class SseWriter implements EventWriter, OpenCall {
    /** A part of the first event: some libraries would report a block of its own as an empty message. */
    private static final String RETRY = "retry: 1000\n";

    private final HttpExchange exchange;
    private final HttpServerResponse response;
    private final JsonMessages encoder;
    private final JsonMessages.Payload payload;
    private Runnable onClosed = () -> {};
    private Runnable onEnd = () -> {};
    private Runnable stopProbes = () -> {};
    private String comment = "";
    private boolean isOver;

    SseWriter(HttpExchange exchange, JsonMessages encoder, JsonMessages.Payload payload) {
        this.exchange = exchange;
        this.response = exchange.request().response();
        this.encoder = encoder;
        this.payload = payload;
        response.closeHandler(v -> closed());
        response.exceptionHandler(e -> closed());
        exchange.request().exceptionHandler(e -> closed());
    }

    @Override
    public void onClosed(Runnable handler) {
        if (isOver) {
            handler.run();
        } else {
            onClosed = handler;
        }
    }

    /** Sets a line for people who read the stream. Libraries skip it. */
    void beginWithComment(String line) {
        comment = ": " + line + "\n";
    }

    /** Sets a second handler for the end of the stream. */
    void onEnd(Runnable handler) {
        onEnd = handler;
    }

    private void closed() {
        if (!isOver) {
            isOver = true;
            stopProbes.run();
            onEnd.run();
            GuardedConnections.setStreaming(exchange.request().connection(), false);
            onClosed.run();
        }
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public void revoke(GrpcStatusException reason) {
        end(Optional.of(reason));
    }

    @Override
    public Future<Void> write(List<StreamEvent> events) {
        if (isOver) {
            return Future.succeededFuture();
        }
        Buffer bytes = Buffer.buffer();
        if (!response.headWritten()) {
            begin();
            bytes.appendString(comment).appendString(RETRY);
        }
        List<Future<Void>> writes = new ArrayList<>(1);
        for (StreamEvent event : events) {
            if (event instanceof StreamEvent.Message message
                    && !message.payloadField().isEmpty()) {
                writes.add(response.write(
                        ServerSentEvents.appendStart("", message.id(), encoder.beforePayload(message), bytes)));
                writes.add(response.write(JsonMessages.shared(message.payloadField())));
                bytes = Buffer.buffer("}" + ServerSentEvents.END);
            } else {
                append(event, bytes);
            }
        }
        writes.add(response.write(bytes));
        return writes.size() == 1 ? writes.get(0) : Future.all(writes).mapEmpty();
    }

    /** Writes whole events. */
    Future<Void> writeEncoded(Buffer events) {
        if (isOver) {
            return Future.succeededFuture();
        }
        if (response.headWritten()) {
            return response.write(events);
        }
        begin();
        return response.write(Buffer.buffer(RETRY).appendBuffer(events));
    }

    @Override
    public JsonMessages.Payload payloadForm() {
        return payload;
    }

    @Override
    public void abort(boolean isForMemory) {
        if (!response.closed()) {
            GuardedConnections.abort(exchange.request(), isForMemory);
        }
    }

    /** Returns a whole stream, after which the client tries again. */
    static Buffer unavailable(Problem problem) {
        Buffer bytes = Buffer.buffer(RETRY);
        ServerSentEvents.append("end", "", problem.toJson().encode(), bytes);
        return bytes;
    }

    private void begin() {
        GuardedConnections.setStreaming(exchange.request().connection(), true);
        stopProbes = ServerSentEvents.begin(exchange.request());
    }

    private void append(StreamEvent event, Buffer bytes) {
        if (event instanceof StreamEvent.Message message) {
            ServerSentEvents.append("", message.id(), encoder.encode(message, payload), bytes);
        } else {
            JsonMessages.Named notice = JsonMessages.encode((StreamEvent.Other) event);
            ServerSentEvents.append(notice.name(), event.id(), notice.fields().encode(), bytes);
        }
    }

    @Override
    public Future<Void> end(Optional<GrpcStatusException> reason) {
        if (isOver) {
            return Future.succeededFuture();
        }
        Future<Void> sent;
        if (!response.headWritten()) {
            reason.ifPresentOrElse(exchange::refuse, () -> exchange.end(204));
            sent = Future.succeededFuture();
        } else if (reason.isPresent()) {
            Buffer last = Buffer.buffer();
            ServerSentEvents.append("end", "", Problem.of(reason.get()).toJson().encode(), last);
            sent = response.end(last);
        } else {
            sent = response.end();
        }
        closed();
        return sent;
    }
}
