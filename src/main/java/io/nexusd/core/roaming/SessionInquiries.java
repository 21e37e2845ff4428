package io.nexusd.core.roaming;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.AwaitSessions;
import io.nexusd.proto.notes.Wire.SessionsContinued;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Answers the nodes that wait for stored sessions which have changed their holder. The first question fixes the sessions that it concerns, and each
 * repetition follows those from a mirror to this node, or from here to another one. Some session of a fleet is always moving, so an answer about
 * all sessions of the moment might never be positive. Lives on the event loop of the router.
 */
final class SessionInquiries {

    private static final String NO_ROOM =
            "it lacks the memory to continue that session; give the servers more memory, or let the session's client connect";

    private static final int INQUIRY_BYTES = 300;
    private static final int KEY_BYTES = 56;

    /** What the answers need to know besides. */
    interface Sessions {

        /** Whether sessions are about to come to this node or to leave it, without a place in a mirror or among the moves. */
        boolean areInTransit(Optional<NodeId> ended);

        /** Whether this node drains, so that its sessions continue on other servers. */
        boolean haveSessionsLeft();

        /** Completes when the sessions have committed all earlier deliveries on a disk. */
        Future<Void> committed();

        boolean hasRoomForQuestion();
    }

    private record Id(NodeId origin, long serial) {}

    /** The keys of the sessions that may still lack messages. */
    private static final class Inquiry {
        private final Set<String> inMirrors = new LinkedHashSet<>();
        private final Set<String> others = new LinkedHashSet<>();
        private boolean needsCommit;
        private long askedNs;
    }

    private final Bus bus;
    private final NotePeers peers;
    private final Sessions sessions;
    private final SessionRoutes routes;
    private final Mirrors mirrors;
    private final Moves moves;
    private final Successions successions;
    private final Map<Id, Inquiry> open = new HashMap<>();

    SessionInquiries(
            Bus bus,
            NotePeers peers,
            Sessions sessions,
            SessionRoutes routes,
            Mirrors mirrors,
            Moves moves,
            Successions successions) {
        this.bus = bus;
        this.peers = peers;
        this.sessions = sessions;
        this.routes = routes;
        this.mirrors = mirrors;
        this.moves = moves;
        this.successions = successions;
    }

    Future<SessionsContinued> answer(NodeId origin, AwaitSessions question) {
        Optional<NodeId> ended =
                Optional.of(question.getEnded()).filter(id -> !id.isEmpty()).map(NodeId::new);
        Future<SessionsContinued.Builder> outcome;
        if (sessions.areInTransit(ended)) {
            outcome = notYet();
        } else if (question.getKeysCount() > 0) {
            outcome = answerForMoves(question.getKeysList());
        } else {
            Id id = new Id(origin, question.getSerial());
            // Sessions that have just arrived get their routes before the reply.
            outcome = (open.containsKey(id) ? Future.succeededFuture() : behind(Optional.empty(), List.of(), false))
                    .compose(any -> follow(id, ended, question.getTopicsList()));
        }
        return outcome.otherwise(failure -> SessionsContinued.newBuilder())
                .map(answer -> answer.setSerial(question.getSerial())
                        .setDone(answer.getDone() && !sessions.areInTransit(ended))
                        .setDrained(sessions.haveSessionsLeft())
                        .setTookOver(ended.filter(successions::has).isPresent())
                        .setSuccessor(ended.flatMap(successions::returnedAs)
                                .map(NodeId::value)
                                .orElse(""))
                        .build());
    }

    private static Future<SessionsContinued.Builder> notYet() {
        return Future.succeededFuture(SessionsContinued.newBuilder());
    }

    private static SessionsContinued.Builder done(List<String> lacking) {
        return SessionsContinued.newBuilder().setDone(true).addAllLacking(lacking);
    }

    /**
     * Those of some sessions that have yet to read a log, here or on the node to which they have moved.
     *
     * @param isForPublishes whether a session counts whose new holder has ended. Its move waits for that takeover, which must not wait for it
     */
    private Future<Set<String>> behind(Optional<NodeId> origin, List<String> keys, boolean isForPublishes) {
        return bus.request(Roaming.BEHIND, new Roaming.Readers(origin, keys)).map(reading -> {
            Set<String> all = new LinkedHashSet<>(reading.keys());
            Set<String> absent = new HashSet<>(reading.absent());
            keys.stream()
                    // A session that is asked to leave gets its messages until it does. It may be waiting for this
                    // publish.
                    .filter(key -> absent.contains(key) || moves.isPlaced(key))
                    .filter(isForPublishes ? moves::isAway : moves::isOnMember)
                    .forEach(all::add);
            return all;
        });
    }

    private Future<SessionsContinued.Builder> answerForMoves(List<String> keys) {
        return behind(Optional.empty(), keys, false).compose(lacking -> {
            List<String> held = keys.stream().filter(routes.keys()::contains).toList();
            return (lacking.containsAll(held) ? Future.<Void>succeededFuture() : sessions.committed())
                    .onFailure(failure -> lacking.addAll(held))
                    .transform(any -> Future.succeededFuture(done(List.copyOf(lacking))));
        });
    }

    private Future<SessionsContinued.Builder> follow(Id id, Optional<NodeId> ended, List<String> topics) {
        if (!open.containsKey(id) && !sessions.hasRoomForQuestion()) {
            return notYet();
        }
        Inquiry inquiry = open.computeIfAbsent(id, first -> begin(ended, topics));
        inquiry.askedNs = peers.clock().nowNs();
        if (awaitsMirrors(inquiry, ended, !topics.isEmpty())) {
            return notYet();
        }
        inquiry.needsCommit |= !inquiry.others.isEmpty();
        List<String> asked = List.copyOf(inquiry.others);
        return behind(Optional.of(id.origin()), asked, !topics.isEmpty()).compose(lacking -> {
            asked.stream().filter(key -> !lacking.contains(key)).forEach(inquiry.others::remove);
            if (!inquiry.others.isEmpty()) {
                return notYet();
            }
            open.remove(id);
            return end(inquiry, ended, topics);
        });
    }

    private Inquiry begin(Optional<NodeId> ended, List<String> topics) {
        Inquiry inquiry = new Inquiry();
        if (topics.isEmpty()) {
            inquiry.inMirrors.addAll(mirrors.waiting(ended));
            inquiry.others.addAll(routes.keys());
        }
        for (String topic : topics) {
            mirrors.match(ended, topic, inquiry.inMirrors);
            routes.match(topic, inquiry.others);
        }
        if (topics.isEmpty() || sessions.haveSessionsLeft()) {
            // A drain has ended the routes before the sessions left.
            inquiry.others.addAll(moves.keys());
        }
        return inquiry;
    }

    /** The sessions for which publishes wait are continued first. One that has no room fails its publishes instead. */
    private boolean awaitsMirrors(Inquiry inquiry, Optional<NodeId> ended, boolean isUrgent) {
        boolean waits = false;
        for (var keys = inquiry.inMirrors.iterator(); keys.hasNext() && (isUrgent || !waits); ) {
            String key = keys.next();
            if (mirrors.isWaiting(ended, key)) {
                waits |= !isUrgent || mirrors.hurry(key);
            } else {
                keys.remove();
                inquiry.others.add(key);
            }
        }
        return waits;
    }

    private Future<SessionsContinued.Builder> end(Inquiry inquiry, Optional<NodeId> ended, List<String> topics) {
        List<String> withoutRoom = inquiry.inMirrors.isEmpty()
                ? List.of()
                : topics.stream()
                        .filter(topic -> {
                            Set<String> waiting = new HashSet<>();
                            mirrors.match(ended, topic, waiting);
                            return !waiting.isEmpty();
                        })
                        .toList();
        return (inquiry.needsCommit ? sessions.committed() : Future.<Void>succeededFuture())
                .map(v -> done(withoutRoom).setProblem(withoutRoom.isEmpty() ? "" : NO_ROOM))
                .otherwise(failure ->
                        done(topics).setDone(!topics.isEmpty()).setProblem(String.valueOf(failure.getMessage())));
    }

    /** To be called about once a second. A question that is repeated after this has forgotten it begins again. */
    void tick() {
        open.values().removeIf(inquiry -> peers.clock().nowNs() - inquiry.askedNs > NotePeers.PATIENCE_NS);
    }

    long heldBytes() {
        long bytes = 0;
        for (Inquiry inquiry : open.values()) {
            bytes += INQUIRY_BYTES + (long) KEY_BYTES * (inquiry.inMirrors.size() + inquiry.others.size());
        }
        return bytes;
    }
}
