package io.nexusd.transport.http;

import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.listen.GuardedTransport;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;

/** Writes the headers and the events of a response that a browser's {@code EventSource} reads. */
public final class ServerSentEvents {
    public static final String MEDIA_TYPE = "text/event-stream";

    /** A comment, which clients ignore. */
    public static final String COMMENT = ":\n\n";

    /** What follows the data of an event. */
    public static final String END = "\n\n";

    private ServerSentEvents() {}

    /**
     * Sets the headers of the response, before its first event. A comment may be written between any two turns of the event loop.
     *
     * @return to be run when the response has ended or is closed
     */
    public static Runnable begin(HttpServerRequest request) {
        HttpServerResponse response = request.response()
                .putHeader("content-type", MEDIA_TYPE)
                .putHeader("cache-control", "no-store")
                // Some proxies collect responses otherwise.
                .putHeader("x-accel-buffering", "no");
        if (request.version() != HttpVersion.HTTP_1_0) {
            response.setChunked(true);
        }
        if (request.version() == HttpVersion.HTTP_2) {
            return () -> {};
        }
        return GuardedTransport.of(Vertx.currentContext().owner())
                .probeWhileWriting(NettyChannels.of(request.connection()), () -> {
                    if (!response.ended() && !response.closed() && !response.writeQueueFull()) {
                        response.write(COMMENT);
                    }
                });
    }

    /**
     * Appends an event, and returns the buffer.
     *
     * @param type empty for the type {@code message}
     * @param id empty for none
     * @param data one line
     */
    public static Buffer append(String type, String id, String data, Buffer bytes) {
        return appendStart(type, id, data, bytes).appendString(END);
    }

    /** As {@link #append}, for an event whose data continues. {@link #END} has to follow that. */
    public static Buffer appendStart(String type, String id, String data, Buffer bytes) {
        if (!type.isEmpty()) {
            bytes.appendString("event: ").appendString(type).appendString("\n");
        }
        if (!id.isEmpty()) {
            bytes.appendString("id: ").appendString(id).appendString("\n");
        }
        return bytes.appendString("data: ").appendString(data);
    }
}
