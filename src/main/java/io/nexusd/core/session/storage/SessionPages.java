package io.nexusd.core.session.storage;

import io.nexusd.codec.SessionRowCodec;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.notes.Wire.BacklogPage;
import io.nexusd.proto.notes.Wire.PageAnswer;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.proto.notes.Wire.Title;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a session's backlog that is not in memory: its pages, in the order of their delivery. The position of the session has passed
 * their messages. A session moves with this list alone, so a page is <em>awaited</em> until the server that has its messages has sent them.
 * Lives on the event loop of the sessions.
 */
public final class SessionPages {

    /** The row of the first page. Later pages are added after it and before it. */
    private static final long MIDDLE_ROW = 1L << 31;

    /** The list travels in one note. */
    private static final int MAX_LIST_BYTES = 2 * 1024 * 1024;

    /** The subscription that delivers the messages. */
    public interface Reader {

        /** Whether it has room in memory for the messages of a page. */
        boolean canTake(BacklogPage page);

        /** Takes messages that precede all pages. */
        void take(List<QueuedMessage> messages);

        /** Removes its own copies of some messages from those that wait in memory behind the pages, and returns their ids. */
        Set<String> withdraw(List<QueuedMessage> messages);

        /** Whether it is reading origin logs. */
        boolean isCatchingUp();

        /** Pages were added or have arrived. */
        void onPagesChanged();
    }

    /** The journal of the session. */
    interface Owner {

        boolean isFollowing();

        Title epoch();

        long filtersDigest();

        PassedMessages passed();

        boolean knows(Envelope message);

        boolean holds(Envelope message);

        /** Rows have to be written. */
        void onPagesChanged();
    }

    private final String key;
    private final Owner journal;

    /** Null for a session that is not stored, which only passes its list on. */
    private final PageStore store;

    /** By the number of their rows. */
    private final NavigableMap<Long, BacklogPage> pages = new TreeMap<>();

    /** Null for none, like the next two. */
    private Set<Long> changedRows;

    private Title writtenEpoch;
    private Reader reader;
    /** The awaited pages that a merge has added, by id. Without an entry, a page is taken whole. */
    private Map<Long, MergedPage> merged = Map.of();

    private long listBytes;
    private long storedBytes;
    private long awaitedBytes;
    private long messages;
    private long offers;

    SessionPages(String key, Owner journal, PageStore store) {
        this.key = key;
        this.journal = journal;
        this.store = store;
    }

    public void setReader(Reader subscription) {
        reader = subscription;
    }

    /** Whether no page has to be delivered before later messages. */
    public boolean isEmpty() {
        return messages == 0;
    }

    /** The number of messages, without those of late pages. */
    public long messages() {
        return messages;
    }

    /** The size of the pages on the disk of this node. */
    public long storedBytes() {
        return storedBytes;
    }

    /** A number that grows while a server offers pages of the session. */
    public long offers() {
        return offers;
    }

    private Stream<BacklogPage> due() {
        return pages.values().stream().filter(page -> !page.getLate());
    }

    /** The page to deliver next. Only if there {@linkplain #isEmpty is one}. */
    public BacklogPage next() {
        // Each tick asks each session.
        BacklogPage first = pages.firstEntry().getValue();
        return first.getLate() ? due().findFirst().orElseThrow() : first;
    }

    /** Whether the messages of a page are on the disk of this node. */
    public boolean isHere(BacklogPage page) {
        return store != null && store.get(page.getId()) != null;
    }

    boolean awaitsAny() {
        return !pages.values().stream().allMatch(this::isHere);
    }

    /** Whether an awaited page may have a message of an origin between two numbers. */
    boolean awaits(String origin, long first, long last) {
        return !pages.isEmpty()
                && pages.values().stream().anyMatch(page -> Pages.overlaps(page, origin, first, last) && !isHere(page));
    }

    /** Whether a message is to be delivered after the pages. */
    public boolean precede(Envelope message) {
        return !isEmpty()
                && message.number()
                        > due().flatMap(page -> page.getRunsList().stream())
                                .filter(run -> run.getOrigin().equals(message.source()))
                                .findFirst()
                                .map(BacklogPage.Run::getFirst)
                                .orElseGet(() -> Pages.firstNumber(next()));
    }

    /** Lowers the numbers of some origins to those in the pages, and adds the other origins. */
    public void addLowestNumbers(Map<String, Long> lowest) {
        if (!isEmpty()) {
            due().forEach(page ->
                    page.getRunsList().forEach(run -> lowest.merge(run.getOrigin(), run.getFirst(), Math::min)));
        }
    }

    // Messages that leave the memory

    /** Whether the disk has room for a further page of this session, beside the awaited ones. */
    public boolean hasRoom() {
        return journal.isFollowing() && listBytes < MAX_LIST_BYTES && store.roomFor(storedBytes, awaitedBytes) > 0;
    }

    /** The memory of the messages that can be added at present. */
    public long writableBytes() {
        return hasRoom() ? Math.min(store.writableBytes(), store.roomFor(storedBytes, awaitedBytes)) : 0;
    }

    /** Adds messages after all pages. A small last page is replaced by a longer one, so that the list stays short. */
    public void append(List<QueuedMessage> later) {
        BacklogPage none = BacklogPage.getDefaultInstance();
        BacklogPage last = pages.isEmpty() ? none : pages.lastEntry().getValue();
        BacklogPage continued =
                isHere(last) && !Pages.isFull(last) && last.getFilters() == journal.filtersDigest() ? last : none;
        for (List<QueuedMessage> part : Pages.split(continued, later)) {
            StoredPage replaced = store.get(continued.getId());
            if (replaced != null) {
                unlist(pages.lastKey());
            }
            BacklogPage page = describe(continued, part);
            store.put(journal.epoch(), page, replaced, part, false);
            addLast(page);
            continued = none;
        }
    }

    /** Adds messages before all pages. */
    public void prepend(List<QueuedMessage> earlier) {
        for (List<QueuedMessage> part :
                Pages.split(BacklogPage.getDefaultInstance(), earlier).reversed()) {
            BacklogPage page = describe(BacklogPage.getDefaultInstance(), part);
            store.put(journal.epoch(), page, null, part, false);
            addFirst(page);
        }
    }

    private BacklogPage describe(BacklogPage continued, List<QueuedMessage> further) {
        return Pages.extended(continued, further, System.nanoTime(), System.currentTimeMillis())
                .setId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .setFilters(journal.filtersDigest())
                .build();
    }

    // Messages that return to the memory

    /** Reads a page that {@linkplain #isHere is here}. */
    public Future<List<QueuedMessage>> read(BacklogPage page) {
        return store.read(page.getId());
    }

    /** Deletes the {@link #next} page. */
    public void removeNext() {
        remove(rowOf(next().getId()).orElseThrow());
    }

    /** Lets later messages overtake at most this many pages before the first one that is here. They are still delivered if they arrive. */
    public void passAwaited(int maxPages) {
        due().takeWhile(page -> !isHere(page)).limit(maxPages).toList().forEach(this::markLate);
    }

    private void markLate(BacklogPage page) {
        long row = rowOf(page.getId()).orElseThrow();
        unlist(row);
        list(row, page.toBuilder().setLate(true).build());
    }

    // Other copies of the session

    /** Adds the pages of the session on its last node, or of another copy. To be called before the runs of that copy are added. */
    void addAll(List<BacklogPage> others, PassedMessages ofOther) {
        Set<Long> known =
                pages.values().stream().map(BacklogPage::getId).collect(Collectors.toCollection(HashSet::new));
        List<BacklogPage> lacking = others.stream()
                .filter(page -> isValid(page) && known.add(page.getId()) && !hasHad(page))
                .map(page -> page.toBuilder()
                        .setLate(!isHere(page) && (page.getLate() || due().anyMatch(own -> Pages.replaces(own, page))))
                        .build())
                .toList();
        List<BacklogPage> replaced = due().filter(page -> !isHere(page)
                        && (Pages.isAmong(page, ofOther, others)
                                || lacking.stream().anyMatch(other -> Pages.replaces(other, page))))
                .toList();
        // The other copy brings their messages, and may have told their servers that they are done.
        replaced.forEach(this::markLate);
        if (!lacking.isEmpty() && !isEmpty() && Pages.firstNumber(lacking.getFirst()) < Pages.firstNumber(next())) {
            lacking.reversed().forEach(this::addFirst);
        } else {
            lacking.forEach(this::addLast);
        }
        if (reader != null && lacking.size() + replaced.size() > 0) {
            noteMerged(lacking);
            reader.onPagesChanged();
        }
    }

    private void noteMerged(List<BacklogPage> added) {
        PassedMessages before = new PassedMessages();
        before.addAll(journal.passed().encode());
        merged = new HashMap<>(merged);
        for (BacklogPage page : added) {
            if (!isHere(page) && page.getFilters() == journal.filtersDigest()) {
                merged.put(page.getId(), new MergedPage(page, before));
                store.charge(merged.get(page.getId()).heldBytes());
            }
        }
    }

    private void forgetMerged(long id) {
        if (merged.containsKey(id)) {
            store.charge(-merged.remove(id).heldBytes());
        }
    }

    /** The position moves past a message, which the session may keep. */
    void onPassed(Envelope message, Predicate<Envelope> isKept) {
        if (!merged.isEmpty()) {
            merged.values().stream()
                    .filter(page -> page.mayBring(message) && isKept.test(message))
                    .forEach(page -> page.onTaken(message));
        }
    }

    /** A sidecar writes the list of its sessions, and must not name a page of another session. */
    private boolean isValid(BacklogPage page) {
        return page.getId() > 0
                && page.getMessages() > 0
                && (!isHere(page) || store.get(page.getId()).getTitle().getKey().equals(key));
    }

    /** Whether the session has all messages of a page, or has had them. With other filters, it may have passed them without taking them. */
    private boolean hasHad(BacklogPage page) {
        return page.getRunsCount() > 0
                && page.getRunsList().stream()
                        .allMatch(run -> journal.passed().containsAll(run.getOrigin(), run.getFirst(), run.getLast())
                                && !awaits(run.getOrigin(), run.getFirst(), run.getLast()))
                && page.getFilters() == journal.filtersDigest();
    }

    /**
     * Answers a server that has a page of the session.
     *
     * @param content empty unless the page was asked for
     */
    PageAnswer.Builder onOffer(BacklogPage offered, List<QueuedMessage> content) {
        PageAnswer.Builder answer = PageAnswer.newBuilder();
        if (!isValid(offered)) {
            return answer;
        }
        offers++;
        if (content.size() == offered.getMessages() && isLacking(offered) && isWanted(offered)) {
            take(offered, content);
            answer.setDone(true);
        } else {
            answer.setDone(!isLacking(offered));
        }
        due().filter(page -> !isHere(page))
                .findFirst()
                .filter(this::isWanted)
                .ifPresent(page -> answer.addWanted(page.getId()));
        return !answer.getDone() && isWanted(offered) ? answer.addWanted(offered.getId()) : answer;
    }

    /** The page of another copy waits for the logs, whose messages the session would otherwise get twice. */
    private boolean isWanted(BacklogPage page) {
        return hasRoomFor(page) && !(merged.containsKey(page.getId()) && reader.isCatchingUp());
    }

    private boolean isLacking(BacklogPage page) {
        return rowOf(page.getId()).isPresent() ? !isHere(page) : !hasHad(page);
    }

    private boolean canStore() {
        return store.roomFor(storedBytes, 0) > 0 && store.writableBytes() > 0;
    }

    /** Without room on a disk, a page goes straight into the memory, and so has to be the next one or out of order anyway. */
    private boolean hasRoomFor(BacklogPage page) {
        return canStore()
                || (reader != null
                        && reader.canTake(page)
                        && due().skip(1).noneMatch(later -> later.getId() == page.getId()));
    }

    private void take(BacklogPage offered, List<QueuedMessage> content) {
        Optional<Long> row = rowOf(offered.getId());
        boolean hasSameFilters = offered.getFilters() == journal.filtersDigest();
        List<QueuedMessage> lacking = merged.containsKey(offered.getId())
                ? removeRepetitions(row.orElseThrow(), content)
                : content.stream()
                        .filter(message -> row.isPresent()
                                || !(hasSameFilters
                                        ? journal.knows(message.envelope())
                                        : journal.holds(message.envelope())))
                        .toList();
        if (lacking.isEmpty()) {
            if (row.isPresent()) {
                remove(row.get());
                reader.onPagesChanged();
            }
            return;
        }
        row.ifPresent(this::unlist);
        forgetMerged(offered.getId());
        if (!canStore()) {
            reader.take(lacking);
            return;
        }
        BacklogPage page = lacking.size() == content.size()
                ? offered.toBuilder().clearLate().build()
                : describe(BacklogPage.getDefaultInstance(), lacking);
        if (!isHere(page)) {
            store.put(journal.epoch(), page, null, lacking, true);
        }
        row.ifPresentOrElse(its -> list(its, page), () -> addLast(page));
        if (reader != null) {
            reader.onPagesChanged();
        }
    }

    /**
     * Returns the messages that stay in a page of another copy. If the page has any new message, a repeated message keeps the earlier of its
     * two places, so that the new message overtakes none.
     */
    private List<QueuedMessage> removeRepetitions(long row, List<QueuedMessage> content) {
        MergedPage page = merged.get(pages.get(row).getId());
        List<BacklogPage> awaited = pages.values().stream()
                .filter(other -> other.getId() != pages.get(row).getId() && !isHere(other))
                .toList();
        Predicate<Envelope> isAwaited = message -> mayHave(awaited, message);
        if (page.repeats(content.stream().map(QueuedMessage::envelope).toList(), isAwaited)) {
            return List.of();
        }
        if (!canStore()) {
            return content;
        }
        Set<String> withdrawn = reader.withdraw(content);
        return content.stream()
                .filter(message -> withdrawn.contains(message.envelope().messageId())
                        || !page.precedesMerge(message.envelope())
                        || isAwaited.test(message.envelope())
                        || mayHave(pages.tailMap(row, false).values(), message.envelope()))
                .toList();
    }

    private static boolean mayHave(Collection<BacklogPage> some, Envelope message) {
        return some.stream()
                .anyMatch(page -> Pages.overlaps(page, message.source(), message.number(), message.number()));
    }

    // The list and its rows

    List<BacklogPage> all() {
        return List.copyOf(pages.values());
    }

    boolean hasRows() {
        return !pages.isEmpty();
    }

    private Optional<Long> rowOf(long id) {
        return pages.entrySet().stream()
                .filter(row -> row.getValue().getId() == id)
                .findFirst()
                .map(Map.Entry::getKey);
    }

    private void addLast(BacklogPage page) {
        renumberIfAtLimit();
        list(pages.isEmpty() ? MIDDLE_ROW : pages.lastKey() + 1, page);
    }

    private void addFirst(BacklogPage page) {
        renumberIfAtLimit();
        list(pages.isEmpty() ? MIDDLE_ROW : pages.firstKey() - 1, page);
    }

    private void renumberIfAtLimit() {
        if (!pages.isEmpty()
                && (pages.firstKey() == SessionRowCodec.FIRST_PAGE
                        || pages.lastKey() == SessionRowCodec.FIRST_MESSAGE - 1)) {
            List.copyOf(pages.keySet()).stream().map(this::unlist).toList().forEach(this::addLast);
        }
    }

    /** Takes a row that is on the disk already. */
    void onLoaded(long row, BacklogPage page) {
        pages.put(row, page);
        count(page, 1);
        if (isHere(page)) {
            store.reclaim(page.getId());
        }
    }

    private void list(long row, BacklogPage page) {
        onLoaded(row, page);
        onChanged(row);
    }

    private BacklogPage unlist(long row) {
        BacklogPage page = pages.remove(row);
        count(page, -1);
        onChanged(row);
        return page;
    }

    private void remove(long row) {
        BacklogPage page = unlist(row);
        forgetMerged(page.getId());
        if (isHere(page)) {
            store.delete(page.getId());
        }
    }

    private void count(BacklogPage page, long sign) {
        messages += page.getLate() ? 0 : sign * page.getMessages();
        storedBytes += isHere(page) ? sign * page.getBytes() : 0;
        awaitedBytes += isHere(page) || page.getLate() ? 0 : sign * page.getBytes();
        listBytes += sign * page.getSerializedSize();
        if (store != null) {
            store.charge(sign * Pages.heldBytes(page));
        }
    }

    private void onChanged(long row) {
        if (store != null) {
            changedRows = changedRows == null ? new HashSet<>() : changedRows;
            changedRows.add(row);
            journal.onPagesChanged();
        }
    }

    /** Passes on the rows that have changed, empty if one is deleted. Returns whether there were any. */
    boolean write(Title epoch, BiConsumer<Long, Optional<Bytes>> rows) {
        Set<Long> changed = changedRows == null ? Set.of() : changedRows;
        changedRows = null;
        changed.forEach(
                row -> rows.accept(row, Optional.ofNullable(pages.get(row)).map(SessionRowCodec::encode)));
        (epoch.equals(writtenEpoch) ? changed : pages.keySet())
                .stream()
                        .map(pages::get)
                        .filter(page -> page != null && isHere(page))
                        .forEach(page -> store.setTitle(page.getId(), epoch));
        writtenEpoch = epoch;
        return !changed.isEmpty();
    }

    /** Ends the list. The pages on this disk are deleted, unless the session continues elsewhere. */
    void close(boolean hasMoved) {
        for (BacklogPage page : pages.values()) {
            count(page, -1);
            forgetMerged(page.getId());
            if (isHere(page) && hasMoved) {
                store.leave(page.getId());
            } else if (isHere(page)) {
                store.delete(page.getId());
            }
        }
        pages.clear();
        changedRows = null;
        reader = null;
    }
}
