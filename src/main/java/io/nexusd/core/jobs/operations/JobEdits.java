package io.nexusd.core.jobs.operations;

import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobStatus;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What the retry or the move of an operator makes of a job. Does no I/O. Not thread-safe. */
final class JobEdits {
    private JobEdits() {}

    /** Whether a retry of all jobs covers one. It leaves those alone that are scheduled and have never run, unless it names their state. */
    static boolean awaitsRetry(JobCopy job, JobState state, JobCommand command) {
        return state == JobState.STATE_FAILED
                || (state == JobState.STATE_DELAYED && (job.deliveries() > 0 || command.getState() == state))
                || isDeadLetter(job);
    }

    static boolean isDeadLetter(JobCopy job) {
        return !MessageIds.isOfApplication(job.message().messageId());
    }

    /** The job that takes the place of one; empty if the command does not apply to it. */
    static Optional<JobCopy> successor(JobCopy job, JobState state, JobCommand command) {
        if (state == JobState.STATE_RUNNING) {
            return Optional.empty();
        }
        if (command.getVerb() == Verb.MOVE) {
            return command.getTargetsList().stream()
                    .filter(key -> Topic.matches(
                            SharedFilter.filterOf(key), job.message().topic()))
                    .findFirst()
                    .map(key -> new JobCopy(key, job.message(), job.status(), job.principal()));
        }
        if (state != JobState.STATE_FAILED && isDeadLetter(job)) {
            return original(job.message().unpack())
                    .filter(found -> command.getTargetsCount() == 0
                            || command.getTargetsList().contains(found.group()));
        }
        int deliveries = state == JobState.STATE_FAILED ? 0 : job.deliveries();
        return state == JobState.STATE_WAITING
                ? Optional.empty()
                : Optional.of(new JobCopy(
                        job.group(),
                        job.message(),
                        JobStatus.due(deliveries, 0, job.status().error(), 0),
                        job.principal()));
    }

    /** Empty for the dead letter of a subscription without a group, or from a directory of format 1. */
    private static Optional<JobCopy> original(Envelope letter) {
        Map<String, String> stated = letter.headers();
        String id = stated.getOrDefault(JobHeaders.DEAD_LETTER_ID, "");
        String topic = stated.getOrDefault(JobHeaders.DEAD_LETTER_TOPIC, "");
        Map<String, String> headers = new HashMap<>(stated);
        headers.keySet().removeIf(name -> name.startsWith(JobHeaders.DEAD_LETTER));
        headers.compute(JobHeaders.TRACKED_BY, (name, none) -> stated.get(JobHeaders.DEAD_LETTER_TRACKED_BY));
        Envelope message = new Envelope(
                id,
                topic,
                letter.payload(),
                letter.contentType(),
                letter.timestampMs(),
                letter.source(),
                false,
                letter.correlationId(),
                letter.ttlMs(),
                headers,
                letter.expiresNs());
        return SharedFilter.declared(stated.getOrDefault(JobHeaders.DEAD_LETTER_GROUP, ""))
                .filter(group -> id.length() == letter.messageId().length() && Topic.matches(group.filter(), topic))
                .map(group -> new JobCopy(
                        group.interest(),
                        Packed.of(message),
                        JobStatus.NEW,
                        stated.getOrDefault(JobHeaders.DEAD_LETTER_PRINCIPAL, "")
                                .intern()));
    }

    /** The job under a new number of this node, so that late reports about its earlier deliveries do not apply. Its message id stays. */
    static JobCopy renumbered(JobCopy job, NodeId self, long number) {
        Packed packed = Packed.of(job.message().unpack().numbered(number));
        return new JobCopy(
                job.group().intern(),
                new Packed(self.value(), packed.topic(), packed.records(), 0),
                job.status(),
                job.principal());
    }

    /** A marked job in its new group. It keeps the number that it got with the mark, so that twins which move on two nodes can still be merged. */
    static JobCopy unmarked(JobCopy job, String target) {
        Packed packed = Packed.of(job.message().unpack().without(JobHeaders.MOVES_TO));
        return new JobCopy(
                target.intern(),
                new Packed(job.message().source(), packed.topic(), packed.records(), 0),
                job.status(),
                job.principal());
    }
}
