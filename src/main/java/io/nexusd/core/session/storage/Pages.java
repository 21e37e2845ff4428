package io.nexusd.core.session.storage;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.notes.Wire.BacklogPage;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Describes the pages of backlogs, and converts their messages. Does no I/O. */
public final class Pages {

    /** A page ends with the message that reaches one of these limits. */
    static final int MAX_BYTES = 256 * 1024;

    static final int MAX_MESSAGES = 1000;

    /** What a database adds to a message. */
    private static final int ROW_BYTES = 64;

    /** The objects of a page with its entry, and of each of its runs. */
    private static final int PAGE_BYTES = 200;

    private static final int RUN_BYTES = 150;

    private Pages() {}

    /** The size of a message on a disk. */
    static int bytes(QueuedMessage message) {
        return ROW_BYTES + message.bytes();
    }

    /** The memory of a description. */
    public static long heldBytes(BacklogPage page) {
        return PAGE_BYTES + (long) RUN_BYTES * page.getRunsCount();
    }

    /** The same with the places of its messages. */
    public static long heldBytes(StoredPage stored) {
        return heldBytes(stored.getPage()) + (long) Long.BYTES * stored.getBodiesCount();
    }

    /** A number for a set of filters, each in a form that has all its options. */
    public static long digest(Stream<String> filters) {
        return filters.mapToLong(filter ->
                        filter.chars().asLongStream().reduce(1, (hash, next) -> (hash ^ next) * 1_099_511_628_211L))
                .sum();
    }

    static boolean isFull(BacklogPage page) {
        return page.getBytes() >= MAX_BYTES || page.getMessages() >= MAX_MESSAGES;
    }

    /** Divides messages into pages, of which the first continues a present one. */
    static List<List<QueuedMessage>> split(BacklogPage continued, List<QueuedMessage> messages) {
        List<List<QueuedMessage>> parts = new ArrayList<>();
        long bytes = continued.getBytes();
        int count = continued.getMessages();
        int first = 0;
        for (int i = 0; i < messages.size(); i++) {
            bytes += bytes(messages.get(i));
            count++;
            if (bytes >= MAX_BYTES || count >= MAX_MESSAGES || i == messages.size() - 1) {
                parts.add(messages.subList(first, i + 1));
                first = i + 1;
                bytes = 0;
                count = 0;
            }
        }
        return parts;
    }

    /** Describes the messages of a page, which may be empty, followed by further ones. */
    static BacklogPage.Builder extended(BacklogPage page, List<QueuedMessage> messages, long nowNs, long nowMs) {
        Map<String, BacklogPage.Run.Builder> runs = new LinkedHashMap<>();
        page.getRunsList().forEach(run -> runs.put(run.getOrigin(), run.toBuilder()));
        boolean isEmpty = page.getMessages() == 0;
        boolean expires = isEmpty || page.getExpiresAtMs() != 0;
        long expiresAtMs = page.getExpiresAtMs();
        long oldestMs = isEmpty ? Long.MAX_VALUE : page.getOldestMs();
        long bytes = page.getBytes();
        for (QueuedMessage message : messages) {
            Envelope envelope = message.envelope();
            bytes += bytes(message);
            expires &= envelope.expiresNs() != Envelope.NEVER;
            expiresAtMs = expires ? Math.max(expiresAtMs, nowMs + (envelope.expiresNs() - nowNs) / 1_000_000 + 1) : 0;
            if (message.kind() != QueuedMessage.Kind.RETAINED && envelope.number() != 0) {
                oldestMs = Math.min(oldestMs, envelope.timestampMs());
                BacklogPage.Run.Builder run = runs.computeIfAbsent(
                        envelope.source(),
                        origin -> BacklogPage.Run.newBuilder().setOrigin(origin).setFirst(Long.MAX_VALUE));
                run.setFirst(Math.min(run.getFirst(), envelope.number()))
                        .setLast(Math.max(run.getLast(), envelope.number()));
            }
        }
        BacklogPage.Builder extended = BacklogPage.newBuilder()
                .setMessages(page.getMessages() + messages.size())
                .setBytes(bytes)
                .setOldestMs(oldestMs)
                .setExpiresAtMs(expiresAtMs);
        runs.values().forEach(extended::addRuns);
        return extended;
    }

    /** Whether a page may have a message of an origin between two numbers, both included. */
    static boolean overlaps(BacklogPage page, String origin, long first, long last) {
        for (BacklogPage.Run run : page.getRunsList()) {
            if (run.getFirst() <= last
                    && first <= run.getLast()
                    && run.getOrigin().equals(origin)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a copy of a session has passed all messages of a page, and has none of them in its own pages. */
    static boolean isAmong(BacklogPage page, PassedMessages passed, List<BacklogPage> itsPages) {
        return page.getRunsCount() > 0
                && page.getRunsList().stream()
                        .allMatch(run -> passed.containsAll(run.getOrigin(), run.getFirst(), run.getLast())
                                && itsPages.stream()
                                        .noneMatch(
                                                own -> overlaps(own, run.getOrigin(), run.getFirst(), run.getLast())));
    }

    /** Whether a page has all messages of another one. A session replaces its small last page by a longer one. */
    static boolean replaces(BacklogPage longer, BacklogPage page) {
        return longer.getId() != page.getId()
                && !longer.getLate()
                && longer.getFilters() == page.getFilters()
                && longer.getMessages() >= page.getMessages()
                && page.getRunsCount() > 0
                && page.getRunsList().stream()
                        .allMatch(run -> overlaps(longer, run.getOrigin(), run.getFirst(), run.getFirst())
                                && overlaps(longer, run.getOrigin(), run.getLast(), run.getLast()));
    }

    /** The clock of the mesh at the first message of a page. */
    static long firstNumber(BacklogPage page) {
        return page.getRunsList().stream()
                .mapToLong(BacklogPage.Run::getFirst)
                .min()
                .orElse(0);
    }

    /** Reads the messages of a page from a table where their rows have this key. Each is returned in a row of its own. */
    public static Future<List<Row>> read(Disk disk, StoredPage stored, Table table, String key) {
        List<Range> ranges = new ArrayList<>();
        for (int i = 0; i + 1 < stored.getBodiesCount(); i += 2) {
            ranges.add(new Range(table, key, stored.getBodies(i), stored.getBodies(i + 1)));
        }
        return disk.select(new Storage.Select(ranges, Integer.MAX_VALUE, true))
                .map(rows -> rows.stream().flatMap(Pages::unpack).toList());
    }

    private static Stream<Row> unpack(Row row) {
        return row.message().isPresent()
                ? Stream.of(row)
                : StoredMessageCodec.decodeRun(row.state(), System.nanoTime(), System.currentTimeMillis()).stream()
                        .map(message ->
                                new Row(row.table(), row.key(), row.number(), Bytes.EMPTY, Optional.of(message)));
    }

    /** The number of rows in some pairs of a first and a last number. */
    static long rows(List<Long> ranges) {
        long rows = 0;
        for (int i = 0; i + 1 < ranges.size(); i += 2) {
            rows += ranges.get(i + 1) - ranges.get(i) + 1;
        }
        return rows;
    }

    /** The state of the row of a message. */
    static Bytes state(QueuedMessage message) {
        return message.kind() == QueuedMessage.Kind.RETAINED
                ? SessionRowCodec.retained(message.sequence())
                : Bytes.EMPTY;
    }

    static QueuedMessage message(Row row, long nowNs) {
        OptionalLong request = SessionRowCodec.retainedRequest(row.state());
        return new QueuedMessage(
                EnvelopeEncoder.withHead(row.message()
                        .orElseThrow(() -> new IllegalArgumentException("a row of a page has no message"))),
                request.orElse(0),
                request.isPresent() ? QueuedMessage.Kind.RETAINED : QueuedMessage.Kind.LIVE,
                true,
                nowNs);
    }
}
