package io.nexusd.cli.command;

import com.google.protobuf.ByteString;
import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Fields;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.PayloadText;
import io.nexusd.cli.render.Text;
import io.nexusd.client.JobOutput;
import io.nexusd.client.JobState;
import io.nexusd.client.JobWatch;
import io.nexusd.client.NexusdClient;
import io.nexusd.codec.Amounts;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands on a tracked job. They need only its id, and the rights of its publisher or of an operator. */
final class TrackedJobCommands {
    private TrackedJobCommands() {}

    /** Prints the state of a job. */
    static void show(String id, CommandContext context, Output output) {
        JobState job = context.await(client -> client.jobAsync(id), context.timeoutMs())
                .orElseThrow(() -> notFound(id));
        output.fields(fields(job, output.isJson()));
    }

    private static CliException notFound(String id) {
        return new CliException(
                CliException.REJECTED,
                "no tracked job has the id '" + id
                        + "'; it was published without --keep or by another principal, or its outcome is"
                        + " not kept any more. JOBS SHOW group id shows other jobs");
    }

    private static String stage(JobState job) {
        return job.stage().name().toLowerCase(Locale.ROOT);
    }

    private static Fields fields(JobState job, boolean isJson) {
        Fields fields = new Fields().add("id", job.id()).add("state", stage(job));
        if (job.isStopping()) {
            fields.add("stopping", true);
        }
        fields.add("group", job.group()).add("topic", job.topic()).add("attempts", job.attempts());
        if (!job.error().isEmpty()) {
            fields.add("error", job.error());
        }
        add(fields, "published_at", job.publishedAt());
        add(fields, "due_at", job.dueAt());
        add(fields, "started_at", job.startedAt());
        add(fields, "ended_at", job.endedAt());
        add(fields, "kept_until", job.keptUntil());
        job.progress().ifPresent(progress -> add(fields, "progress", progress, isJson));
        job.result().ifPresent(result -> add(fields, "result", result, isJson));
        return fields;
    }

    private static void add(Fields fields, String name, Optional<Instant> time) {
        time.ifPresent(at -> fields.add(name, at.toString()));
    }

    private static void add(Fields fields, String name, JobOutput data, boolean isJson) {
        if (!data.contentType().isEmpty()) {
            fields.add(name + "_content_type", data.contentType());
        }
        if (!isJson) {
            fields.add(name, PayloadText.text(data.payload()));
        } else if (ByteString.copyFrom(data.payload()).isValidUtf8()) {
            fields.add(name, data.text());
        } else {
            fields.add(name + "_base64", Base64.getEncoder().encodeToString(data.payload()));
        }
    }

    /** Waits for a result. */
    @Command(name = "WAIT", description = "Waits for a tracked job, and prints its result.")
    static final class Wait extends Subcommand {
        @Parameters(index = "0", paramLabel = "id", description = "The id that PUBLISH --keep has printed.")
        private String id;

        @Option(
                names = "--timeout",
                paramLabel = "TIME",
                converter = Amounts.Millis.class,
                description = "Stop waiting after this time: " + Amounts.TIME + " Default: no limit.")
        private long timeoutMs;

        @Override
        void run() {
            atLeast("--timeout", timeoutMs, 0);
            try {
                report(awaitEnd(context().resumingMessages()));
            } finally {
                context().onInterrupt(null);
                context().closeMessages();
            }
        }

        private JobState awaitEnd(NexusdClient client) {
            EventQueue events = new EventQueue();
            context().onInterrupt(events::interrupt);
            AtomicReference<JobState> latest = new AtomicReference<>();
            String addresses = context().addresses();
            // Only --timeout limits the wait, also for the first state.
            try (JobWatch watch = client.watchJob(id, ChronoUnit.FOREVER.getDuration(), latest::set)) {
                watch.ended().whenComplete((last, failure) -> {
                    if (failure == null) {
                        events.end();
                    } else {
                        events.fail(CliException.of(failure.getCause(), addresses));
                    }
                });
                return switch (events.process(output(), () -> {}, timeoutMs)) {
                    case SATISFIED, ENDED_BY_DAEMON -> latest.get();
                    case INTERRUPTED -> throw new CliException(CliException.FAILED, "interrupted; the job continues");
                    case TIMED_OUT ->
                        throw new CliException(
                                CliException.TIMED_OUT,
                                "the job " + (latest.get() == null ? "has no known state" : "is " + stage(latest.get()))
                                        + " after " + timeoutMs + " ms; wait again, or use JOBS CANCEL");
                };
            }
        }

        private void report(JobState job) {
            if (job.stage() == JobState.Stage.NOT_FOUND) {
                throw notFound(id);
            }
            if (output().isJson()) {
                output().fields(fields(job, true));
            } else if (output().screen().terminal()) {
                // A result must not send control sequences to a terminal.
                job.result().ifPresent(this::showOnTerminal);
            } else {
                job.result().ifPresent(result -> output().bytes(result.payload()));
            }
            if (job.stage() != JobState.Stage.DONE) {
                output().flush();
                throw new CliException(
                        CliException.FAILED,
                        "the job has ended as " + stage(job) + (job.error().isEmpty() ? "" : ": " + job.error()));
            }
        }

        private void showOnTerminal(JobOutput result) {
            if (ByteString.copyFrom(result.payload()).isValidUtf8()) {
                result.text().lines().forEach(line -> output().line(Text.safe(line)));
            } else {
                output().line(PayloadText.text(result.payload()));
            }
        }
    }

    /** Cancels a job. */
    @Command(name = "CANCEL", description = "Cancels a tracked job, and shows its state afterwards.")
    static final class Cancel extends Subcommand {
        @Parameters(index = "0", paramLabel = "id", description = "The id that PUBLISH --keep has printed.")
        private String id;

        @Override
        void run() {
            JobState job =
                    context().await(client -> client.cancelAsync(id), context().timeoutMs());
            output().fields(fields(job, output().isJson()));
        }
    }
}
