package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.transport.http2.UnfinishedRequests;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.grpc.common.GrpcStatus;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Joins the frames of a WebSocket to messages. A message has a largest size and has to be completed in time, and its memory counts with that of all
 * requests. Runs on the event loop of the connection.
 */
final class WebSocketMessages implements UnfinishedRequests.Request {
    /** Receives the complete messages. */
    @FunctionalInterface
    interface Receiver {
        void onMessage(Buffer message, boolean isText);
    }

    private static final int OPEN_SOCKET_BYTES = 7 * 1024;

    private final LongSupplier maxBytes;
    private final UnfinishedRequests memory;
    private final UnfinishedRequests.Place place = new UnfinishedRequests.Place(this);
    private final Receiver receiver;
    private final Consumer<GrpcStatusException> refuser;
    private Buffer message = Buffer.buffer();
    private boolean isText;
    private long unansweredBytes;
    private boolean isOver;

    /**
     * Creates the reader of one socket.
     *
     * @param memory null for a connection without a limit
     * @param refuser closes the socket, with a reason
     */
    WebSocketMessages(
            LongSupplier maxBytes,
            UnfinishedRequests memory,
            Receiver receiver,
            Consumer<GrpcStatusException> refuser) {
        this.maxBytes = maxBytes;
        this.memory = memory;
        this.receiver = receiver;
        this.refuser = refuser;
        hold();
    }

    void read(WebSocketFrame frame) {
        if (isOver || !frame.isText() && !frame.isBinary() && !frame.isContinuation()) {
            return;
        }
        if (!frame.isContinuation()) {
            isText = frame.isText();
        }
        Buffer data = frame.binaryData();
        if (message.length() + (long) data.length() > maxBytes.getAsLong()) {
            refuse(new GrpcStatusException(
                    GrpcStatus.RESOURCE_EXHAUSTED,
                    "the message has more than " + maxBytes.getAsLong()
                            + " bytes, which is enough for a payload of app.max-payload-bytes"));
            return;
        }
        if (frame.isFinal()) {
            Buffer complete = message.length() == 0 ? data : message.appendBuffer(data);
            message = Buffer.buffer();
            if (memory != null) {
                memory.remove(place);
            }
            hold();
            receiver.onMessage(complete, isText);
        } else {
            message.appendBuffer(data);
            if (memory != null) {
                place.received(data.length());
                memory.add(place);
            }
            hold();
        }
    }

    /** Sets the size of the requests without an answer. */
    void holdUnanswered(long bytes) {
        unansweredBytes = bytes;
        hold();
    }

    private void hold() {
        if (memory != null
                && !isOver
                && !memory.hold(place, OPEN_SOCKET_BYTES + message.length() + 2 * unansweredBytes)) {
            refuse(memory.tooMuch());
        }
    }

    /** Releases the memory of a socket that is closed. */
    void close() {
        isOver = true;
        if (memory != null) {
            memory.remove(place);
            memory.hold(place, 0);
        }
    }

    @Override
    public boolean isReadingPaused() {
        return false;
    }

    @Override
    public void refuse(GrpcStatusException reason) {
        close();
        refuser.accept(reason);
    }
}
