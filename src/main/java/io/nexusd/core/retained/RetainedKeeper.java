package io.nexusd.core.retained;

import io.nexusd.bus.Storage;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Retained.Change;
import io.nexusd.proto.notes.Wire.RetainedStored;
import io.nexusd.proto.notes.Wire.StoreRetained;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers the {@link RetainedCommits} and {@link RetainedReplicas} of other nodes. Lives on the event loop of the router. */
final class RetainedKeeper {
    /** A message that has not followed its request within this time is fetched. */
    private static final long FETCH_NS = 250_000_000L;

    private static final int VERSION_BYTES = 200;

    private static final class Request {
        private final NodeId from;
        private final StoreRetained note;
        private final long sinceNs;
        private long fetchedNs;
        /** The number of leading versions that have arrived. */
        private int present;

        Request(NodeId from, StoreRetained note, long nowNs) {
            this.from = from;
            this.note = note;
            sinceNs = nowNs;
            fetchedNs = nowNs;
        }

        long bytes() {
            return note.getSerializedSize()
                    + (long) VERSION_BYTES * (1 + note.getVersions().getChangesCount());
        }
    }

    private final NotePeers peers;
    private final RetainedStore store;
    private final RetainedRelay relay;
    private final Disk disk;
    private final MemoryBudget budget;
    private final Account memory;
    private final List<Request> waiting = new ArrayList<>();

    RetainedKeeper(NotePeers peers, RetainedStore store, RetainedRelay relay, Disk disk, MemoryBudget budget) {
        this.peers = peers;
        this.store = store;
        this.relay = relay;
        this.disk = disk;
        this.budget = budget;
        memory = budget.open(Holder.REQUESTS);
    }

    void onRequest(NodeId from, StoreRetained note) {
        Request request = new Request(from, note, peers.clock().nowNs());
        // Clearing a topic makes room, and the node of the publisher has judged the size of a replacement.
        Optional<String> refusal = disk.refusal(Storage.Table.RETAINED, "")
                .filter(full -> !note.getVersions().getChangesList().stream()
                        .allMatch(change -> change.getCleared() || store.has(change.getTopic())));
        if (refusal.isPresent() || memory.bytes() > budget.requestAllowance() / 2) {
            answer(request, refusal.orElseGet(() -> budget.refusal("further retained publishes")));
        } else {
            waiting.add(request);
            memory.set(memory.bytes() + request.bytes());
        }
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    void advance() {
        if (waiting.removeIf(this::settle)) {
            memory.set(waiting.stream().mapToLong(Request::bytes).sum());
        }
    }

    private boolean settle(Request request) {
        List<Change> versions = request.note.getVersions().getChangesList();
        while (request.present < versions.size()
                && !store.wants(RetainedRelay.version(versions.get(request.present)))) {
            request.present++;
        }
        if (request.present == versions.size() && versions.stream().anyMatch(this::isMissing)) {
            answer(
                    request,
                    "it has no room; clear unused topics with `nexusd-cli PUB TOPIC '' --retain`, or raise"
                            + " retained.max-bytes and the memory on all nodes");
            return true;
        }
        if (request.present == versions.size()) {
            disk.committed()
                    .onComplete(commit -> answer(
                            request,
                            commit.succeeded()
                                    ? ""
                                    : String.valueOf(commit.cause().getMessage())));
            return true;
        }
        long nowNs = peers.clock().nowNs();
        if (nowNs - request.fetchedNs >= FETCH_NS) {
            request.fetchedNs = nowNs;
            relay.onNote(request.from, request.note.getVersions());
        }
        return nowNs - request.sinceNs > RetainedCommits.TIMEOUT_NS;
    }

    private boolean isMissing(Change change) {
        return !change.getCleared()
                && !store.has(change.getTopic())
                && store.missing().mayMatch(change.getTopic());
    }

    private void answer(Request request, String refusal) {
        RetainedRoom room = store.room();
        peers.send(
                request.from,
                Note.newBuilder()
                        .setRetainedStored(RetainedStored.newBuilder()
                                .setSerial(request.note.getSerial())
                                .setRefusal(refusal)
                                .setRoom(RetainedStored.Room.newBuilder()
                                        .setMessages(room.messages())
                                        .setMaxMessages(room.maxMessages())
                                        .setBytes(room.bytes())
                                        .setMaxBytes(room.maxBytes())
                                        .setCapacityBytes(room.capacityBytes()))));
    }
}
