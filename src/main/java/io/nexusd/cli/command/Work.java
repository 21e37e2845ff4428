package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscription;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.client.UnreadableMessageException;
import io.nexusd.codec.Amounts;
import io.nexusd.model.Signals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a worker of any program. */
@Command(
        name = "WORK",
        description =
                "Runs a program for each job of a group, with the payload as its input. Exit code 0 completes the job."
                        + " Its output is the result of a tracked job.")
final class Work extends Subcommand {
    private static final Duration AWAIT_INTEREST = Duration.ofSeconds(5);
    private static final Duration UNLIMITED = Duration.ofDays(365);
    private static final int MAX_CONCURRENCY = 1000;

    /** The code that shells report for SIGTERM. */
    private static final int TERMINATED = 143;

    @Parameters(index = "0", paramLabel = "filter", description = "The topics of the jobs.")
    private String filter;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "command",
            description =
                    "The program and its arguments, after --. It gets the variables NEXUSD_TOPIC, NEXUSD_MESSAGE_ID, NEXUSD_ATTEMPT,"
                            + " NEXUSD_CONTENT_TYPE, NEXUSD_HEADERS (JSON), NEXUSD_HEADER_<NAME> and TRACEPARENT.")
    private List<String> command;

    @Option(names = "--group", paramLabel = "G", required = true, description = "The group whose jobs it shares.")
    private String group;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            defaultValue = "1",
            description = "Jobs that run at a time. Default: 1.")
    private int concurrency;

    @Option(
            names = "--max-deliveries",
            paramLabel = "N",
            defaultValue = "0",
            description = "Attempts after which a job is kept as failed. Default: no limit besides jobs.retries.")
    private int maxDeliveries;

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "0",
            description = "Stop after this many runs. Default: no limit.")
    private int count;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Amounts.Millis.class,
            description = "End a run and its children after this time, and fail that attempt: " + Amounts.TIME
                    + " Default: no limit.")
    private long timeoutMs;

    @Override
    void run() {
        check();
        hintAt(List.of(filter));
        CommandContext context = context();
        JobProgram program = new JobProgram(command, timeoutMs, System.err);
        try (program) {
            try {
                new Run(context, program).work();
            } finally {
                context.onInterrupt(null);
                program.kill();
                context.closeMessages();
            }
        }
    }

    private void check() {
        atLeast("--max-deliveries", maxDeliveries, 0);
        atLeast("--count", count, 0);
        atLeast("--timeout", timeoutMs, 0);
        if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
            throw new CliException(
                    CliException.USAGE, "--concurrency is " + concurrency + "; it must be 1 to " + MAX_CONCURRENCY);
        }
        if (group.isEmpty()) {
            throw new CliException(CliException.USAGE, "--group is empty; name the group of the workers");
        }
    }

    /** One execution of the command. Handlers and signals reach its thread through the queue. */
    private final class Run {
        private final CommandContext context;
        private final JobProgram program;
        private final EventQueue events = new EventQueue();
        private final CompletableFuture<Subscription> subscribed = new CompletableFuture<>();
        private final AtomicLong started = new AtomicLong();

        Run(CommandContext context, JobProgram program) {
            this.context = context;
            this.program = program;
        }

        void work() {
            NexusdClient client = context.resumingMessages(UNLIMITED);
            context.onInterrupt(events::interrupt);
            Signals.handle("TERM", () -> {
                context.quit();
                if (!context.interrupt()) {
                    Runtime.getRuntime().halt(TERMINATED);
                }
            });
            Subscription subscription = subscribe(client);
            output().note("ready " + subscription.id());
            EventQueue.End end = events.process(output(), () -> {}, 0);
            subscription.closeAsync().thenRun(events::end);
            boolean isStopping = false;
            for (; end != EventQueue.End.ENDED_BY_DAEMON; end = events.process(output(), () -> {}, 0)) {
                if (end == EventQueue.End.INTERRUPTED && isStopping) {
                    throw new CliException(
                            CliException.FAILED,
                            "the running jobs were killed, and wait again without having used an attempt");
                } else if (end == EventQueue.End.INTERRUPTED) {
                    isStopping = true;
                    program.onStopping();
                    output().note("finishing the running jobs; another signal kills them");
                }
            }
        }

        private Subscription subscribe(NexusdClient client) {
            io.nexusd.client.Subscribe jobs = io.nexusd.client.Subscribe.to(filter)
                    .group(group)
                    .acknowledged()
                    .concurrency(count == 0 ? concurrency : Math.min(count, concurrency))
                    .autoExtend(UNLIMITED)
                    .giveUpAfter(maxDeliveries, "")
                    .awaitInterest(AWAIT_INTEREST)
                    .onEvent(this::onEvent);
            try {
                subscribed.complete(client.subscribe(jobs, this::onJob));
                return subscribed.join();
            } catch (NexusdException e) {
                subscribed.completeExceptionally(e);
                throw CliException.of(e, context.addresses());
            }
        }

        private void onJob(ReceivedMessage job) throws JobProgram.Failure, InterruptedException {
            if (started.incrementAndGet() == count) {
                subscribed.join().close();
                events.add(() -> true);
            }
            try {
                if (!program.run(job)) {
                    job.release();
                    if (job.isCancelled()) {
                        note("job " + job.id() + " was cancelled");
                    }
                }
            } catch (JobProgram.Failure | UnreadableMessageException e) {
                note("job " + job.id() + " has failed in attempt " + job.deliveryCount() + ": " + e.getMessage());
                throw e;
            }
        }

        private void onEvent(SubscriptionEvent event) {
            if (event instanceof SubscriptionEvent.Interrupted interrupted) {
                note("interrupted: " + interrupted.reason() + "; reconnecting");
            } else if (event instanceof SubscriptionEvent.Resumed resumed) {
                note("resumed at " + resumed.daemon());
            } else if (event instanceof SubscriptionEvent.Ended end) {
                events.fail(CliException.of(end.failure(), context.addresses()));
            }
        }

        private void note(String text) {
            events.add(() -> {
                output().note(text);
                return false;
            });
        }
    }
}
