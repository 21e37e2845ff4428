package io.nexusd.core.cluster;

import com.google.protobuf.ByteString;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Call;
import io.nexusd.proto.notes.Wire.Call.Method;
import io.nexusd.proto.notes.Wire.CallOutcome;
import io.nexusd.proto.notes.Wire.CallOutcome.Presence;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Passes calls to the nodes of their subscriptions. It asks all members for an unknown one, and remembers the node that has its stream. A node
 * that only keeps it gets the call if no other has a stream. Does no I/O. Not thread-safe.
 */
public final class CallForwarder {
    static final long SEARCH_NS = 2_000_000_000L;
    static final int MAX_CALLS = 10_000;

    private static final long MAX_BYTES = 4L * 1024 * 1024;
    private static final int MAX_HOMES = 10_000;
    private static final int UNAVAILABLE = 14;

    private record Open(Call call, BiConsumer<CallOutcome, Optional<NodeId>> done) {}

    /** A call at another node. If that node was only {@code remembered}, a miss starts a search. */
    private record Sent(Open open, NodeId node, boolean remembered, long untilNs) {}

    private static final class Search {
        private final String key;
        private final long untilNs;
        private final List<Open> calls = new ArrayList<>();
        private final Set<NodeId> silent = new HashSet<>();
        private Optional<NodeId> keeper = Optional.empty();

        Search(String key, long untilNs) {
            this.key = key;
            this.untilNs = untilNs;
        }
    }

    private final NotePeers peers;
    private final Map<String, NodeId> homes = BoundedMap.leastRecentlyUsed(MAX_HOMES);
    private final Map<Long, Search> searches = new LinkedHashMap<>();
    private final Map<String, Search> searchesByKey = new HashMap<>();
    private final Map<Long, Sent> sent = new LinkedHashMap<>();
    private long lastSerial;
    private int calls;
    private long bytes;

    public CallForwarder(NotePeers peers) {
        this.peers = peers;
    }

    /**
     * Forwards a call. Its outcome is ABSENT with the status 0 only if every member in question has said so.
     *
     * @param node the only member in question; empty for all
     * @param done also gets the member that has served the call
     */
    public void forward(Call call, Optional<NodeId> node, BiConsumer<CallOutcome, Optional<NodeId>> done) {
        if (calls >= MAX_CALLS || bytes + call.getRequest().size() > MAX_BYTES) {
            done.accept(
                    unavailable("too many calls wait for the nodes of their subscriptions; try again"),
                    Optional.empty());
            return;
        }
        calls++;
        bytes += call.getRequest().size();
        Open open = new Open(call, done);
        NodeId home = homes.get(call.getKey());
        if (node.isPresent()) {
            send(open, node.get(), false);
        } else if (home != null && peers.isReachable(home) && !searchesByKey.containsKey(call.getKey())) {
            send(open, home, true);
        } else {
            search(open);
        }
    }

    public void onOutcome(NodeId from, CallOutcome outcome) {
        Search search = searches.get(outcome.getSerial());
        if (search != null && search.silent.remove(from)) {
            if (outcome.getPresence() == Presence.STREAMING_VALUE) {
                homes.put(search.key, from);
                remove(outcome.getSerial()).calls.forEach(open -> send(open, from, false));
            } else if (outcome.getPresence() == Presence.KEPT_VALUE) {
                search.keeper = Optional.of(from);
            }
        }
        Sent call = sent.get(outcome.getSerial());
        if (call != null && call.node().equals(from)) {
            sent.remove(outcome.getSerial());
            if (outcome.getPresence() == Presence.ABSENT_VALUE && call.remembered()) {
                homes.remove(call.open().call().getKey(), from);
                search(call.open());
            } else {
                finish(
                        call.open(),
                        outcome,
                        Optional.of(from).filter(node -> outcome.getPresence() != Presence.ABSENT_VALUE));
            }
        }
    }

    /** Ends the searches and calls that are complete or overdue; returns whether any are open. */
    public boolean advance() {
        if (calls == 0) {
            return false;
        }
        long nowNs = peers.clock().nowNs();
        for (long serial : List.copyOf(searches.keySet())) {
            Search search = searches.get(serial);
            search.silent.removeIf(node -> !peers.isMember(node));
            if (search.untilNs - nowNs <= 0 || search.silent.stream().noneMatch(this::mayAnswer)) {
                conclude(remove(serial));
            }
        }
        for (long serial : List.copyOf(sent.keySet())) {
            Sent call = sent.get(serial);
            if (call.untilNs() - nowNs <= 0 || !peers.isMember(call.node())) {
                sent.remove(serial);
                homes.remove(call.open().call().getKey());
                finish(call.open(), silence(call.node()));
            }
        }
        return calls > 0;
    }

    private void search(Open open) {
        String key = open.call().getKey();
        Search search = searchesByKey.get(key);
        if (search == null) {
            search = new Search(key, peers.clock().nowNs() + SEARCH_NS);
            search.silent.addAll(peers.members());
            searches.put(++lastSerial, search);
            searchesByKey.put(key, search);
            Call.Builder call =
                    Call.newBuilder().setSerial(lastSerial).setKey(key).setMethod(Method.FIND_VALUE);
            peers.waves()
                    .ask(
                            search.silent.stream().filter(this::mayAnswer).toList(),
                            Note.newBuilder().setCall(call).build(),
                            search.silent::contains);
        }
        search.calls.add(open);
    }

    private boolean mayAnswer(NodeId node) {
        return peers.isReachable(node) || peers.isArriving(node);
    }

    private Search remove(long serial) {
        Search search = searches.remove(serial);
        searchesByKey.remove(search.key);
        return search;
    }

    /** No member has a stream. */
    private void conclude(Search search) {
        for (Open open : search.calls) {
            if (search.keeper.isPresent() && !open.call().getNeedsStream()) {
                send(open, search.keeper.get(), false);
            } else {
                finish(
                        open,
                        search.silent.stream().findAny().map(this::silence).orElse(CallOutcome.getDefaultInstance()));
            }
        }
    }

    private void send(Open open, NodeId node, boolean remembered) {
        sent.put(++lastSerial, new Sent(open, node, remembered, peers.clock().nowNs() + NotePeers.PATIENCE_NS));
        Call.Builder call = open.call().toBuilder().setSerial(lastSerial).setNeedsStream(remembered);
        peers.send(node, Note.newBuilder().setCall(call));
    }

    private void finish(Open open, CallOutcome outcome) {
        finish(open, outcome, Optional.empty());
    }

    private void finish(Open open, CallOutcome outcome, Optional<NodeId> server) {
        calls--;
        bytes -= open.call().getRequest().size();
        open.done().accept(outcome, server);
    }

    private CallOutcome silence(NodeId node) {
        return unavailable("the subscription may be on the node " + peers.name(node) + ", which does not answer");
    }

    private static CallOutcome unavailable(String text) {
        return CallOutcome.newBuilder()
                .setPresence(Presence.ABSENT_VALUE)
                .setStatus(UNAVAILABLE)
                .setResponse(ByteString.copyFromUtf8(text))
                .build();
    }
}
