package io.nexusd.cli.command;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Cell;
import io.nexusd.cli.render.Fields;
import io.nexusd.cli.render.PayloadText;
import io.nexusd.cli.render.Table;
import io.nexusd.cli.render.Text;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.GetJobErrorsRequest;
import io.nexusd.proto.jobs.GetJobRequest;
import io.nexusd.proto.jobs.JobContent;
import io.nexusd.proto.jobs.JobErrors;
import io.nexusd.proto.jobs.JobPage;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListJobsRequest;
import io.nexusd.transport.http.ProtoJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands on the jobs of a group, and those of them that only read. */
@Command(
        name = "JOBS",
        description = "The jobs of a group on all nodes, and tracked jobs.",
        subcommands = {
            JobQueries.ListAll.class,
            JobQueries.Errors.class,
            JobQueries.Show.class,
            TrackedJobCommands.Wait.class,
            TrackedJobCommands.Cancel.class,
            JobActions.Retry.class,
            JobActions.Delete.class,
            JobActions.Move.class,
            Republish.class
        })
final class JobQueries {
    /** A search may read all jobs of a data directory. */
    private static final int MIN_TIMEOUT_MS = 120_000;

    private static final int MAX_PAGE = 500;

    /** The options that narrow a command to some jobs. */
    static final class Selection {
        private static final List<String> STATES = List.of("waiting", "delayed", "running", "failed");

        @Option(
                names = "--state",
                paramLabel = "S",
                description = "Only jobs that are waiting, delayed, running or failed.")
        private String state;

        @Option(names = "--topic", paramLabel = "FILTER", description = "Only jobs whose topics match.")
        private String topic;

        JobState state() {
            if (state != null && !STATES.contains(state.toLowerCase(Locale.ROOT))) {
                throw new CliException(
                        CliException.USAGE,
                        "--state is '" + Text.safe(state) + "'; it must be one of " + String.join(", ", STATES));
            }
            return state == null ? JobState.STATE_ANY : JobState.valueOf("STATE_" + state.toUpperCase(Locale.ROOT));
        }

        /** An unset variable of a script must not select all topics. */
        String topic() {
            return stated("--topic", topic, "a filter");
        }
    }

    static String stated(String option, String value, String what) {
        if (value != null && value.isEmpty()) {
            throw new CliException(CliException.USAGE, option + " is empty; name " + what + ", or omit the option");
        }
        return value == null ? "" : value;
    }

    /** A command on one group. */
    abstract static class OnGroup extends OnJobs {
        @Parameters(index = "0", paramLabel = "group", description = "Its name, or name/filter for one of its filters.")
        String group;
    }

    /** A command that asks all nodes about jobs. */
    abstract static class OnJobs extends Subcommand {
        final <T> T call(String method, MessageLite request, Parser<T> parser) {
            return daemon().admin(
                            method,
                            request,
                            parser,
                            Math.max(MIN_TIMEOUT_MS, context().timeoutMs()));
        }

        /** The nodes that have not taken part; empty if all have. */
        static String missing(List<String> silent) {
            return silent.isEmpty() ? "" : Text.safe("no complete answer from " + Text.names(silent));
        }

        final void noteGaps(JobPage page) {
            String missing = missing(page.getSilentNodesList());
            if (!missing.isEmpty()) {
                output().note(missing + "; the jobs there are not shown");
            }
            if (page.getJobsList().stream().anyMatch(JobView::getRedacted)) {
                output().note("errors and payloads are left out; they need the right to subscribe to their topic");
            }
        }
    }

    private static String state(JobView job) {
        return job.getState().name().substring("STATE_".length()).toLowerCase(Locale.ROOT);
    }

    private static Cell due(JobView job) {
        return job.getState() == JobState.STATE_DELAYED ? Cell.duration(job.getDueInMs()) : Cell.of(null);
    }

    private static Map<String, Function<JobView, Object>> columns(List<JobView> jobs) {
        Map<String, Function<JobView, Object>> columns = new LinkedHashMap<>();
        columns.put("id", JobView::getId);
        columns.put("state", JobQueries::state);
        columns.put("topic", JobView::getTopic);
        columns.put("age", job -> Cell.duration(job.getAgeMs()));
        columns.put("attempts", JobView::getAttempts);
        columns.put("due_in", JobQueries::due);
        columns.put("worker", JobView::getWorker);
        if (jobs.stream()
                .anyMatch(job ->
                        !job.getOrderKey().isEmpty() || !job.getBlockedBy().isEmpty())) {
            columns.put("key", JobView::getOrderKey);
            columns.put("blocked_by", JobView::getBlockedBy);
        }
        columns.put("error", JobView::getError);
        return columns;
    }

    /** Lists a page of jobs. */
    @Command(name = "LIST", description = "Lists jobs, oldest first. It takes none.")
    static final class ListAll extends OnGroup {
        @Mixin
        private Selection selection;

        @Option(names = "--limit", paramLabel = "N", defaultValue = "50", description = "Number of jobs. Default: 50.")
        private int limit;

        @Option(names = "--after", paramLabel = "TOKEN", defaultValue = "", description = "Continue an earlier list.")
        private String after;

        @Option(names = "--order-key", paramLabel = "KEY", description = "Only jobs with this order key.")
        private String orderKey;

        @Option(names = "--dedup-id", paramLabel = "ID", description = "Only jobs with this deduplication id.")
        private String dedupId;

        @Option(names = "--error", paramLabel = "KIND", description = "Only jobs with this error of JOBS ERRORS.")
        private String error;

        @Override
        void run() {
            atLeast("--limit", limit, 1);
            ListJobsRequest.Builder request = ListJobsRequest.newBuilder()
                    .setGroup(group)
                    .setState(selection.state())
                    .setTopic(selection.topic())
                    .setOrderKey(stated("--order-key", orderKey, "a key"))
                    .setDedupId(stated("--dedup-id", dedupId, "an id"))
                    .setError(stated("--error", error, "an error"));
            JobPage page = JobPage.newBuilder().setNextPageToken(after).build();
            int left = limit;
            do {
                page = call(
                        "ListJobs",
                        request.setLimit(Math.min(left, MAX_PAGE))
                                .setPageToken(page.getNextPageToken())
                                .build(),
                        JobPage.parser());
                left -= page.getJobsCount();
                show(page);
                noteGaps(page);
            } while (left > 0 && !page.getNextPageToken().isEmpty());
            if (!page.getNextPageToken().isEmpty()) {
                output().note("there are more; raise --limit, or continue with --after " + page.getNextPageToken());
            }
        }

        private void show(JobPage page) {
            if (output().isJson()) {
                page.getJobsList().forEach(job -> output().object(ProtoJson.write(job)));
            } else if (page.getJobsCount() == 0) {
                output().line("There is no such job.");
            } else {
                Map<String, Function<JobView, Object>> columns = columns(page.getJobsList());
                Table table = new Table(columns.keySet().toArray(String[]::new));
                page.getJobsList()
                        .forEach(job -> table.row(columns.values().stream()
                                .map(column -> column.apply(job))
                                .toArray()));
                // Not fitted to the terminal, because an id that is cut is of no use.
                output().lines(table.lines(0, false));
            }
        }
    }

    /** Counts jobs by their errors. */
    @Command(name = "ERRORS", description = "Counts the failed jobs, or those in another state, by their error.")
    static final class Errors extends OnGroup {
        @Mixin
        private Selection selection;

        @Override
        void run() {
            JobErrors found = call(
                    "GetJobErrors",
                    GetJobErrorsRequest.newBuilder()
                            .setGroup(group)
                            .setState(selection.state())
                            .setTopic(selection.topic())
                            .build(),
                    JobErrors.parser());
            Table table = new Table("jobs", "error");
            found.getErrorsList().forEach(one -> table.row(one.getJobs(), one.getError()));
            if (output().isJson()) {
                output().table(table);
            } else if (table.isEmpty()) {
                output().line("There is no such job.");
            } else {
                // Not fitted to the terminal, because --error needs the whole text.
                output().lines(table.lines(0, false));
            }
            if (found.getOtherJobs() > 0) {
                output().note(Text.count(found.getOtherJobs(), "job") + " with further errors");
            }
            if (found.getSilentNodesCount() > 0) {
                output().note(missing(found.getSilentNodesList()) + "; the jobs there are not counted");
            }
        }
    }

    /** Shows one job. */
    @Command(
            name = "SHOW",
            description = "Shows a job with its headers and payload, or by its id alone the state of a tracked job.")
    static final class Show extends OnJobs {
        @Parameters(
                index = "0",
                paramLabel = "group|id",
                description = "The name or name/filter of the group, or the id of a tracked job.")
        private String group;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "id",
                description = "After a group, the id that the publish has returned.")
        private String id;

        @Option(names = "--raw", description = "Print only the bytes of the payload.")
        private boolean raw;

        @Override
        void run() {
            if (raw && output().isJson()) {
                throw new CliException(CliException.USAGE, "--raw and --json exclude each other; choose one");
            }
            if (id == null) {
                showTracked();
                return;
            }
            JobPage page = call(
                    "GetJob",
                    GetJobRequest.newBuilder().setGroup(group).setId(id).build(),
                    JobPage.parser());
            if (page.getOmitted() > 0) {
                throw new CliException(
                        CliException.FAILED,
                        "the job is too large for one response; read it from /api/v1/job on the admin port");
            }
            for (JobView job : page.getJobsList()) {
                if (raw && job.getRedacted()) {
                    throw new CliException(
                            CliException.DENIED,
                            "the payload needs the right to subscribe to '" + job.getTopic() + "'");
                } else if (raw) {
                    output().bytes(job.getContent().getPayload().toByteArray());
                } else if (output().isJson()) {
                    output().object(ProtoJson.write(job));
                } else {
                    show(job);
                }
            }
            noteGaps(page);
        }

        private void showTracked() {
            if (!Tracked.isId(group.toLowerCase(Locale.ROOT))) {
                throw new CliException(
                        CliException.USAGE,
                        "'" + group + "' is no id of a job; give a group and an id, or the id of a tracked job");
            }
            if (raw) {
                throw new CliException(
                        CliException.USAGE,
                        "--raw needs a group and an id; JOBS WAIT prints the result of a tracked job");
            }
            TrackedJobCommands.show(group, context(), output());
        }

        private void show(JobView job) {
            JobContent content = job.getContent();
            Fields fields = new Fields()
                    .add("id", job.getId())
                    .add("group", job.getGroup())
                    .add("topic", job.getTopic())
                    .add("state", state(job))
                    .add("age", Cell.duration(job.getAgeMs()))
                    .add("attempts", job.getAttempts())
                    .add("due_in", due(job))
                    .add("node", job.getNode())
                    .add("worker", job.getWorker())
                    .add("error", job.getError())
                    .add("content_type", content.getContentType())
                    .add("correlation_id", content.getCorrelationId());
            if (!job.getBlockedBy().isEmpty()) {
                fields.add("blocked_by", job.getBlockedBy());
            }
            output().fields(fields);
            new TreeMap<>(content.getHeadersMap())
                    .forEach((name, value) -> output().line(Text.safe(name + ": " + value)));
            output().line("");
            output().line(PayloadText.text(content.getPayload()));
        }
    }
}
