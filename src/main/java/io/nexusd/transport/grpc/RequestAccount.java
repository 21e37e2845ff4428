package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.transport.http2.UnfinishedRequests;
import java.util.List;

/**
 * The account of one call with the {@link UnfinishedRequests} of its connection: the memory that the request holds, and whether the client
 * has to complete it in time. Runs on the event loop of the connection.
 */
final class RequestAccount {
    /** The call of an account. */
    interface Call extends UnfinishedRequests.Request {
        /** Whether the call can still be refused with {@link #refuseSoon}. */
        boolean isRefusable();

        /** Refuses the call in another turn of the event loop, because its handlers may not be set yet. */
        void refuseSoon(GrpcStatusException failure);
    }

    /** The memory of an open call without its metadata and messages, measured with ten thousand of them. */
    static final int CALL_BYTES = 7 * 1024;

    /** The part of it that counts once the request is complete, as for a subscription, whose number a key limits. */
    private static final int COMPLETE_CALL_BYTES = 2 * 1024;

    private final Call call;
    private final PartialMessage deframer;
    private final UnfinishedRequests requests;
    private final UnfinishedRequests.Place place;
    /** Whether the time limit covers the whole request; otherwise it covers each message. */
    private boolean isWholeRequestTimed = true;

    private boolean isFirstMessageTimed;

    private int metadataBytes;
    /** Complete messages, which the receiver may keep until the half-close. */
    private long keptBytes;
    /** The size of the messages that another event loop has not received yet. */
    private long crossingBytes;
    /** Messages that the receiver has reported as unprocessed. */
    private long pendingBytes;

    /** Whether the client has ended the request. */
    private boolean complete;

    private boolean closed;

    RequestAccount(Call call, PartialMessage deframer, UnfinishedRequests requests) {
        this.call = call;
        this.deframer = deframer;
        this.requests = requests;
        place = new UnfinishedRequests.Place(call);
        requests.add(place);
        update();
    }

    void metadata(int bytes) {
        metadataBytes = bytes;
        update();
    }

    /** Limits the time of each message instead of that of the whole request. */
    void timeMessagesOnly() {
        isWholeRequestTimed = false;
        requestEnded();
    }

    /** Limits the time until the first message is complete: the call then lasts, whether the client ends its side or not. */
    void timeFirstMessageOnly() {
        isFirstMessageTimed = true;
    }

    /** Bytes of the request arrived, and completed these messages. */
    void read(int bytes, List<MessageSlice> messages) {
        place.received(bytes);
        if (isFirstMessageTimed && !messages.isEmpty()) {
            isFirstMessageTimed = false;
            timeMessagesOnly();
        }
        if (isWholeRequestTimed) {
            keptBytes += bytes(messages);
        } else if (deframer.midMessage()) {
            if (!messages.isEmpty()) {
                requests.remove(place);
            }
            requests.add(place);
        } else {
            requests.remove(place);
        }
        update();
    }

    /** Messages leave for another event loop, or have arrived there where the number is negative. */
    void crossing(long bytes) {
        crossingBytes += bytes;
        if (bytes < 0) {
            update();
        }
    }

    /** Sets the size of the messages that the receiver has not processed; returns whether there is memory for more. */
    boolean pending(long bytes) {
        pendingBytes = bytes;
        update();
        return requests.hasRoom();
    }

    /** The client has ended the request. */
    void completed() {
        complete = true;
        requestEnded();
    }

    /** The request is complete, or its time is no longer limited. */
    void requestEnded() {
        requests.remove(place);
        keptBytes = 0;
        update();
    }

    /** The call is answered, so that its request is no longer needed, whether it is complete or not. */
    void answered() {
        deframer.forget();
        pendingBytes = 0;
        requestEnded();
    }

    /** Reserves memory for a response until the client has read it; returns whether there is any. May be called on any thread. */
    boolean reserveResponse(int bytes) {
        return requests.reserveResponse(bytes);
    }

    /** Releases the memory of a response that was sent or never will be. May be called on any thread. */
    void releaseResponse(int bytes) {
        requests.releaseResponse(bytes);
    }

    /** The refusal of a call for which there is no memory. */
    GrpcStatusException refusal() {
        return requests.tooMuch();
    }

    /** The stream is closed, and holds nothing any more. */
    void close() {
        closed = true;
        requests.remove(place);
        requests.hold(place, 0);
    }

    static long bytes(List<MessageSlice> messages) {
        long bytes = 0;
        for (MessageSlice message : messages) {
            bytes += message.size();
        }
        return bytes;
    }

    private void update() {
        if (closed) {
            return;
        }
        // Messages that the receiver reports as unprocessed may be among those that it keeps.
        long bytes = (complete ? COMPLETE_CALL_BYTES : CALL_BYTES)
                + 2L * metadataBytes
                + deframer.held()
                + Math.max(keptBytes, pendingBytes)
                + crossingBytes;
        if (!requests.hold(place, bytes) && call.isRefusable()) {
            requests.remove(place);
            call.refuseSoon(requests.tooMuch());
        }
    }
}
