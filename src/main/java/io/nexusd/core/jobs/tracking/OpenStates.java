package io.nexusd.core.jobs.tracking;

import io.nexusd.codec.TrackedStates;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.operations.JobListing;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Outcomes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.proto.jobs.TrackedState.Stage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Derives the states of the tracked jobs that have not ended, and keeps what only their last attempts have. Does no I/O. Not thread-safe. */
final class OpenStates {
    private static final int ATTEMPT_BYTES = 160;

    private record Attempt(int number, long startedMs, Optional<JobData> progress, boolean isRunning) {
        Attempt ended() {
            return new Attempt(number, startedMs, Optional.empty(), false);
        }

        int bytes() {
            return ATTEMPT_BYTES + progress.map(JobData::getSerializedSize).orElse(0);
        }
    }

    private final MeshClock clock;
    private final JobDisk disk;
    private final Map<Job, Attempt> lastAttempts = new HashMap<>();
    private long bytes;

    OpenStates(MeshClock clock, JobDisk disk) {
        this.clock = clock;
        this.disk = disk;
    }

    void onMoved(Job job) {
        Attempt known = lastAttempts.get(job);
        if (job.state() != Job.State.LEASED && job.state() != Job.State.DETACHED) {
            set(job, known != null && job.isOpen() ? known.ended() : null);
        } else if (known == null || !known.isRunning() || known.number() != job.attempts()) {
            set(job, new Attempt(job.attempts(), disk.wallMs(), Optional.empty(), true));
        }
    }

    /** Returns whether the progress was taken. */
    boolean setProgress(Job job, JobData progress) {
        Attempt known = lastAttempts.get(job);
        boolean isTaken = known != null && known.isRunning() && TrackedStates.isValidProgress(progress);
        if (isTaken) {
            set(job, new Attempt(known.number(), known.startedMs(), Optional.of(progress), true));
        }
        return isTaken;
    }

    private void set(Job job, Attempt attempt) {
        Attempt before = attempt == null ? lastAttempts.remove(job) : lastAttempts.put(job, attempt);
        bytes += (attempt == null ? 0 : attempt.bytes()) - (before == null ? 0 : before.bytes());
    }

    /** 0 unless a job, which may be null, has had an attempt since it came into the memory of this node. */
    long startedMs(Job job) {
        Attempt known = lastAttempts.get(job);
        return known == null ? 0 : known.startedMs();
    }

    TrackedState of(Job job) {
        TrackedState.Builder state = describe(job.copy(), job.state() == Job.State.LEASED)
                .setAttempts(job.attempts())
                .setStartedMs(startedMs(job))
                .setStopping(job.isCancelled());
        Attempt attempt = lastAttempts.get(job);
        if (attempt != null) {
            attempt.progress().ifPresent(state::setProgress);
        }
        return state.build();
    }

    /** The state of a job that is only on the disk. */
    TrackedState of(JobCopy job, boolean isCancelled) {
        return describe(job, false).setStopping(isCancelled).build();
    }

    private TrackedState.Builder describe(JobCopy job, boolean isLeased) {
        JobStatus status = job.status();
        long nowNs = clock.nowNs();
        TrackedState.Builder state = Outcomes.describe(job);
        return switch (JobListing.state(status, isLeased, nowNs)) {
            case STATE_RUNNING -> state.setStage(Stage.RUNNING);
            case STATE_FAILED -> state.setStage(Stage.FAILED).setEndedMs(disk.wallMs() - status.failedMs(nowNs));
            case STATE_DELAYED -> state.setStage(Stage.DELAYED).setDueMs(disk.wallMs() + status.delayMs(nowNs));
            default -> state.setStage(Stage.WAITING);
        };
    }

    long bytes() {
        return bytes;
    }
}
