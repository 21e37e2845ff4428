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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The open requests to other servers that they commit retained publishes. The messages take the usual way, and a request names only the versions
 * of one burst. The publishers that wait for their answers bound the table. Lives on the event loop of the router.
 */
final class RetainedRequests {
    /** One request. Its kind chooses the server, and judges the answer. */
    abstract class Request {
        final List<Change> versions = new ArrayList<>();
        private final Promise<Void> stored = Promise.promise();
        private final long serial = ++lastSerial;
        private final long sinceNs = peers.clock().nowNs();

        /** Null while none is asked. */
        NodeId server;

        abstract void onAnswer(NodeId from, RetainedStored answer);

        /** Asks a server or ends the request, if either is due. */
        abstract void advance();

        final long ageNs() {
            return peers.clock().nowNs() - sinceNs;
        }

        final boolean lacksServer() {
            return server == null || !peers.isReachable(server);
        }

        final void ask(Optional<NodeId> chosen) {
            server = chosen.orElse(null);
            if (server != null) {
                StoreRetained.Builder note = StoreRetained.newBuilder().setSerial(serial);
                note.getVersionsBuilder().addAllChanges(versions);
                peers.send(server, Note.newBuilder().setStoreRetained(note));
            }
        }

        /** Ends the request. The failure is null if its publishes may be confirmed. */
        final void end(Throwable failure) {
            bySerial.remove(serial);
            stored.complete(null, failure);
        }

        /** As {@link #end}, but the publishes also wait for a further request, which never fails. */
        final void endAfter(Future<Void> further, Throwable failure) {
            bySerial.remove(serial);
            further.onSuccess(v -> stored.complete(null, failure));
        }
    }

    private final NotePeers peers;
    private final Map<Long, Request> bySerial = new LinkedHashMap<>();

    /** The requests of the present burst. */
    private final List<Request> burst = new ArrayList<>();

    private long lastSerial;

    RetainedRequests(NotePeers peers) {
        this.peers = peers;
    }

    /** Begins a request that belongs to no burst. The result completes when the request ends. */
    Future<Void> open(Request request) {
        bySerial.put(request.serial, request);
        return request.stored.future();
    }

    /** Makes a request one of the present burst. */
    void include(Request request) {
        burst.add(request);
    }

    /** Adds a publish to the requests of the present burst. */
    void add(Envelope message) {
        if (!burst.isEmpty()) {
            Change version = RetainedRelay.change(message);
            burst.forEach(request -> request.versions.add(version));
        }
    }

    /** Completes when the publishes of the burst may be confirmed; until then the caller invokes {@link #advance}. */
    Future<Void> endBurst() {
        Future<Void> all = Future.succeededFuture();
        for (Request request : burst) {
            bySerial.put(request.serial, request);
            all = all.compose(v -> request.stored.future());
        }
        burst.clear();
        return all;
    }

    void onAnswer(NodeId from, RetainedStored answer) {
        Optional.ofNullable(bySerial.get(answer.getSerial())).ifPresent(request -> request.onAnswer(from, answer));
    }

    void onReset(NodeId member) {
        bySerial.values().stream()
                .filter(request -> member.equals(request.server))
                .forEach(request -> request.server = null);
    }

    /** Returns whether requests remain. */
    boolean advance() {
        List.copyOf(bySerial.values()).forEach(Request::advance);
        return !bySerial.isEmpty();
    }
}
