package io.nexusd.core.retained;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Placement;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.RetainedStored;
import io.nexusd.proto.notes.Wire.StoreRetained;
import io.vertx.core.VertxException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Delays the confirmation of retained publishes until a keeper has committed them. Lives on the event loop of the router. */
final class RetainedCommits {
    static final long TIMEOUT_NS = 2 * NotePeers.PATIENCE_NS;
    private static final double NEARLY_FULL = 0.9;
    private static final String NO_SERVER =
            "no server has stored the retained message; try again when one is in reach of this node";

    private final class Commit extends RetainedRequests.Request {
        private final Set<NodeId> refusers = new HashSet<>(0);
        private final Set<String> denied = new HashSet<>(0);

        /** The keeper at the beginning of the burst, which {@link RetainedReplicas} has left out. */
        private final Optional<NodeId> firstKeeper = placement.keeper();

        private String refusal = "";

        Commit() {
            requests.super();
        }

        @Override
        void onAnswer(NodeId from, RetainedStored answer) {
            if (!from.equals(server)) {
                return;
            }
            Set<String> topics = Set.copyOf(answer.getDeniedTopicsList());
            if (versions.removeIf(change -> topics.contains(change.getTopic()))) {
                denied.addAll(topics);
                server = null;
            }
            if (answer.getRefusal().isEmpty() || versions.isEmpty()) {
                onStored(from);
            } else if (server != null) {
                server = null;
                refusers.add(from);
                refusal =
                        "the server " + peers.name(from) + " cannot store the retained message: " + answer.getRefusal();
            }
        }

        private void onStored(NodeId keeper) {
            Throwable failure = denied.isEmpty() ? null : new RetainedPublishes.DeniedException(denied);
            if (versions.isEmpty() || firstKeeper.equals(Optional.of(keeper))) {
                end(failure);
                return;
            }
            // This keeper may be the replica of the burst, so both answers may stand for one disk.
            Set<NodeId> unsuitable = new HashSet<>(refusers);
            unsuitable.add(keeper);
            firstKeeper.ifPresent(unsuitable::add);
            endAfter(replicas.copy(versions, unsuitable), failure);
        }

        @Override
        void advance() {
            if (ageNs() > TIMEOUT_NS) {
                end(new RetainedPublishes.NoServerException(NO_SERVER));
            } else if (lacksServer()) {
                askKeeper();
            }
        }

        private void askKeeper() {
            ask(peers.standby(member -> placement.isAbove(member)
                    && refusers.stream()
                            .noneMatch(refuser ->
                                    refuser.equals(member) || peers.rank(member).isBelow(peers.rank(refuser)))));
            if (server == null && !refusers.isEmpty()) {
                end(VertxException.noStackTrace(refusal));
            } else if (server == null && !placement.expectsKeeper()) {
                end(placement.lacksServer() ? new RetainedPublishes.NoServerException(NO_SERVER) : null);
            }
        }
    }

    private final NotePeers peers;
    private final Placement placement;
    private final RetainedRequests requests;
    private final RetainedReplicas replicas;

    /** As the keeper that answered last has stated it. A sidecar has only the topics that it may read, so its own store says too little. */
    private Optional<RetainedRoom> keeperRoom = Optional.empty();

    private NodeId roomOwner;
    private boolean isRoomInDoubt;

    RetainedCommits(NotePeers peers, RetainedRequests requests, RetainedReplicas replicas) {
        this.peers = peers;
        this.requests = requests;
        this.replicas = replicas;
        placement = peers.placement();
    }

    /** Adds a request to a new burst if this node needs a keeper, and returns the keeper. */
    Optional<NodeId> beginBurst() {
        if (placement.isOutranked() || placement.lacksServer()) {
            requests.include(new Commit());
        }
        return placement.keeper();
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

    /** Notes the room that any answer states. */
    void onRoom(NodeId from, RetainedStored answer) {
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
    }
}
