package io.nexusd.core.session;

import io.nexusd.model.Position;
import io.nexusd.proto.notes.Wire.Bookmark;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** The bookmarks of a node that is alone. */
public final class NoBookmarks implements Bookmarks {
    @Override
    public void leave(Caller caller, String id, List<String> filters, Position position, String lastMessageId) {}

    @Override
    public boolean mayServe(ResumeOptions request) {
        return false;
    }

    @Override
    public Future<Optional<Bookmark>> find(Caller caller, ResumeOptions request) {
        return Future.succeededFuture(Optional.empty());
    }
}
