package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.JobState.Stage;
import io.nexusd.client.NexusdException.Reason;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tracked jobs with the Java client. Each test has a topic and a group of its own. */
@ExtendWith(ShowLogs.class)
class ClientTrackedJobsIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    private static TestDaemon.Builder builder;
    private static TestDaemon daemon;

    private final String topic = "t" + UUID.randomUUID();
    private final Subscribe group = Subscribe.to(topic).group("workers");
    private final CountDownLatch started = new CountDownLatch(1);
    private final CompletableFuture<Void> go = new CompletableFuture<>();
    private final AtomicInteger runs = new AtomicInteger();
    private NexusdClient client;

    @BeforeAll
    static void startDaemon() {
        builder = TestDaemon.onLoopback("client-tracked")
                .environment("NEXUSD_DATA_DIR", directory.toString())
                .environment("NEXUSD_JOBS_GROUPS", "idle/idle,first/both,second/both,restart/restart");
        daemon = builder.start().awaitReady();
    }

    @AfterAll
    static void stopDaemon() {
        daemon.close();
    }

    @BeforeEach
    void connect() {
        client = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
    }

    @AfterEach
    void close() {
        go.complete(null);
        client.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static JobState failureOf(SubmittedJob job) {
        return catchThrowableOfType(JobException.class, () -> job.result(LIMIT)).state();
    }

    private static void restartDaemon() {
        daemon.kill();
        daemon.close();
        daemon = builder.start().awaitReady();
    }

    private void awaitStart() {
        await().atMost(LIMIT).until(() -> started.getCount() == 0);
    }

    /** Ignores interrupts. */
    private JobOutput returnAfterGo(ReceivedMessage job) {
        runs.incrementAndGet();
        started.countDown();
        go.join();
        return JobOutput.of("cancelled=" + job.isCancelled());
    }

    @Test
    void shouldGiveTheResultToAnyProcess() {
        client.work(group, job -> JobOutput.of(job.text() + "!"));
        SubmittedJob job = client.submit(topic, "hello");

        assertThat(job.result(LIMIT)).isEqualTo(JobOutput.of("hello!"));
        try (NexusdClient other = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            assertThat(other.result(job.id(), LIMIT).text()).isEqualTo("hello!");
            JobState state = other.cancel(job.id());
            assertThat(state.stage()).isEqualTo(Stage.DONE);
            assertThat(state.attempts()).isOne();
            assertThat(state.keptUntil()).isEqualTo(state.endedAt().map(end -> end.plus(Duration.ofDays(1))));
        }
    }

    /** Some databases print a UUID in that form. */
    @Test
    void shouldFindAJobByItsIdInUpperCase() {
        client.work(group, job -> JobOutput.of("done"));
        String id = client.submit(topic, "hello").id().toUpperCase(Locale.ROOT);

        assertThat(client.result(id, LIMIT).text()).isEqualTo("done");
        assertThat(client.cancel(id).stage()).isEqualTo(Stage.DONE);
    }

    @Test
    void shouldHaveAnEmptyResultFromAPlainHandler() {
        client.subscribe(group.acknowledged(), job -> {});

        assertThat(client.submit(topic, "").result(LIMIT).payload()).isEmpty();
    }

    @Test
    void shouldIgnoreResultAndProgressOfAnUntrackedJob() {
        CompletableFuture<ReceivedMessage> handled = new CompletableFuture<>();
        client.work(group, job -> {
            job.progress("half");
            handled.complete(job);
            return JobOutput.of(new byte[JobOutput.MAX_RESULT_BYTES + 1]);
        });
        String id = client.publish(topic, "").messageId();

        await().atMost(LIMIT).until(() -> join(handled).outcome() == ReceivedMessage.Outcome.ACKNOWLEDGED);
        assertThat(client.job(id)).isEmpty();
    }

    @Test
    void shouldReportAFailureWithItsState() {
        client.work(group.giveUpAfter(2, ""), job -> {
            throw new IllegalStateException("no disk");
        });

        JobState state = failureOf(client.submit(topic, ""));
        assertThat(state.stage()).isEqualTo(Stage.FAILED);
        assertThat(state.attempts()).isEqualTo(2);
        assertThat(state.error()).contains("no disk");
    }

    @Test
    void shouldFailAJobWhoseResultIsTooLargeWithoutARetry() {
        client.work(group, job -> JobOutput.of(new byte[JobOutput.MAX_RESULT_BYTES + 1]));

        JobState state = failureOf(client.submit(topic, ""));
        assertThat(state.attempts()).isOne();
        assertThat(state.error()).contains("65537 bytes", "at most 65536");
    }

    @Test
    void shouldSplitManyLargeResultsAmongRequests() {
        ConcurrentLinkedQueue<ReceivedMessage> open = new ConcurrentLinkedQueue<>();
        try (NexusdClient direct = NexusdClient.builder("127.0.0.1:" + daemon.appPort())
                .handlerExecutor(Runnable::run)
                .connect()) {
            // On the event loop, all acknowledgements fall into one turn.
            direct.subscribe(group.manual().concurrency(40), job -> {
                job.setResult(JobOutput.of(new byte[JobOutput.MAX_RESULT_BYTES]));
                open.add(job);
                if (open.size() == 40) {
                    open.forEach(ReceivedMessage::acknowledgeInTurn);
                }
            });
            List<SubmittedJob> jobs = IntStream.range(0, 40)
                    .mapToObj(i -> client.submit(topic, ""))
                    .toList();

            assertThat(jobs).allMatch(job -> job.result(LIMIT).payload().length == JobOutput.MAX_RESULT_BYTES);
            assertThat(open).hasSize(40);
        }
    }

    @Test
    void shouldShowTheLatestProgressToEachWatcher() {
        client.work(group, job -> {
            IntStream.rangeClosed(1, 1000).forEach(step -> job.progress("step " + step));
            job.progress(JobOutput.of(new byte[JobOutput.MAX_PROGRESS_BYTES + 1]));
            return returnAfterGo(job);
        });
        SubmittedJob job = client.submit(topic, "");
        List<JobState> first = new CopyOnWriteArrayList<>();
        JobWatch watch = job.watch(first::add);
        await().atMost(LIMIT)
                .until(() -> first.stream()
                        .anyMatch(state -> state.progress().stream().anyMatch(JobOutput.of("step 1000")::equals)));
        int seen = first.size();

        CompletableFuture<JobState> second = new CompletableFuture<>();
        try (JobWatch _ = job.watch(second::complete)) {
            assertThat(join(second).progress()).contains(JobOutput.of("step 1000"));
        }
        go.complete(null);

        assertThat(join(watch.ended()).stage()).isEqualTo(Stage.DONE);
        assertThat(first).hasSize(seen + 1);
    }

    @Test
    void shouldCancelAWaitingJob() {
        SubmittedJob job = client.submit("idle", "");
        assertThatThrownBy(() -> job.result(Duration.ofMillis(50))).isExactlyInstanceOf(NexusdException.class);
        assertThat(job.state().orElseThrow().stage()).isEqualTo(Stage.WAITING);

        assertThat(job.cancel().stage()).isEqualTo(Stage.CANCELLED);
        assertThat(job.cancel().stage()).isEqualTo(Stage.CANCELLED);
        assertThat(failureOf(job).stage()).isEqualTo(Stage.CANCELLED);
    }

    @Test
    void shouldNotStartAPrefetchedJobThatIsCancelled() {
        // Without a concurrency, deliveries wait in the client for as long as the handler is busy.
        client.subscribe(group.manual(), job -> {
            returnAfterGo(job);
            job.acknowledge();
        });
        client.submit(topic, "running");
        SubmittedJob prefetched = client.submit(topic, "prefetched");
        await().atMost(LIMIT).until(() -> prefetched.state().orElseThrow().stage() == Stage.RUNNING);

        prefetched.cancel();

        assertThat(failureOf(prefetched).stage()).isEqualTo(Stage.CANCELLED);
        go.complete(null);
        client.submit(topic, "last").result(LIMIT);
        assertThat(runs).hasValue(2);
    }

    @Test
    void shouldInterruptARunningJobThatFillsTheBufferOfItsSubscription() {
        client.work(group, job -> {
            started.countDown();
            go.get();
            return null;
        });
        SubmittedJob job = client.submit(Message.of(topic, new byte[1024 * 1024]));
        awaitStart();

        assertThat(job.cancel().isStopping()).isTrue();

        JobState state = failureOf(job);
        assertThat(state.stage()).isEqualTo(Stage.CANCELLED);
        assertThat(state.error()).isEmpty();
    }

    @Test
    @LongRun
    void shouldCompleteACancelledJobWhoseHandlerReturnsAfterItsTimeLimit() {
        CompletableFuture<ReceivedMessage> running = new CompletableFuture<>();
        Duration timeLimit = Duration.ofSeconds(3);
        client.work(group.inFlight(0, timeLimit), job -> {
            running.complete(job);
            return returnAfterGo(job);
        });
        SubmittedJob job = client.submit(topic, "");
        awaitStart();

        job.cancel();
        await().atMost(LIMIT)
                .until(() ->
                        join(running).run().ageMs() > timeLimit.plusMillis(1500).toMillis());
        assertThat(job.state().orElseThrow().isStopping()).isTrue();
        go.complete(null);

        assertThat(job.result(LIMIT).text()).isEqualTo("cancelled=true");
    }

    @Test
    void shouldKeepTheResultOfALateAcknowledgement() {
        client.subscribe(group.manual().concurrency(1).timeLimit(Duration.ofMillis(50)), job -> {
            job.setResult(returnAfterGo(job));
            job.acknowledge();
        });
        SubmittedJob job = client.submit(topic, "");
        await().atMost(LIMIT).until(() -> job.state().orElseThrow().error().contains("time limit"));

        go.complete(null);

        assertThat(job.result(LIMIT).text()).isEqualTo("cancelled=false");
    }

    @Test
    @LongRun
    void shouldKeepProgressCancellationAndResultOfAJobThatIsClaimedAfterARestart() {
        CompletableFuture<ReceivedMessage> running = new CompletableFuture<>();
        client.work(group, job -> {
            job.progress("half");
            running.complete(job);
            return returnAfterGo(job);
        });
        SubmittedJob job = client.submit(topic, "");
        awaitStart();

        restartDaemon();

        await().atMost(LIMIT).until(() -> job.state().orElseThrow().progress().isPresent());
        job.cancel();
        await().atMost(LIMIT).until(join(running)::isCancelled);
        go.complete(null);
        assertThat(job.result(LIMIT).text()).isEqualTo("cancelled=true");
        assertThat(runs).hasValue(1);
    }

    @Test
    void shouldNotFindAnUnknownId() {
        for (String id : List.of(UUID.randomUUID().toString(), "nonsense", "", "x".repeat(2 << 20))) {
            assertThat(client.job(id)).isEmpty();
            assertThatThrownBy(() -> client.cancel(id)).isInstanceOf(JobException.class);
            assertThatThrownBy(() -> client.result(id, LIMIT))
                    .isInstanceOfSatisfying(
                            JobException.class,
                            e -> assertThat(e.state().stage()).isEqualTo(Stage.NOT_FOUND));
        }
    }

    @Test
    void shouldNeedTheNameOfOneOfSeveralGroups() {
        assertThatThrownBy(() -> client.submit("both", "")).isInstanceOf(NexusdException.class);

        SubmittedJob job = client.submit(Message.of("both", "").keepGroup("second"));
        assertThat(job.state().orElseThrow().group()).isEqualTo("second/both");
    }

    @Test
    void shouldEndWaitsWithTheClient() {
        SubmittedJob job = client.submit("idle", "");
        CompletionStage<JobOutput> result = job.resultAsync(LIMIT);
        JobWatch watch = job.watch(state -> started.countDown());
        awaitStart();

        client.close();

        for (CompletionStage<?> wait : List.of(result, watch.ended(), job.resultAsync(LIMIT))) {
            assertThatThrownBy(() -> join(wait))
                    .cause()
                    .isInstanceOfSatisfying(
                            NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CLOSED));
        }
    }

    @Test
    void shouldContinueAWatchAndAWaitAfterARestart() {
        SubmittedJob job = client.submit("restart", "");
        List<Stage> stages = new CopyOnWriteArrayList<>();
        JobWatch watch = job.watch(state -> stages.add(state.stage()));
        CompletionStage<JobOutput> result = job.resultAsync(LIMIT.multipliedBy(2));
        await().atMost(LIMIT).until(() -> !stages.isEmpty());

        restartDaemon();
        assertThat(job.state().orElseThrow().stage()).isEqualTo(Stage.WAITING);
        client.work(Subscribe.to("restart").group("restart"), running -> JobOutput.of("after"));

        assertThat(join(result).text()).isEqualTo("after");
        join(watch.ended());
        assertThat(stages).startsWith(Stage.WAITING).endsWith(Stage.DONE).doesNotHaveDuplicates();
    }

    @Test
    @LongRun
    void shouldWatchTenThousandJobsWithoutAThreadEach() {
        int count = 10_001;
        client.work(group, job -> {
            go.join();
            return JobOutput.of(job.text());
        });
        List<SubmittedJob> jobs =
                IntStream.range(0, count)
                        .mapToObj(i -> client.submitAsync(Message.of(topic, "n" + i)))
                        .toList()
                        .stream()
                        .map(ClientTrackedJobsIT::join)
                        .toList();
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();
        CountDownLatch begun = new CountDownLatch(count);
        List<JobWatch> watches =
                jobs.stream().map(job -> job.watch(state -> begun.countDown())).toList();
        await().atMost(LIMIT).until(() -> begun.getCount() == 0);
        assertThat(ManagementFactory.getThreadMXBean().getThreadCount()).isLessThan(threads + 300);

        go.complete(null);

        for (int i = 0; i < count; i++) {
            assertThat(join(watches.get(i).ended()).result()).contains(JobOutput.of("n" + i));
        }
    }
}
