package io.nexusd.cli.command;

import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static io.nexusd.model.JobHeaders.DELIVER_AT;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static io.nexusd.model.JobHeaders.ORDER_NUMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.model.AppliedOptions;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobBackup.Job;
import io.nexusd.model.JobBackup.State;
import io.nexusd.model.MessageIds;
import io.nexusd.model.SharedFilter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RepublishPlanTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long SECOND_NS = 1_000_000_000;
    private static final List<SharedFilter> GROUPS =
            List.of(new SharedFilter("w", "j/#"), new SharedFilter("w", "k"), new SharedFilter("audit", "j/audited"));

    private final MessageIds ids = new MessageIds();
    private RepublishPlan plan = new RepublishPlan("w", GROUPS, false);

    private Envelope job(String topic, long timestampMs, long expiresNs, Map<String, String> headers) {
        return new Envelope(
                ids.next(timestampMs),
                topic,
                Bytes.utf8("<payload>").slice(1, 8),
                "text/plain",
                timestampMs,
                "node",
                true,
                "correlated",
                0,
                AppliedOptions.marked(headers),
                expiresNs);
    }

    private Envelope job(String topic) {
        return job(topic, 1, Envelope.NEVER, Map.of());
    }

    private Envelope ordered(long timestampMs, long number) {
        return job("k", timestampMs, Envelope.NEVER, Map.of(ORDER_KEY, "key")).with(ORDER_NUMBER, "" + number);
    }

    private void add(int backup, long row, Envelope job, State state) {
        plan.add(backup, new Job(row, job, state), NOW_MS, 0);
    }

    @Test
    void shouldOrderAKeyByItsNumbersOverAllBackupsAndTakeEachJobOnce() {
        Envelope twice = ordered(1, 7_000_000_000_000_000_000L);
        add(0, 5, twice, State.NEW);
        add(0, 2, job("k", 9, Envelope.NEVER, Map.of()), State.NEW);
        add(1, 4, ordered(2, 100), State.NEW);
        add(1, 3, ordered(3, 99), State.NEW);
        add(1, 1, job("k", 8, Envelope.NEVER, Map.of()), State.NEW);
        add(1, 6, twice, State.NEW);

        assertThat(plan.jobs()).map(RepublishPlan.Item::row).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void shouldLeaveOutPresentExpiredAndFailedJobs() {
        List<Envelope> jobs = List.of(job("k"), job("k"), job("k"), job("k", 1, SECOND_NS, Map.of()));
        for (boolean includesFailed : List.of(false, true)) {
            plan = new RepublishPlan("w", GROUPS, includesFailed);
            jobs.forEach(job -> add(0, jobs.indexOf(job), job, new State(1, false, NOW_MS + 1000)));
            add(1, 2, jobs.get(2), new State(2, true, 0));

            plan.onPresent(jobs.get(0).messageId(), "own id");
            plan.onPresent(
                    "new id",
                    RepublishedJob.of(jobs.get(1), 0, NOW_MS, 0)
                            .orElseThrow()
                            .headers()
                            .get(DEDUP_ID));
            plan.onPresent("unrelated", "");

            assertThat(List.of(plan.present(), plan.expired(), plan.failed()))
                    .containsExactly(2L, 1L, includesFailed ? 0L : 1L);
            assertThat(plan.jobs()).hasSize(includesFailed ? 1 : 0);
        }
    }

    @Test
    void shouldNameOtherReceiversAndCountJobsThatTheGroupWouldMiss() {
        plan = new RepublishPlan("w/j/#", GROUPS, false);
        add(0, 1, job("j/plain"), State.NEW);
        assertThat(plan.otherGroups(plan.jobs())).isEmpty();
        assertThat(plan.unmatched(plan.jobs())).isZero();

        add(0, 2, job("j/audited"), State.NEW);
        add(0, 3, job("k"), State.NEW);

        assertThat(plan.otherGroups(plan.jobs())).containsExactly("audit/j/audited", "w/k");
        assertThat(plan.unmatched(plan.jobs())).isOne();
    }

    @Test
    void shouldKeepContentDueTimeAndLifetime() {
        Envelope job = job("k", 1, 60 * SECOND_NS, Map.of(DELAY_MS, "5", DEDUP_ID, "order-17", "own", "header"));

        Message message = RepublishedJob.of(job, NOW_MS + 9000, NOW_MS, 0).orElseThrow();

        assertThat(message.payload()).asString().isEqualTo("payload");
        assertThat(List.of(
                        message.topic(),
                        message.contentType(),
                        message.correlationId(),
                        message.ttlMs(),
                        message.isRetained()))
                .isEqualTo(List.of("k", "text/plain", "correlated", 60_000L, false));
        assertThat(message.headers())
                .isEqualTo(Map.of(
                        "own",
                        "header",
                        DELIVER_AT,
                        Instant.ofEpochMilli(NOW_MS + 9000).toString(),
                        DEDUP_ID,
                        "republished-" + job.messageId(),
                        RepublishedJob.ORIGINAL_DEDUP_ID,
                        "order-17"));
        assertThat(RepublishedJob.of(job("k", 2, Envelope.NEVER, message.headers()), NOW_MS + 9000, NOW_MS, 0)
                        .orElseThrow()
                        .headers())
                .as("from a later backup")
                .isEqualTo(message.headers());
    }

    @Test
    void shouldNotDelayAnOrderedJobThatAwaitedARetry() {
        assertThat(RepublishedJob.of(ordered(1, 5), NOW_MS + 9000, NOW_MS, 0)
                        .orElseThrow()
                        .headers())
                .containsOnlyKeys(ORDER_KEY, DEDUP_ID);
    }
}
