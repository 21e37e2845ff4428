package io.nexusd.measure.compare;

import io.nexusd.measure.Table;
import io.vertx.core.json.JsonObject;

/** The figures of one run of one candidate, in the fields of {@code nexusd bench --json}. */
record Turn(JsonObject json) {
    double perSecond() {
        return json.getDouble("received_per_second");
    }

    /** The CPU time of its servers for each received message. */
    double cpuUs() {
        Double us = json.getDouble("server_cpu_seconds_per_million_received");
        return us == null ? Double.NaN : us;
    }

    double latencyUs(String percentile) {
        return json.getJsonObject("latency_us").getDouble(percentile, Double.NaN);
    }

    long count(String field) {
        return json.getLong(field, 0L);
    }

    /** Messages that a subscriber did not get; negative if there were duplicates. */
    long missing() {
        return count("lost") + count("dropped") + count("expired");
    }

    @Override
    public String toString() {
        return Table.format(
                "%,12.0f received/s  p50 %,8.0f p99 %,8.0f µs  cpu %6.2f s/M  missing %d",
                perSecond(), latencyUs("p50"), latencyUs("p99"), cpuUs(), missing());
    }
}
