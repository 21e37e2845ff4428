package io.nexusd.core.session.resume;

import io.nexusd.bus.Interests.Numbered;
import io.nexusd.bus.Interests.Replayed;
import io.nexusd.bus.Interests.TopicReplay;
import io.nexusd.core.session.Notice.SubscriptionInfo;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.ResumeOptions.GapRecovery;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.model.Loss;
import io.nexusd.model.Position;
import io.nexusd.telemetry.Meters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides where a resumed subscription gets its missed messages, once the router has looked them up in the history of this node. The
 * history suffices if it has them all; otherwise a subscription with a position reads the origin logs. Does no I/O.
 *
 * @param isKnown whether the session existed on this node before
 */
public record ResumeDecision(
        SubscribeOptions options,
        CatchUp catchUp,
        BiFunction<GapRecovery, Replayed, ResumePlan> plans,
        ResumeOptions request,
        boolean isKnown,
        String lastWrittenId,
        Meters meters) {
    /** How the stream begins. */
    public sealed interface Start {}

    /** At once, with this event. The missed messages are in the backlog. */
    public record FromHistory(SubscriptionInfo info) implements Start {}

    /** When the logs have been read from the position. */
    public record FromLogs(ResumeReplay replay, Position position) implements Start {}

    /** Decides, and prepares backlog and position accordingly. */
    public Start decide(Optional<Position> stated, Replayed found, long nowNs) {
        if (!catchUp.hasPosition() || (stated.isEmpty() && request.recovery() != GapRecovery.REPLAY)) {
            return fromHistory(found, !catchUp.skip());
        } else if (stated.isPresent()) {
            return fromLogs(stated.get(), found, true, nowNs);
        } else if (catchUp.hasLeftHistory() || catchUp.hasRecentGap() || (isKnown && found.isTruncated())) {
            String last = request.lastMessageId();
            boolean hasAll = lastWrittenId.isEmpty()
                    || last.equals(lastWrittenId)
                    || (last.isEmpty() && request.lastSequences().isEmpty());
            return fromLogs(
                    hasAll && !catchUp.hasRecentGap()
                            ? catchUp.position()
                            : catchUp.position().with(Position.Flag.INEXACT),
                    found,
                    true,
                    nowNs);
        } else if (catchUp.isInterrupted()) {
            Map<String, Long> lowest = new HashMap<>();
            messages(found)
                    .map(Numbered::envelope)
                    .filter(message -> message.number() != 0)
                    .forEach(message -> lowest.merge(message.source(), message.number(), Math::min));
            return fromLogs(catchUp.position().before(lowest), found, false, nowNs);
        } else {
            return fromHistory(found, true);
        }
    }

    private Start fromHistory(Replayed found, boolean isCountable) {
        ResumePlan plan = plans.apply(request.recovery(), found);
        // Messages that arrived for a group while a member was detached were assigned to others.
        long missed = options.isShared() ? 0 : plan.fillBacklog();
        missed = options.isWorker() || (isKnown && found.exact() && isCountable) ? missed : SubscriptionInfo.UNKNOWN;
        if (missed != 0 && !options.isShared() && request.recovery() == GapRecovery.REPLAY) {
            meters.gap(missed > 0 ? Loss.EVICTED : Loss.UNKNOWN_POSITION);
        }
        return new FromHistory(plan.info(missed));
    }

    /** Merges history and logs. Unless the position {@code isReliable}, what the history lacks stays missing. */
    private Start fromLogs(Position position, Replayed all, boolean isReliable, long nowNs) {
        Replayed found = after(position, all);
        long lacking = plans.apply(GapRecovery.REPLAY, found)
                .settle(isReliable ? Meters.Dropped.SUPERSEDED : Meters.Dropped.QUEUE_FULL);
        boolean isCounted = isKnown && found.exact() && request.unstated() >= 0 && !catchUp.hasLeftHistory();
        long missing = isCounted ? lacking + request.unstated() : SubscriptionInfo.UNKNOWN;
        boolean isSurveyed = isReliable && (missing != 0 || catchUp.mayPrecedeGap(position));
        List<QueuedMessage> history = messages(found)
                .map(one -> new QueuedMessage(one.envelope(), one.sequence(), Kind.REPLAYED, false, nowNs))
                .toList();
        boolean wantsRetained = request.retained() || position.is(Position.Flag.LACKS_RETAINED);
        catchUp.moveTo(position, isSurveyed);
        return new FromLogs(
                new ResumeReplay(options.filters(), history, found.retained(), wantsRetained, missing, isSurveyed),
                position);
    }

    private static Stream<Numbered> messages(Replayed found) {
        return found.topics().stream().flatMap(topic -> topic.messages().stream());
    }

    private static Replayed after(Position position, Replayed found) {
        Predicate<Numbered> isMissed = one -> one.envelope().number() == 0
                || one.envelope().number()
                        > position.numbers().getOrDefault(one.envelope().source(), position.floor());
        return new Replayed(
                found.topics().stream()
                        .map(topic -> new TopicReplay(
                                topic.topic(),
                                topic.after(),
                                topic.messages().stream().filter(isMissed).toList(),
                                topic.lastSequence(),
                                topic.missing()))
                        .toList(),
                found.retained(),
                found.exact());
    }
}
