package io.nexusd.transport.grpc;

import io.nexusd.model.BoundedMap;
import java.util.Map;

/** The number of invalid credentials from each host in the current minute. Not thread-safe. */
public final class FailedAuthentications {
    private static final int FREE_PER_MINUTE = 60;
    private static final long MINUTE_MS = 60_000;
    /** With more hosts, the oldest ones are forgotten. */
    private static final int MAX_HOSTS = 10_000;

    private final Map<String, Integer> countByHost = new BoundedMap<>(MAX_HOSTS);
    private long minute;

    /**
     * Counts an invalid credential.
     *
     * @return whether the host has exceeded the limit, so that the answer has to be delayed
     */
    public boolean add(String host, long nowMonoMs) {
        if (nowMonoMs / MINUTE_MS != minute) {
            minute = nowMonoMs / MINUTE_MS;
            countByHost.clear();
        }
        return countByHost.merge(host, 1, Integer::sum) > FREE_PER_MINUTE;
    }
}
