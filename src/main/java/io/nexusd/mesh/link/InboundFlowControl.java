package io.nexusd.mesh.link;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Notes;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.PeerMessages;
import io.nexusd.bus.Routing.Received;
import io.nexusd.transport.grpc.ServerCall;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Passes the messages of one call to the router and limits those that are not routed yet. Further ones wait here, so that the notes
 * behind them, such as jobs, do not wait for a slow subscriber; their sender waits for the acknowledgements. Above a second limit the call
 * is not read, and HTTP/2 flow control stops the sender. Runs on meshapi's event loop.
 */
public final class InboundFlowControl {
    private static final int MAX_BURSTS = 8;
    private static final long MAX_BYTES = 1024 * 1024;

    /** Above what a peer sends without an acknowledgement before its publishers wait, with the default limits of its queue. */
    private static final int AHEAD_BURSTS = 10_000;

    private static final long AHEAD_BYTES = 24 * 1024 * 1024;

    /** Notified when messages are routed. */
    @FunctionalInterface
    public interface RoutedHandler {
        void onRouted(Received received);
    }

    private record Waiting(PeerMessages messages, long bytes, RoutedHandler onRouted) {}

    private final Bus bus;
    private final ServerCall call;
    private final boolean hasNotes;
    private int bursts;
    private long bytes;
    private boolean paused;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long waitingBytes;

    /** Creates the control of a call. One without notes is not read ahead. */
    public InboundFlowControl(Bus bus, ServerCall call, boolean hasNotes) {
        this.hasNotes = hasNotes;
        this.bus = bus;
        this.call = call;
    }

    /**
     * Passes messages to the router. Bursts are routed in order.
     *
     * @param onRouted runs when the messages are routed
     */
    public void route(PeerMessages messages, long burstBytes, RoutedHandler onRouted) {
        if (hasNotes && (!waiting.isEmpty() || hasReached(1))) {
            waiting.add(new Waiting(messages, burstBytes, onRouted));
            waitingBytes += burstBytes;
            pauseIfFull();
        } else {
            track(bus.request(Routing.PEER_MESSAGES, messages), burstBytes, onRouted);
        }
    }

    /** Passes a note to the router, ahead of the messages that wait here. */
    void route(Notes.Encoded note, RoutedHandler onRouted) {
        track(bus.request(Notes.RECEIVED, note), note.note().size(), onRouted);
    }

    /** Whether messages wait here. */
    boolean isHolding() {
        return !waiting.isEmpty();
    }

    /** Passes all waiting messages to the router, so that those of a newer link of their sender follow them. */
    void flush() {
        while (!waiting.isEmpty()) {
            routeNext();
        }
    }

    private void routeNext() {
        Waiting next = waiting.remove();
        waitingBytes -= next.bytes();
        track(bus.request(Routing.PEER_MESSAGES, next.messages()), next.bytes(), next.onRouted());
    }

    /** Whether what the router has not routed yet has reached one part in this many of the limits. */
    private boolean hasReached(int divisor) {
        return bursts >= MAX_BURSTS / divisor || bytes >= MAX_BYTES / divisor;
    }

    private boolean isFull(int divisor) {
        boolean isCrowded = !call.pendingBytes(bytes + waitingBytes);
        if (!hasNotes || isCrowded) {
            return hasReached(divisor) || !waiting.isEmpty() || (isCrowded && divisor == 1);
        }
        return bursts + waiting.size() >= AHEAD_BURSTS / divisor || bytes + waitingBytes >= AHEAD_BYTES / divisor;
    }

    private void pauseIfFull() {
        if (isFull(1) && !paused) {
            paused = true;
            call.pause();
        }
    }

    private void track(Future<Received> routed, long burstBytes, RoutedHandler onRouted) {
        bursts++;
        bytes += burstBytes;
        pauseIfFull();
        routed.onComplete(result -> {
            bursts--;
            bytes -= burstBytes;
            if (result.failed()) {
                waiting.clear();
                waitingBytes = 0;
                call.pendingBytes(bytes);
                call.end(
                        GrpcStatus.UNAVAILABLE,
                        "messages could not be routed: " + result.cause().getMessage());
                return;
            }
            onRouted.onRouted(result.result());
            while (!waiting.isEmpty() && !hasReached(1)) {
                routeNext();
            }
            if (!isFull(2) && paused) {
                paused = false;
                call.resume();
            }
        });
    }
}
