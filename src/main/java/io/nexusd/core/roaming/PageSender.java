package io.nexusd.core.roaming;

import io.nexusd.bus.Storage.Row;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.cluster.Standby;
import io.nexusd.core.session.storage.Pages;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.PageAnswer;
import io.nexusd.proto.notes.Wire.PageOffers;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.proto.notes.Wire.Title;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Brings pages to their sessions: those that sessions have left on the disk of this server, and those in the mirrors of servers that have
 * ended. One page of each session is offered to all members, and the node of the session asks for pages one after the other. A page is deleted
 * only when that node answers that it is done. Lives on the event loop of the router.
 */
final class PageSender {

    /** The messages that are being read or are not answered yet. Each page counts with a minimum, which bounds their number. */
    private static final long WINDOW_BYTES = 2L * 1024 * 1024;

    private static final long MIN_PAGE_BYTES = 8 * 1024;
    private static final int OFFERS_PER_TICK = 2048;

    /** The pause between the offers for a session doubles up to this many ticks while it takes nothing. */
    private static final int MAX_PAUSE_TICKS = 8;

    /** A page is given up for this attempt if its answer takes more ticks. */
    private static final int ANSWER_TICKS = 10;

    /** A disk with pages. */
    interface Source {

        Future<List<Row>> read(StoredPage page);

        void delete(long id, long serial);
    }

    private record Left(StoredPage stored, long serial, Source source) {

        long id() {
            return stored.getPage().getId();
        }

        PageOffers.Offer.Builder offer() {
            return PageOffers.Offer.newBuilder()
                    .setTitle(stored.getTitle())
                    .setPage(stored.getPage())
                    .setSerial(serial);
        }
    }

    private record Sending(Left page, NodeId to, long sinceTick) {

        long bytes() {
            return Math.max(MIN_PAGE_BYTES, page.stored().getPage().getBytes());
        }
    }

    private record Key(String key, String owner) {

        static Key of(Title title) {
            return new Key(title.getKey(), title.getOwner());
        }
    }

    /** The pages of one session. Several disks can have the same page. */
    private static final class Backlog {
        private final List<Left> pages = new ArrayList<>(1);
        private long dueTick;
        private int pauseTicks = 1;
    }

    private final NotePeers peers;
    private final BiConsumer<NodeId, Note> send;
    private final Map<Key, Backlog> backlogs = new LinkedHashMap<>();
    private final Map<Key, Sending> wanted = new LinkedHashMap<>();
    private final Map<Key, Sending> sending = new HashMap<>();
    private long ticks;
    private long heldBytes;
    private boolean hasNew;

    /** Creates a sender whose notes go through {@code send}, which also reaches this node. */
    PageSender(NotePeers peers, BiConsumer<NodeId, Note> send) {
        this.peers = peers;
        this.send = send;
    }

    void add(List<StoredPage> pages, long serial, Source source) {
        for (StoredPage stored : pages) {
            Backlog backlog = backlogs.computeIfAbsent(Key.of(stored.getTitle()), first -> new Backlog());
            Left page = new Left(stored, serial, source);
            forget(backlog, known -> known.id() == page.id() && known.source().equals(source));
            backlog.pages.add(page);
            backlog.dueTick = ticks;
            backlog.pauseTicks = 1;
            heldBytes += Pages.heldBytes(stored);
            hasNew = true;
        }
    }

    /** A disk no longer has its pages. */
    void remove(Source source) {
        backlogs.values()
                .forEach(backlog -> forget(backlog, page -> page.source().equals(source)));
        backlogs.values().removeIf(backlog -> backlog.pages.isEmpty());
    }

    private void forget(Backlog backlog, Predicate<Left> condition) {
        backlog.pages.removeIf(page -> {
            boolean isGone = condition.test(page);
            heldBytes -= isGone ? Pages.heldBytes(page.stored()) : 0;
            return isGone;
        });
    }

    void onAnswer(NodeId from, PageAnswer answer) {
        Key key = Key.of(answer.getTitle());
        Sending open = sending.get(key);
        if (open != null && open.to().equals(from) && open.page().id() == answer.getId()) {
            sending.remove(key);
        }
        Backlog backlog = backlogs.get(key);
        if (backlog == null) {
            return;
        }
        Optional<Left> done = backlog.pages.stream()
                .filter(page -> answer.getDone() && page.id() == answer.getId() && page.serial() == answer.getSerial())
                .findFirst();
        done.ifPresent(page -> {
            drop(key, page);
            page.source().delete(page.id(), page.serial());
            backlog.pauseTicks = 1;
            backlog.dueTick = ticks + 1;
        });
        if (backlog.pages.isEmpty() || sending.containsKey(key)) {
            return;
        }
        Optional<Left> next = answer.getWantedList().stream()
                .flatMap(id -> backlog.pages.stream().filter(page -> page.id() == id))
                .findFirst();
        if (next.isPresent()) {
            wanted.put(key, new Sending(next.get(), from, ticks));
        } else if (done.isPresent()) {
            send.accept(from, note(List.of(backlog.pages.getFirst().offer().build())));
        }
    }

    private void drop(Key key, Left page) {
        backlogs.computeIfPresent(key, (same, backlog) -> {
            forget(backlog, page::equals);
            return backlog.pages.isEmpty() ? null : backlog;
        });
    }

    /** Sends the pages for which the window has room. */
    void advance() {
        if (hasNew) {
            hasNew = false;
            offerDue();
        }
        while (!wanted.isEmpty() && sendingBytes() < WINDOW_BYTES) {
            Key key = wanted.keySet().iterator().next();
            Sending next = wanted.remove(key);
            begin(key, new Sending(next.page(), next.to(), ticks));
        }
    }

    private long sendingBytes() {
        return sending.values().stream().mapToLong(Sending::bytes).sum();
    }

    private void begin(Key key, Sending attempt) {
        Left page = attempt.page();
        sending.put(key, attempt);
        page.source().read(page.stored()).onSuccess(rows -> {
            if (rows.size() == page.stored().getPage().getMessages()) {
                send.accept(
                        attempt.to(),
                        note(List.of(page.offer()
                                .addAllMessages(
                                        ChangeNotes.encode(rows, peers.clock().nowNs()))
                                .build())));
            } else {
                // Its session has returned and has delivered it, or its mirror is gone.
                sending.remove(key, attempt);
                drop(key, page);
            }
        });
    }

    /** To be called about once a second. */
    void tick() {
        ticks++;
        sending.values()
                .removeIf(open -> ticks - open.sinceTick() > ANSWER_TICKS
                        || !(open.to().equals(peers.self()) || peers.isMember(open.to())));
        offerDue();
    }

    private void offerDue() {
        List<Key> due = backlogs.keySet().stream()
                .filter(key ->
                        backlogs.get(key).dueTick <= ticks && !sending.containsKey(key) && !wanted.containsKey(key))
                .limit(OFFERS_PER_TICK)
                .toList();
        List<PageOffers.Offer> offers = new ArrayList<>();
        for (Key key : due) {
            // At the end, so that all sessions get their turn.
            Backlog backlog = backlogs.remove(key);
            backlogs.put(key, backlog);
            backlog.dueTick = ticks + backlog.pauseTicks;
            backlog.pauseTicks = Math.min(MAX_PAUSE_TICKS, 2 * backlog.pauseTicks);
            offers.add(backlog.pages.getFirst().offer().build());
        }
        for (List<PageOffers.Offer> part : Parts.of(offers, PageOffers.Offer::getSerializedSize, Standby.NOTE_BYTES)) {
            peers.waves().tell(note(part));
            send.accept(peers.self(), note(part));
        }
    }

    private static Note note(List<PageOffers.Offer> offers) {
        return Note.newBuilder()
                .setPageOffers(PageOffers.newBuilder().addAllOffers(offers))
                .build();
    }

    /** The number of sessions whose pages wait here. */
    int sessions() {
        return backlogs.size();
    }

    long heldBytes() {
        return heldBytes + sendingBytes();
    }
}
