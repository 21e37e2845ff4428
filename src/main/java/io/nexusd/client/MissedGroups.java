package io.nexusd.client;

import io.nexusd.model.MonotonicClock;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of messages that full groups have missed, at most once in ten seconds. Lives on the event loop of its client. */
final class MissedGroups {
    private static final Logger LOG = LoggerFactory.getLogger(MissedGroups.class);
    private static final long INTERVAL_MS = 10_000;

    private final Callbacks callbacks;
    private long loggedMs = MonotonicClock.nowMs() - INTERVAL_MS;
    private long unlogged;

    MissedGroups(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    void add(List<String> groups) {
        long messages = ++unlogged;
        long nowMs = MonotonicClock.nowMs();
        if (nowMs - loggedMs >= INTERVAL_MS) {
            loggedMs = nowMs;
            unlogged = 0;
            callbacks.run(() -> LOG.warn(
                    "full groups have missed messages; start their workers, or publish with requireJob() groups={} messages={}",
                    groups,
                    messages));
        }
    }
}
