package io.nexusd.client;

import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Gives each publish an id by which a daemon recognizes it when it is sent again. Thread-safe. */
final class ResendIds {
    private final String prefix = UUID.randomUUID() + "-";
    private final AtomicLong count = new AtomicLong();

    String next() {
        return prefix + count.incrementAndGet();
    }
}
