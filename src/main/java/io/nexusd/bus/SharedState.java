package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_GRPC;

import io.nexusd.model.Envelope;
import java.util.List;
import java.util.Optional;

/** Applications read and watch the retained messages, and hold present values. Routing owns the watches and the values. */
public final class SharedState {
    /** Requests a page of retained messages. The reply waits for a limited time while this node has not caught up with the mesh. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Read, Page> READ = Query.patient("state.read");

    /** Begins a watch, which lasts until UNWATCH. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Watch, Opened> WATCH = new Query<>("state.watch");

    /** Requests the next changes of the watch with this handle. The reply waits until there are some. One request at a time. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Handle, Changes> NEXT_CHANGES = Query.patient("state.next-changes");

    /** Ends a watch. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Handle> UNWATCH = new Address<>("state.unwatch");

    /** Publishes a present value, which lasts until RELEASE. A value without a payload withdraws the value of its holder. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Announce, Opened> ANNOUNCE = Query.patient("state.announce");

    /** The reply waits until a present value is released, or its holder has replaced or withdrawn it in another call. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Handle, Void> AWAIT_END = Query.patient("state.await-end");

    /** The call that holds a present value has ended. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Release> RELEASE = new Address<>("state.release");

    private SharedState() {}

    /**
     * A topic or a filter.
     *
     * @param after the page begins behind this topic; empty for the first page
     */
    public record Read(String filter, String after, int limit) {}

    /**
     * Retained messages in the order of their topics.
     *
     * @param lag the reason why this node cannot answer; the page is empty then
     * @param isOverdue whether the read was given up, because other lists kept this node busy
     */
    public record Page(List<Envelope> messages, boolean more, Optional<String> lag, boolean isOverdue) {
        public Page(List<Envelope> messages, boolean more, Optional<String> lag) {
            this(messages, more, lag, false);
        }

        public Page {
            messages = List.copyOf(messages);
        }
    }

    /**
     * A request to watch a valid filter.
     *
     * @param maxOfPrincipal the number of watches that the principal may have on this node
     * @param expectsPresence whether the watcher has present values from an earlier watch
     */
    public record Watch(String filter, String principal, long maxOfPrincipal, boolean expectsPresence) {
        public Watch(String filter, String principal, long maxOfPrincipal) {
            this(filter, principal, maxOfPrincipal, false);
        }
    }

    /** Identifies a watch or a present value on this node. */
    public record Handle(long value) {}

    /**
     * The outcome of a request to watch or to announce.
     *
     * @param refusal the limit that is reached; empty if the request has succeeded
     */
    public record Opened(Handle handle, Optional<Limit> refusal) {}

    /**
     * A limit that is reached.
     *
     * @param isOfPrincipal whether it is {@link Watch#maxOfPrincipal}, which the caller describes
     */
    public record Limit(String text, boolean isOfPrincipal) {}

    /** What has happened to the value of a topic. */
    public enum Kind {
        /** It existed when the watch began. */
        CURRENT,
        SET,
        CLEARED,
        EXPIRED,
        EVICTED,
        /** The holder of a present value has left. */
        LEFT
    }

    /** A change. The message of a removal has the version of the removal, and no payload. */
    public record Change(Kind kind, Envelope message) {}

    /** The progress of a watch after some changes. */
    public enum Progress {
        CONTINUES,
        /** These were the last current values. */
        CAUGHT_UP,
        /** The watcher has fallen too far behind, and the watch has ended. */
        OVERRUN,
        /** This node may lack changes, and the watch has ended. */
        BEHIND
    }

    /**
     * Changes in order.
     *
     * @param lag with {@link Progress#BEHIND}, the reason why this node may lack changes
     */
    public record Changes(List<Change> changes, Progress progress, String lag) {
        public Changes(List<Change> changes, Progress progress) {
            this(changes, progress, "");
        }

        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /** An accepted message with the headers of its holder. */
    public record Announce(Envelope value) {}

    /** Why the call of a holder has ended. */
    public enum End {
        /** The client has cancelled it, or has lost its rights. */
        CLOSED,
        /** The connection broke, and the client may be about to return. */
        LOST,
        /** This node drains, and the client moves. */
        DRAINED
    }

    /** The end of the call that holds a value. */
    public record Release(Handle handle, End end) {}
}
