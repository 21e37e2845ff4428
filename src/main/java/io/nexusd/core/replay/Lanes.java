package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Found;
import io.nexusd.bus.Recovery.Progress;
import io.nexusd.model.Envelope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * The logs that one subscription is reading, a lane for each origin. Messages are released up to the frontier, the number through which
 * every lane has been read, so they can be merged by number and a publisher that has moved keeps its order. A lane reads its next page
 * when the last one is released, so the subscriber sets the pace. Does no I/O. Not thread-safe.
 */
public final class Lanes {
    private static final long RETRY_NS = 250_000_000L;
    /** An entry of a map, with an id and its {@link Stored}. */
    private static final int ORIGIN_BYTES = 176;

    /** A lane with its open read, apart from the messages. A fleet that continues after a fault has one for each session and origin. */
    private static final int LANE_BYTES = 512;

    /** The longest interruption across which the order of messages is promised. */
    private static final long ORDER_NS = 30_000_000_000L;

    private enum State {
        /** Newer messages of all origins wait for this lane. */
        BEHIND,
        /** Its later messages arrive live. */
        CAUGHT_UP,
        /** Its log is out of reach, and stored messages follow what it may have. Newer messages of all origins wait for a while. */
        AWAITED,
        /** Its log is out of reach. Other origins continue. */
        AWAY;

        boolean holdsOthers() {
            return this == BEHIND || this == AWAITED;
        }

        boolean isOutOfReach() {
            return this == AWAITED || this == AWAY;
        }
    }

    /**
     * The highest number of the stored messages of an origin, and whether they wait for its log.
     *
     * @param incompleteThrough the highest number of a stored message before which messages may be missing
     */
    private record Stored(long through, boolean awaitsLog, long incompleteThrough) {
        static final Stored NONE = new Stored(0, false, 0);

        Stored and(Stored other) {
            return new Stored(
                    Math.max(through, other.through),
                    awaitsLog || other.awaitsLog,
                    Math.max(incompleteThrough, other.incompleteThrough));
        }
    }

    private static final class Lane {
        private final String origin;
        private final long start;
        private final Deque<Envelope> page = new ArrayDeque<>(0);
        /** The live messages that came while the log was away. They take the place of its page if it is lost. */
        private final List<Envelope> premature = new ArrayList<>(0);

        private long prematureBytes;
        private State state = State.BEHIND;
        private long through;
        private long pageBytes;
        private long evictedThrough;
        /** The last number after which live messages went missing. */
        private long interruptedAfter;

        private boolean isReading;
        /** Whether live messages went missing during the read, so that its answer cannot end the lane. */
        private boolean isOutdated;
        /** Whether the position moves to the end of the lane, because the log could not answer the same question again. */
        private boolean skips;

        /** Whether the origin may have had another clock than the position. */
        private boolean isOfStranger;

        private long awaySinceNs;
        private long askedNs;

        Lane(String origin, long start) {
            this.origin = origin;
            this.start = start;
            through = start;
        }
    }

    /** Reads a page, and passes on the result in a later turn. */
    @FunctionalInterface
    public interface Reader {
        void read(String origin, long after, long awayNs, Consumer<Found> reply);
    }

    /** Notified of each result after it was applied. */
    @FunctionalInterface
    public interface Observer {
        void onFound(String origin, long after, Found found, boolean isNewLoss);
    }

    private final Map<String, Lane> lanes = new LinkedHashMap<>();
    /** The stored messages with which the subscription began, by origin. */
    private Map<String, Stored> stored = Map.of();

    private final Reader reader;
    private final Observer observer;

    public Lanes(Reader reader, Observer observer) {
        this.reader = reader;
        this.observer = observer;
    }

    /** Makes sure that the messages of an origin after this number are read, up to the present. */
    public void open(String origin, long after) {
        Lane lane = lanes.get(origin);
        if (lane == null || after < lane.start) {
            lanes.put(origin, new Lane(origin, after));
        } else {
            lane.state = State.BEHIND;
            lane.isOutdated = true;
        }
        lanes.get(origin).interruptedAfter = lane == null ? after : Math.max(after, lane.interruptedAfter);
    }

    /**
     * Notes a stored message that follows the position. It is delivered even if its log never returns.
     *
     * @param awaitsLog whether that log may have earlier messages that were not stored
     */
    public void onStored(Envelope message, boolean awaitsLog) {
        stored = stored.isEmpty() ? new HashMap<>() : stored;
        Stored added = new Stored(message.number(), awaitsLog, awaitsLog ? message.number() : 0);
        stored.merge(message.source(), added, Stored::and);
    }

    /** The number up to which others may be missing between the live and stored messages of an open lane's origin. */
    public long incompleteThrough(String origin) {
        Stored ofOrigin = stored.getOrDefault(origin, Stored.NONE);
        return Math.max(lanes.get(origin).interruptedAfter, ofOrigin.incompleteThrough());
    }

    public boolean hasStored() {
        return !stored.isEmpty();
    }

    /** Whether a message is no newer than the stored ones of its origin. */
    public boolean isAmongStored(Envelope message) {
        return message.number()
                <= stored.getOrDefault(message.source(), Stored.NONE).through();
    }

    public void markStranger(String origin) {
        lanes.get(origin).isOfStranger = true;
    }

    /** Moves the position to the end of a lane when that is closed. */
    public void markSkipping(String origin) {
        lanes.get(origin).skips = true;
    }

    public boolean isSkipping(String origin) {
        return has(origin) && lanes.get(origin).skips;
    }

    public boolean isStranger(String origin) {
        return lanes.get(origin).isOfStranger;
    }

    /** Reads every lane from its start again. */
    public void restart() {
        lanes.replaceAll((origin, lane) -> {
            Lane again = new Lane(origin, lane.start);
            again.isOfStranger = lane.isOfStranger;
            return again;
        });
    }

    public void clear() {
        lanes.clear();
    }

    public boolean isEmpty() {
        return lanes.isEmpty();
    }

    public int size() {
        return lanes.size();
    }

    /** The memory that remains when no lane is open. */
    public long idleBytes() {
        return (long) ORIGIN_BYTES * stored.size();
    }

    /** That, and the memory of the messages that are not released yet. */
    public long bytes() {
        long bytes = idleBytes();
        for (Lane lane : lanes.values()) {
            bytes += lane.pageBytes + lane.prematureBytes;
        }
        return bytes;
    }

    /** The memory of the open lanes themselves. */
    public long overheadBytes() {
        return (long) LANE_BYTES * lanes.size();
    }

    public boolean has(String origin) {
        return lanes.containsKey(origin);
    }

    /** Whether there is a lane for an origin, unless its log has turned out to end before it. */
    public boolean mayFind(String origin) {
        Lane lane = lanes.get(origin);
        return lane != null && !(lane.state == State.CAUGHT_UP && lane.through == lane.start);
    }

    /** Whether a log may have messages that are not released yet. */
    public boolean hasUnread() {
        return !lanes.isEmpty() && lanes.keySet().stream().anyMatch(this::hasUnread);
    }

    public boolean hasUnreadInReach() {
        return lanes.values().stream().anyMatch(lane -> lane.state.holdsOthers() || !lane.page.isEmpty());
    }

    public boolean hasUnread(String origin) {
        Lane lane = lanes.get(origin);
        return lane != null && (lane.state != State.CAUGHT_UP || !lane.page.isEmpty());
    }

    /** Whether live messages have to wait. */
    public boolean isActive() {
        return !lanes.isEmpty() && lanes.values().stream().anyMatch(lane -> lane.state != State.AWAY);
    }

    /** Whether the log of a message is being read, and has not been read up to it. */
    public boolean isBehind(Envelope message) {
        Lane lane = lanes.get(message.source());
        return lane != null && lane.state.holdsOthers() && lane.through < message.number();
    }

    /** Whether a live message would overtake earlier ones of its origin. The lane reads it later, even below its start if that {@code isByAge}. */
    public boolean isPremature(Envelope message, BiPredicate<String, Long> isByAge) {
        Lane lane = lanes.get(message.source());
        return lane != null
                && lane.state == State.AWAY
                && (message.number() > lane.through || isByAge.test(lane.origin, lane.through));
    }

    /** Keeps a premature message in case its log is lost, unless the lane has {@code maxBytes} of them. */
    public void keep(Envelope message, int maxBytes) {
        Lane lane = lanes.get(message.source());
        if (lane.prematureBytes < maxBytes) {
            lane.premature.add(message);
            lane.prematureBytes += message.memoryBytes();
        } else {
            lane.interruptedAfter = Math.max(lane.interruptedAfter, message.number());
        }
    }

    /** Requests the pages that are due. */
    public void request(long nowNs) {
        for (Lane lane : lanes.values()) {
            boolean isAway = lane.state.isOutOfReach();
            if (!lane.isReading
                    && lane.page.isEmpty()
                    && (isAway ? nowNs - lane.askedNs >= RETRY_NS : lane.state == State.BEHIND)) {
                lane.isReading = true;
                lane.isOutdated = false;
                lane.askedNs = nowNs;
                lane.awaySinceNs = isAway ? lane.awaySinceNs : nowNs;
                reader.read(lane.origin, lane.through, nowNs - lane.awaySinceNs, found -> onFound(lane, found));
            }
        }
    }

    private void onFound(Lane lane, Found found) {
        if (lanes.get(lane.origin) != lane) {
            return;
        }
        long after = lane.through;
        boolean isNewLoss = found.loss().isPresent();
        boolean isFinal = !lane.isOutdated;
        if (found.progress() != Progress.AWAY && found.progress() != Progress.LOST) {
            isNewLoss &= found.evictedThrough() > lane.evictedThrough;
            isFinal &= !lane.state.isOutOfReach() && found.progress() != Progress.MORE;
            lane.evictedThrough = found.evictedThrough();
            lane.skips |= isNewLoss || found.progress() == Progress.SEALED;
            lane.page.addAll(found.messages());
            found.messages().forEach(message -> lane.pageBytes += message.memoryBytes());
            lane.through = found.through();
        } else {
            isNewLoss &= isFinal;
        }
        if (isFinal && found.progress() != Progress.AWAY) {
            if (found.progress() == Progress.LOST) {
                lane.page.addAll(lane.premature);
                lane.pageBytes += lane.prematureBytes;
            }
            lane.premature.clear();
            lane.prematureBytes = 0;
        }
        lane.isReading = false;
        lane.state = !isFinal ? State.BEHIND : found.progress() == Progress.AWAY ? withoutLog(lane) : State.CAUGHT_UP;
        observer.onFound(lane.origin, after, found, isNewLoss);
    }

    private State withoutLog(Lane lane) {
        Stored later = stored.getOrDefault(lane.origin, Stored.NONE);
        if (!later.awaitsLog() || lane.through >= later.through()) {
            return State.AWAY;
        }
        if (lane.askedNs - lane.awaySinceNs < ORDER_NS) {
            return State.AWAITED;
        }
        stored.put(lane.origin, new Stored(later.through(), false, later.incompleteThrough()));
        return State.AWAY;
    }

    /** The number up to which no lane lacks a message; the largest one when all have caught up. */
    public long frontier() {
        return lanes.values().stream()
                .filter(lane -> lane.state.holdsOthers())
                .mapToLong(lane -> lane.through)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Removes the messages up to the frontier. */
    public List<Envelope> release(long frontier) {
        List<Envelope> released = new ArrayList<>();
        for (Lane lane : lanes.values()) {
            while (!lane.page.isEmpty() && lane.page.peek().number() <= frontier) {
                lane.pageBytes -= lane.page.element().memoryBytes();
                released.add(lane.page.remove());
            }
        }
        return released;
    }

    /** Closes the lanes that have caught up. Returns the numbers to which the position moves after their messages, by origin. */
    public Map<String, Long> close() {
        Map<String, Long> ends = new HashMap<>();
        lanes.values().removeIf(lane -> {
            if (lane.state == State.CAUGHT_UP && lane.skips) {
                ends.put(lane.origin, lane.through);
            }
            return lane.state == State.CAUGHT_UP;
        });
        return ends;
    }
}
