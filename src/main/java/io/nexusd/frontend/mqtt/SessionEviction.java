package io.nexusd.frontend.mqtt;

import io.nexusd.model.ClientIdPattern;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Ends absent sessions when room has run out. Any tool can leave a session behind, and sessions do not expire, so forgotten ones would finally
 * keep new clients out and stop publishers. A device learns from its CONNACK that its session has ended.
 */
final class SessionEviction {
    /** A session with less than this part of the disk is not what fills it. */
    private static final int SMALL_DIVISOR = 1024;

    private final MqttNode node;
    /** The share counts as full until this commit has ended, even if the last session has made enough room. */
    private Future<Void> lastDeletion = Future.succeededFuture();

    SessionEviction(MqttNode node) {
        this.node = node;
    }

    /** Ends the session that has been absent longest; false if none may end. */
    boolean makeRoomForSession(Collection<ClientSession> sessions) {
        long nowNs = System.nanoTime();
        Optional<ClientSession> longest =
                absent(sessions).max(Comparator.comparingLong(session -> nowNs - session.sinceNs()));
        longest.ifPresent(session -> end(session, "a new client needs its place (mqtt.max-sessions)"));
        return longest.isPresent();
    }

    /** Ends the absent session with the largest backlog, if sessions have used up their share of the disk. */
    void makeRoomOnDisk(Collection<ClientSession> sessions) {
        if (lastDeletion.isComplete() && node.sessions().store().isShareFull()) {
            long smallBytes = node.settings().data().maxBytes() / SMALL_DIVISOR;
            absent(sessions)
                    .max(Comparator.comparingLong(session -> session.filters().heldBytes()))
                    .filter(session -> session.filters().heldBytes() >= smallBytes)
                    .ifPresent(this::endForDisk);
        }
    }

    private void endForDisk(ClientSession session) {
        end(session, "sessions have filled their share of the disk (data.max-bytes)");
        lastDeletion = node.sessions().store().committed();
    }

    private static Stream<ClientSession> absent(Collection<ClientSession> sessions) {
        return sessions.stream().filter(session -> session.connection() == null && mayEnd(session));
    }

    /** False for a session that the operator has named, whose publishers are refused instead. */
    static boolean mayEnd(ClientSession session) {
        String kept = session.node().settings().mqtt().keptSessions();
        return !session.hasEnded() && (kept.isEmpty() || !new ClientIdPattern(kept).matches(session.clientId()));
    }

    static void end(ClientSession session, String cause) {
        session.warn("its session ends with " + session.filters().waiting() + " waiting messages, because " + cause);
        session.node().meters().evictedSessions.increment();
        session.end(Reason.QUOTA_EXCEEDED, cause);
    }
}
