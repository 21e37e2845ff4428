package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;

import io.nexusd.model.Envelope;
import java.util.List;

/** The message tap: copies of the messages that this node routes, for clients that watch them. Off unless a client does. */
public final class Tap {
    /** The tap was switched on or off for the clients of one frontend. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Address<Switched> SWITCHED = new Address<>("tap.switched");

    /**
     * Passes tapped messages to the AdminService, whose clients watch them. The reply permits the router to send more; beyond a few requests in
     * flight, further messages are only counted. Sent while the tap is on; a request in flight may still come after it was switched off.
     */
    @Flow(from = CORE_ROUTING, to = FRONTEND_ADMIN)
    public static final Query<TappedMessages, Void> TAPPED = new Query<>("tap.tapped");

    /** As {@link #TAPPED}, for the web console. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_ADMIN)
    public static final Query<TappedMessages, Void> TAPPED_FOR_CONSOLE = new Query<>("tap.tapped-for-console");

    private Tap() {}

    /** The frontends whose clients can watch messages. Each runs on an event loop of its own. */
    public enum Frontend {
        ADMIN_SERVICE,
        CONSOLE
    }

    /** Whether the tap is on for a frontend. */
    public record Switched(Frontend frontend, boolean on) {}

    /** Tapped messages in the order of routing, and the number of messages before them that were only counted. */
    public record TappedMessages(List<TappedMessage> messages, long missed) {
        public TappedMessages {
            messages = List.copyOf(messages);
        }
    }

    /** A tapped message and the number of its receivers on this node and of peers. */
    public record TappedMessage(Envelope envelope, boolean fromPeer, int subscriptions, int peers) {}
}
