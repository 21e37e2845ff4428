package io.nexusd.core.retained;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Placement;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Retained.Change;
import io.nexusd.proto.notes.Wire.RetainedStored;
import io.nexusd.proto.notes.Wire.StoreRetained;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Delays the confirmation of retained publishes until a keeper has committed them. The messages take the usual way, and the request names
 * only their versions. Lives on the event loop of the router.
 */
final class RetainedCommits {
    static final long TIMEOUT_NS = 2 * NotePeers.PATIENCE_NS;
    private static final double NEARLY_FULL = 0.9;
    private static final String NO_SERVER =
            "no server has stored the retained message; try again when one is in reach of this node";

    private static final class Request {
        private final List<Change> versions = new ArrayList<>();
        private final Promise<Void> stored = Promise.promise();
        private final Set<NodeId> refusers = new HashSet<>(0);
        private final Set<String> denied = new HashSet<>(0);
        private String refusal = "";
        /** Null while none is asked. */
        private NodeId keeper;

        private long sinceNs;
    }

    private final NotePeers peers;
    private final Placement placement;
    /** By serial. The publishers that wait for their answers bound it. */
    private final Map<Long, Request> requests = new LinkedHashMap<>();
    /** Null between bursts, and on a node that needs no keeper. */
    private Request next;

    private Optional<NodeId> preferred = Optional.empty();
    private long lastSerial;

    /** As the keeper that answered last has stated it. A sidecar has only the topics that it may read, so its own store says too little. */
    private Optional<RetainedRoom> keeperRoom = Optional.empty();

    private NodeId roomOwner;
    private boolean isRoomInDoubt;

    RetainedCommits(NotePeers peers) {
        this.peers = peers;
        placement = peers.placement();
    }

    void onPublish(Envelope message) {
        if (next == null) {
            preferred = placement.keeper();
            next = placement.isOutranked() || placement.lacksServer() ? new Request() : null;
        }
        if (next != null) {
            next.versions.add(RetainedRelay.change(message));
        }
    }

    /** The keeper for the present burst. */
    Optional<NodeId> keeper() {
        return preferred;
    }

    /** The reason why the keeper would not admit a publish; empty if it would, or if its room is not known. */
    Optional<String> refusal(RetainedRoom.Growth growth) {
        Optional<String> refusal = keeperRoom
                .filter(room -> room.maxMessages() > 0 && peers.isReachable(roomOwner))
                .flatMap(room -> room.refusal(growth))
                .map(full -> "on the server " + peers.name(roomOwner) + ", " + full);
        isRoomInDoubt |= refusal.isPresent();
        return refusal;
    }

    /** Asks for the room of a keeper that is full, because refused publishes bring no answer. To be called once a second. */
    void tick() {
        if (keeperRoom.isPresent()
                && peers.isReachable(roomOwner)
                && (isRoomInDoubt || keeperRoom.get().fill() >= NEARLY_FULL)) {
            peers.send(roomOwner, Note.newBuilder().setStoreRetained(StoreRetained.getDefaultInstance()));
        }
        isRoomInDoubt = false;
    }

    /** Ends a burst. Completes when its publishes may be confirmed; until then the caller invokes {@link #advance}. */
    Future<Void> committed() {
        Request request = next;
        next = null;
        if (request == null) {
            return Future.succeededFuture();
        }
        request.sinceNs = peers.clock().nowNs();
        requests.put(++lastSerial, request);
        return request.stored.future();
    }

    void onAnswer(NodeId from, RetainedStored answer) {
        if (answer.hasRoom() && placement.isAbove(from)) {
            RetainedStored.Room room = answer.getRoom();
            roomOwner = from;
            keeperRoom = Optional.of(new RetainedRoom(
                    room.getMessages(),
                    room.getMaxMessages(),
                    room.getBytes(),
                    room.getMaxBytes(),
                    room.getCapacityBytes()));
        }
        Request request = requests.get(answer.getSerial());
        if (request == null || !from.equals(request.keeper)) {
            return;
        }
        Set<String> denied = Set.copyOf(answer.getDeniedTopicsList());
        if (request.versions.removeIf(change -> denied.contains(change.getTopic()))) {
            request.denied.addAll(denied);
            request.keeper = null;
        }
        if (answer.getRefusal().isEmpty() || request.versions.isEmpty()) {
            requests.remove(answer.getSerial())
                    .stored
                    .complete(
                            null,
                            request.denied.isEmpty() ? null : new RetainedPublishes.DeniedException(request.denied));
        } else if (request.keeper != null) {
            request.keeper = null;
            request.refusers.add(from);
            request.refusal =
                    "the server " + peers.name(from) + " cannot store the retained message: " + answer.getRefusal();
        }
    }

    void onReset(NodeId member) {
        requests.values().stream()
                .filter(request -> member.equals(request.keeper))
                .forEach(request -> request.keeper = null);
    }

    /** Returns whether requests remain. */
    boolean advance() {
        for (long serial : List.copyOf(requests.keySet())) {
            Request request = requests.get(serial);
            if (peers.clock().nowNs() - request.sinceNs > TIMEOUT_NS) {
                requests.remove(serial).stored.fail(new RetainedPublishes.NoServerException(NO_SERVER));
            } else if (request.keeper == null || !peers.isReachable(request.keeper)) {
                ask(serial, request);
            }
        }
        return !requests.isEmpty();
    }

    private void ask(long serial, Request request) {
        request.keeper = peers.standby(member -> placement.isAbove(member)
                        && request.refusers.stream()
                                .noneMatch(refuser -> refuser.equals(member)
                                        || peers.rank(member).isBelow(peers.rank(refuser))))
                .orElse(null);
        if (request.keeper != null) {
            StoreRetained.Builder note = StoreRetained.newBuilder().setSerial(serial);
            note.getVersionsBuilder().addAllChanges(request.versions);
            peers.send(request.keeper, Note.newBuilder().setStoreRetained(note));
        } else if (!request.refusers.isEmpty()) {
            requests.remove(serial).stored.fail(request.refusal);
        } else if (!placement.expectsKeeper()) {
            requests.remove(serial)
                    .stored
                    .complete(
                            null, placement.lacksServer() ? new RetainedPublishes.NoServerException(NO_SERVER) : null);
        }
    }
}
