package io.nexusd.transport.http2;

import io.nexusd.codec.GrpcStatusException;
import io.vertx.grpc.common.GrpcStatus;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The requests of the calls of one connection: their memory, and the list of the incomplete ones, the oldest first. Refuses a call whose
 * request makes no progress. Runs on the event loop of the connection.
 */
public final class UnfinishedRequests {
    /** A request that its client has to complete in time. */
    public interface Request {
        /** Whether this side has stopped reading the request, so that its client cannot continue. */
        boolean isReadingPaused();

        /** Ends the request, which makes no progress or needs too much memory. */
        void refuse(GrpcStatusException reason);
    }

    /** The entry of one call: its memory, and its place in the list if its request is incomplete. */
    public static final class Place {
        private final Request request;
        private Place before;
        private Place after;
        private boolean listed;
        private long bytes;
        private long held;
        private long markBytes;
        private long markNs;
        private boolean marked;

        public Place(Request request) {
            this.request = request;
        }

        /** Counts received bytes of the request. */
        public void received(int count) {
            bytes += count;
        }
    }

    /** The unit in which a connection reserves memory of the node, so that few calls update the shared counter. */
    private static final int UNIT_BYTES = 4 * 1024;

    private static final int SPARE_UNITS = 4;

    private final RequestMemory memory;
    private final Place ends = new Place(null);
    private long held;
    /** The size of responses that the client has not read. */
    private final AtomicLong responses = new AtomicLong();
    /** The memory reserved of the node, at least as much as is held. */
    private long reserved;

    private boolean released;

    UnfinishedRequests(RequestMemory memory) {
        this.memory = memory;
        ends.before = ends;
        ends.after = ends;
    }

    public void add(Place place) {
        if (!place.listed) {
            place.listed = true;
            place.marked = false;
            place.before = ends.before;
            place.after = ends;
            ends.before.after = place;
            ends.before = place;
        }
    }

    public void remove(Place place) {
        if (place.listed) {
            place.listed = false;
            place.before.after = place.after;
            place.after.before = place.before;
        }
    }

    /** Whether no request has a time limit here. */
    boolean isEmpty() {
        return ends.after == ends;
    }

    /** Releases all memory, because the connection is closed. No more is reserved afterwards. */
    void release() {
        memory.change(0, -reserved);
        reserved = 0;
        released = true;
    }

    /** Sets the memory of a call; returns whether the connection may hold that much. */
    public boolean hold(Place place, long bytes) {
        if (released) {
            return true;
        }
        held += bytes - place.held;
        place.held = bytes;
        boolean spare = reserved - held > SPARE_UNITS * UNIT_BYTES || held == 0;
        if (held <= reserved && !spare) {
            return true;
        }
        long needed = (held + UNIT_BYTES - 1) / UNIT_BYTES * UNIT_BYTES;
        long change = needed - reserved;
        reserved = needed;
        return memory.change(reserved + responses.get(), change);
    }

    /** The memory of all calls of the connection. */
    long held() {
        return held;
    }

    /** Reserves memory for a response until the client has read it; returns whether there is any. May be called on any thread. */
    public boolean reserveResponse(int bytes) {
        // On another thread the memory of the requests may be slightly out of date.
        boolean admitted = memory.change(responses.addAndGet(bytes) + held, bytes);
        if (!admitted) {
            releaseResponse(bytes);
        }
        return admitted;
    }

    /** Releases the memory of a response that was sent or never will be. May be called on any thread. */
    public void releaseResponse(int bytes) {
        responses.addAndGet(-bytes);
        memory.change(0, -bytes);
    }

    /**
     * Whether there is memory for messages that can wait. They get a third of it, so that no call is refused because others wait: the client
     * of a call that is no longer read still fills its window.
     */
    public boolean hasRoom() {
        return reserved <= memory.limit() / 3 - memory.held();
    }

    /** The refusal of a call for which there is no memory. */
    public GrpcStatusException tooMuch() {
        return new GrpcStatusException(
                GrpcStatus.RESOURCE_EXHAUSTED,
                "the requests of this connection hold " + held + " bytes and those of all connections " + memory.held()
                        + "; at most " + memory.limit()
                        + " are allowed, and for one connection what the others leave free (connections.max-request-bytes);"
                        + " send fewer large messages at the same time, or again later");
    }

    /** Refuses the calls whose requests made no progress within the timeout, unless this side has stopped reading them. */
    void check(long timeoutNs, long nowNs) {
        Place place = ends.after;
        while (place != ends) {
            Place next = place.after;
            if (!place.marked
                    || place.bytes - place.markBytes >= ConnectionWatch.MIN_PROGRESS_BYTES
                    || place.request.isReadingPaused()) {
                place.marked = true;
                place.markNs = nowNs;
                place.markBytes = place.bytes;
            } else if (nowNs - place.markNs >= timeoutNs) {
                remove(place);
                place.request.refuse(new GrpcStatusException(
                        GrpcStatus.DEADLINE_EXCEEDED,
                        "the request has not ended, nor advanced by " + ConnectionWatch.MIN_PROGRESS_BYTES
                                + " bytes, within " + timeoutNs / 1_000_000 + " ms (connections.request-timeout-ms)"));
            }
            place = next;
        }
    }
}
