package io.nexusd.mesh.dialer;

import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Settings.BackpressurePolicy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** The cost of a message in the outbound queue of a peer: adding it, sending it in a batch, and its acknowledgement. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class OutboxBenchmark {
    private static final int BURST = 128;
    private static final int LIMIT_MESSAGES = 20_000;
    private static final long LIMIT_BYTES = 64L << 20;

    /** The constant number of unacknowledged messages. */
    @Param({"0", "8192"})
    public int unacknowledged;

    private Outbox outbox;
    private Envelope envelope;
    private EncodedEnvelope encoded;
    private long sent;

    /** Fills the queue with this number of messages. */
    @Setup
    public void fill() {
        outbox = new Outbox(LIMIT_MESSAGES, LIMIT_BYTES, 1);
        long nowNs = System.nanoTime();
        envelope = new Envelope(
                "id", "a/b", Bytes.EMPTY, "", 1, "node", false, "", 0, Map.of(), Envelope.expiry(0, nowNs));
        encoded = new EncodedEnvelope(new byte[300], new byte[0]);
        for (int i = 0; i < unacknowledged; i++) {
            offer();
        }
        send(nowNs);
    }

    /** Adds and sends a burst, and acknowledges as many earlier messages. */
    @Benchmark
    @OperationsPerInvocation(BURST)
    public int offerSendAcknowledge() {
        for (int i = 0; i < BURST; i++) {
            if (offer() != BoundedQueue.Offered.QUEUED) {
                throw new IllegalStateException("the queue is full");
            }
        }
        send(System.nanoTime());
        return outbox.acknowledge(sent - unacknowledged);
    }

    private BoundedQueue.Offered offer() {
        Outbox.Entry entry = new Outbox.Entry(envelope, encoded, true, List.of(), 0, 0);
        return outbox.queue().offer(entry, BackpressurePolicy.DROP_OLDEST, 0, null);
    }

    private void send(long nowNs) {
        for (Outbox.Batch batch = outbox.nextBatch(nowNs); batch != null; batch = outbox.nextBatch(nowNs)) {
            sent += batch.entries().size();
        }
    }
}
