package io.nexusd.storage;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.model.Bytes;
import io.nexusd.model.SessionEpochs;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Tracked;
import io.nexusd.proto.notes.Wire.BacklogPage;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.telemetry.SafeText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts the rows of a directory by what operators know them as. Does no I/O. Not thread-safe. */
final class Inventory {
    /** The messages of one holder. */
    private static final class Line {
        private final String name;
        private long messages;
        private long bytes;

        Line(String name) {
            this.name = SafeText.escaped(name);
        }

        void add(long messageBytes) {
            messages++;
            bytes += messageBytes;
        }

        void add(BacklogPage page) {
            messages += page.getMessages();
            bytes += page.getBytes();
        }
    }

    private final Map<String, Line> groups = new TreeMap<>();
    private final Map<String, Line> replicasByGroup = new TreeMap<>();
    private final List<Line> names = new ArrayList<>();
    private final List<Line> clients = new ArrayList<>();
    private final Map<String, Line> sessions = new HashMap<>();
    /** The sizes of the messages of sessions, by number. */
    private final Map<Long, Integer> sizes = new HashMap<>();

    /** By id, the pages that no session has named so far. */
    private final Map<Long, BacklogPage> pages = new HashMap<>();

    private final Line retained = new Line("");
    private final Line replicas = new Line("");
    private final Line outcomes = new Line("");

    /**
     * Takes the next row, in the order of table, key and number.
     *
     * @throws IllegalArgumentException for a row with which a node would not start
     */
    void add(Database.Entry row) {
        boolean hasPayload = row.message().length > 0
                && !StoredMessageCodec.decode(row.message(), 0, 0).payload().isEmpty();
        if (row.table() == Table.RETAINED.id() && hasPayload) {
            retained.add(row.message().length);
        } else if (row.table() == Table.JOB_REPLICAS.id() && row.message().length > 0) {
            replicas.add(row.message().length);
        } else if (isOutcome(row)) {
            outcomes.add(row.message().length);
        } else if (row.table() == Table.SEGMENT_JOBS.id()) {
            addOfSegment(row, groups);
        } else if (row.table() == Table.SEGMENT_REPLICAS.id()) {
            addOfSegment(row, replicasByGroup);
            if (row.message().length > 0) {
                replicas.add(row.message().length);
            }
        } else if (row.table() == Table.SESSIONS.id()) {
            addOfSession(row, "");
        } else if (row.table() == Table.SESSION_REPLICAS.id()) {
            addOfSession(row, row.key().substring(0, row.key().lastIndexOf('/') + 1));
        } else if (row.table() == Table.GROUPS.id()) {
            groups.computeIfAbsent(row.key(), key -> new Line(groupName(key)));
        } else if (Table.withId(row.table())
                .filter(Database.JOB_TABLES::contains)
                .isPresent()) {
            groups.computeIfAbsent(row.key(), key -> new Line(groupName(key))).add(row.message().length);
        }
    }

    private static boolean isOutcome(Database.Entry row) {
        return (row.table() == Table.SEGMENT_JOBS.id() || row.table() == Table.SEGMENT_REPLICAS.id())
                && row.key().substring(row.key().indexOf(' ') + 1).equals(Tracked.OUTCOMES);
    }

    /** A row without a message is the status of a job. */
    private static void addOfSegment(Database.Entry row, Map<String, Line> byGroup) {
        if (row.message().length > 0) {
            String group = row.key().substring(row.key().indexOf(' ') + 1);
            byGroup.computeIfAbsent(group, key -> new Line(groupName(key))).add(row.message().length);
        }
    }

    static String groupName(String key) {
        return SharedFilter.of(key)
                .map(shared -> "'" + shared.group() + "' on '" + shared.filter() + "'")
                .orElse(key);
    }

    private void addOfSession(Database.Entry row, String prefix) {
        if (row.key().equals(prefix)) {
            sizes.put(row.number(), row.message().length);
        } else if (row.number() == SessionRowCodec.HEAD) {
            SessionRowCodec.Head head =
                    SessionRowCodec.head(row.key().substring(prefix.length()), Bytes.wrap(row.state()));
            Line line = new Line(SessionRowCodec.shownName(head));
            sessions.put(row.key(), line);
            (SessionEpochs.isName(head.epoch()) ? names : clients).add(line);
        } else if (row.key().equals(SessionRowCodec.PAGES_KEY)) {
            StoredPage stored = SessionRowCodec.storedPage(Bytes.wrap(row.state()));
            pages.put(row.number(), stored.getPage());
        } else if (row.number() >= SessionRowCodec.FIRST_PAGE
                && row.number() < SessionRowCodec.FIRST_MESSAGE
                && sessions.containsKey(row.key())) {
            Optional.ofNullable(pages.remove(
                            SessionRowCodec.page(Bytes.wrap(row.state())).getId()))
                    .ifPresent(sessions.get(row.key())::add);
        } else if (row.number() >= SessionRowCodec.FIRST_MESSAGE) {
            Integer size = sizes.get(row.number() - SessionRowCodec.FIRST_MESSAGE);
            // The rest of a session without these is being deleted.
            if (size != null && sessions.containsKey(row.key())) {
                sessions.get(row.key()).add(size);
            }
        }
    }

    String text() {
        return String.join(
                "\n",
                "retained messages: " + retained.messages + " (" + retained.bytes + " bytes)",
                section("groups", groups.values(), "jobs"),
                "replicas of jobs: " + replicas.messages + " (" + replicas.bytes + " bytes)"
                        + list(replicasByGroup.values(), "jobs")
                        + (outcomes.messages == 0
                                ? ""
                                : "\noutcomes of tracked jobs: " + outcomes.messages + " (" + outcomes.bytes
                                        + " bytes)"),
                section("durable subscriptions", names, "messages"),
                section("MQTT sessions", clients, "messages") + leftPages());
    }

    private String leftPages() {
        Line left = new Line("");
        pages.values().forEach(left::add);
        return pages.isEmpty()
                ? ""
                : "\nmessages of sessions that have moved to other nodes: " + left.messages + " (" + left.bytes
                        + " bytes)";
    }

    private static String section(String epoch, Collection<Line> lines, String unit) {
        return epoch + ": " + lines.size() + list(lines, unit);
    }

    private static String list(Collection<Line> lines, String unit) {
        return lines.stream()
                .sorted(Comparator.comparing(line -> line.name))
                .map(line -> "\n  " + line.name + ": " + line.messages + " " + unit + " (" + line.bytes + " bytes)")
                .collect(Collectors.joining());
    }
}
