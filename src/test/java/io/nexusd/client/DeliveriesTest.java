package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DeliveriesTest {
    private static final long MILLISECOND_NS = 1_000_000;

    private final List<String> reports = new ArrayList<>();
    private final Acknowledger stream = new Recorder();

    @Test
    void shouldPrefetchWhatHandlersStartWithinTwentyMilliseconds() {
        Deliveries deliveries = attached(2, true);
        run(deliveries, 31, MILLISECOND_NS);
        assertThat(reports).isEmpty();
        run(deliveries, 1, MILLISECOND_NS);
        run(deliveries, 64, MILLISECOND_NS * 3 / 2);
        assertThat(reports).containsExactly("2+40 []");
        run(deliveries, 32, 500 * MILLISECOND_NS);
        assertThat(reports).endsWith("2+0 []");
    }

    @Test
    void shouldReleaseWhatWaitsBehindALongJobInAGroupOnly() {
        for (boolean inGroup : List.of(false, true)) {
            Deliveries deliveries = attached(1, inGroup);
            deliveries.start(arrive(deliveries, 1, stream));
            ReceivedMessage second = arrive(deliveries, 2, stream);
            deliveries.releaseStale(99);
            assertThat(reports).isEmpty();
            deliveries.releaseStale(100);
            assertThat(deliveries.start(second)).isEqualTo(!inGroup);
        }
        assertThat(reports).containsExactly("1+0 [2]");
    }

    @Test
    void shouldKeepADeliveryWhoseHandlerIsAboutToStart() {
        Deliveries deliveries = attached(1, true);
        ReceivedMessage message = arrive(deliveries, 1, stream);
        deliveries.releaseStale(1000);
        assertThat(deliveries.start(message)).isTrue();
    }

    @Test
    void shouldTakeNothingWhileAHandlerOfAnEarlierStreamRuns() {
        Deliveries deliveries = attached(1, true);
        ReceivedMessage running = arrive(deliveries, 1, stream);
        ReceivedMessage unstarted = arrive(deliveries, 2, stream);
        deliveries.start(running);
        deliveries.detach();
        Acknowledger next = new Recorder();
        deliveries.attach(next);
        arrive(deliveries, 3, next);
        deliveries.releaseStale(100);
        deliveries.finished(running, MILLISECOND_NS);
        assertThat(reports).endsWith("0+0 [3]", "1+0 []");
        assertThat(deliveries.start(unstarted)).isFalse();
    }

    @Test
    void shouldAcknowledgeARepeatWithoutItsHandler() {
        Deliveries deliveries = attached(1, false);
        deliveries.acknowledged(arrive(deliveries, 1, stream));
        assertThat(deliveries.start(arrive(deliveries, 1, stream))).isFalse();
        assertThat(reports).containsExactly("acknowledged 1");
    }

    @Test
    void shouldReleaseEverythingUnstartedWhenStopped() {
        Deliveries deliveries = attached(1, false);
        arrive(deliveries, 1, stream);
        deliveries.stop();
        arrive(deliveries, 2, stream);
        assertThat(reports).containsExactly("0+0 [1]", "0+0 [2]");
    }

    @Test
    void shouldDoubleTheDelayAfterEachFailureUpToItsLimit() {
        Random random = new Random(1);
        assertThat(LongStream.generate(() -> RetryDelay.afterMs(4, random))
                        .limit(100)
                        .distinct())
                .hasSizeGreaterThan(50)
                .allMatch(ms -> ms >= 800 && ms <= 1600);
        assertThat(RetryDelay.afterMs(Integer.MAX_VALUE, random)).isBetween(15_000L, 30_000L);
    }

    @Test
    void shouldRepeatTheResultOfAJobThatComesAgainOrElseRunIt() {
        Deliveries deliveries = attached(1, true);
        JobOutput result = JobOutput.of(new byte[JobOutput.MAX_RESULT_BYTES]);
        for (int id = 1; id <= 1000; id++) {
            deliveries.acknowledged(arrive(deliveries, id, stream), result);
        }

        for (int id : List.of(1, 1000)) {
            ReceivedMessage again = arrive(deliveries, id, stream);
            again.setTracking(new TrackedDelivery(again, null));
            assertThat(deliveries.start(again)).isEqualTo(id == 1);
        }
        assertThat(reports).containsExactly("acknowledged 1000 with 65536 bytes");
    }

    private Deliveries attached(int concurrency, boolean inGroup) {
        Deliveries deliveries = new Deliveries(concurrency, true, inGroup, new ClientCounters());
        deliveries.attach(stream);
        reports.clear();
        return deliveries;
    }

    private void run(Deliveries deliveries, int jobs, long durationNs) {
        for (int i = 1; i <= jobs; i++) {
            ReceivedMessage message = arrive(deliveries, i, stream);
            deliveries.start(message);
            deliveries.finished(message, durationNs);
        }
    }

    private static ReceivedMessage arrive(Deliveries deliveries, long id, Acknowledger from) {
        MessageFields fields =
                new MessageFields("m" + id, "jobs", new byte[0], "", 1, "node", "", Map.of(), id, 1, false, 0, 0);
        ReceivedMessage message = new ReceivedMessage(ReceivedMessage.Kind.LIVE, fields, from);
        deliveries.arrived(message, 0);
        return message;
    }

    private final class Recorder implements Acknowledger {
        @Override
        public void acknowledge(ReceivedMessage message) {
            reports.add("acknowledged " + message.deliveryId());
        }

        @Override
        public void acknowledge(ReceivedMessage message, JobOutput result) {
            reports.add("acknowledged " + message.deliveryId() + " with " + result.size() + " bytes");
        }

        @Override
        public void reject(ReceivedMessage message, long delayMs, String error) {
            reports.add("rejected " + message.deliveryId());
        }

        @Override
        public void extend(ReceivedMessage message, long limitMs) {
            reports.add("extended " + message.deliveryId());
        }

        @Override
        public void limit(int concurrency, int prefetch, List<Long> released) {
            reports.add(concurrency + "+" + prefetch + " " + released);
        }
    }
}
