package io.nexusd.core.session;

import io.nexusd.model.Position;
import io.nexusd.proto.notes.Wire.Bookmark;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** The positions that subscriptions leave behind on a node, for clients that resume elsewhere without one. */
public interface Bookmarks {
    /**
     * Leaves the position of a subscription that ends on this node.
     *
     * @param lastMessageId that of the last written message; empty if the application may need earlier ones again
     */
    void leave(Caller caller, String id, List<String> filters, Position position, String lastMessageId);

    /** Whether a bookmark could serve a request. */
    boolean mayServe(ResumeOptions request);

    /** Searches the mesh for the bookmark of a subscription. Does not fail. */
    Future<Optional<Bookmark>> find(Caller caller, ResumeOptions request);
}
