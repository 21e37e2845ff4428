package io.nexusd.core.session;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Recovery;
import io.nexusd.bus.Recovery.LookUp;
import io.nexusd.bus.Recovery.LookedUp;
import io.nexusd.core.session.ResumeOptions.GapRecovery;
import io.nexusd.model.Topic;
import io.nexusd.model.note.ReplayNote.Bookmark;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/** Leaves the positions of sessions behind in a drain, and finds them for clients that resume without one. Lives on the event loop of the sessions. */
final class SessionBookmarks {
    private static final int MAX_SEARCHES = 10_000;
    /** The request goes to every member. With more numbers, only the last message counts. */
    private static final int MAX_SEQUENCES = 4096;

    private final Bus bus;
    private boolean isEnabled;
    private int searches;

    SessionBookmarks(Bus bus) {
        this.bus = bus;
    }

    void enable() {
        isEnabled = true;
    }

    void leave(Session session) {
        String lastId = session.keepsMessages() ? "" : session.lastWrittenId();
        session.lastPosition(System.nanoTime())
                .ifPresent(position -> bus.publish(
                        Recovery.BOOKMARK,
                        new Bookmark(
                                key(session.caller(), session.id()),
                                session.options().filters(),
                                position,
                                lastId,
                                0)));
    }

    /** Whether a bookmark could serve a request. Acknowledged subscriptions keep their messages in every mode. */
    boolean mayServe(ResumeOptions request) {
        boolean wantsMessages = request.recovery() == GapRecovery.REPLAY
                || request.options().acknowledgement().isPresent();
        boolean isSmall = request.lastMessageId().isEmpty()
                ? request.lastSequences().size() <= MAX_SEQUENCES
                        && request.lastSequences().keySet().stream()
                                .allMatch(topic -> topic.length() <= Topic.MAX_BYTES)
                : request.lastMessageId().length() <= SubscriptionRules.MAX_SUBSCRIPTION_ID_LENGTH;
        return isEnabled
                && wantsMessages
                && isSmall
                && searches < MAX_SEARCHES
                && !request.options().isShared();
    }

    Future<Optional<Bookmark>> find(Caller caller, ResumeOptions request) {
        if (!mayServe(request)) {
            return Future.succeededFuture(Optional.empty());
        }
        searches++;
        LookUp wanted = new LookUp(
                key(caller, request.id()),
                request.lastMessageId(),
                request.lastMessageId().isEmpty() ? request.lastSequences() : Map.of(),
                SubscriptionIds.isIssued(request.id()));
        return bus.request(Recovery.LOOK_UP, wanted)
                .map(LookedUp::bookmark)
                .otherwise(Optional.empty())
                .andThen(done -> searches--);
    }

    /** A digest, because an id is enough to end a subscription, and links may be unencrypted. */
    static String key(Caller caller, String id) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest((id + "\n" + caller.principal()).getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
