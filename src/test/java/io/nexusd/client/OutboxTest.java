package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.client.NexusdException.Reason;
import io.nexusd.codec.ProtoFieldWriter;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.OwnThread;
import io.nexusd.transport.grpc.GrpcFrames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private static final int LAST_CHECK = 2;

    private final List<PendingPublish> discarded = new ArrayList<>();

    @Test
    void shouldRefuseAMessageBeyondItsNumber() {
        Outbox outbox = outbox(2, 1000, WhenFull.FAIL);
        add(outbox, 10);
        add(outbox, 10);
        assertThatThrownBy(() -> add(outbox, 10))
                .isInstanceOfSatisfying(
                        NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.OUTBOX_FULL))
                .hasMessageContaining("at most 2 with 1000 bytes");
    }

    @Test
    void shouldDiscardTheOldestMessagesUntilTheNewOneFits() throws InvalidProtocolBufferException {
        Outbox outbox = outbox(10, 100, WhenFull.DROP_OLDEST);
        PendingPublish first = add(outbox, 60);
        PendingPublish second = add(outbox, 30);
        PendingPublish third = add(outbox, 70);
        assertThat(discarded).containsExactly(first);
        OutgoingBatch batch = outbox.take(true);
        assertThat(batch.publishes()).containsExactly(second, third);
        assertThat(requestBytes(batch)).containsExactly(30, 70);
    }

    @Test
    void shouldAcceptAMessageLargerThanItsLimitWhenEmpty() {
        Outbox outbox = outbox(10, 100, WhenFull.FAIL);
        add(outbox, 500);
        assertThat(outbox.size()).isEqualTo(1);
    }

    @Test
    void shouldLetAThreadWaitForSpace() {
        Outbox outbox = outbox(1, 1000, WhenFull.BLOCK);
        PendingPublish first = add(outbox, 3);
        AtomicReference<PendingPublish> second = new AtomicReference<>();
        Thread waiting = new Thread(() -> second.set(add(outbox, 3)));
        waiting.start();
        await().until(() -> waiting.getState() == Thread.State.WAITING);
        assertThat(outbox.take(true).publishes()).containsExactly(first);
        await().until(() -> second.get() != null);
        assertThat(outbox.take(true).publishes()).containsExactly(second.get());
    }

    @Test
    void shouldNotLetTheEventLoopWait() {
        Outbox outbox = outbox(1, 1000, WhenFull.BLOCK);
        add(outbox, 3);
        PendingPublish second = publish(3, LAST_CHECK);
        assertThatThrownBy(() -> outbox.add(second, new SizedRequest(3), false))
                .isInstanceOfSatisfying(
                        NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CANNOT_WAIT));
    }

    @Test
    void shouldWakeWaitingThreadsWhenClosed() {
        Outbox outbox = outbox(1, 1000, WhenFull.BLOCK);
        add(outbox, 3);
        CompletableFuture<PendingPublish> waiting =
                CompletableFuture.supplyAsync(() -> add(outbox, 3), OwnThread::start);
        outbox.close();
        assertThatThrownBy(waiting::join).hasRootCauseMessage("the client is closed");
    }

    @Test
    void shouldLimitBatchesAndKeepTheOrderOfMessagesThatComeBack() {
        Outbox outbox = outbox(10, 1_000_000, WhenFull.FAIL);
        List<PendingPublish> all = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            all.add(add(outbox, OutgoingBatch.MAX_BYTES / 5 * 2));
        }
        OutgoingBatch first = outbox.take(true);
        OutgoingBatch second = outbox.take(true);
        assertThat(first.publishes()).containsExactlyElementsOf(all.subList(0, 1));
        assertThat(second.publishes()).containsExactlyElementsOf(all.subList(1, 2));
        outbox.putBack(List.of(first, second));
        assertThat(outbox.size()).isEqualTo(5);
        List<PendingPublish> taken = new ArrayList<>();
        for (OutgoingBatch next = outbox.take(true); next != null; next = outbox.take(true)) {
            taken.addAll(next.publishes());
        }
        assertThat(taken).containsExactlyElementsOf(all);
    }

    @Test
    void shouldStartAnotherBatchWhenOneHasItsNumberOfMessages() {
        Outbox outbox = outbox(2 * OutgoingBatch.MAX_MESSAGES, 1_000_000, WhenFull.FAIL);
        for (int i = 0; i < OutgoingBatch.MAX_MESSAGES + 1; i++) {
            add(outbox, 3);
        }
        assertThat(outbox.take(false).size()).isEqualTo(OutgoingBatch.MAX_MESSAGES);
        assertThat(outbox.take(false)).isNull();
        assertThat(outbox.take(true).size()).isEqualTo(1);
        assertThat(outbox.take(true)).isNull();
    }

    @Test
    void shouldNotAddMessagesToABatchThatWasTaken() throws InvalidProtocolBufferException {
        Outbox outbox = outbox(10, 1000, WhenFull.FAIL);
        add(outbox, 3);
        OutgoingBatch sent = outbox.take(true);
        outbox.putBack(List.of(sent));
        add(outbox, 4);
        assertThat(requestBytes(outbox.take(true))).containsExactly(3);
        assertThat(requestBytes(outbox.take(true))).containsExactly(4);
    }

    @Test
    void shouldRemoveWhatWasNotSentInTime() throws InvalidProtocolBufferException {
        Outbox outbox = outbox(10, 1000, WhenFull.FAIL);
        PendingPublish late = publish(5, LAST_CHECK);
        PendingPublish early = publish(6, LAST_CHECK + 1);
        outbox.add(late, new SizedRequest(5), true);
        outbox.add(early, new SizedRequest(6), true);
        for (int check = 1; check <= LAST_CHECK; check++) {
            assertThat(outbox.removeExpired()).isEmpty();
        }
        assertThat(outbox.removeExpired()).containsExactly(late);
        assertThat(outbox.size()).isEqualTo(1);
        assertThat(requestBytes(outbox.take(true))).containsExactly(6);
    }

    @Test
    void shouldAllowTheWholeTimeWheneverAMessageIsAdded() {
        Outbox outbox = outbox(10, 1000, WhenFull.FAIL);
        outbox.removeExpired();
        outbox.add(publish(3, outbox.lastCheck(2 * Outbox.CHECK_INTERVAL_MS)), new SizedRequest(3), true);
        // The first of them may follow at once, so the time between the first and the last one counts.
        for (int check = 1; check <= 3; check++) {
            assertThat(outbox.removeExpired()).isEmpty();
        }
        assertThat(outbox.removeExpired()).hasSize(1);
    }

    @Test
    void shouldUseTheFrameOfAWrittenBatchAgain() throws InvalidProtocolBufferException {
        Outbox outbox = outbox(10, 1000, WhenFull.FAIL);
        add(outbox, 50);
        OutgoingBatch first = outbox.take(true);
        first.frame();
        assertThat(first.spareFrame()).isNull();
        first.onWritten();
        outbox.reuse(first.spareFrame());
        add(outbox, 4);
        add(outbox, 90);
        assertThat(requestBytes(outbox.take(true))).containsExactly(4, 90);
    }

    @Test
    void shouldCountWhatItHasAccepted() {
        Outbox outbox = outbox(1, 1000, WhenFull.FAIL);
        add(outbox, 3);
        assertThatThrownBy(() -> add(outbox, 3)).isInstanceOf(NexusdException.class);
        outbox.take(true);
        add(outbox, 3);
        assertThat(outbox.accepted()).isEqualTo(2);
    }

    /** A valid request of a given size, which is at least 3: a topic without content takes two bytes. */
    private record SizedRequest(int size) implements PendingPublish.Request {
        @Override
        public int write(byte[] target, int offset) {
            int length = size - 2;
            while (ProtoFieldWriter.delimitedBytes(length) > size) {
                length--;
            }
            int at = ProtoFieldWriter.delimiter(target, offset, PublishRequest.TOPIC_FIELD_NUMBER, length);
            Arrays.fill(target, at, at + length, (byte) 'a');
            return offset + size;
        }
    }

    private Outbox outbox(int messages, long bytes, WhenFull whenFull) {
        return new Outbox(messages, bytes, whenFull, discarded::add);
    }

    private static PendingPublish add(Outbox outbox, int size) {
        PendingPublish publish = publish(size, LAST_CHECK);
        outbox.add(publish, new SizedRequest(size), true);
        return publish;
    }

    private static PendingPublish publish(int size, int lastCheck) {
        return new PendingPublish(new SizedRequest(size), false, lastCheck);
    }

    /** The sizes of the requests in the frame of a batch. */
    private static List<Integer> requestBytes(OutgoingBatch batch) throws InvalidProtocolBufferException {
        byte[] frame = batch.frame().getBytes();
        return PublishBatch.parseFrom(
                        ByteString.copyFrom(frame, GrpcFrames.PREFIX_BYTES, frame.length - GrpcFrames.PREFIX_BYTES))
                .getRequestsList()
                .stream()
                .map(PublishRequest::getSerializedSize)
                .toList();
    }
}
