package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.nexusd.model.Bytes;
import io.nexusd.model.Position;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.disk.SessionRows;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.proto.notes.Wire.BacklogPage;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.proto.notes.Wire.Title;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The states of the rows of sessions on disk; see {@code session_rows.proto}. Decoding throws an {@link IllegalArgumentException}. */
public final class SessionRowCodec {
    /** The key of the rows that say where the messages of each page are, by its id. It precedes the keys of sessions. */
    public static final String PAGES_KEY = "!pages";

    /** The key of the messages of all pages. It follows the keys of sessions, so that a start need not read it. */
    public static final String BODIES_KEY = "~bodies";

    /** The number of the first row of a session. */
    public static final long HEAD = 0;
    /** A reference to a message has this number plus that of the message. */
    public static final long FIRST_MESSAGE = 1L << 32;

    /** The rows from this number to {@link #FIRST_MESSAGE} name the pages of a session, in order. */
    public static final long FIRST_PAGE = 1L << 20;

    /** What all sessions of a node share. */
    public record Node(
            Optional<Position> floor,
            int members,
            int peakMembers,
            long writtenAtMs,
            long uptimeMs,
            long memoryLimitBytes) {}

    /** A session without its messages and parts. */
    public record Head(
            Title epoch, long writtenAtMs, long uptimeMs, boolean isConnected, Bytes state, List<String> filters) {
        public Head {
            filters = List.copyOf(filters);
        }
    }

    /** The position of a session, and whether it may lack messages from before the floor of its node. */
    public record Progress(Position position, boolean isBehind) {}

    /** The messages from one number to another of the origin with this hash. */
    public record Run(long origin, long first, long last) {}

    private SessionRowCodec() {}

    /** The result is never empty. */
    public static Bytes encode(List<Run> runs) {
        return bytes(passed(runs));
    }

    /** The runs of a session that has pages, with those of its pages that travel in the same bytes. */
    public static Bytes encodePaged(List<Run> runs, List<BacklogPage> pages) {
        SessionRows.Passed.Builder out = passed(runs);
        return bytes(out.addAllPagedRuns(out.getRunsList()).clearRuns().addAllPages(pages));
    }

    private static SessionRows.Passed.Builder passed(List<Run> runs) {
        SessionRows.Passed.Builder out = SessionRows.Passed.newBuilder().setStored(true);
        runs.forEach(run -> out.addRunsBuilder()
                .setOrigin(run.origin())
                .setFirst(run.first())
                .setLast(run.last()));
        return out;
    }

    public static Bytes encode(BacklogPage page) {
        return bytes(SessionRows.PageRow.newBuilder().setPage(page));
    }

    public static Bytes encode(StoredPage page) {
        return Bytes.wrap(page.toByteArray());
    }

    public static Bytes encode(Node node, long commits) {
        return bytes(SessionRows.NodeRow.newBuilder()
                .setCommits(commits)
                .setFloor(node.floor().map(Position::text).orElse(""))
                .setMembers(node.members())
                .setPeakMembers(node.peakMembers())
                .setUptimeMs(node.uptimeMs())
                .setMemoryLimitBytes(node.memoryLimitBytes())
                .setWrittenAtMs(node.writtenAtMs()));
    }

    public static Bytes encode(Head head) {
        Bytes state = head.state();
        return bytes(SessionRows.HeadRow.newBuilder()
                .setOwner(head.epoch().getOwner())
                .setStamp(head.epoch().getStamp())
                .setWrittenAtMs(head.writtenAtMs())
                .setConnected(head.isConnected())
                .setUptimeMs(head.uptimeMs())
                .addAllFilters(head.filters())
                .setState(UnsafeByteOperations.unsafeWrap(state.array(), state.offset(), state.size())));
    }

    public static Bytes encode(Progress progress) {
        return bytes(SessionRows.PositionRow.newBuilder()
                .setPosition(progress.position().text())
                .setBehind(progress.isBehind()));
    }

    /** The state of a message that is sent as a retained one. That of any other is empty. */
    public static Bytes retained(long request) {
        return bytes(SessionRows.MessageRow.newBuilder().setRetained(true).setRequest(request));
    }

    public static Node node(Bytes state) {
        SessionRows.NodeRow row = parse(SessionRows.NodeRow.parser(), state);
        return new Node(
                Optional.of(row.getFloor()).filter(text -> !text.isEmpty()).map(Position::parse),
                row.getMembers(),
                Math.max(row.getMembers(), row.getPeakMembers()),
                row.getWrittenAtMs(),
                row.getUptimeMs(),
                row.getMemoryLimitBytes());
    }

    /** The number of commits in the row of a {@link Node}. */
    public static long commits(Bytes state) {
        return parse(SessionRows.NodeRow.parser(), state).getCommits();
    }

    public static Head head(String key, Bytes state) {
        SessionRows.HeadRow row = parse(SessionRows.HeadRow.parser(), state);
        return new Head(
                SessionEpochs.of(key, row.getOwner(), row.getStamp()),
                row.getWrittenAtMs(),
                row.getUptimeMs(),
                row.getConnected(),
                Bytes.wrap(row.getState().toByteArray()),
                row.getFiltersList());
    }

    /** The name of a subscription, or the client id of an MQTT session. */
    public static String shownName(Head head) {
        return SessionEpochs.isName(head.epoch())
                ? NameStates.parse(head.state()).getName()
                : client(head.state()).getShownId();
    }

    /** The state of an MQTT session, or a part of it. */
    public static Stored.Session client(Bytes state) {
        return parse(Stored.Session.parser(), state);
    }

    public static List<Run> runs(Bytes state) {
        SessionRows.Passed passed = parse(SessionRows.Passed.parser(), state);
        return Stream.concat(passed.getRunsList().stream(), passed.getPagedRunsList().stream())
                .map(run -> new Run(run.getOrigin(), run.getFirst(), run.getLast()))
                .toList();
    }

    /** The pages that travel with the {@link #runs}. */
    public static List<BacklogPage> pages(Bytes state) {
        return parse(SessionRows.Passed.parser(), state).getPagesList();
    }

    public static BacklogPage page(Bytes state) {
        return parse(SessionRows.PageRow.parser(), state).getPage();
    }

    public static StoredPage storedPage(Bytes state) {
        return parse(StoredPage.parser(), state);
    }

    public static Progress progress(Bytes state) {
        SessionRows.PositionRow row = parse(SessionRows.PositionRow.parser(), state);
        return new Progress(Position.parse(row.getPosition()), row.getBehind());
    }

    /** The request of a message that is sent as a retained one; empty for any other. */
    public static OptionalLong retainedRequest(Bytes state) {
        SessionRows.MessageRow row = parse(SessionRows.MessageRow.parser(), state);
        return row.getRetained() ? OptionalLong.of(row.getRequest()) : OptionalLong.empty();
    }

    private static Bytes bytes(MessageLite.Builder row) {
        return Bytes.wrap(row.build().toByteArray());
    }

    private static <T> T parse(Parser<T> parser, Bytes state) {
        try {
            return parser.parseFrom(state.array(), state.offset(), state.size());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
