package io.nexusd.core.compat;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Recovery;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.store.History;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Bookmark;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Connects the {@link Bookmarks} to the sessions and to other nodes. Lives on the event loop of the router. */
public final class BookmarkService implements NoteExchange.Protocol {
    private static final int TRAIL_MESSAGES = 4096;

    private record Waiting(Recovery.LookUp wanted, Consumer<Optional<Bookmark>> reply) {}

    private final NoteExchange notes;
    private final NotePeers peers;
    private final Bookmarks bookmarks;
    private final Claims claims;
    private final BooleanSupplier expectsPeers;
    /** The searches that wait until this node has met its mesh. At most one for each subscription. */
    private final List<Waiting> waiting = new ArrayList<>();

    /**
     * Creates the service.
     *
     * @param expectsPeers whether further members will be reachable in a moment
     */
    public BookmarkService(NoteExchange notes, Bookmarks bookmarks, BooleanSupplier expectsPeers) {
        this.notes = notes;
        this.bookmarks = bookmarks;
        this.expectsPeers = expectsPeers;
        peers = notes.peers();
        claims = new Claims(peers, bookmarks);
    }

    public void listen(Bus bus, History history) {
        bus.answer(
                Recovery.LOOK_UP,
                wanted -> notes.<Optional<Bookmark>>ask(reply -> waiting.add(new Waiting(wanted, reply)))
                        .map(Recovery.LookedUp::new));
        bus.on(Recovery.BOOKMARK, made -> {
            // A drain stops routing to all subscriptions before it ends the first, so the history is final.
            if (!bookmarks.hasOwn()) {
                bookmarks.setOwnTrail(peers.self().value(), history.trail(TRAIL_MESSAGES));
            }
            bookmarks.add(made.toBuilder().setMadeAt(peers.clock().next()).build());
            notes.wake();
        });
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (note.hasClaim()) {
            claims.onClaim(from, note.getClaim());
        } else if (note.hasClaimed()) {
            claims.onClaimed(from, note.getClaimed());
        }
    }

    @Override
    public void onReset(NodeId peer) {
        claims.onReset(peer);
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        claims.onDown(down.id());
    }

    @Override
    public boolean advance() {
        waiting.removeIf(one -> {
            boolean isDue = peers.joining().isSettled(one.wanted().awaitsPeers());
            if (isDue) {
                claims.search(one.wanted(), one.reply());
            }
            return isDue;
        });
        return claims.advance(expectsPeers) || !waiting.isEmpty();
    }
}
