package io.nexusd.core.session.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnsentWritesTest {
    private static final int MEGABYTE = 1_000_000;

    private final QueueMemory memory = new QueueMemory();
    private final UnsentWrites writes = new UnsentWrites(memory, Runnable::run);

    /** A stream whose one write ends when the test says so. */
    private static final class HeldWrite implements SubscriberSink {
        final Promise<Void> write = Promise.promise();
        final List<Abort> aborts = new ArrayList<>();

        @Override
        public Future<?> lastWrite() {
            return write.future();
        }

        @Override
        public void abort(Abort reason) {
            aborts.add(reason);
        }

        @Override
        public void open(SubscribeOptions options, Listener listener) {}

        @Override
        public boolean writable() {
            return true;
        }

        @Override
        public void write(List<QueuedMessage> messages) {}

        @Override
        public void notice(Notice notice) {}

        @Override
        public Future<Void> end(EndReason reason, String detail) {
            return Future.succeededFuture();
        }
    }

    @Test
    void shouldChargeALargeMessageOnceForAllStreamsUntilTheLastHasSentIt() {
        QueuedMessage message = message(100_000);
        List<HeldWrite> streams = Stream.generate(HeldWrite::new).limit(50).toList();
        streams.forEach(stream -> writes.add(stream, List.of(message), null, 0));
        assertThat(memory.bytes()).isBetween(100_000L, 300_000L);

        streams.subList(1, 50).forEach(stream -> stream.write.complete());
        assertThat(memory.bytes()).isGreaterThan(100_000L);

        streams.get(0).write.complete();
        assertThat(memory.bytes()).isZero();
    }

    @Test
    void shouldEndTheStreamOfAFailedWriteAndReportNoDelivery() {
        HeldWrite stream = new HeldWrite();
        List<Boolean> outcomes = new ArrayList<>();
        writes.add(stream, List.of(message(10)), outcomes::add, 0);

        stream.write.fail("no direct memory");

        assertThat(stream.aborts).containsExactly(SubscriberSink.Abort.WRITE_FAILED);
        assertThat(outcomes).containsExactly(false);
        assertThat(memory.bytes()).isZero();
    }

    @Test
    void shouldServeSmallMessagesAndEndTheLargestStalledStreamWhileLargeOnesWait() {
        memory.setAllowance(MEGABYTE);
        HeldWrite largest = new HeldWrite();
        HeldWrite smaller = new HeldWrite();
        HeldWrite recent = new HeldWrite();
        writes.add(largest, List.of(message(200_000)), null, 0);
        writes.add(smaller, List.of(message(40_000)), null, 0);
        writes.add(recent, List.of(message(300_000)), null, 10);
        List<String> woken = new ArrayList<>();

        assertThat(writes.room(new HeldWrite(), () -> false, () -> woken.add("small")))
                .isPositive();
        assertThat(writes.room(new HeldWrite(), () -> true, () -> woken.add("large")))
                .isZero();
        assertThat(writes.abortStalled(5)).isEqualTo(1);
        assertThat(largest.aborts).containsExactly(SubscriberSink.Abort.NO_MEMORY);

        largest.write.fail("reset");
        assertThat(woken).containsExactly("large");
    }

    private static QueuedMessage message(int bytes) {
        Envelope envelope = new Envelope(
                "id",
                "t",
                Bytes.wrap(new byte[bytes]),
                "",
                1,
                "n",
                false,
                "",
                0,
                Map.of(),
                Envelope.NEVER,
                0,
                () -> bytes + 50);
        return new QueuedMessage(envelope, 1, QueuedMessage.Kind.LIVE, false, 0);
    }
}
