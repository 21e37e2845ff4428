package io.nexusd.core.compat;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Recovery;
import io.nexusd.bus.Recovery.LookUp;
import io.nexusd.bus.Recovery.LookedUp;
import io.nexusd.core.session.Bookmarks;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.ResumeOptions.GapRecovery;
import io.nexusd.core.session.registry.SessionKeys;
import io.nexusd.model.Position;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.Bookmark;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Leaves the positions of sessions behind in a drain, and finds them for clients that resume without one. Lives on the event loop of the sessions. */
public final class SessionBookmarks implements Bookmarks {
    private static final int MAX_SEARCHES = 10_000;
    /** The request goes to every member. With more numbers, only the last message counts. */
    private static final int MAX_SEQUENCES = 4096;

    private final Bus bus;
    private int searches;

    public SessionBookmarks(Bus bus) {
        this.bus = bus;
    }

    @Override
    public void leave(Caller caller, String id, List<String> filters, Position position, String lastMessageId) {
        bus.publish(
                Recovery.BOOKMARK,
                Bookmark.newBuilder()
                        .setKey(SessionKeys.digest(caller, id))
                        .addAllFilters(filters)
                        .setPosition(position.text())
                        .setLastMessageId(lastMessageId)
                        .build());
    }

    /** Acknowledged subscriptions keep their messages in every mode. */
    @Override
    public boolean mayServe(ResumeOptions request) {
        boolean wantsMessages = request.recovery() == GapRecovery.REPLAY
                || request.options().acknowledgement().isPresent();
        boolean isSmall = request.lastMessageId().isEmpty()
                ? request.lastSequences().size() <= MAX_SEQUENCES
                        && request.lastSequences().keySet().stream()
                                .allMatch(topic -> topic.length() <= Topic.MAX_BYTES)
                : request.lastMessageId().length() <= ResumeOptions.MAX_ID_LENGTH;
        return wantsMessages
                && isSmall
                && searches < MAX_SEARCHES
                && request.options().group().isEmpty();
    }

    @Override
    public Future<Optional<Bookmark>> find(Caller caller, ResumeOptions request) {
        if (!mayServe(request)) {
            return Future.succeededFuture(Optional.empty());
        }
        searches++;
        LookUp wanted = new LookUp(
                SessionKeys.digest(caller, request.id()),
                request.lastMessageId(),
                request.lastMessageId().isEmpty() ? request.lastSequences() : Map.of(),
                request.hasIssuedId());
        return bus.request(Recovery.LOOK_UP, wanted)
                .map(LookedUp::bookmark)
                .otherwise(Optional.empty())
                .andThen(done -> searches--);
    }
}
