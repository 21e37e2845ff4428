package io.nexusd.frontend.mqtt;

import io.nexusd.model.ClientIdPattern;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Ends absent sessions when room has run out. Any tool can leave a session behind, and sessions do not expire, so forgotten ones would finally
 * keep new clients out and stop publishers. A device learns from its CONNACK that its session has ended.
 */
final class SessionEviction {
    /** A session with less than this part of the disk is not what fills it. */
    private static final int SMALL_DIVISOR = 1024;

    /** The time since which a client is away. The longest absence comes first. */
    private record Absence(ClientSession session, long sinceNs) implements Comparable<Absence> {
        Absence(ClientSession session) {
            this(session, session.sinceNs());
        }

        boolean lasts() {
            return session.connection() == null && session.sinceNs() == sinceNs;
        }

        @Override
        public int compareTo(Absence other) {
            return Long.signum(sinceNs - other.sinceNs);
        }
    }

    private final MqttNode node;
    /** Lets the new clients between two ticks share one scan of the sessions; null until one needs a place. */
    private Queue<Absence> absences;

    private String keptText = "";
    private ClientIdPattern kept = new ClientIdPattern("");
    /** The share counts as full until this commit has ended, even if the last session has made enough room. */
    private Future<Void> lastDeletion = Future.succeededFuture();

    SessionEviction(MqttNode node) {
        this.node = node;
    }

    /** Ends the session that has been absent longest; false if none may end. */
    boolean makeRoomForSession(Supplier<List<ClientSession>> sessions) {
        if (absences == null) {
            absences =
                    new PriorityQueue<>(absent(sessions.get()).map(Absence::new).toList());
        }
        while (!absences.isEmpty()) {
            Absence longest = absences.remove();
            if (longest.lasts() && mayEnd(longest.session())) {
                end(longest.session(), "a new client needs its place (mqtt.max-sessions)");
                return true;
            }
        }
        return false;
    }

    /** The client of a session has left, or the session has come from another node. */
    void onAbsent(ClientSession session) {
        if (absences != null) {
            absences.add(new Absence(session));
        }
    }

    /** To be called periodically, because the queue holds ended sessions and depends on the settings. */
    void forgetAbsences() {
        absences = null;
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

    private Stream<ClientSession> absent(Collection<ClientSession> sessions) {
        return sessions.stream().filter(session -> session.connection() == null && mayEnd(session));
    }

    /** False for a session that the operator has named, whose publishers are refused instead. */
    boolean mayEnd(ClientSession session) {
        String text = node.settings().mqtt().keptSessions();
        if (!text.equals(keptText)) {
            keptText = text;
            kept = new ClientIdPattern(text);
        }
        return !session.hasEnded() && (text.isEmpty() || !kept.matches(session.clientId()));
    }

    static void end(ClientSession session, String cause) {
        session.warn("its session ends with " + session.filters().waiting() + " waiting messages, because " + cause);
        session.node().meters().evictedSessions.increment();
        session.end(Reason.QUOTA_EXCEEDED, cause);
    }
}
