package io.nexusd.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * The memory of a daemon according to its metrics.
 *
 * @param allocatedBytes what it has allocated on the heap since its start
 * @param logBytes the size of its origin log
 */
record DaemonMemory(double allocatedBytes, double logBytes) {
    static DaemonMemory of(ColdServer daemon) {
        URI uri = URI.create("http://127.0.0.1:" + daemon.adminPort() + "/metrics");
        try (InputStream response = uri.toURL().openStream()) {
            String metrics = new String(response.readAllBytes(), StandardCharsets.UTF_8);
            // The counter advances only at a collection; what was allocated since is in eden.
            return new DaemonMemory(
                    sum(metrics, line -> line.startsWith("jvm_gc_memory_allocated_bytes_total"))
                            + sum(metrics, line -> line.startsWith("jvm_memory_used_bytes") && line.contains("Eden")),
                    sum(metrics, line -> line.startsWith("nexusd_origin_log_bytes")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double sum(String metrics, Predicate<String> lines) {
        return metrics.lines()
                .filter(lines)
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
