package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.context.Removal;
import io.nexusd.model.JobOutcome;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.TrackedState.Stage;

/**
 * What the outcome of a tracked job says beyond the job itself.
 *
 * @param attempts 0 if only the status of the job counts them
 * @param error empty if the status has the last one
 */
public record Ending(Stage stage, int attempts, String error, JobData result) {
    /** The job continues elsewhere or was never confirmed, so it leaves no outcome. */
    static final Ending NONE = of(Stage.NOT_FOUND);

    private static Ending of(Stage stage) {
        return new Ending(stage, 0, "", JobData.getDefaultInstance());
    }

    public static Ending of(Removal reason) {
        return switch (reason.end()) {
            case DONE -> of(Stage.DONE);
            case LIFETIME, RETENTION -> of(Stage.EXPIRED);
            case OPERATOR -> of(reason == Removal.CANCELLED ? Stage.CANCELLED : Stage.DELETED);
            case NONE -> NONE;
        };
    }

    public static Ending done(int attempts, JobData result) {
        return new Ending(Stage.DONE, attempts, "", result);
    }

    /** The end that the node of a worker reports. A job that was given up with an error has become a dead letter. */
    public static Ending of(JobOutcome report) {
        int attempts = report.status().deliveries();
        if (report.result() == JobOutcome.Result.DONE) {
            return done(attempts, report.data().orElse(JobData.getDefaultInstance()));
        }
        String error = report.status().error();
        return new Ending(
                error.isEmpty() ? Stage.EXPIRED : Stage.FAILED, attempts, error, JobData.getDefaultInstance());
    }
}
