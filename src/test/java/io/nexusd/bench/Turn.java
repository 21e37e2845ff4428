package io.nexusd.bench;

/**
 * The figures of one run of one candidate.
 *
 * @param cpuUs the CPU time of its servers for each received message
 * @param missing messages that a subscriber did not get
 */
record Turn(double receivedPerSecond, double cpuUs, double p50Us, double p99Us, long missing) {
    static Turn of(Result result) {
        return new Turn(
                result.receivedPerSecond(),
                result.servers().orElseThrow().cpuSeconds() * 1e6 / result.received(),
                Result.us((double) result.latencyNs().getValueAtPercentile(50)),
                Result.us((double) result.latencyNs().getValueAtPercentile(99)),
                result.expected() - result.received());
    }
}
