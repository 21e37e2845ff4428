package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Settings.BackpressurePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private static Outbox.Entry entry(String id, long ttlMs) {
        Envelope envelope =
                new Envelope(id, "t", Bytes.EMPTY, "", 0, "n", false, "", ttlMs, Map.of(), Envelope.expiry(ttlMs, 0));
        return new Outbox.Entry(
                envelope, new EncodedEnvelope(Bytes.utf8(id).array(), new byte[0]), true, List.of(), 0, 0);
    }

    /** Offers a message without a waiting producer; returns whether it was queued without dropping another one. */
    private static boolean offer(Outbox outbox, Outbox.Entry entry) {
        return outbox.queue().offer(entry, BackpressurePolicy.DROP_NEWEST, 0, null) == BoundedQueue.Offered.QUEUED;
    }

    /** Offers a message that may replace the oldest; returns the number of dropped messages, including the new one. */
    private static long offerAtCostOfOldest(Outbox outbox, Outbox.Entry entry) {
        outbox.queue().takeLosses();
        outbox.queue().offer(entry, BackpressurePolicy.DROP_OLDEST, 0, null);
        return outbox.queue().takeLosses().dropped();
    }

    private static List<String> ids(Outbox.Batch batch) {
        return batch.entries().stream().map(entry -> entry.envelope.messageId()).toList();
    }

    @Test
    void shouldNumberMessagesWhenTheyAreFirstSent() {
        Outbox outbox = new Outbox(10, 1000, 1);
        offer(outbox, entry("a", 0));
        offer(outbox, entry("b", 0));
        Outbox.Batch first = outbox.nextBatch(0);
        offer(outbox, entry("c", 0));
        Outbox.Batch second = outbox.nextBatch(0);
        assertThat(first.firstSequence()).isEqualTo(1);
        assertThat(ids(first)).containsExactly("a", "b");
        assertThat(second.firstSequence()).isEqualTo(3);
        assertThat(outbox.nextBatch(0)).isNull();
        assertThat(outbox.acknowledge(2)).isEqualTo(2);
        assertThat(outbox.queue().size()).isEqualTo(1);
        assertThat(outbox.acknowledge(2)).isZero();
    }

    @Test
    void shouldRefuseMessagesBeyondTheLimits() {
        Outbox few = new Outbox(2, 1000, 1);
        assertThat(offer(few, entry("a", 0))).isTrue();
        assertThat(offer(few, entry("b", 0))).isTrue();
        assertThat(offer(few, entry("c", 0))).isFalse();
        few.nextBatch(0);
        assertThat(offer(few, entry("c", 0))).as("sent is not yet settled").isFalse();
        few.acknowledge(1);
        assertThat(offer(few, entry("c", 0))).isTrue();

        Outbox small = new Outbox(100, 3, 1);
        assertThat(offer(small, entry("a", 0))).isTrue();
        assertThat(offer(small, entry("bbb", 0))).isFalse();
        assertThat(small.queue().bytes()).isEqualTo(1);
        Outbox tiny = new Outbox(100, 3, 1);
        assertThat(offer(tiny, entry("larger than all", 0)))
                .as("alone it may pass")
                .isTrue();
    }

    @Test
    void shouldSendAgainUnderTheSameNumbersWhatThePeerHasNotTaken() {
        Outbox outbox = new Outbox(10, 1000, 1);
        for (String id : List.of("a", "b", "c", "d")) {
            offer(outbox, entry(id, 0));
        }
        outbox.nextBatch(0);
        offer(outbox, entry("e", 0));
        assertThat(outbox.relink(2)).isEqualTo(2);
        Outbox.Batch again = outbox.nextBatch(0);
        assertThat(again.firstSequence()).isEqualTo(3);
        assertThat(ids(again)).containsExactly("c", "d", "e");
        assertThat(outbox.acknowledge(5)).isEqualTo(3);
        assertThat(outbox.queue().bytes()).isZero();
    }

    @Test
    void shouldDropTheOldestThatWasNeverSentAndNothingElse() {
        Outbox outbox = new Outbox(4, 1000, 1);
        for (String id : List.of("a", "b")) {
            offer(outbox, entry(id, 0));
        }
        outbox.nextBatch(0);
        offer(outbox, entry("c", 0));
        offer(outbox, entry("d", 0));
        assertThat(offerAtCostOfOldest(outbox, entry("e", 0))).isEqualTo(1);
        assertThat(offerAtCostOfOldest(outbox, entry("f", 0))).isEqualTo(1);
        assertThat(outbox.relink(0)).isZero();
        Outbox.Batch all = outbox.nextBatch(0);
        assertThat(ids(all)).containsExactly("a", "b", "e", "f");
        assertThat(all.firstSequence()).isEqualTo(1);
        outbox.relink(0);
        assertThat(offerAtCostOfOldest(outbox, entry("g", 0)))
                .as("the peer may have received all of them, so the new one is dropped")
                .isEqualTo(1);
        assertThat(outbox.takeAll().stream().map(entry -> entry.envelope.messageId()))
                .containsExactly("a", "b", "e", "f");
        assertThat(outbox.queue().bytes()).isZero();
    }

    @Test
    void shouldNeverReuseANumberThePeerHasSeen() {
        Outbox fresh = new Outbox(10, 1000, 1);
        offer(fresh, entry("a", 0));
        fresh.relink(41);
        assertThat(fresh.nextBatch(0).firstSequence()).isEqualTo(42);
        assertThat(fresh.nextSequence()).isEqualTo(43);
    }

    @Test
    void shouldLeaveOutWhatHasExpiredAndKeepTheNumbersOfTheRest() {
        Outbox outbox = new Outbox(10, 1000, 1);
        offer(outbox, entry("a", 0));
        offer(outbox, entry("brief", 100));
        offer(outbox, entry("c", 0));
        outbox.nextBatch(0);
        outbox.relink(0);
        Outbox.Batch before = outbox.nextBatch(200_000_000);
        Outbox.Batch after = outbox.nextBatch(200_000_000);
        assertThat(ids(before)).containsExactly("a");
        assertThat(ids(after)).containsExactly("c");
        assertThat(after.firstSequence()).isEqualTo(3);
        assertThat(outbox.queue().takeLosses().expired()).isEqualTo(1);
        assertThat(outbox.queue().takeLosses().expired()).isZero();
    }

    /** The receiver, which ignores messages that it has already received, gets each message once and in order, whenever a link breaks. */
    @Test
    void shouldDeliverExactlyOnceInOrderOverLinksThatBreakAnywhere() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        Outbox outbox = new Outbox(1_000_000, Long.MAX_VALUE, 1);
        List<String> received = new ArrayList<>();
        List<String> offered = new ArrayList<>();
        long taken = 0;
        long settled = 0;
        List<Outbox.Batch> onTheWay = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            switch (random.nextInt(5)) {
                case 0, 1 -> {
                    String id = "m" + offered.size();
                    offered.add(id);
                    offer(outbox, entry(id, 0));
                }
                case 2 -> {
                    Outbox.Batch batch = outbox.nextBatch(0);
                    if (batch != null) {
                        onTheWay.add(batch);
                    }
                }
                case 3 -> {
                    if (!onTheWay.isEmpty()) {
                        taken = receive(onTheWay.remove(0), taken, received);
                        if (random.nextBoolean()) {
                            settled += outbox.acknowledge(taken);
                        }
                    }
                }
                default -> {
                    if (random.nextInt(20) == 0) {
                        // Batches in transit are lost, or arrive before the next hello.
                        while (!onTheWay.isEmpty() && random.nextBoolean()) {
                            taken = receive(onTheWay.remove(0), taken, received);
                        }
                        onTheWay.clear();
                        settled += outbox.relink(taken);
                    }
                }
            }
        }
        onTheWay.clear();
        settled += outbox.relink(taken);
        for (Outbox.Batch batch = outbox.nextBatch(0); batch != null; batch = outbox.nextBatch(0)) {
            taken = receive(batch, taken, received);
        }
        settled += outbox.acknowledge(taken);
        assertThat(received).as("seed %d", seed).isEqualTo(offered);
        assertThat(settled).as("seed %d", seed).isEqualTo(offered.size());
        assertThat(outbox.queue().bytes()).isZero();
    }

    private static long receive(Outbox.Batch batch, long taken, List<String> received) {
        long sequence = batch.firstSequence();
        for (Outbox.Entry entry : batch.entries()) {
            if (sequence > taken) {
                received.add(entry.envelope.messageId());
                taken = sequence;
            }
            sequence++;
        }
        return taken;
    }

    @Test
    void shouldAllowALateAcknowledgementOnlyWhileNothingWaitsForIt() {
        Outbox outbox = new Outbox(32, 1 << 20, 1);
        offer(outbox, entry("plain", 0));
        assertThat(outbox.nextBatch(0).ackMayWait()).isTrue();
        assertThat(outbox.isWindowFull(1)).isFalse();

        Outbox.Entry awaited = entry("awaited", 0);
        awaited.confirmedAs(7);
        offer(outbox, awaited);
        assertThat(outbox.nextBatch(0).ackMayWait()).isFalse();
        assertThat(outbox.isWindowFull(1)).isTrue();

        offer(outbox, entry("above a sixteenth", 0));
        assertThat(outbox.nextBatch(0).ackMayWait()).isFalse();
    }
}
