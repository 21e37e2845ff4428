package io.nexusd.core.session.resume;

import io.nexusd.bus.Recovery.Found;
import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.bus.Recovery.Progress;
import io.nexusd.bus.Recovery.Read;
import io.nexusd.bus.Recovery.Survey;
import io.nexusd.bus.Recovery.Unheard;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.replay.Cursor;
import io.nexusd.core.replay.Lanes;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.queue.DeliveryQueue;
import io.nexusd.core.session.queue.QueueMemory;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.nexusd.model.Position;
import io.nexusd.model.Repetition;
import io.nexusd.model.TopicCover;
import io.nexusd.telemetry.Meters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The position of one subscription, and its way back to live messages. While it reads origin logs, live messages wait in its queue; both
 * are merged by number, and the position removes the second copy. Does no I/O. Lives on the event loop of the sessions.
 */
public final class CatchUp {
    /** A member that is new to a resumed subscription may route by an interest without it, if they met within this time. */
    private static final long YOUNG_NS = 10_000_000_000L;

    private static final int ID_BYTES = 128;

    private static final Comparator<QueuedMessage> BY_NUMBER = Comparator.<QueuedMessage>comparingLong(
                    message -> message.envelope().number())
            .thenComparing(message -> message.envelope().source());

    /** Where a subscription is on its way back. In each state, lanes may be reading logs that an interruption has opened. */
    private enum State {
        /** It is not replaying, and knows all logs that it has to read. */
        LIVE,
        /** It has a position whose logs are not known; the next replay asks for them. */
        SURVEY_DUE,
        /** A replay waits for the origins that may have messages after its position. */
        SURVEYING,
        /** A replay merges the logs and the queue. */
        REPLAYING;

        boolean lacksSurvey() {
            return this == SURVEY_DUE || this == SURVEYING;
        }

        boolean isReplay() {
            return this == SURVEYING || this == REPLAYING;
        }

        State withSurveyDue() {
            return isReplay() ? SURVEYING : SURVEY_DUE;
        }
    }

    private final DeliveryQueue queue;
    private final Meters meters;
    private final SessionOutlet outlet;
    private final Runnable onProgress;
    private final Lanes lanes = new Lanes(this::read, this::onFound);
    private final LateRetained retained = new LateRetained();
    /** Merged events that precede the queue. */
    private final Deque<SubscriberEvent> ready = new ArrayDeque<>();
    /** Where the position moves when these events are written. */
    private final Map<String, Long> ends = new HashMap<>();

    private final Gaps unreported = new Gaps();
    /** The drained origins whose logs a stored session has read to the end, until the position has moved there. Null for none. */
    private Set<String> completed;
    /** The origins of the messages that the subscription has got ahead of its position, by their ids. Null for none. */
    private Map<String, String> anticipated;
    /** The ids of the stored messages that are about to be written ahead of a log that is out of reach. Null for none. */
    private Set<String> early;

    /** Null for a member of a group, and until the router has added the subscription. */
    private Cursor cursor;

    private SubscribeOptions options;
    private Position node;
    private State state = State.LIVE;
    private Journal journal = Journal.NONE;

    /** Null unless the state is a replay. */
    private ResumeReplay replay;

    private String formerHome = "";
    private OptionalLong resumedNs = OptionalLong.empty();

    /** The clock of the mesh when the router added the subscription. */
    private long begunAt;

    /** The floor of the position when the last gap was written. */
    private long floorAtGap = -1;

    private long anticipatedThrough;
    private long expired;
    private int readyMessages;
    private long readyBytes;
    private boolean isStopped;
    private boolean hasNewPosition;

    /** Creates the state of a new session, which {@code onProgress} flushes. */
    public CatchUp(
            SubscribeOptions options, DeliveryQueue queue, Meters meters, SessionOutlet outlet, Runnable onProgress) {
        this.options = options;
        this.queue = queue;
        this.meters = meters;
        this.outlet = outlet;
        this.onProgress = onProgress;
    }

    public void keepIn(Journal newJournal) {
        journal = newJournal;
    }

    public void setOptions(SubscribeOptions changed) {
        options = changed;
    }

    /** The router has added the subscription at this position. */
    public void begin(Position start) {
        if (!options.isShared()) {
            node = start;
            begunAt = start.floor();
            cursor = new Cursor(start);
        }
    }

    /** Continues at a position. With {@code isSurveyed}, the next replay reads all logs from there, and not only the interrupted ones. */
    public void moveTo(Position position, boolean isSurveyed) {
        cursor = new Cursor(position);
        journal.onContinued(position);
        state = isSurveyed ? state.withSurveyDue() : state;
        formerHome = position.home().equals(node.home()) ? formerHome : position.home();
        if (position.is(Position.Flag.MESHED)) {
            node = node.with(Position.Flag.MESHED);
        }
        if (position.is(Position.Flag.INEXACT)) {
            addGap(Loss.UNKNOWN_POSITION);
        }
    }

    /**
     * Begins the replay of a resumed subscription. It reads all logs, unless the queue has every message that the subscriber lacks.
     *
     * @param reached what the subscriber is known to have
     */
    public void resume(ResumeReplay begun, Position reached, ResumePoint point, long nowNs) {
        // The last gap may have been in transit too, and only the logs can tell it again.
        boolean lacksWritten =
                !point.hasAll(reached, position()) || reached.floor() < start() || reached.floor() <= floorAtGap;
        // The floor of a quiet subscription may have moved far since, and must not return to a time that no log covers.
        Position from = lacksWritten ? reached : reached.joined(cursor.position(node));
        point.confirm(from);
        moveTo(from, lacksWritten);
        resume(begun, from, nowNs);
    }

    private void resume(ResumeReplay begun, Position position, long nowNs) {
        replay = begun;

        resumedNs = OptionalLong.of(nowNs);
        state = state.lacksSurvey() ? State.SURVEYING : State.REPLAYING;
        if (state == State.SURVEYING) {
            outlet.survey(new Survey(position, options.filters()), surveyed -> {
                if (replay == begun) {
                    state = State.REPLAYING;
                    if (surveyed.isOwnLogNewer() && !cursor.names(node.home())) {
                        cursor.rewind(node.home(), 0);
                    }
                    surveyed.origins().forEach(origin -> lanes.open(origin, cursor.from(origin)));
                    if (surveyed.followsRestart()) {
                        surveyed.origins().forEach(lanes::markStranger);
                    }
                    surveyed.unheard().forEach(this::onUnheard);
                    if (!surveyed.isComplete()) {
                        addGap(Loss.UNKNOWN_POSITION);
                    }
                    onProgress.run();
                }
            });
        }
    }

    /** Begins a replay that was due when the last stream broke, for a session that keeps its messages. */
    public void surveyIfDue(long nowNs) {
        if (state == State.SURVEY_DUE) {
            resume(new ResumeReplay(options.filters(), List.of(), false, OptionalLong.empty()), position(), nowNs);
        }
    }

    /** Returns whether there is a log to read or a position to write. */
    public boolean onInterrupted(Interrupted event, long nowNs) {
        if (cursor == null || isStopped || !cursor.isConcerned(event)) {
            return false;
        }
        boolean wasAlone = !node.is(Position.Flag.MESHED);
        hasNewPosition |= wasAlone;
        node = node.with(Position.Flag.MESHED);
        boolean isYoung = resumedNs.isPresent() && nowNs - resumedNs.getAsLong() < YOUNG_NS;
        // A cut can delay the news of a topic for any time, so the age of what is unread counts too.
        boolean mayBePassedOver = isYoung || (resumedNs.isPresent() && cursor.from(event) < begunAt + YOUNG_NS);
        if (event.isNewTopic()
                ? mayBePassedOver && TopicCover.overlaps(event.topics(), options.filters())
                : isYoung || lanes.has(event.origin()) || TopicCover.overlaps(event.topics(), options.filters())) {
            readMissed(event.origin(), cursor.from(event));
            if (!event.unheard().isEmpty() && TopicCover.overlaps(event.topics(), options.filters())) {
                event.unheard().forEach(this::onUnheard);
            }
            if (event.absentSince() == 0 && !state.lacksSurvey()) {
                lanes.markStranger(event.origin());
            }
            return true;
        }
        return wasAlone;
    }

    private void readMissed(String origin, long after) {
        lanes.open(origin, after);
        journal.onInterrupted();
    }

    /** A resumed position does not tell whether its floor has passed the older messages of an origin before or without them. */
    private void onUnheard(Unheard unheard) {
        String origin = unheard.origin();
        long start = cursor.start();
        if (start != begunAt
                && !origin.equals(formerHome)
                && unheard.covers(start)
                && cursor.isStart(origin, start)
                && !lanes.isSkipping(origin)) {
            unreported.add(Loss.UNKNOWN_POSITION, origin, unheard.since(), start);
            floorAtGap = floor();
            lanes.open(origin, start);
        }
        if (lanes.has(origin) && cursor.floor() < unheard.until()) {
            // The position then names the origin until its floor has left that time, so the next resume has no doubt.
            lanes.markSkipping(origin);
        }
    }

    /** Shortens the position of a streaming subscription, unless it still lacks messages from that time. */
    public void onFloor(Position floor) {
        if (cursor != null && !isStopped) {
            node = floor;
            QueuedMessage oldest = queue.oldest();
            if (lanes.isEmpty() && !holdsLive()) {
                cursor.raiseFloor(
                        oldest == null
                                ? floor.floor()
                                : Math.min(floor.floor(), oldest.envelope().number() - YOUNG_NS));
                forgetAnticipated();
            }
        }
    }

    /** A lost origin is read from below the floor if it returns. */
    private void forgetAnticipated() {
        if (anticipated != null && cursor.floor() >= anticipatedThrough) {
            anticipated.values().removeIf(origin -> !cursor.isLost(origin));
            anticipated = anticipated.isEmpty() ? null : anticipated;
        }
    }

    private void read(String origin, long after, long awayNs, Consumer<Found> reply) {
        outlet.read(
                new Read(
                        origin,
                        options.filters(),
                        after,
                        outlet.pageBytes(lanes.size()),
                        awayNs,
                        isFromStart(origin, after),
                        journal.isOn()),
                found -> {
                    // Unless it repeats the question, such an answer ends at the clock of the origin.
                    boolean hasClock = found.progress() == Progress.LIVE && found.through() != after;
                    if (hasClock
                            && found.through() < Math.max(after, cursor.latest()) - MeshClock.SKEW_NS
                            && !cursor.names(origin)) {
                        // The mesh has restarted with an earlier clock, so the whole log is newer than the position.
                        cursor.rewind(origin, 0);
                        lanes.open(origin, 0);
                        onProgress.run();
                    } else if (hasClock && found.through() < after) {
                        // A position from the future would hide every message.
                        cursor.rewind(origin, found.through());
                    }
                    reply.accept(found);
                });
    }

    /** Whether a log is read by the age of the subscription, because its origin may have had another clock. */
    private boolean isFromStart(String origin, long after) {
        return cursor.isStart(origin, after) && (cursor.floor() == begunAt || lanes.isStranger(origin));
    }

    private void onFound(String origin, long after, Found found, boolean isNewLoss) {
        boolean isLost = found.progress() == Progress.LOST;
        if (isNewLoss) {
            endRuns(origin, after, isLost ? Long.MAX_VALUE : found.evictedThrough());
        }
        boolean precedesFloor =
                !found.messages().isEmpty() && found.messages().get(0).number() <= cursor.floor();
        if (precedesFloor || found.hasJumped()) {
            // The floor may replace so low a number. An origin whose clock has skipped it would replay its log.
            lanes.markSkipping(origin);
        }
        if (journal.isOn() && found.progress() == Progress.SEALED) {
            completed = completed == null ? new HashSet<>() : completed;
            completed.add(origin);
        }
        if (isNewLoss && !cursor.isReported(origin, isLost ? found.lostSince() : found.evictedThrough())) {
            unreported.add(
                    found.loss().orElseThrow(), origin, after, isLost ? found.through() : found.evictedThrough());
            // A log that is only out of reach has no end. Its next interruption must begin here, whatever has arrived
            // on other topics.
            cursor.setReported(origin, isLost ? Math.max(found.through(), after + 1) : 0);
        } else if (!found.messages().isEmpty()) {
            cursor.setReported(origin, 0);
        }

        onProgress.run();
    }

    /** Waiting messages may lie within a gap. Their runs must not cover the lost ones, which another copy may have. */
    private void endRuns(String origin, long after, long lostThrough) {
        journal.onGap(origin, after, Math.min(lostThrough, lanes.incompleteThrough(origin)));
        if (lostThrough != Long.MAX_VALUE) {
            journal.onGap(origin, lostThrough, lostThrough);
        }
    }

    /** Whether the queue must not be read. */
    public boolean holdsLive() {
        return state.isReplay() || !ready.isEmpty() || lanes.isActive();
    }

    /**
     * Requests pages and merges what has arrived. To be called while there is a sink.
     *
     * @param readsAhead whether the logs are read without waiting for the subscriber, because the session stores what they yield
     */
    public void advance(long nowNs, boolean readsAhead) {
        if (state.lacksSurvey() || isStopped || (state == State.LIVE && lanes.isEmpty())) {
            return;
        }
        if (ready.isEmpty() ? holdsLive() : readsAhead && lanes.isActive()) {
            merge(nowNs);
        }
        lanes.request(nowNs);
    }

    private void merge(long nowNs) {
        long frontier = lanes.frontier();
        boolean isLast = frontier == Long.MAX_VALUE;
        List<Envelope> found = lanes.release(frontier);
        if (found.isEmpty() && !isLast) {
            return;
        }
        // The copies of this node come first and win, because they have its receipts.
        List<QueuedMessage> all = new ArrayList<>(queue.takeThrough(frontier));
        long replayedThrough = -1;

        Set<String> present = new HashSet<>();
        all.forEach(message -> present.add(message.envelope().messageId()));
        int recovered = 0;
        for (Envelope envelope : found) {
            replayedThrough = Math.max(replayedThrough, envelope.number());
            if (!present.contains(envelope.messageId()) && !retained.wasDelivered(envelope)) {
                all.add(new QueuedMessage(
                        envelope, 0, Kind.LIVE, !envelope.source().equals(node.home()), nowNs));
                recovered++;
            }
        }
        meters.recovered(recovered);
        all.sort(BY_NUMBER);
        all.removeIf(message -> awaitsLog(message.envelope()) && supersede(message));
        all.forEach(message -> retained.onMerged(message.envelope()));
        readyMessages += all.size();
        all.forEach(this::onReady);
        ready.addAll(replay == null ? all : replay.label(all, isLast ? replayedThrough : frontier));
        if (isLast) {
            finish(nowNs);
        }
    }

    private void onReady(QueuedMessage message) {
        readyBytes += message.bytes();
        journal.add(message);
    }

    private void finish(long nowNs) {
        ends.putAll(lanes.close());
        if (replay != null) {
            replay.retained(!unreported.isEmpty()).forEach(envelope -> retained.defer(envelope, Kind.RETAINED));
        }
        List<QueuedMessage> late = retained.takeDeferred(nowNs);
        meters.targets(late.size());
        readyMessages += late.size();
        late.forEach(this::onReady);
        for (int i = late.size() - 1; i >= 0; i--) {
            ready.addFirst(late.get(i));
        }
        replay = null;
        state = State.LIVE;
        applyEnds();
    }

    /** Whether enough is known for the first event of a resumed stream. */
    public boolean canStart() {
        return !state.isReplay() || !ready.isEmpty();
    }

    public void addGap(Loss loss) {
        unreported.add(loss, "", floor(), 0);
    }

    /** Removes and counts the gaps that the subscriber does not know yet. */
    public List<Notice.Gap> takeGaps() {
        if (unreported.isEmpty()) {
            return List.of();
        }
        List<Notice.Gap> gaps = unreported.take();
        gaps.forEach(gap -> meters.gap(gap.reason()));
        if (gaps.stream().anyMatch(gap -> gap.reason() != Loss.UNKNOWN_POSITION)) {
            // A repetition has that reason, and must not cause the next one.
            floorAtGap = floor();
        }
        hasNewPosition = true;
        if (replay != null) {
            replay.onGap();
        }
        return gaps;
    }

    /** Removes the number of recovered messages that had expired. */
    public long takeExpired() {
        long taken = expired;
        expired = 0;
        return taken;
    }

    /** Removes and returns merged events of approximately the given size; empty if there are none at present. */
    public List<SubscriberEvent> next(int maxBytes, int maxMessages, long nowNs) {
        List<SubscriberEvent> events = new ArrayList<>();
        int bytes = 0;
        int messages = 0;
        while (!ready.isEmpty() && bytes < maxBytes && messages < maxMessages) {
            SubscriberEvent event = ready.remove();
            if (!(event instanceof QueuedMessage message)) {
                events.add(event);
            } else if (isDue(message, nowNs)) {
                events.add(message);
                bytes += message.bytes();
                messages++;
            }
            if (ready.isEmpty()) {
                applyEnds();
                advance(nowNs, false);
            }
        }
        return events;
    }

    private boolean isDue(QueuedMessage message, long nowNs) {
        readyMessages--;
        readyBytes -= message.bytes();
        journal.remove(message.envelope());
        if (!pass(message)) {
            return !supersede(message);
        }
        if (!message.envelope().expiredAt(nowNs)) {
            return true;
        }
        expired++;
        meters.dropped(Meters.Dropped.EXPIRED, message.topic(), 1);
        settle(message, false);
        return false;
    }

    private void applyEnds() {
        if (ready.isEmpty() && !ends.isEmpty()) {
            ends.forEach((origin, end) -> {
                if (cursor.advance(origin, end)) {
                    journal.onReadThrough(origin, end);
                }
            });
            if (completed != null) {
                // After a restart of all nodes nobody knows these origins, which is no gap then.
                ends.keySet().stream()
                        .filter(completed::remove)
                        .forEach(origin -> cursor.setReported(origin, cursor.from(origin)));
                journal.onMoved();
            }
            ends.clear();
            hasNewPosition = true;
        }
    }

    /** Whether a message from the queue is written. Otherwise it is counted as superseded. */
    public boolean admits(QueuedMessage message) {
        if (awaitsLog(message.envelope())) {
            // Its origin runs behind a one-way fault. Older messages are not kept, since their publisher may have moved
            // on.
            lanes.keep(message.envelope(), outlet.pageBytes(lanes.size()));
            return !supersede(message);
        }
        if (precedesStart(message)) {
            cursor.onPreceding(message.envelope().source());
            hasNewPosition = true;
        }
        return pass(message) || !supersede(message);
    }

    /** Whether a message has waited on its origin, for example for a restart of this node, since before a new subscription. */
    private boolean precedesStart(QueuedMessage message) {
        long number = message.envelope().number();
        return number < begunAt - MeshClock.SKEW_NS
                && number != 0
                && message.kind() == Kind.LIVE
                && cursor != null
                && cursor.start() == begunAt
                && !cursor.names(message.envelope().source());
    }

    /** A message that was stored before the subscription began here is added to its queue. */
    public void onStored(Envelope message, boolean awaitsLog) {
        lanes.onStored(message, awaitsLog);
    }

    public boolean hasBroughtStored() {
        return lanes.hasStored();
    }

    /** Reads the log of a message that another copy of the session has got, which may have lacked earlier ones. */
    public void readUpTo(Envelope message) {
        String origin = message.source();
        if (cursor != null && !isStopped && follows(message) && !cursor.isLost(origin) && !willMerge(message)) {
            readMissed(origin, cursor.from(origin));
        }
    }

    private boolean follows(Envelope message) {
        return !anticipates(message) && cursor.from(message.source()) < message.number();
    }

    /** Whether a message that is queued now gets its place among those that a log is about to yield. */
    public boolean willMerge(Envelope message) {
        return cursor != null && follows(message) && (state.isReplay() || lanes.isBehind(message));
    }

    /** Whether a message waits ahead of the position, so that one which is added early would overtake it. */
    public boolean isQueued(Envelope message) {
        return cursor != null && journal.holds(message) && follows(message) && !willMerge(message);
    }

    /** Whether a message is left to a log that is out of reach. A stored one is not, because that log may never return. */
    private boolean awaitsLog(Envelope message) {
        if (lanes.isEmpty() || !lanes.isPremature(message, this::isFromStart)) {
            return false;
        }
        if (!lanes.isAmongStored(message) || anticipates(message)) {
            return true;
        }
        early = early == null ? new HashSet<>() : early;
        return !early.add(message.messageId());
    }

    /** Moves the position past a message; false if the subscription has it already. */
    public boolean pass(QueuedMessage message) {
        Envelope envelope = message.envelope();
        if (cursor == null || envelope.number() == 0 || message.kind() == Kind.RETAINED) {
            return true;
        }
        if (early != null && early.remove(envelope.messageId())) {
            anticipate(envelope);
            journal.onAnticipated(envelope);
            return true;
        }
        if (!cursor.advance(envelope.source(), envelope.number())) {
            return false;
        }
        journal.onPassed(envelope);
        return (anticipated == null || anticipated.remove(envelope.messageId()) == null)
                && Repetition.of(envelope).map(journal::lacks).orElse(true);
    }

    /** The subscription has got a message in another way. It does not get it again from a log or a link. */
    public void anticipate(Envelope message) {
        anticipated = anticipated == null ? new HashMap<>() : anticipated;
        anticipated.put(message.messageId(), message.source());
        // An old one waits for its origin, which may be about to return.
        anticipatedThrough = Math.max(anticipatedThrough, Math.max(message.number(), floor() + YOUNG_NS));
    }

    /** Whether the subscription has got a message by {@link #anticipate}, and the position has not passed it since. */
    public boolean anticipates(Envelope message) {
        return anticipated != null && anticipated.containsKey(message.messageId());
    }

    /** Arranges that a message for which the queue has no room is read from its log; false if it is in none. */
    public boolean recovers(QueuedMessage message) {
        Envelope envelope = message.envelope();
        if (cursor == null || envelope.number() == 0) {
            return false;
        }
        readMissed(envelope.source(), envelope.number() - 1);
        return supersede(message);
    }

    /** Counts a copy that is not needed. Returns true, for the use in conditions. */
    public boolean supersede(QueuedMessage message) {
        meters.dropped(Meters.Dropped.SUPERSEDED, 1);
        settle(message, true);
        return true;
    }

    private void settle(QueuedMessage message, boolean isDelivered) {
        if (message.receipt() != 0) {
            outlet.settled(message, isDelivered);
        }
    }

    /** Whether a retained message that was fetched from another node is written now. During a catch-up it waits, as the log may have it. */
    public boolean admitsRetained(Envelope envelope, Kind kind) {
        if (!state.isReplay() && !lanes.isActive()) {
            return retained.deliver(envelope);
        }
        retained.defer(envelope, kind);
        return false;
    }

    /** The messages that wait here, none of which the position has passed. */
    public List<QueuedMessage> waiting() {
        List<QueuedMessage> messages = new ArrayList<>();
        ready.stream().filter(QueuedMessage.class::isInstance).forEach(event -> messages.add((QueuedMessage) event));

        return messages;
    }

    /** Discards what was merged and not written, because the stream or the session has ended. The next replay reads it again. */
    public void reset(Meters.Dropped reason) {
        state = state == State.LIVE && readyMessages == 0 ? State.LIVE : State.SURVEY_DUE;
        meters.dropped(reason, size());
        if (journal.isOn()) {
            waiting().forEach(message -> journal.remove(message.envelope()));
        }
        replay = null;
        ready.clear();
        readyMessages = 0;
        readyBytes = 0;
        ends.clear();
        lanes.restart();
    }

    /** Reads no further pages, because the node drains. */
    public void stop() {
        isStopped = true;
    }

    public boolean hasPosition() {
        return cursor != null;
    }

    /** The floor of the position with which it began or last resumed; 0 without one. */
    public long start() {
        return cursor == null ? 0 : cursor.start();
    }

    /** The floor of the position; 0 without one. */
    public long floor() {
        return cursor == null ? 0 : cursor.floor();
    }

    /** Whether logs may have messages that the subscription lacks. */
    public boolean isBehind() {
        return isStopped || state != State.LIVE || !lanes.isEmpty() || !ready.isEmpty();
    }

    /** Whether logs may have messages that precede those in the queue. */
    public boolean isIncomplete() {
        return state.lacksSurvey() || lanes.hasUnread();
    }

    /** Whether the log of an origin, or without one any log in reach, may have messages that are not merged yet. */
    public boolean mayLack(Optional<String> origin) {
        return state.lacksSurvey() || (origin.isPresent() ? lanes.hasUnread(origin.get()) : lanes.hasUnreadInReach());
    }

    /** The position after everything that was written. */
    public Position position() {
        Position position = cursor.position(node);
        if (!formerHome.isEmpty() && (state.lacksSurvey() || lanes.mayFind(formerHome))) {
            position = position.after(Map.of(formerHome, cursor.from(formerHome)));
        }
        return unreported.isEmpty() ? position : position.with(Position.Flag.INEXACT);
    }

    /** Whether the position has changed by more than the numbers of written messages since the last call. */
    public boolean takeNewPosition() {
        boolean taken = hasNewPosition;
        hasNewPosition = false;
        return taken;
    }

    /** The memory of the messages that wait here. */
    public long bytes() {
        return state == State.LIVE && readyMessages == 0 && lanes.isEmpty()
                ? lanes.idleBytes()
                : QueueMemory.weight(readyBytes, readyMessages) + lanes.bytes() + (replay == null ? 0 : replay.bytes());
    }

    /** The memory for reading logs, which no message has. */
    public long overheadBytes() {
        return lanes.overheadBytes();
    }

    /** The memory of the ids of anticipated messages. */
    public long anticipatedBytes() {
        return anticipated == null ? 0 : (long) ID_BYTES * anticipated.size();
    }

    public boolean isNextLarge() {
        return ready.peek() instanceof QueuedMessage message && message.isLargeAndUnwritten();
    }

    /** The number of messages that wait here. */
    public int size() {
        return readyMessages;
    }
}
