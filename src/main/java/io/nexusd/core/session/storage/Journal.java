package io.nexusd.core.session.storage;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.codec.SessionRowCodec.Head;
import io.nexusd.codec.SessionRowCodec.Progress;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.storage.StoredMessages.Stored;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import io.nexusd.model.Repetition;
import io.nexusd.proto.notes.Wire.Title;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The rows of one session on disk: its head, its position, the parts that its frontend changes with single messages, and a reference to each
 * message that it still has to deliver. The parts of the mailbox report every message that enters or leaves them, so one that only moves
 * between them is not written again. Lives on the event loop of the sessions.
 */
public final class Journal implements SessionPages.Owner {
    /** That of a session that is not stored. It ignores everything. */
    public static final Journal NONE = new Journal(null, null, null, null, null);

    // The numbers of the rows.
    static final long HEAD = SessionRowCodec.HEAD;
    static final long POSITION = 1;
    static final long PASSED = 2;
    static final long FIRST_PART = 16;
    static final long FIRST_MESSAGE = SessionRowCodec.FIRST_MESSAGE;

    /** The session as its frontend has it. It is asked when the rows are written. */
    public interface Source {
        Title epoch();

        boolean isConnected();

        /** The state as in a parcel, without messages and parts. For a connected client, as if it lost its connection now. */
        Bytes head();

        /** Whether the head has changed without {@link Journal#onHeadChanged}, and must not be older than the position. */
        default boolean isHeadOutdated() {
            return false;
        }

        /** Protobuf fields that are appended to the head when it is loaded; empty if the slot is not in use. */
        default Bytes part(int slot) {
            return Bytes.EMPTY;
        }

        /** The filters of the messages that it stores. */
        List<String> filters();

        /** A number that is equal for two copies of the session only if they take the same messages. */
        long filtersDigest();

        /** Whether a message from a page is still to be delivered. The filters may have changed since the page was written. */
        default boolean wants(Envelope message) {
            return true;
        }
    }

    /** What a session had when the last process ended, and the time for which none has run. */
    public record Loaded(List<QueuedMessage> messages, Optional<Position> position, long downtimeMs) {}

    private final String key;
    private final Disk disk;
    private final StoredMessages messages;
    private final Consumer<Journal> onChanged;
    private final MessageReferences references = new MessageReferences();
    private final PassedMessages passed = new PassedMessages();
    private final SessionPages pages;
    /** The states of the references to write; empty for one to delete. Null for none, like the next field. */
    private Map<Stored, Optional<Bytes>> changedMessages;

    private Set<Integer> changedParts;
    private Source source;
    private Optional<Loaded> loaded = Optional.empty();
    private Predicate<QueuedMessage> isKept = message -> false;
    private Supplier<Optional<Progress>> progress = Optional::empty;
    private long bytes;
    private boolean isHeadChanged;
    private boolean hasMoved;
    private boolean wasBehind;
    private boolean isOn;
    private boolean notesPassed;
    /** Whether the messages follow the mailbox. They stay as they are while the session is on its way to another node. */
    private boolean isFollowing;

    Journal(String key, Disk disk, StoredMessages messages, PageStore pageStore, Consumer<Journal> onChanged) {
        pages = new SessionPages(key, this, pageStore);
        this.key = key;
        this.disk = disk;
        this.messages = messages;
        this.onChanged = onChanged;
        isOn = disk != null;
        isFollowing = isOn;
        notesPassed = isOn;
    }

    /** That of a session in memory which may have a stored copy elsewhere. It notes only what has passed, for the merge with that copy. */
    public static Journal unstored() {
        Journal journal = new Journal(null, null, null, null, null);
        journal.notesPassed = true;
        return journal;
    }

    /** Null unless the session is or was stored. */
    public String key() {
        return key;
    }

    /** Whether the session is stored. */
    public boolean isOn() {
        return isOn;
    }

    /** Sets the session. To be called in the turn in which the journal was opened. */
    public void attach(Source session) {
        if (isOn) {
            source = session;
            onHeadChanged();
        }
    }

    public void onHeadChanged() {
        if (isOn) {
            isHeadChanged = true;
            onChanged.accept(this);
        }
    }

    /** A part was added, changed or removed. Slots are not negative. */
    public void onPartChanged(int slot) {
        if (isOn) {
            changedParts = changedParts == null ? new HashSet<>() : changedParts;
            changedParts.add(slot);
            onChanged.accept(this);
        }
    }

    void setLoaded(Loaded content) {
        loaded = Optional.of(content);
    }

    /** Whether the session has just been loaded. */
    public boolean isLoaded() {
        return loaded.isPresent();
    }

    /** For a session that has just been loaded, the part of its age in which its client could not return; otherwise 0. */
    public long downtimeMs() {
        return loaded.map(Loaded::downtimeMs).orElse(0L);
    }

    /** The position moves past a message. */
    public void onPassed(Envelope message) {
        if (notesPassed) {
            passed.add(message.source(), message.number());
            pages.onPassed(message, this::keepsLive);
        }
    }

    private boolean keepsLive(Envelope message) {
        return keeps(new QueuedMessage(message, 0, Kind.LIVE, true, 0));
    }

    /** The position moves to the end of what a log had. */
    public void onReadThrough(String origin, long number) {
        if (notesPassed) {
            passed.extend(origin, number);
        }
    }

    /** The session continues at a position, which it has had in another process or on another node. */
    public void onContinued(Position position) {
        if (notesPassed) {
            passed.continueAt(position);
        }
    }

    /** A message is delivered ahead of the position. */
    public void onAnticipated(Envelope message) {
        if (notesPassed) {
            passed.addSingle(message.source(), message.number());
        }
    }

    /** See {@link PassedMessages#onGap}. */
    public void onGap(String origin, long after, long through) {
        if (notesPassed) {
            passed.onGap(origin, after, through);
        }
    }

    /** Adds what the session, or a copy that is merged into it, has taken in elsewhere. */
    public void addPassed(Bytes encoded) {
        if (notesPassed) {
            passed.addAll(encoded);
        }
    }

    /** Adds the pages that travel with these runs. To be called before {@link #addPassed}, which would make them look delivered. */
    public void addPages(Bytes encoded) {
        if (notesPassed) {
            PassedMessages ofOther = new PassedMessages();
            ofOther.addAll(encoded);
            pages.addAll(SessionRowCodec.pages(encoded), ofOther);
        }
    }

    /** What the session has taken in, and its pages, for its parcel. */
    public Bytes encodePassed() {
        return pages.hasRows() ? passed.encodePaged(pages.all()) : passed.encode();
    }

    public SessionPages pages() {
        return pages;
    }

    /** Whether messages of the session are on the disk of another node only. */
    public boolean awaitsPages() {
        return pages.awaitsAny();
    }

    @Override
    public void onPagesChanged() {
        onChanged.accept(this);
    }

    @Override
    public Title epoch() {
        return source.epoch();
    }

    @Override
    public long filtersDigest() {
        return source == null ? 0 : source.filtersDigest();
    }

    /** See {@link Source#wants}. */
    public boolean wants(Envelope message) {
        return source.wants(message);
    }

    /** Whether it is stored, and is not on its way to another node. */
    @Override
    public boolean isFollowing() {
        return isFollowing;
    }

    @Override
    public PassedMessages passed() {
        return passed;
    }

    /** Whether the session has a message or has had it, provided that it matched its filters. */
    @Override
    public boolean knows(Envelope message) {
        return holds(message)
                || (notesPassed
                        && passed.contains(message.source(), message.number())
                        && !pages.awaits(message.source(), message.number(), message.number()));
    }

    /** Whether the session is stored, and did not take a message in when that was first published. */
    public boolean lacks(Repetition message) {
        return isOn && !passed.contains(message.origin(), message.number());
    }

    /** The memory of its messages if no other session had them. */
    public long bytes() {
        return bytes;
    }

    /** Whether a message waits in the session. */
    @Override
    public boolean holds(Envelope message) {
        Stored known = isOn ? messages.find(message) : null;
        return known != null && references.contains(known);
    }

    /** Whether loaded messages or pages wait for a subscription. */
    public boolean hasLoadedMessages() {
        return !pages.isEmpty()
                || loaded.filter(content -> !content.messages().isEmpty()).isPresent();
    }

    /** Removes what was loaded. Without a subscription to take it, it goes with the first write. */
    public Optional<Loaded> takeLoaded() {
        Optional<Loaded> taken = loaded;
        if (taken.isPresent()) {
            loaded = Optional.empty();
        }
        return taken;
    }

    /** Sets which messages of the subscription are stored, and where it is. */
    public void follow(Predicate<QueuedMessage> condition, Supplier<Optional<Progress>> position) {
        isKept = condition;
        progress = position;
        onMoved();
    }

    public boolean keeps(QueuedMessage message) {
        return isFollowing && isKept.test(message);
    }

    /** The same message in the form that other stored sessions have, so that it takes memory once. */
    public QueuedMessage share(QueuedMessage message) {
        Stored known = isOn ? messages.find(message.envelope()) : null;
        return known == null ? message : known.as(message.kind(), message.sequence(), message.queuedNs());
    }

    public void add(Envelope message, Kind kind, long sequence) {
        if (isFollowing) {
            add(new QueuedMessage(message, sequence, kind, false, 0));
        }
    }

    public void add(QueuedMessage message) {
        if (!isFollowing) {
            return;
        }
        Stored known = messages.find(message.envelope());
        boolean isHere = known != null && references.contains(known);
        boolean wasHere = !isHere && known != null && changedMessages != null && changedMessages.remove(known) != null;
        if (isHere || wasHere || isKept.test(message)) {
            Stored held = messages.hold(known, message.envelope());
            references.add(held);
            bytes += StoredMessages.queuedBytes(held.envelope);
            if (!isHere && !wasHere) {
                change(held, Optional.of(Pages.state(message)));
            }
        }
    }

    public void remove(Envelope message) {
        Stored known = isFollowing ? messages.find(message) : null;
        if (known != null && references.remove(known)) {
            messages.release(known);
            bytes -= StoredMessages.queuedBytes(known.envelope);
            if (!references.contains(known) && (changedMessages == null || changedMessages.remove(known) == null)) {
                onRow(known);
            }
            onMoved();
        }
    }

    /** There is a row for a message that the mailbox lacks. It is deleted unless the message is added first. */
    void onRow(Stored message) {
        change(message, Optional.empty());
    }

    private void change(Stored message, Optional<Bytes> state) {
        changedMessages = changedMessages == null ? new LinkedHashMap<>(4) : changedMessages;
        changedMessages.put(message, state);
        if (source != null) {
            onChanged.accept(this);
        }
    }

    /** The stored position has to be written again. It may lag while messages are only added, since those are known by their numbers. */
    public void onMoved() {
        if (isFollowing) {
            hasMoved = true;
            onChanged.accept(this);
        }
    }

    /** The next messages may follow missed ones, so the position that says so is written with them. */
    public void onInterrupted() {
        hasMoved |= isFollowing;
    }

    /** The floor of the node rises, which stands in for the position unless the session is behind. */
    void onFloor() {
        if (isFollowing
                && progress.get().filter(now -> now.isBehind() != wasBehind).isPresent()) {
            onMoved();
        }
    }

    /** Keeps the messages and the position as they are. To be called before the session leaves for another node. */
    public void freeze() {
        if (isFollowing) {
            Optional<Progress> last = progress.get().map(now -> new Progress(now.position(), true));
            progress = () -> last;
            onHeadChanged();
            onMoved();
            isFollowing = false;
        }
    }

    /** Whether the session with this epoch has left, and is not known to have arrived. */
    public boolean isFrozenAs(Title epoch) {
        return !isFollowing && source.epoch().equals(epoch);
    }

    /** Ends the journal. The caller deletes its rows. */
    void close() {
        pages.close(!isFollowing);
        isOn = false;
        notesPassed = false;
        isFollowing = false;
        changedMessages = null;
        references.drain(messages::release);
        bytes = 0;
    }

    /** Writes what has changed, given the time for which all processes of the directory have run. */
    void write(long uptimeMs) {
        if (source.isHeadOutdated() || isHeadChanged) {
            Head head = new Head(
                    source.epoch(),
                    System.currentTimeMillis(),
                    uptimeMs,
                    source.isConnected(),
                    source.head(),
                    source.filters());
            put(HEAD, SessionRowCodec.encode(head));
        }
        if (hasMoved) {
            progress.get().ifPresent(now -> {
                wasBehind = now.isBehind();
                put(POSITION, SessionRowCodec.encode(now));
            });
        }
        boolean hasOtherPages = pages.write(source.epoch(), this::write);
        if (passed.takeChange() || hasOtherPages) {
            put(PASSED, pages.hasRows() ? passed.encodePaged(List.of()) : passed.encode());
        }
        if (changedParts != null) {
            changedParts.forEach(slot ->
                    write(FIRST_PART + slot, Optional.of(source.part(slot)).filter(part -> !part.isEmpty())));
        }
        if (changedMessages != null) {
            changedMessages.forEach((message, state) -> {
                if (state.isPresent()) {
                    messages.write(message);
                }
                write(FIRST_MESSAGE + message.number, state);
            });
        }
        loaded = Optional.empty();
        isHeadChanged = false;
        hasMoved = false;
        changedParts = null;
        changedMessages = null;
    }

    private void write(long number, Optional<Bytes> state) {
        state.ifPresentOrElse(present -> put(number, present), () -> disk.delete(Table.SESSIONS, key, number, number));
    }

    private void put(long number, Bytes state) {
        disk.put(Table.SESSIONS, key, number, state, null);
    }
}
