package io.nexusd.core.retained;

import io.nexusd.core.cluster.NotePeers;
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
 * Delays the confirmation of retained publishes until a second disk has them, beside that of this node or of its keeper. If no other server
 * can store them, one disk has to do. Lives on the event loop of the router.
 */
final class RetainedReplicas {
    /** A server that takes longer is passed over, if another one can store the messages. */
    private static final long LAG_NS = 1_000_000_000L;

    private static final class Request {
        private final List<Change> versions = new ArrayList<>();
        private final Promise<Void> stored = Promise.promise();

        /** The keeper, and the servers that have refused or lagged. */
        private final Set<NodeId> unsuitable = new HashSet<>(0);

        /** Null while none is asked. */
        private NodeId replica;

        private long sinceNs;
        private long askedNs;
    }

    private final NotePeers peers;

    /** By serial. The publishers that wait for their answers bound it. */
    private final Map<Long, Request> requests = new LinkedHashMap<>();

    /** Null between bursts. */
    private Request next;

    private Optional<NodeId> preferred = Optional.empty();

    /** The server that has lagged or refused last; null for none. */
    private NodeId avoided;

    /** It counts down, since {@link RetainedCommits} sends the same notes with the positive serials. */
    private long lastSerial;

    RetainedReplicas(NotePeers peers) {
        this.peers = peers;
    }

    static boolean isOwn(RetainedStored answer) {
        return answer.getSerial() < 0;
    }

    void onPublish(Envelope message, Optional<NodeId> keeper) {
        if (next == null) {
            next = new Request();
            keeper.ifPresent(next.unsuitable::add);
            preferred = choose(next);
        }
        if (preferred.isPresent()) {
            next.versions.add(RetainedRelay.change(message));
        }
    }

    /** The replica for the present burst. */
    Optional<NodeId> replica() {
        return preferred;
    }

    /** Ends a burst. Completes, and never fails, when its publishes may be confirmed; until then the caller invokes {@link #advance}. */
    Future<Void> committed() {
        Request request = next;
        next = null;
        if (request == null || request.versions.isEmpty()) {
            return Future.succeededFuture();
        }
        request.sinceNs = peers.clock().nowNs();
        requests.put(--lastSerial, request);
        return request.stored.future();
    }

    void onAnswer(NodeId from, RetainedStored answer) {
        Request request = requests.get(answer.getSerial());
        if (request == null) {
            return;
        }
        if (answer.getRefusal().isEmpty()) {
            requests.remove(answer.getSerial()).stored.complete();
        } else if (from.equals(request.replica)) {
            passOver(request);
        }
    }

    void onReset(NodeId member) {
        requests.values().stream()
                .filter(request -> member.equals(request.replica))
                .forEach(request -> request.replica = null);
    }

    /** Returns whether requests remain. */
    boolean advance() {
        if (requests.isEmpty()) {
            return false;
        }
        long nowNs = peers.clock().nowNs();
        for (long serial : List.copyOf(requests.keySet())) {
            Request request = requests.get(serial);
            if (request.replica != null && nowNs - request.askedNs > LAG_NS && hasAlternative(request)) {
                passOver(request);
            }
            if (request.replica == null || !peers.isReachable(request.replica)) {
                ask(serial, request);
            }
            if (request.replica == null || nowNs - request.sinceNs > NotePeers.PATIENCE_NS) {
                requests.remove(serial).stored.complete();
            }
        }
        return !requests.isEmpty();
    }

    private void passOver(Request request) {
        avoided = request.replica;
        request.unsuitable.add(request.replica);
        request.replica = null;
    }

    private void ask(long serial, Request request) {
        request.replica = choose(request).orElse(null);
        request.askedNs = peers.clock().nowNs();
        if (request.replica != null) {
            StoreRetained.Builder note = StoreRetained.newBuilder().setSerial(serial);
            note.getVersionsBuilder().addAllChanges(request.versions);
            peers.send(request.replica, Note.newBuilder().setStoreRetained(note));
        }
    }

    private Optional<NodeId> choose(Request request) {
        return peers.standby(member -> isSuitable(member, request) && !member.equals(avoided))
                .or(() -> peers.standby(member -> isSuitable(member, request)));
    }

    private boolean hasAlternative(Request request) {
        return peers.standby(member -> isSuitable(member, request) && !member.equals(request.replica))
                .isPresent();
    }

    private boolean isSuitable(NodeId member, Request request) {
        return peers.placement().hasDisk(member) && !request.unsuitable.contains(member);
    }
}
