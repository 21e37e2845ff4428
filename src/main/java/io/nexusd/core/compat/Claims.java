package io.nexusd.core.compat;

import io.nexusd.bus.Recovery.LookUp;
import io.nexusd.core.cluster.Canvass;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Bookmark;
import io.nexusd.proto.notes.Wire.Claim;
import io.nexusd.proto.notes.Wire.Claimed;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The searches for bookmarks: those of this node, which ask every member, and its answers to others. Does no I/O. Not thread-safe. */
final class Claims {
    /** A client can be here before its draining node has ended its subscription. That node delays its answer this long. */
    private static final long DRAIN_WAIT_NS = 1_000_000_000L;

    private static final int MAX_DELAYED = 16_384;

    private final class Search {
        private final Canvass canvass = new Canvass(peers);
        private final Claim claim;
        private final Consumer<Optional<Bookmark>> reply;
        private final long untilNs;
        private final List<Bookmark> found = new ArrayList<>();

        Search(Claim claim, Consumer<Optional<Bookmark>> reply, long untilNs) {
            this.claim = claim;
            this.reply = reply;
            this.untilNs = untilNs;
        }
    }

    private record Delayed(NodeId from, Claim claim, long untilNs) {}

    private final NotePeers peers;
    private final Bookmarks bookmarks;
    private final Map<Long, Search> searches = new LinkedHashMap<>();
    private final List<Delayed> delayed = new ArrayList<>();
    private long lastId;

    Claims(NotePeers peers, Bookmarks bookmarks) {
        this.peers = peers;
        this.bookmarks = bookmarks;
    }

    void search(LookUp wanted, Consumer<Optional<Bookmark>> reply) {
        Claim claim = Claim.newBuilder()
                .setId(++lastId)
                .setKey(wanted.key())
                .setLastMessageId(wanted.lastMessageId())
                .putAllLastSequences(wanted.lastSequences())
                .build();
        searches.put(claim.getId(), new Search(claim, reply, peers.clock().nowNs() + NotePeers.PATIENCE_NS));
    }

    void onClaim(NodeId from, Claim claim) {
        boolean mayCome = peers.isDraining(peers.self()) && delayed.size() < MAX_DELAYED;
        delayed.add(new Delayed(from, claim, peers.clock().nowNs() + (mayCome ? DRAIN_WAIT_NS : 0)));
    }

    void onClaimed(NodeId from, Claimed answer) {
        Search search = searches.get(answer.getId());
        if (search != null) {
            search.canvass.onAnswer(from);
            if (answer.hasBookmark()) {
                search.found.add(answer.getBookmark());
            }
        }
    }

    /** Asks a member again, because notes were lost. */
    void onReset(NodeId member) {
        searches.values().forEach(search -> search.canvass.repeat(member));
    }

    /** Asks all members again, because the bookmarks of one that has left may have moved. */
    void onDown(NodeId member) {
        searches.values().forEach(search -> search.canvass.onDown(member));
    }

    /**
     * Sends and answers what the present state allows; returns whether anything remains.
     *
     * @param expectsPeers whether further members will be reachable in a moment
     */
    boolean advance(BooleanSupplier expectsPeers) {
        long nowNs = peers.clock().nowNs();
        delayed.removeIf(one -> {
            Optional<Bookmark> bookmark = bookmarks.take(one.claim());
            boolean isDue = bookmark.isPresent() || one.untilNs() - nowNs <= 0;
            if (isDue) {
                Claimed.Builder claimed = Claimed.newBuilder().setId(one.claim().getId());
                bookmark.ifPresent(claimed::setBookmark);
                peers.waves()
                        .answer(
                                one.from(),
                                Note.newBuilder().setClaim(one.claim()).build(),
                                Note.newBuilder().setClaimed(claimed));
            }
            return isDue;
        });
        if (!searches.isEmpty()) {
            List<NodeId> reachable = peers.reachable();
            boolean isMoreExpected = expectsPeers.getAsBoolean();
            searches.values().removeIf(search -> isAnswered(search, reachable, isMoreExpected, nowNs));
        }
        return !searches.isEmpty() || !delayed.isEmpty();
    }

    private boolean isAnswered(Search search, List<NodeId> reachable, boolean isMoreExpected, long nowNs) {
        bookmarks.take(search.claim).ifPresent(search.found::add);
        search.canvass.giveUp(id -> search.canvass.awaits(id) && !peers.isReachable(id));
        search.canvass.ask(
                reachable,
                Note.newBuilder().setClaim(search.claim).build(),
                id -> searches.containsKey(search.claim.getId()));
        boolean isDone = search.untilNs - nowNs <= 0
                || (search.canvass.isAnswered() && !(isMoreExpected && search.found.isEmpty()));
        if (isDone) {
            search.reply.accept(search.found.stream().reduce(Bookmarks::newer));
        }
        return isDone;
    }
}
