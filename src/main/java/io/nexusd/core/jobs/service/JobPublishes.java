package io.nexusd.core.jobs.service;

import io.nexusd.bus.Routing.Refused.Cause;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.jobs.JobNode;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.intake.Intake;
import io.nexusd.core.jobs.intake.PendingPublish;
import io.nexusd.core.jobs.store.Admission;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.model.Tracked;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** Makes the jobs of routed publishes, and tells their batch the outcome. Lives on the event loop of the router. */
final class JobPublishes {
    private static final Future<?> NO_JOBS = Future.succeededFuture();

    /** A publish that its client may send again. */
    private record Resendable(String messageId, Consumer<Acceptance> remember) {}

    private final NoteExchange notes;
    private final JobNode node;

    /** Those of the batch that is being routed. */
    private final List<Resendable> resendable = new ArrayList<>();

    /** The jobs of that batch which stay here; null while there is none. */
    private Intake.Batch local;

    JobPublishes(NoteExchange notes, JobNode node) {
        this.notes = notes;
        this.node = node;
    }

    /** Gives the message with this index to at least one group. */
    void add(
            List<String> groups,
            Envelope routed,
            JobOptions options,
            boolean hasOtherReceivers,
            int index,
            JobBatch batch) {
        Envelope envelope = options.failedPrincipal().isEmpty()
                ? routed
                : routed.with(JobHeaders.DEAD_LETTER_PRINCIPAL, options.failedPrincipal());
        UUID resendId = options.resendId().isEmpty() ? null : node.resends().idOf(envelope, options);
        if (resendId != null && node.resends().isKnown(resendId)) {
            node.resends().repeat(resendId, batch.defer(index, 0));
        } else if (options.isKeyed() || notes.peers().placement().submitsJobs()) {
            Consumer<Acceptance> reply = batch.defer(index, groups.size());
            node.submitter()
                    .submit(new PendingPublish(
                            envelope,
                            options,
                            groups,
                            hasOtherReceivers,
                            batch::receipt,
                            resendId == null
                                    ? reply
                                    : node.resends().begin(resendId).andThen(reply)));
            notes.wake();
        } else if (addHere(groups, envelope, options, !hasOtherReceivers && groups.size() == 1, index, batch)
                && resendId != null) {
            resendable.add(new Resendable(envelope.messageId(), node.resends().begin(resendId)));
        }
    }

    /** Returns whether any group has kept the job. */
    private boolean addHere(
            List<String> groups,
            Envelope envelope,
            JobOptions options,
            boolean isSoleReceiver,
            int index,
            JobBatch batch) {
        Packed message = Packed.of(envelope);
        JobStatus status = options.status(envelope, System::currentTimeMillis, System::nanoTime);
        String principal =
                envelope.sender().jobs().isLimited() ? envelope.sender().principal() : "";
        boolean isKept = false;
        local = local == null ? node.intake().begin() : local;
        for (String group : groups) {
            Packed ofGroup =
                    options.isTracked() ? Packed.of(Tracked.forGroup(envelope, options, group, groups)) : message;
            JobCopy job = new JobCopy(group, ofGroup, status, principal);
            Admission admission = local.add(job, false, isSoleReceiver);
            batch.addJob(index, job.id(), admission);
            isKept |= admission != Admission.DROPPED;
        }
        return isKept;
    }

    /** Completes when the jobs of a batch are safe. To be called in the turn in which it was routed. */
    Future<?> confirmed(JobBatch batch) {
        if (batch.jobs().isEmpty()) {
            return batch.withDeferred(NO_JOBS);
        }
        List<Resendable> ofBatch = List.copyOf(resendable);
        resendable.clear();
        return batch.withDeferred(copied().onSuccess(outcome -> {
            batch.setCopies(outcome.copies());
            outcome.failure().ifPresent(batch::withdrawJobs);
            for (Resendable publish : ofBatch) {
                publish.remember()
                        .accept(
                                outcome.failure().isPresent()
                                        ? Acceptance.refused(
                                                Cause.UNAVAILABLE,
                                                outcome.failure().get())
                                        : Acceptance.repeating(publish.messageId(), false, outcome.copies()));
            }
        }));
    }

    /** Completes when the jobs that this node has got so far are committed and copied. */
    Future<Intake.Confirmation> copied() {
        Intake.Batch jobs = local == null ? node.intake().begin() : local;
        local = null;
        return notes.ask(jobs::confirm);
    }
}
