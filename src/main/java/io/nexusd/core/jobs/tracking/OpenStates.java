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

/** Derives the states of the tracked jobs that have not ended, and keeps what only their last attempts have. Does no I/O. Not thread-safe. */
final class OpenStates {
    private static final int ATTEMPT_BYTES = 160;

    /** The progress is null until the handler states one, and again when the attempt is over. */
    private record Attempt(int number, long startedMs, JobData progress, boolean isRunning) {
        int bytes() {
            return ATTEMPT_BYTES + (progress == null ? 0 : progress.getSerializedSize());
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
            set(
                    job,
                    known == null || !job.isOpen()
                            ? null
                            : new Attempt(known.number(), known.startedMs(), null, false));
        } else if (known == null || !known.isRunning() || known.number() != job.attempts()) {
            set(job, new Attempt(job.attempts(), disk.wallMs(), null, true));
        }
    }

    /** Returns whether the progress was taken. */
    boolean setProgress(Job job, JobData progress) {
        Attempt known = lastAttempts.get(job);
        boolean isTaken = known != null && known.isRunning() && TrackedStates.isValidProgress(progress);
        if (isTaken) {
            set(job, new Attempt(known.number(), known.startedMs(), progress, true));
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
        if (attempt != null && attempt.progress() != null) {
            state.setProgress(attempt.progress());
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
