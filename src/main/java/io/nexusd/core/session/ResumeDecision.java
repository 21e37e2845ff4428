package io.nexusd.core.session;

import io.nexusd.bus.Interests.Numbered;
import io.nexusd.bus.Interests.Replayed;
import io.nexusd.bus.Interests.TopicReplay;
import io.nexusd.core.session.Notice.SubscriptionInfo;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.ResumeOptions.GapRecovery;
import io.nexusd.model.Loss;
import io.nexusd.model.Position;
import io.nexusd.telemetry.Meters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides where a resumed subscription gets its missed messages, once the router has looked them up in the history of this node. The
 * history suffices if it has them all; otherwise a subscription with a position reads the origin logs. Does no I/O.
 *
 * @param isKnown whether the session existed on this node before
 */
record ResumeDecision(Session session, ResumeOptions request, boolean isKnown, Meters meters) {
    /** Starts the stream of a session that is resuming. */
    void start(Optional<Position> stated, Replayed found, long nowNs) {
        CatchUp catchUp = session.catchUp();
        if (!catchUp.hasPosition() || (stated.isEmpty() && request.recovery() != GapRecovery.REPLAY)) {
            fromHistory(found, !catchUp.skip(), nowNs);
        } else if (stated.isPresent()) {
            fromLogs(stated.get(), found, true, nowNs);
        } else if (catchUp.hasLeftHistory() || (isKnown && found.isTruncated())) {
            String last = request.lastMessageId();
            boolean hasAll = session.lastWrittenId().isEmpty()
                    || last.equals(session.lastWrittenId())
                    || (last.isEmpty() && request.lastSequences().isEmpty());
            fromLogs(hasAll ? catchUp.position() : catchUp.position().with(Position.Flag.INEXACT), found, true, nowNs);
        } else if (catchUp.isInterrupted()) {
            Map<String, Long> lowest = new HashMap<>();
            messages(found)
                    .map(Numbered::envelope)
                    .filter(message -> message.number() != 0)
                    .forEach(message -> lowest.merge(message.source(), message.number(), Math::min));
            fromLogs(catchUp.position().before(lowest), found, false, nowNs);
        } else {
            fromHistory(found, true, nowNs);
        }
    }

    private void fromHistory(Replayed found, boolean isCountable, long nowNs) {
        ResumePlan plan = new ResumePlan(session, request.recovery(), found, meters);
        // Messages that arrived for a group while a member was detached were assigned to others.
        long missed = session.options().isShared() ? 0 : plan.fillBacklog();
        missed = session.options().isWorker() || (isKnown && found.exact() && isCountable)
                ? missed
                : SubscriptionInfo.UNKNOWN;
        if (missed != 0 && !session.options().isShared() && request.recovery() == GapRecovery.REPLAY) {
            meters.gap(missed > 0 ? Loss.EVICTED : Loss.UNKNOWN_POSITION);
        }
        session.start(plan.info(missed), nowNs);
    }

    /** Merges history and logs. Unless the position {@code isReliable}, what the history lacks stays missing. */
    private void fromLogs(Position position, Replayed all, boolean isReliable, long nowNs) {
        Replayed found = after(position, all);
        long lacking = new ResumePlan(session, GapRecovery.REPLAY, found, meters)
                .settle(isReliable ? Meters.Dropped.SUPERSEDED : Meters.Dropped.QUEUE_FULL);
        boolean isCounted = isKnown
                && found.exact()
                && request.unstated() >= 0
                && !session.catchUp().hasLeftHistory();
        long missing = isCounted ? lacking + request.unstated() : SubscriptionInfo.UNKNOWN;
        boolean isSurveyed = isReliable && missing != 0;
        List<QueuedMessage> history = messages(found)
                .map(one -> new QueuedMessage(one.envelope(), one.sequence(), Kind.REPLAYED, false, nowNs))
                .toList();
        boolean wantsRetained = request.retained() || position.is(Position.Flag.LACKS_RETAINED);
        session.catchUp().moveTo(position, isSurveyed);
        session.recover(
                new ResumeReplay(
                        session.options().filters(), history, found.retained(), wantsRetained, missing, isSurveyed),
                position,
                nowNs);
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
