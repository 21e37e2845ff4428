package io.nexusd.core.roaming;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Changes;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.cluster.Standby;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.session.storage.Pages;
import io.nexusd.core.session.storage.RecoveredSession;
import io.nexusd.core.session.storage.SessionImage;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import io.nexusd.proto.notes.Wire.MirrorRow;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.proto.notes.Wire.Title;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The rows of the sessions of another server, on the disk of this one. Memory has only the key, the owner and the filters of each session. The key of
 * each row begins with the id of the mirror and a slash. A row under the id alone marks a mirror whose snapshot is complete. Not thread-safe.
 */
final class Mirror {
    private static final Table TABLE = Table.SESSION_MIRRORS;
    /** The key of the rows that all sessions share: that of the node, and one for each message. */
    private static final String SHARED = "";

    private static final int KEY_BYTES = 200;
    private static final int RANGES_PER_READ = 256;

    private record Head(String owner, List<String> filters) {
        static final Head NONE = new Head("", List.of());
    }

    private final Disk disk;
    private final String id;
    /** By the key of a session. During a snapshot, a key can have rows before it has a head. */
    private final Map<String, Head> heads = new LinkedHashMap<>();

    /** The keys by filter. Null until a publish waits for a session. */
    private TopicTrie<String> index;

    /** As in the index. The filters alone take less than half of that. */
    private long filterBytes;

    private MirrorRow source;
    private long commits;

    Mirror(Disk disk, String id, MirrorRow source) {
        this.disk = disk;
        this.id = id;
        this.source = source;
    }

    /** Finds the complete mirrors on a disk, and erases the others. */
    static Future<List<Mirror>> load(Disk disk) {
        Map<String, Mirror> byId = new HashMap<>();
        List<Mirror> complete = new ArrayList<>();
        return disk.count(TABLE, "")
                .compose(extents -> {
                    List<Range> headRows = new ArrayList<>();
                    for (Storage.Extent extent : extents) {
                        String[] parts = extent.key().split("/", 2);
                        Mirror mirror = byId.computeIfAbsent(
                                parts[0], id -> new Mirror(disk, id, MirrorRow.getDefaultInstance()));
                        if (parts.length == 2 && isSession(parts[1])) {
                            mirror.heads.put(parts[1], Head.NONE);
                        }
                        headRows.add(new Range(TABLE, extent.key(), SessionRowCodec.HEAD, SessionRowCodec.HEAD));
                    }
                    return select(disk, headRows, row -> {
                        String[] parts = row.key().split("/", 2);
                        Mirror mirror = byId.get(parts[0]);
                        if (parts.length == 2) {
                            mirror.index(parts[1], row);
                        } else {
                            mirror.source = source(row);
                            complete.add(mirror);
                        }
                    });
                })
                .map(v -> {
                    byId.values().stream()
                            .filter(mirror -> !complete.contains(mirror))
                            .forEach(Mirror::erase);
                    return complete;
                });
    }

    private static boolean isSession(String key) {
        return !key.equals(SHARED) && !key.equals(SessionRowCodec.PAGES_KEY) && !key.equals(SessionRowCodec.BODIES_KEY);
    }

    private static MirrorRow source(Row row) {
        try {
            return MirrorRow.parseFrom(EnvelopeEncoder.toProto(row.state()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the row of a mirror is invalid", e);
        }
    }

    /** The process whose sessions these are. */
    NodeId holder() {
        return new NodeId(source.getNodeId());
    }

    String holderName() {
        return source.getNodeName();
    }

    /** The id of the data directory that has the originals. */
    String directory() {
        return source.getDirectory();
    }

    /** The number of the last commit of that directory that the mirror has. */
    long commits() {
        return commits;
    }

    boolean has(Title session) {
        return has(session.getKey()) && heads.get(session.getKey()).owner().equals(session.getOwner());
    }

    boolean has(String key) {
        return heads.containsKey(key);
    }

    List<String> filters() {
        return heads.values().stream().flatMap(head -> head.filters().stream()).toList();
    }

    /** The sessions that want a topic. */
    Set<String> match(String topic) {
        if (index == null) {
            index = new TopicTrie<>();
            heads.forEach((key, head) -> head.filters().forEach(filter -> index.add(filter, key)));
        }
        Set<String> keys = new LinkedHashSet<>();
        index.match(topic, keys);
        return keys;
    }

    /** Replaces the head of a session, or deletes it for null. */
    private void setHead(String key, Head head) {
        Head before = Objects.requireNonNullElse(head == null ? heads.remove(key) : heads.put(key, head), Head.NONE);
        List<String> filters = head == null ? List.of() : head.filters();
        filterBytes += Topic.memoryOfFilters(filters) - Topic.memoryOfFilters(before.filters());
        if (index != null) {
            before.filters().forEach(filter -> index.remove(filter, key));
            filters.forEach(filter -> index.add(filter, key));
        }
    }

    List<String> sessions() {
        return List.copyOf(heads.keySet());
    }

    boolean isEmpty() {
        return heads.isEmpty();
    }

    long heldBytes() {
        return (long) KEY_BYTES * (heads.size() + 1) + (index == null ? filterBytes / 2 : filterBytes);
    }

    void apply(Changes changes) {
        for (Range range : changes.deletes()) {
            disk.delete(TABLE, diskKey(range.key()), range.from(), range.to());
            if (range.from() == SessionRowCodec.HEAD) {
                setHead(range.key(), null);
            }
        }
        changes.puts().forEach(this::put);
    }

    void put(Row row) {
        disk.put(new Row(TABLE, diskKey(row.key()), row.number(), row.state(), row.message()));
        index(row.key(), row);
    }

    private void index(String key, Row row) {
        if (key.equals(SHARED) && row.number() == SessionRowCodec.HEAD) {
            commits = SessionRowCodec.commits(row.state());
        }
        if (!isSession(key)) {
            return;
        }
        if (row.number() == SessionRowCodec.HEAD) {
            SessionRowCodec.Head head = SessionRowCodec.head(key, row.state());
            setHead(key, new Head(head.epoch().getOwner(), head.filters()));
        } else {
            heads.putIfAbsent(key, Head.NONE);
        }
    }

    void markComplete() {
        disk.put(TABLE, id, SessionRowCodec.HEAD, Bytes.wrap(source.toByteArray()), null);
    }

    /** Follows the name of the holder of a complete mirror. A new directory under that name replaces the holder's. */
    void setHolderName(String name) {
        if (!name.equals(holderName())) {
            source = source.toBuilder().setNodeName(name).build();
            markComplete();
        }
    }

    /** Deletes one session. Its messages stay until {@link #erase}, because other sessions may share them. */
    void remove(String key) {
        setHead(key, null);
        disk.delete(TABLE, diskKey(key), 0, Long.MAX_VALUE);
    }

    void erase() {
        disk.delete(TABLE, id, 0, Long.MAX_VALUE);
        Stream.of(SHARED, SessionRowCodec.PAGES_KEY, SessionRowCodec.BODIES_KEY)
                .forEach(key -> disk.delete(TABLE, diskKey(key), 0, Long.MAX_VALUE));
        sessions().forEach(this::remove);
    }

    private String diskKey(String key) {
        return id + "/" + key;
    }

    /**
     * Reads a session. The mirror must not change meanwhile.
     *
     * @param downMs see {@link SessionImage#recover}
     * @param onBytes gets the memory of each row, and throws to end the read
     */
    Future<RecoveredSession> read(String key, OptionalLong downMs, LongConsumer onBytes) {
        SessionImage image = new SessionImage();
        List<Range> shared = new ArrayList<>(List.of(sharedRow(SessionRowCodec.HEAD)));
        Consumer<Row> add = row -> {
            onBytes.accept(SessionImage.sizeOf(row));
            String ownKey = row.key().substring(id.length() + 1);
            image.put(new Row(Table.SESSIONS, ownKey, row.number(), row.state(), row.message()));
            if (!ownKey.equals(SHARED) && row.number() >= SessionRowCodec.FIRST_MESSAGE) {
                shared.add(sharedRow(row.number() - SessionRowCodec.FIRST_MESSAGE));
            }
        };
        return disk.committed()
                .compose(v -> select(disk, List.of(new Range(TABLE, diskKey(key), 0, Long.MAX_VALUE)), add))
                .compose(v -> select(disk, shared, add))
                .map(v -> {
                    if (!image.hasSession(key)) {
                        throw new IllegalArgumentException("its first row is missing");
                    }
                    return image.recover(key, downMs);
                });
    }

    /** Reads where the messages of each page are. The mirror must not change meanwhile. */
    Future<List<StoredPage>> pages() {
        List<StoredPage> pages = new ArrayList<>();
        Range all = new Range(TABLE, diskKey(SessionRowCodec.PAGES_KEY), 0, Long.MAX_VALUE);
        return disk.committed()
                .compose(v -> select(disk, List.of(all), row -> pages.add(SessionRowCodec.storedPage(row.state()))))
                .map(pages);
    }

    Future<List<Row>> read(StoredPage page) {
        return Pages.read(disk, page, TABLE, diskKey(SessionRowCodec.BODIES_KEY));
    }

    /** Deletes a page. Its messages stay until {@link #erase}. */
    void removePage(long pageId) {
        disk.delete(TABLE, diskKey(SessionRowCodec.PAGES_KEY), pageId, pageId);
    }

    private Range sharedRow(long number) {
        return new Range(TABLE, diskKey(SHARED), number, number);
    }

    /** Passes the rows in some ranges to a consumer, page by page. The ranges are in the order of their rows. */
    private static Future<Void> select(Disk disk, List<Range> ranges, Consumer<Row> consumer) {
        Promise<Void> done = Promise.promise();
        selectNext(
                disk, List.of(), Parts.of(ranges, range -> 1, RANGES_PER_READ).iterator(), consumer, done);
        return done.future();
    }

    private static void selectNext(
            Disk disk, List<Range> open, Iterator<List<Range>> further, Consumer<Row> consumer, Promise<Void> done) {
        List<Range> ranges = open.isEmpty() && further.hasNext() ? further.next() : open;
        if (ranges.isEmpty()) {
            done.complete();
            return;
        }
        disk.select(new Storage.Select(ranges, Standby.NOTE_BYTES, true))
                .map(rows -> {
                    rows.forEach(consumer);
                    return rows.isEmpty() ? List.<Range>of() : after(ranges, rows.getLast());
                })
                .onComplete(rest -> selectNext(disk, rest, further, consumer, done), done::fail);
    }

    /** What remains of some ranges after one of their rows. */
    private static List<Range> after(List<Range> ranges, Row last) {
        List<Range> rest = new ArrayList<>(ranges.stream()
                .dropWhile(range -> !range.key().equals(last.key()) || range.to() < last.number())
                .toList());
        Optional.of(rest.removeFirst())
                .filter(range -> range.to() > last.number())
                .ifPresent(range -> rest.addFirst(new Range(TABLE, range.key(), last.number() + 1, range.to())));
        return rest;
    }
}
