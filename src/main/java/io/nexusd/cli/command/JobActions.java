package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Text;
import io.nexusd.model.Durations;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.jobs.ResumeGroupRequest;
import io.nexusd.transport.http.ProtoJson;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change jobs, or pause their group. */
final class JobActions {
    private JobActions() {}

    /** A command that fails unless every node has taken part. */
    abstract static class Action extends JobQueries.OnGroup {
        final void report(ActionResult result, String text) {
            if (output().isJson()) {
                output().object(ProtoJson.write(result));
            } else {
                output().line(Text.safe(text));
            }
            output().flush();
            String missing = missing(result.getSilentNodesList());
            if (!missing.isEmpty()) {
                throw new CliException(
                        CliException.TIMED_OUT, missing + "; repeat the command when those nodes are back");
            }
            if (result.getUnknownIdsCount() > 0) {
                throw new CliException(
                        CliException.REJECTED,
                        "the group has no job " + Text.safe(Text.names(result.getUnknownIdsList()))
                                + "; JOBS LIST shows the ids");
            }
        }
    }

    /** An action on jobs, which shows its progress. */
    abstract static class Change extends Action {
        @Mixin
        private JobQueries.Selection selection;

        @Option(names = "--dry-run", description = "Only count the jobs.")
        private boolean dryRun;

        @Option(names = "--error", paramLabel = "KIND", description = "Only jobs with this error of JOBS ERRORS.")
        private String error;

        final void change(String method, ChangeJobsRequest.Builder request, String participle, String skippedBecause) {
            request.setGroup(group)
                    .setState(selection.state())
                    .setTopic(selection.topic())
                    .setError(JobQueries.stated("--error", error, "an error"))
                    .setDryRun(dryRun)
                    .setProgress(true);
            ActionResult result = call(method, request.build(), ActionResult.parser());
            while (!result.getOperation().isEmpty()) {
                output().note(Text.count(result.getJobs(), "job") + " so far");
                result =
                        call(method, request.setOperation(result.getOperation()).build(), ActionResult.parser());
            }
            report(result, Text.count(result.getJobs(), "job") + (dryRun ? " would be " : " ") + participle + ".");
            if (result.getSkipped() > 0) {
                String skipped = Text.count(result.getSkipped(), "job") + " skipped: " + skippedBecause;
                if (!request.getAll()) {
                    throw new CliException(CliException.REJECTED, skipped);
                }
                output().note(skipped);
            }
        }
    }

    /** An action on the jobs with some ids, or on all. */
    abstract static class OfIds extends Change {
        @Parameters(index = "1..*", paramLabel = "id", description = "The ids of the jobs.")
        private List<String> ids = List.of();

        @Option(names = "--all", description = "All jobs, instead of ids.")
        private boolean all;

        final ChangeJobsRequest.Builder request() {
            if (all != ids.isEmpty()) {
                throw new CliException(CliException.USAGE, "name the ids of jobs or use --all, but not both");
            }
            return ChangeJobsRequest.newBuilder().addAllIds(ids).setAll(all);
        }
    }

    /** Runs jobs again. */
    @Command(name = "RETRY", description = "Runs failed or delayed jobs now, and returns dead letters to their group.")
    static final class Retry extends OfIds {
        @Override
        void run() {
            change(
                    "RetryJobs",
                    request(),
                    "retried",
                    "already waiting or running, or a dead letter whose group is not known");
        }
    }

    /** Deletes jobs. */
    @Command(name = "DELETE", description = "Deletes jobs. --all needs --state.")
    static final class Delete extends OfIds {
        @Override
        void run() {
            change("DeleteJobs", request(), "deleted", "");
        }
    }

    /** Moves jobs. */
    @Command(name = "MOVE", description = "Moves jobs to another group or filter.")
    static final class Move extends Change {
        @Parameters(index = "1", paramLabel = "to", description = "The group that gets them.")
        private String to;

        @Override
        void run() {
            change(
                    "MoveJobs",
                    ChangeJobsRequest.newBuilder().setAll(true).setTo(to),
                    "moved",
                    "running, on a topic that no filter of the target matches, or tracked while the target has the message too");
        }
    }

    /** Pauses a group. */
    @Command(name = "PAUSE", description = "Gives the workers of a group no further job. Publishes continue.")
    static final class PauseGroup extends Action {
        @Option(names = "--for", paramLabel = "TIME", description = "Resume after this time, such as 30m.")
        private String duration;

        @Override
        void run() {
            PauseGroupRequest request = PauseGroupRequest.newBuilder()
                    .setGroup(group)
                    .setDurationMs(duration == null ? 0 : durationMs())
                    .build();
            report(
                    call("PauseGroup", request, ActionResult.parser()),
                    "'" + group + "' is paused"
                            + (duration == null ? " until GROUPS RESUME." : " for " + duration + "."));
        }

        private long durationMs() {
            return Durations.in(TimeUnit.MILLISECONDS, duration)
                    .filter(ms -> Durations.hasUnit(duration) && ms.signum() > 0 && ms.bitLength() < Long.SIZE)
                    .orElseThrow(() -> new CliException(
                            CliException.USAGE,
                            "--for is '" + Text.safe(duration)
                                    + "'; it must be a positive number with s, m, h or d, such as 30m"))
                    .longValue();
        }
    }

    /** Ends a pause. */
    @Command(name = "RESUME", description = "Ends the pause of a group.")
    static final class ResumeGroup extends Action {
        @Override
        void run() {
            report(
                    call(
                            "ResumeGroup",
                            ResumeGroupRequest.newBuilder().setGroup(group).build(),
                            ActionResult.parser()),
                    "'" + group + "' is resumed.");
        }
    }
}
