package io.nexusd.core.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.jobs.dispatch.Attempts;
import io.nexusd.core.jobs.dispatch.Grants;
import io.nexusd.core.jobs.dispatch.Leases;
import io.nexusd.core.jobs.groups.Pauses;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobControl;
import io.nexusd.proto.jobs.JobsFound;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Outcomes;
import java.util.List;
import java.util.stream.Stream;

/** Adds the parts that give jobs to workers, and one other server. */
@SuppressWarnings("this-escape") // No test overrides a method of the fixture.
public abstract class DispatchFixture extends JobFixture {
    protected final NodeId peer = server("peer");
    protected final Attempts attempts = new Attempts(peers, groups, store);
    protected final Pauses pauses = new Pauses(peers, groups, disk, key -> {});
    protected final Grants grants = new Grants(peers, groups, members, store, attempts, pauses, effects, post);
    protected final Leases leases = new Leases(peers, workers, attempts, effects, post);

    protected Job leasedTo(NodeId node) {
        Job job = admit(job());
        store.lease(job, node, 0);
        return job;
    }

    protected JobStatus lease(int attempt, long holder) {
        return JobStatus.leased(attempt, new JobStatus.Lease(holder, 10_000), "", nowNs);
    }

    protected List<JobOutcome> decode(Outcomes outcomes) {
        return JobCodec.decodeOutcomes(outcomes.getOutcomesList(), nowNs);
    }
    /** A node answers the inquiry that it has just got. */
    protected void answerInquiry(NodeId node, Job... running) {
        List<JobOutcome> outcomes = Stream.of(running)
                .map(job -> new JobOutcome(job.id, Result.RUNNING))
                .toList();
        Note question = lastTo(node);
        assertThat(question.hasInquire()).isTrue();
        grants.onHolding(
                node,
                JobCodec.encodeOutcomes(outcomes, nowNs)
                        .setId(question.getInquire().getId())
                        .build());
    }

    /** The other server answers that it has none of the messages for which a move has asked. */
    protected List<JobsFound> answersToLookups() {
        return sentTo(peer).stream()
                .map(Note::getJobControl)
                .filter(JobControl::hasLookup)
                .map(control -> JobsFound.newBuilder()
                        .setOperation(control.getLookup().getOperation())
                        .setSerial(control.getLookup().getSerial())
                        .setEnded(true)
                        .build())
                .toList();
    }
}
