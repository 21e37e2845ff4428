package io.nexusd.core.session.storage;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.notes.Wire.BacklogPage;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.proto.notes.Wire.Title;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The pages on the disk of this node. A page is a row that lists the rows of its messages, and pages of several sessions share those. Small messages that only one session has share a row. A page
 * whose session has moved away is <em>left</em>: it stays until the node of that session has taken it. Lives on the event loop of the sessions.
 */
final class PageStore {

    /** The memory of an entry of {@link #recent}, and the part of the memory limit that all may take. */
    private static final int RECENT_BYTES = 250;

    private static final int RECENT_DIVISOR = 64;

    /** The part of the memory limit that the descriptions of all pages may take. */
    private static final int INDEX_DIVISOR = 4;

    /** This many messages, of at most this size each, share a row. */
    private static final int MIN_RUN = 2;

    private static final int MAX_BYTES_IN_RUN = 8 * 1024;

    private record Identity(String messageId, String topic, String origin, long number) {
        static Identity of(Envelope message) {
            return new Identity(message.messageId(), message.topic(), message.source(), message.number());
        }
    }

    private final Disk disk;
    private final Bus bus;
    private final WriteBehind writes;
    private final StoredMessages waiting;
    private final Map<Long, StoredPage> byId = new HashMap<>();
    private final BodyCounts counts = new BodyCounts();

    /** The rows of the messages that were last written, which further sessions are about to need. */
    private final Map<Identity, Long> recent;

    /** By id, the serial under which the router knows each left page. */
    private final Map<Long, Long> left = new HashMap<>();

    /** The left pages that the router does not know yet. A session that only opens again takes them back before the next write. */
    private final Set<Long> leaving = new LinkedHashSet<>();

    /** The changes for the next commit of the sessions. */
    private final List<Runnable> unwritten = new ArrayList<>();

    private long capacityBytes;
    private long indexBytes;
    private long lastSerial;

    /** The highest number of a message: of all, of those that the disk has got, and of those that it has committed. */
    private long lastNumber;

    private long writtenNumber;
    private long committedNumber;

    /** The memory of the messages that the disk has not committed, and the part of it that the disk has got. */
    private long uncommittedBytes;

    private long writtenBytes;

    /** The first commit deletes all numbers that are not in use. A mirror would apply that after the new messages of the same commit. */
    private boolean isSwept;

    private boolean hasWritten;

    /** Creates a store without room. It stays so on a node that has no disk of its own. */
    PageStore(Disk disk, Bus bus, WriteBehind writes, StoredMessages waiting) {
        this.waiting = waiting;
        this.disk = disk;
        this.bus = bus;
        this.writes = writes;
        recent = new BoundedMap<>((int) (bus.memory().limit() / RECENT_DIVISOR / RECENT_BYTES));
    }

    void onLoaded(StoredPage stored) {
        BacklogPage page = stored.getPage();
        index(stored);
        hold(stored.getBodiesList(), page.getBytes());
        leaving.add(page.getId());
    }

    /** All pages are loaded. A large commit is written in steps, so a kill can leave messages without their page. */
    void onLoaded() {
        lastNumber = counts.last();
        writtenNumber = lastNumber;
        committedNumber = lastNumber;
        counts.forEachGap(this::deleteBodies);
        writes.committed().onComplete(first -> writes.onChanged());
    }

    void setCapacity(long bytes) {
        capacityBytes = bytes;
    }

    /** See {@link BacklogRoom#fill}. */
    double fill() {
        return capacityBytes == 0 ? 0 : new BacklogRoom(capacityBytes, counts.bodyBytes()).fill();
    }

    /** What a session may add to its pages on this disk and to those that are on their way here. It has no room unless that is positive. */
    long roomFor(long storedBytes, long awaitedBytes) {
        BacklogRoom room = new BacklogRoom(capacityBytes, counts.bodyBytes() + awaitedBytes);
        return indexBytes() > bus.memory().limit() / INDEX_DIVISOR
                        || disk.refusal(Table.SESSIONS, "").isPresent()
                ? 0
                : room.shareBytes() - storedBytes - awaitedBytes;
    }

    /** The memory of further messages that may wait for the next commit. */
    long writableBytes() {
        return isSwept ? bus.memory().limit() / 16 - uncommittedBytes : 0;
    }

    /** Null if the page is not on this disk. */
    StoredPage get(long id) {
        return byId.get(id);
    }

    /**
     * Stores a page that has the messages of a replaced page, which may be null, and then further ones.
     *
     * @param haveArrived whether they come from another node, which may send them for further sessions too
     */
    void put(Title title, BacklogPage page, StoredPage replaced, List<QueuedMessage> messages, boolean haveArrived) {
        List<Long> added = new ArrayList<>();
        if (!haveArrived && messages.size() >= MIN_RUN && messages.stream().allMatch(this::fitsRun)) {
            addNumber(added, putRun(messages));
        } else {
            messages.forEach(message -> addNumber(added, numberOf(message)));
        }
        hold(added, messages.stream().mapToLong(Pages::bytes).sum());
        StoredPage.Builder stored = StoredPage.newBuilder().setTitle(title).setPage(page);
        if (replaced != null) {
            stored.addAllBodies(replaced.getBodiesList());
            unindex(replaced.getPage().getId());
        }
        write(stored.addAllBodies(added).build());
    }

    private static void addNumber(List<Long> ranges, long number) {
        if (!ranges.isEmpty() && ranges.getLast() == number - 1) {
            ranges.set(ranges.size() - 1, number);
        } else {
            ranges.add(number);
            ranges.add(number);
        }
    }

    /** Whether a message is small, and no other session has it in memory or has just written it. */
    private boolean fitsRun(QueuedMessage message) {
        return message.bytes() <= MAX_BYTES_IN_RUN
                && message.kind() != QueuedMessage.Kind.RETAINED
                && !waiting.isHeld(message.envelope())
                && (recent.isEmpty() || !recent.containsKey(Identity.of(message.envelope())));
    }

    /** Writes messages into one row. A row costs the disks and the keeper much more than a small message does. */
    private long putRun(List<QueuedMessage> messages) {
        Bytes run = StoredMessageCodec.encodeRun(
                messages.stream().map(QueuedMessage::envelope).toList(), System.nanoTime(), System.currentTimeMillis());
        long number = ++lastNumber;
        change(() -> disk.put(Table.SESSIONS, SessionRowCodec.BODIES_KEY, number, run, null));
        uncommittedBytes += run.size();
        return number;
    }

    private long numberOf(QueuedMessage message) {
        Envelope envelope = message.envelope();
        Identity identity = Identity.of(envelope);
        boolean mayShare = message.kind() != QueuedMessage.Kind.RETAINED && envelope.number() != 0;
        Long known = mayShare ? recent.get(identity) : null;
        if (known != null && counts.isHeld(known)) {
            return known;
        }
        Row row = new Row(
                Table.SESSIONS, SessionRowCodec.BODIES_KEY, ++lastNumber, Pages.state(message), Optional.of(envelope));
        change(() -> disk.put(row));
        uncommittedBytes += StoredMessages.queuedBytes(envelope);
        if (mayShare) {
            recent.put(identity, lastNumber);
        }
        return lastNumber;
    }

    private void hold(List<Long> ranges, long bytes) {
        long bytesEach = bytes / Math.max(1, Pages.rows(ranges));
        for (int i = 0; i + 1 < ranges.size(); i += 2) {
            counts.hold(ranges.get(i), ranges.get(i + 1), bytesEach);
        }
    }

    /** Notes the present epoch of the session of a page, by which an ending is judged. */
    void setTitle(long id, Title title) {
        if (!byId.get(id).getTitle().equals(title)) {
            write(byId.get(id).toBuilder().setTitle(title).build());
        }
    }

    private void write(StoredPage stored) {
        index(stored);
        change(() -> disk.put(
                Table.SESSIONS,
                SessionRowCodec.PAGES_KEY,
                stored.getPage().getId(),
                SessionRowCodec.encode(stored),
                null));
    }

    private void index(StoredPage stored) {
        StoredPage before = byId.put(stored.getPage().getId(), stored);
        indexBytes += Pages.heldBytes(stored) - (before == null ? 0 : Pages.heldBytes(before));
    }

    private StoredPage unindex(long id) {
        StoredPage stored = byId.remove(id);
        indexBytes -= Pages.heldBytes(stored);
        change(() -> disk.delete(Table.SESSIONS, SessionRowCodec.PAGES_KEY, id, id));
        return stored;
    }

    void delete(long id) {
        StoredPage stored = unindex(id);
        for (int i = 0; i + 1 < stored.getBodiesCount(); i += 2) {
            counts.release(stored.getBodies(i), stored.getBodies(i + 1), this::deleteBodies);
        }
        if (byId.isEmpty()) {
            recent.clear();
        }
    }

    private void deleteBodies(long first, long last) {
        change(() -> disk.delete(Table.SESSIONS, SessionRowCodec.BODIES_KEY, first, last));
    }

    /** The session of a page has left this node. */
    void leave(long id) {
        leaving.add(id);
        writes.onChanged();
    }

    /** A session of this node has a page again. */
    void reclaim(long id) {
        leaving.remove(id);
        left.remove(id);
    }

    void onTaken(Roaming.TakenPage taken) {
        if (left.remove(taken.id(), taken.serial())) {
            delete(taken.id());
        }
    }

    /** Reads the messages of a page. Fails unless all are there. */
    Future<List<QueuedMessage>> read(long id) {
        StoredPage stored = byId.get(id);
        boolean isCommitted = stored.getBodiesList().stream().allMatch(number -> number <= committedNumber);
        return (isCommitted ? Future.<Void>succeededFuture() : writes.committed())
                .compose(v -> Pages.read(disk, stored, Table.SESSIONS, SessionRowCodec.BODIES_KEY))
                .compose(rows -> rows.size() == stored.getPage().getMessages()
                        ? Future.succeededFuture(rows.stream()
                                .map(row -> Pages.message(row, System.nanoTime()))
                                .toList())
                        : Future.failedFuture("messages of a page are missing"));
    }

    private void change(Runnable change) {
        unwritten.add(change);
        writes.onChanged();
    }

    /** Passes the changes to the disk, which has committed all earlier ones. */
    void write() {
        isSwept = hasWritten;
        hasWritten = true;
        committedNumber = writtenNumber;
        writtenNumber = lastNumber;
        uncommittedBytes -= writtenBytes;
        writtenBytes = uncommittedBytes;
        unwritten.forEach(Runnable::run);
        unwritten.clear();
        if (!leaving.isEmpty()) {
            lastSerial++;
            leaving.forEach(id -> left.put(id, lastSerial));
            bus.publish(
                    Roaming.PAGES_LEFT,
                    new Roaming.LeftPages(leaving.stream().map(byId::get).toList(), lastSerial));
            leaving.clear();
        }
    }

    /** Charges the descriptions that a session has, or releases them if the number is negative. */
    void charge(long bytes) {
        indexBytes += bytes;
    }

    /** The memory that grows with the pages. */
    private long indexBytes() {
        return indexBytes + counts.heldBytes();
    }

    /** All memory of the store. */
    long heldBytes() {
        return indexBytes() + (long) RECENT_BYTES * recent.size() + uncommittedBytes;
    }
}
