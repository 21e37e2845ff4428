package io.nexusd.storage;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the rows that are left out, in at most one line a minute. Not thread-safe. */
final class DamageLog {
    private static final Logger LOG = LoggerFactory.getLogger(DamageLog.class);
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final Path file;
    private long quietUntilNs = System.nanoTime();
    private long unlogged;
    private String latest = "";

    DamageLog(Path file) {
        this.file = file;
    }

    /**
     * Takes a row with a wrong checksum.
     *
     * @throws Format.ChecksumException if the node cannot go on without that row
     */
    void leaveOut(Format.ChecksumException row) throws Format.ChecksumException {
        if (!Damage.isLeftOut(row.table())) {
            throw row;
        }
        unlogged++;
        latest = row.getMessage();
        logIfDue();
    }

    void logIfDue() {
        if (unlogged > 0 && System.nanoTime() - quietUntilNs >= 0) {
            LOG.error(
                    "{} is damaged ({}), so rows of jobs are left out, and are lost unless another node has them; check its disk rows={}",
                    file,
                    latest,
                    unlogged);
            unlogged = 0;
            quietUntilNs = System.nanoTime() + INTERVAL_NS;
        }
    }
}
