package io.nexusd.mesh.link;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Notes;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.PeerMessages;
import io.nexusd.bus.Routing.Received;
import io.nexusd.transport.grpc.ServerCall;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;

/**
 * Passes the messages of one call to the router and limits those that are not routed yet. Above the limit the call is not read,
 * and HTTP/2 flow control stops the sender. Runs on meshapi's event loop.
 */
final class InboundFlowControl {
    private static final int MAX_BURSTS = 8;
    private static final long MAX_BYTES = 1024 * 1024;

    /** Above what a peer sends without an acknowledgement before its publishers wait, with the default limits of its queue. */
    private static final int AHEAD_BURSTS = 10_000;

    private static final long AHEAD_BYTES = 24 * 1024 * 1024;
    /** As long as a subscriber waits for a page. */
    private static final long AHEAD_NS = 5_000_000_000L;

    /** Notified when messages are routed. */
    @FunctionalInterface
    interface RoutedHandler {
        void onRouted(Received received);
    }

    private final Bus bus;
    private final ServerCall call;
    private int bursts;
    private long bytes;
    private boolean paused;
    private long aheadUntilNs = System.nanoTime();

    InboundFlowControl(Bus bus, ServerCall call) {
        this.bus = bus;
        this.call = call;
    }

    /**
     * Passes messages to the router. Bursts are routed in order.
     *
     * @param onRouted runs when the messages are routed
     */
    void route(PeerMessages messages, long burstBytes, RoutedHandler onRouted) {
        track(bus.request(Routing.PEER_MESSAGES, messages), burstBytes, onRouted);
    }

    /** Passes a note to the router, in order with the messages. */
    void route(Notes.Encoded note, RoutedHandler onRouted) {
        track(bus.request(Notes.RECEIVED, note), note.note().size(), onRouted);
    }

    /**
     * Raises the limits for some time, so that a note arrives behind messages that cannot be routed without it. The sender then waits for
     * their acknowledgements instead.
     */
    void readAhead() {
        aheadUntilNs = System.nanoTime() + AHEAD_NS;
        resumeIfRoom();
    }

    boolean readsAhead() {
        return aheadUntilNs - System.nanoTime() > 0;
    }

    /** Whether what is not routed yet has reached one part in this many of the limits. */
    private boolean hasReached(int divisor) {
        return (bursts >= MAX_BURSTS / divisor || bytes >= MAX_BYTES / divisor)
                && (!readsAhead() || bursts >= AHEAD_BURSTS || bytes >= AHEAD_BYTES || !call.pendingBytes(bytes));
    }

    private void resumeIfRoom() {
        if (paused && !hasReached(2)) {
            paused = false;
            call.resume();
        }
    }

    private void track(Future<Received> routed, long burstBytes, RoutedHandler onRouted) {
        bursts++;
        bytes += burstBytes;
        boolean crowded = !call.pendingBytes(bytes);
        if (!paused && (crowded || hasReached(1))) {
            paused = true;
            call.pause();
        }
        routed.onComplete(result -> {
            bursts--;
            bytes -= burstBytes;
            call.pendingBytes(bytes);
            if (result.failed()) {
                call.end(
                        GrpcStatus.UNAVAILABLE,
                        "messages could not be routed: " + result.cause().getMessage());
                return;
            }
            onRouted.onRouted(result.result());
            resumeIfRoom();
        });
    }
}
