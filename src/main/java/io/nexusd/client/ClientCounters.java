package io.nexusd.client;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** The counters behind {@link ClientStatistics}, except for publishes. Failures, starts and repeats are counted on any thread, everything else on the event loop. */
final class ClientCounters {
    private final LongAdder failed = new LongAdder();
    private final LongAdder started = new LongAdder();
    private final AtomicLong confirmed = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong repeated = new AtomicLong();
    private final AtomicLong missed = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong connections = new AtomicLong();

    void failed() {
        failed.increment();
    }

    void confirmed() {
        add(confirmed, 1);
    }

    void received() {
        add(received, 1);
    }

    void repeated() {
        repeated.incrementAndGet();
    }

    /** A message that has to be acknowledged counts as received when its handler starts. */
    void started() {
        started.increment();
    }

    void missed(long messages) {
        add(missed, messages);
    }

    void dropped(long messages) {
        add(dropped, messages);
    }

    void connected() {
        add(connections, 1);
    }

    ClientStatistics snapshot(LongSupplier published) {
        // Results are read first, so that there are never more of them than publishes.
        long ok = confirmed.get();
        long bad = failed.sum();
        return new ClientStatistics(
                published.getAsLong(),
                ok,
                bad,
                received.get() + started.sum(),
                repeated.get(),
                missed.get(),
                dropped.get(),
                connections.get());
    }

    private static void add(AtomicLong counter, long value) {
        counter.lazySet(counter.getPlain() + value);
    }
}
