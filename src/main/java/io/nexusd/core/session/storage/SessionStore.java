package io.nexusd.core.session.storage;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Recovery;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.codec.SessionRowCodec.Head;
import io.nexusd.codec.SessionRowCodec.Node;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Heap;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.Shares;
import io.nexusd.core.session.storage.StoredMessages.Stored;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import io.nexusd.model.Settings;
import io.nexusd.proto.notes.Wire.PageAnswer;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.proto.notes.Wire.Title;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The MQTT sessions and named subscriptions on disk, each in a {@link Journal}. One commit has the changes of all of them. Without a disk it
 * is empty, and everything counts as committed. Lives on the event loop of the sessions.
 */
public final class SessionStore {
    private static final Logger LOG = LoggerFactory.getLogger(SessionStore.class);

    /** The row under {@link StoredMessages#KEY} with what all sessions share. */
    static final long NODE_ROW = 0;

    private static final int JOURNAL_BYTES = 500;

    /** Continues the stored sessions of one kind. */
    @FunctionalInterface
    public interface Opener {
        /** Opens a session whose times count from {@code baseNs}. Returns the latest reading of the clock of the mesh in it, or 0. */
        long open(Parcel parcel, long baseNs, Journal journal);
    }

    private final Bus bus;
    /** Null without a disk, like the next five. */
    private Disk disk;

    private WriteBehind writes;
    private boolean isRemote;
    private StoredMessages messages;
    private PageStore pages;
    private Account memory;
    private final Map<Predicate<Title>, Opener> openers = new LinkedHashMap<>();
    private final List<Runnable> onTurnedOn = new ArrayList<>();
    private final Map<String, Journal> journals = new HashMap<>();
    private Set<Journal> changed = new LinkedHashSet<>();
    private final Set<String> deleted = new HashSet<>();
    /** By message id. The publishers that wait for their answers bound it. */
    private final Map<String, Runnable> companions = new HashMap<>();

    private Node node = new Node(Optional.empty(), 0, 0, 0, 0, 0);
    /** When the first process of the directory would have started if none had ever stopped. */
    private long firstStartNs;

    private Optional<String> shortfall = Optional.empty();
    /** The last floor, while no session needs it. */
    private Optional<Position> unstoredFloor = Optional.empty();

    private long passedBytes;
    private long commits;

    /** The size of the volume; 0 unless the sessions are on the disk of this node. */
    private long volumeBytes;

    /** The room on the disk for the messages that are in memory too. */
    private long rowBytes = Long.MAX_VALUE;

    private boolean isNodeChanged;
    /** Null except during the load. */
    private Load load;

    public SessionStore(Bus bus) {
        this.bus = bus;
    }

    /** Whether sessions are stored: on the disk of this node, or at a node of a higher rank. */
    public boolean isOn() {
        return disk != null;
    }

    public boolean isEmpty() {
        return journals.isEmpty();
    }

    public void register(Predicate<Title> kind, Opener opener) {
        openers.put(kind, opener);
    }

    /** Opens the stored sessions, and tells the router of them. To be called once, when every kind is registered. */
    public Future<Void> load(Vertx vertx, Settings settings) {
        Disk from = new Disk(vertx, bus, settings, this::commitAndMirror);
        Settings.Node own = settings.node();
        bus.answer(Roaming.STORED, this::committed);
        bus.answer(Roaming.PAGE_OFFERED, this::onOffer);
        if (from.isOn() && (own.role() == Settings.Role.SERVER || own.placement() == Settings.Placement.EQUAL)) {
            return loadAll(vertx, from, settings.data());
        }
        bus.on(Roaming.KEEPER_ROOM, room -> onKeeperRoom(vertx, room));
        // The directory of a sidecar may end with it, so it is used only if it has sessions from a time as a server.
        Set<String> keys = new HashSet<>();
        return from.loadBefore(Table.SESSIONS, SessionRowCodec.BODIES_KEY, row -> keys.add(row.key()))
                .compose(v -> keys.stream().allMatch(StoredMessages.KEY::equals)
                        ? Future.succeededFuture()
                        : loadAll(vertx, from, settings.data()));
    }

    private Future<Optional<String>> commitAndMirror(Storage.Changes changes) {
        bus.publish(Roaming.COMMITTING, changes);
        return bus.request(Storage.COMMIT, changes)
                .compose(problem -> problem.isPresent()
                        ? Future.succeededFuture(problem)
                        // The router may have stopped.
                        : bus.request(Roaming.COMMITTED).otherwiseEmpty().map(problem));
    }

    private Future<Void> loadAll(Vertx vertx, Disk from, Settings.Data limits) {
        use(vertx, from);
        return disk.found()
                .compose(found -> {
                    load = new Load(new LoadLimit(bus.memory(), found.jobBytes()));
                    volumeBytes = found.volumeBytes();
                    setLimits(limits);
                    return disk.loadBefore(Table.SESSIONS, SessionRowCodec.BODIES_KEY, load::add);
                })
                .map(v -> {
                    load.end();
                    load = null;
                    follow();
                    return null;
                });
    }

    /** Adds an action for the moment at which a node without a disk begins to store its sessions on another node. */
    public void whenTurnedOn(Runnable action) {
        onTurnedOn.add(action);
    }

    private void onKeeperRoom(Vertx vertx, Storage.Room room) {
        if (disk == null) {
            isRemote = true;
            use(vertx, Disk.remote(vertx, bus, changes -> bus.request(Roaming.COMMIT, changes)));
            follow();
            onTurnedOn.forEach(Runnable::run);
        }
        disk.onRoom(room);
        shortfall = room.refusal();
    }

    private void use(Vertx vertx, Disk chosen) {
        disk = chosen;
        writes = new WriteBehind(vertx, disk, this::write);
        messages = new StoredMessages(disk);
        pages = new PageStore(disk, bus, writes, messages);
        bus.on(Roaming.PAGE_TAKEN, pages::onTaken);
        memory = bus.memory().open(Holder.SUBSCRIPTIONS);
        bus.on(Roaming.PLACED, this::onGone);
        bus.on(Roaming.OUTDATED, parcel -> onGone(parcel.epoch()));
        bus.on(Roaming.MEMBERS, members -> change(node.floor(), members));
    }

    private void follow() {
        firstStartNs = System.nanoTime() - (node.uptimeMs() + 1) * 1_000_000;
        writes.onChanged();
        bus.on(Recovery.FLOOR, floor -> {
            unstoredFloor = Optional.of(floor).filter(any -> journals.isEmpty());
            if (!journals.isEmpty()) {
                journals.values().forEach(Journal::onFloor);
                passedBytes = journals.values().stream()
                        .mapToLong(journal -> journal.passed().bytes())
                        .sum();
                change(Optional.of(floor), members());
            }
        });
    }

    private Roaming.Members members() {
        return new Roaming.Members(node.members(), node.peakMembers());
    }

    private void change(Optional<Position> floor, Roaming.Members members) {
        node = new Node(
                floor,
                members.count(),
                members.peak(),
                System.currentTimeMillis(),
                uptimeMs(),
                bus.memory().limit());
        isNodeChanged = true;
        writes.onChanged();
    }

    private long uptimeMs() {
        return (System.nanoTime() - firstStartNs) / 1_000_000;
    }

    /** That of the session under a key; {@link Journal#NONE} if it is not stored. */
    public Journal journal(String key) {
        return journals.getOrDefault(key, Journal.NONE);
    }

    /** Whether they are stored at another node, so that commits complete in memory while that is out of reach. */
    public boolean isRemote() {
        return isRemote;
    }

    /** Begins to store a session, in place of an earlier one under its key. Without a disk it returns {@link Journal#NONE}. */
    public Journal open(String key) {
        delete(key);
        if (unstoredFloor.isPresent()) {
            // It stands in for the position of a session whose first filter is committed before that.
            change(unstoredFloor, members());
            unstoredFloor = Optional.empty();
        }
        return disk == null ? Journal.NONE : add(key);
    }

    private Journal add(String key) {
        Journal journal = new Journal(key, disk, messages, pages, one -> {
            changed.add(one);
            writes.onChanged();
        });
        journals.put(key, journal);
        return journal;
    }

    public void delete(String key) {
        Journal journal = journals.remove(key);
        if (journal != null) {
            journal.close();
            changed.remove(journal);
            deleted.add(key);
            writes.onChanged();
        }
    }

    /** A session that has left stays on disk until another node has it. */
    private void onGone(Title epoch) {
        Journal journal = journals.get(epoch.getKey());
        if (journal != null && journal.isFrozenAs(epoch)) {
            delete(epoch.getKey());
        }
    }

    /** The reason why no further session or message can be stored; empty if one can. */
    public Optional<String> refusal() {
        return disk == null ? Optional.empty() : disk.refusal(Table.SESSIONS, "");
    }

    /** Charges the budget with the messages of the sessions, and returns their room. Only while sessions are stored. */
    public BacklogRoom room() {
        if (load == null) {
            bus.memory().setStored(messages.queuedBytes());
        }
        return BacklogRoom.of(bus.memory(), messages.queuedBytes(), rowBytes, isRemote);
    }

    /** The used part of what a single session may have in pages; see {@link BacklogRoom#fill}. Only while sessions are stored. */
    public double pagesFill() {
        return pages.fill();
    }

    /**
     * Sessions get half of the directory, so that a full one leaves room for all other data. The messages in memory have rows too, which get a quarter
     * of that however large the memory is, and pages get the rest. Half of a small volume is for the copies of other servers.
     */
    public void setLimits(Settings.Data limits) {
        long sessionBytes = (isRemote ? limits.maxBytes() : Math.min(limits.maxBytes(), volumeBytes / 2)) / 2;
        rowBytes = Math.max(sessionBytes / 4, Shares.storedSessions(Heap.MIN_LIMIT_BYTES));
        long inMemory = Math.min(rowBytes, Shares.storedSessions(bus.memory().limit()));
        pages.setCapacity(isRemote ? 0 : Math.max(0, sessionBytes - inMemory));
    }

    /** The sender deletes a page that is done, so that answer follows the commit. */
    private Future<PageAnswer> onOffer(Roaming.OfferedPage offer) {
        Journal journal = journal(offer.title().getKey());
        if (!journal.isFollowing()
                || !journal.epoch().getOwner().equals(offer.title().getOwner())) {
            return Future.succeededFuture(PageAnswer.getDefaultInstance());
        }
        long nowNs = System.nanoTime();
        PageAnswer answer = journal.pages()
                .onOffer(
                        offer.page(),
                        offer.messages().stream()
                                .map(row -> Pages.message(row, nowNs))
                                .toList())
                .build();
        return answer.getDone() ? committed().map(answer) : Future.succeededFuture(answer);
    }

    /** Whether sessions have used up their share of a disk that works and has other room. */
    public boolean isShareFull() {
        return refusal().isPresent() && disk.refusal().isEmpty();
    }

    /** Whether sessions are committed to a disk of this node, or to another node. */
    public boolean isStoring() {
        return disk != null;
    }

    /** Why the last commit is only in memory: the nodes of a higher rank have declined it. Clients can still take their messages. */
    public Optional<String> shortfall() {
        return shortfall;
    }

    /** See {@link WriteBehind#committed}. */
    public Future<Void> committed() {
        return disk == null ? Future.succeededFuture() : writes.committed();
    }

    /**
     * Has a change made when a message that is being published reaches a stored session, so that both are in one commit. The reply to the
     * publish follows that commit. The change is not made if the publish also waits for a job or another node. {@link #withdraw} has to be called then.
     */
    public void accompany(String messageId, Runnable change) {
        companions.put(messageId, change);
    }

    /** Forgets the change for a message; returns whether it was not made. */
    public boolean withdraw(String messageId) {
        return companions.remove(messageId) != null;
    }

    public void onQueued(String messageId) {
        Runnable change = companions.isEmpty() ? null : companions.remove(messageId);
        if (change != null) {
            change.run();
        }
    }

    private void write() {
        if (load != null) {
            // A start that fails changes nothing.
            return;
        }
        if (!journals.isEmpty() && node.memoryLimitBytes() != bus.memory().limit()) {
            change(node.floor(), members());
        }
        isNodeChanged |= !isRemote && (!deleted.isEmpty() || !changed.isEmpty());
        deleted.forEach(key -> disk.delete(Table.SESSIONS, key, 0, Long.MAX_VALUE));
        deleted.clear();
        changed.forEach(journal -> journal.write(uptimeMs()));
        changed = new LinkedHashSet<>();
        messages.deleteUnheld();
        pages.write();
        bus.memory().setStored(messages.queuedBytes());
        if (isNodeChanged) {
            isNodeChanged = false;
            disk.put(Table.SESSIONS, StoredMessages.KEY, NODE_ROW, SessionRowCodec.encode(node, ++commits), null);
        }
        memory.set(messages.bytes()
                + pages.heldBytes()
                + (long) JOURNAL_BYTES * journals.size()
                + (journals.isEmpty() ? 0 : passedBytes));
    }

    /** Opens each session as soon as its rows are read, so that only one of them is in memory twice. */
    private final class Load {
        private final Map<Long, Stored> byNumber = new HashMap<>();
        private final LoadLimit limit;
        private int sessions;
        private long latestClock;
        /** Null before the first. */
        private StoredSession session;

        Load(LoadLimit limit) {
            this.limit = limit;
        }

        void add(Row row) {
            try {
                read(row);
                limit.add(row, node.memoryLimitBytes());
            } catch (IllegalArgumentException e) {
                throw damaged(row.key(), e);
            }
        }

        private void read(Row row) {
            if (row.key().equals(StoredMessages.KEY) && row.number() == NODE_ROW) {
                node = SessionRowCodec.node(row.state());
                commits = SessionRowCodec.commits(row.state());
                node.floor().ifPresent(floor -> observe(floor.floor()));
            } else if (row.key().equals(StoredMessages.KEY)) {
                Envelope message = EnvelopeEncoder.withHead(row.message().orElseThrow());
                observe(message.number());
                byNumber.put(row.number(), messages.onLoaded(row.number(), message));
            } else if (row.key().equals(SessionRowCodec.PAGES_KEY)) {
                StoredPage stored = SessionRowCodec.storedPage(row.state());
                stored.getPage().getRunsList().forEach(run -> observe(run.getLast()));
                pages.onLoaded(stored);
            } else if (row.number() == Journal.HEAD) {
                openLast();
                Head head = SessionRowCodec.head(row.key(), row.state());
                observe(head.writtenAtMs() * 1_000_000);
                session = new StoredSession(head, SessionStore.this.add(row.key()));
            } else if (session != null && session.key().equals(row.key())) {
                session.add(row.number(), row.state(), byNumber);
            } else {
                throw new IllegalArgumentException("its first row is missing");
            }
        }

        /** New messages must follow all that is stored. The position of a session does not count, since its application may have made it up. */
        private void observe(long clock) {
            latestClock = Math.max(latestClock, clock);
        }

        private void openLast() {
            if (session == null) {
                return;
            }
            Parcel parcel = session.parcel();
            long elapsedMs =
                    session.elapsedMs(Math.min(disk.awayMs(), System.currentTimeMillis() - node.writtenAtMs()));
            long baseNs = System.nanoTime() - elapsedMs * 1_000_000;
            session.journal.setLoaded(session.loaded(node, elapsedMs));
            // Before it is opened, because a session that has expired is given up at once.
            bus.publish(Roaming.RESTORED, parcel.epoch());
            sessions++;
            try {
                openers.forEach((kind, opener) -> {
                    if (kind.test(parcel.epoch())) {
                        observe(opener.open(parcel, baseNs, session.journal));
                    }
                });
            } catch (IllegalArgumentException e) {
                throw damaged(session.key(), e);
            }
        }

        void end() {
            openLast();
            pages.onLoaded();
            bus.publish(Roaming.LOADED, new Roaming.Loaded(members(), latestClock, commits));
            if (sessions > 0) {
                LOG.info("sessions loaded sessions={} messages={}", sessions, byNumber.size());
            }
        }

        private IllegalStateException damaged(String key, IllegalArgumentException cause) {
            return new IllegalStateException(
                    "the session '" + key + "' in data.dir is damaged: " + cause.getMessage()
                            + "; restore a backup, or move the directory away to start without its content",
                    cause);
        }
    }
}
