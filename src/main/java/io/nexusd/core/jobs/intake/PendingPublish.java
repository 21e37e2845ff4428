package io.nexusd.core.jobs.intake;

import io.nexusd.bus.Routing.Refused.Cause;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A submitted publish while its groups decide. With a key, they do so one after the other, in the same order on every node. So of concurrent
 * publishes with one id, the first group chooses the message id for all, and the last one finds exactly one that is new. Not thread-safe.
 */
public final class PendingPublish {
    final JobOptions options;
    final List<String> groups;
    final boolean hasOtherReceivers;
    /** The number under which its publisher waits for the delivery, or 0. It is known at the end of the turn. */
    final LongSupplier receipt;

    /** Ascends with the publishes of this node. */
    final long number;

    Envelope message;
    private final Consumer<Acceptance> reply;
    /** The names of the groups that have not answered, in order, once for each of their filters. */
    private final Deque<String> undecided = new ArrayDeque<>(1);

    private final List<String> missed = new ArrayList<>(0);
    private Copies copies = Copies.NONE;
    /** The number of groups that have yet to say whether they have room. */
    private int unasked;

    private boolean isRepeat;
    private boolean isDuplicate;
    private int unattended;
    private int displacing;

    /** Creates a publish for known groups, which are sorted. */
    public PendingPublish(
            Envelope message,
            JobOptions options,
            List<String> groups,
            boolean hasOtherReceivers,
            LongSupplier receipt,
            Consumer<Acceptance> reply) {
        this.message = message;
        number = message.number();
        unasked = groups.size() > 1 ? groups.size() : 0;
        this.options = options;
        this.groups = groups;
        this.hasOtherReceivers = hasOtherReceivers;
        this.receipt = receipt;
        this.reply = reply;
    }

    /** The message as one of its groups gets it. */
    Envelope messageFor(String group) {
        return options.isTracked() ? Tracked.forGroup(message, options, group, groups) : message;
    }

    void addGroup(String name) {
        undecided.add(name);
    }

    /** Whether no group gets the job yet, because one of them may still refuse it. */
    boolean isAsking() {
        return unasked > 0;
    }

    void onAsked() {
        unasked--;
    }

    boolean isTurnOf(String name) {
        return !isAsking() && (!options.isKeyed() || name.equals(undecided.peek()));
    }

    boolean isAnswered() {
        return undecided.isEmpty();
    }

    /** Takes the verdict of a group, and returns the refusal of the publish if it causes one. */
    Optional<Acceptance.Refusal> onVerdict(String group, Verdict verdict, Copies stated, JobEffects effects) {
        if (isAnswered()) {
            return Optional.empty();
        }
        undecided.remove();
        Verdict.Kind kind = verdict.getKind();
        if (kind == Verdict.Kind.TAKEN || kind == Verdict.Kind.DUPLICATE) {
            isDuplicate = kind == Verdict.Kind.DUPLICATE;
            isRepeat |= isDuplicate;
            message = isDuplicate && !copies.isJob() ? message.withId(verdict.getText()) : message;
            copies = copies.and(stated);
            unattended += verdict.getUnattended() ? 1 : 0;
            displacing += verdict.getDisplacing() ? 1 : 0;
        } else if (kind == Verdict.Kind.DROPPED) {
            missed.add(group);
        } else {
            return refuse(new Acceptance.Refusal(
                    switch (kind) {
                        // Another group may have got the job, unless all are still being asked.
                        case UNAVAILABLE ->
                            verdict.getNoEffect() && (groups.size() == 1 || isAsking())
                                    ? Cause.POSTPONED
                                    : Cause.UNAVAILABLE;
                        case DENIED -> Cause.DENIED;
                        default -> Cause.NO_ROOM;
                    },
                    kind == Verdict.Kind.OVER_LIMIT ? effects.refusedForLimit(message.sender()) : verdict.getText()));
        }
        if (isAnswered()) {
            reply.accept(new Acceptance(
                    message.messageId(),
                    isRepeat,
                    isDuplicate,
                    copies,
                    missed,
                    unattended,
                    displacing,
                    Optional.empty()));
        }
        return Optional.empty();
    }

    /** Refuses the publish unless it is answered. */
    void cancel(Acceptance.Refusal refusal) {
        if (!isAnswered()) {
            refuse(refusal);
        }
    }

    private Optional<Acceptance.Refusal> refuse(Acceptance.Refusal refusal) {
        undecided.clear();
        reply.accept(Acceptance.refused(refusal.cause(), refusal.reason()));
        return Optional.of(refusal);
    }
}
