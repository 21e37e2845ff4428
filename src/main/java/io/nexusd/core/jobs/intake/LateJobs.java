package io.nexusd.core.jobs.intake;

import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOptions;
import io.nexusd.model.Packed;
import io.nexusd.model.Topic;
import java.util.List;

/** Makes jobs of the messages that were published here before their group was known. Does no I/O. Not thread-safe. */
public final class LateJobs {
    private final JobParts parts;
    private final Intake intake;
    private final Submitter submitter;

    public LateJobs(JobParts parts, Intake intake, Submitter submitter) {
        this.parts = parts;
        this.intake = intake;
        this.submitter = submitter;
    }

    public void add(Group group, List<Packed> messages) {
        for (Packed message : messages) {
            boolean isNew = parts.store().get(new JobId(group.key, message.source(), message.number())) == null;
            boolean hasTwin = parts.groups().named(group.shared.group()).stream()
                    .anyMatch(other -> !other.equals(group)
                            && other.isTwinOf(group)
                            && Topic.matches(other.shared.filter(), message.topic()));
            if (isNew && !hasTwin && group.takes(message.topic())) {
                add(group.key, message);
            }
        }
    }

    /** A keyless job that no server takes stays here until one does. */
    private void add(String group, Packed message) {
        Envelope envelope = message.unpack();
        JobOptions options = JobOptions.of(envelope);
        JobCopy job = new JobCopy(
                group,
                message,
                options.status(parts.disk().wallMs(), parts.peers().clock().nowNs()));
        if (!options.isKeyed() && !parts.peers().placement().isOutranked()) {
            intake.addLate(job);
            return;
        }
        submitter.submit(new PendingPublish(
                envelope,
                options,
                List.of(group),
                false,
                () -> 0,
                outcome -> outcome.refusal().ifPresent(any -> {
                    if (options.isKeyed() || parts.groups().get(group) == null) {
                        intake.dropLate(job);
                    } else {
                        intake.addLate(job);
                    }
                })));
    }
}
