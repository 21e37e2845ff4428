package io.nexusd.frontend.admin.console;

import io.nexusd.transport.http.ServerSentEvents;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** The response to one request for an event stream, as a browser's {@code EventSource} reads it. It queues nothing of its own. */
final class EventStream {
    private static final long MAX_STUCK_MS = 30_000;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final List<Runnable> onClosed = new ArrayList<>();
    private boolean begun;
    private Runnable stopProbes = () -> {};
    private boolean closed;
    /** The time of the first check since when the client has not read; empty events would be no sign of it. */
    private long stuckSinceMs;

    private boolean stuck;

    EventStream(HttpServerRequest request) {
        this.request = request;
        this.response = request.response();
    }

    /** Adds a handler for the end of the stream by either side. */
    void onClosed(Runnable handler) {
        onClosed.add(handler);
    }

    /** Whether the client reads: the last events have left this process, or nearly so. */
    boolean isWritable() {
        return !closed && !response.writeQueueFull();
    }

    void send(String event, JsonObject data) {
        send(event, data.encode());
    }

    /**
     * Sends an event. The first one begins the response.
     *
     * @param data JSON in one line
     */
    void send(String event, String data) {
        write(ServerSentEvents.append(event, "", data, Buffer.buffer()));
    }

    /** Sends a comment, which clients ignore, so that neither side takes the connection for a dead one. */
    void keepAlive() {
        write(Buffer.buffer(ServerSentEvents.COMMENT));
    }

    /** Ends the stream with a reason. */
    void end(String reason) {
        if (!closed) {
            send("end", new JsonObject().put("reason", reason));
            response.end();
            closed();
        }
    }

    /** Closes the connection if the client has not read for long. To be called regularly. */
    void closeIfStuck(long nowMs) {
        boolean wasStuck = stuck;
        stuck = !isWritable();
        if (stuck && !wasStuck) {
            stuckSinceMs = nowMs;
        } else if (stuck && nowMs - stuckSinceMs >= MAX_STUCK_MS) {
            request.connection().close();
            closed();
        }
    }

    private void write(Buffer bytes) {
        if (closed) {
            return;
        }
        if (!begun) {
            begun = true;
            stopProbes = ServerSentEvents.begin(request);
            response.closeHandler(v -> closed()).exceptionHandler(e -> closed());
        }
        response.write(bytes);
    }

    private void closed() {
        if (!closed) {
            closed = true;
            stopProbes.run();
            onClosed.forEach(Runnable::run);
        }
    }
}
