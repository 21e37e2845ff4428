package io.nexusd.core.roaming;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.session.storage.Pages;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.PageAnswer;
import io.nexusd.proto.notes.Wire.PageOffers;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.proto.notes.Wire.Title;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Connects the {@link PageSender} to the bus and the notes, and answers the offers for the sessions of this node. Lives on the event loop of the router. */
final class PageExchange {

    private final Bus bus;
    private final Turns turns;
    private final NotePeers peers;
    private final RoamingNode node;
    private final BooleanSupplier isKept;
    private final PageSender sender;
    private final PageSender.Source ownDisk;

    /** The notes of this node to itself. */
    private final Deque<Note> local = new ArrayDeque<>();

    /** Creates the exchange. {@code isKept} tells whether the last commit of the sessions has reached a disk. */
    PageExchange(Bus bus, NotePeers peers, Turns turns, Disk disk, RoamingNode node, BooleanSupplier isKept) {
        this.bus = bus;
        this.turns = turns;
        this.node = node;
        this.isKept = isKept;
        this.peers = peers;
        sender = new PageSender(peers, this::send);
        ownDisk = new PageSender.Source() {
            @Override
            public Future<List<Row>> read(StoredPage page) {
                return bus.request(Roaming.STORED)
                        .compose(v -> Pages.read(disk, page, Table.SESSIONS, SessionRowCodec.BODIES_KEY));
            }

            @Override
            public void delete(long id, long serial) {
                bus.publish(Roaming.PAGE_TAKEN, new Roaming.TakenPage(id, serial));
            }
        };
    }

    PageSender sender() {
        return sender;
    }

    void onLeft(Roaming.LeftPages left) {
        sender.add(left.pages(), left.serial(), ownDisk);
        turns.wake();
    }

    private void send(NodeId to, Note note) {
        if (to.equals(peers.self())) {
            local.add(note);
            turns.wake();
        } else {
            peers.send(to, note);
        }
    }

    void onNote(NodeId from, Note note) {
        if (note.hasPageAnswer()) {
            sender.onAnswer(from, note.getPageAnswer());
        } else {
            note.getPageOffers().getOffersList().forEach(offer -> onOffer(from, offer));
        }
    }

    private void onOffer(NodeId from, PageOffers.Offer offer) {
        Title title = offer.getTitle();
        if (node.hasEnded(title)) {
            answer(from, offer, PageAnswer.newBuilder().setDone(true));
        } else if (node.holds(title) && !peers.isDraining(peers.self())) {
            List<Row> messages =
                    ChangeNotes.decode(offer.getMessagesList(), peers.clock().nowNs());
            bus.request(Roaming.PAGE_OFFERED, new Roaming.OfferedPage(title, offer.getPage(), messages))
                    .onSuccess(answer ->
                            answer(from, offer, answer.toBuilder().setDone(answer.getDone() && isKept.getAsBoolean())));
        } else if (offer.getMessagesCount() > 0) {
            // That frees the window of the sender.
            answer(from, offer, PageAnswer.newBuilder());
        }
    }

    private void answer(NodeId to, PageOffers.Offer offer, PageAnswer.Builder answer) {
        answer.setTitle(offer.getTitle()).setId(offer.getPage().getId()).setSerial(offer.getSerial());
        send(to, Note.newBuilder().setPageAnswer(answer).build());
    }

    void advance() {
        sender.advance();
        while (!local.isEmpty()) {
            onNote(peers.self(), local.remove());
            sender.advance();
        }
    }
}
