package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;

import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.model.RetryPolicy;
import io.nexusd.model.Settings.BacklogPolicy;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Settings that a test can change. The backlog holds 64 jobs of {@link JobFixture#JOB_BYTES}, so its margin holds 8. */
public final class TestRules implements Supplier<JobRules> {
    public long backlogBytes = 64L * JOB_BYTES;
    public boolean hasStandby = true;
    public int minCopies = 1;
    public boolean isDiskACopy;
    public boolean lacksPlace;
    public BacklogPolicy whenFull = BacklogPolicy.REFUSE;
    public int failedRetentionDays = 14;
    public int maxIds = 16;
    public long holderWaitMs = 10 * JobFixture.MINUTE;
    public final Map<String, JobRules.Declaration> declared = new TreeMap<>();

    public void declare(String group, String retries) {
        declared.put(group, new JobRules.Declaration(BacklogPolicy.REFUSE, RetryPolicy.parse(retries), true));
    }

    @Override
    public JobRules get() {
        return new JobRules(
                backlogBytes,
                hasStandby,
                minCopies,
                isDiskACopy,
                lacksPlace,
                TimeUnit.DAYS.toNanos(4),
                TimeUnit.DAYS.toNanos(failedRetentionDays),
                whenFull,
                TimeUnit.SECONDS.toNanos(5),
                new TreeMap<>(declared),
                new JobRules.Keys(
                        TimeUnit.MINUTES.toNanos(5),
                        (long) maxIds * IdTable.ENTRY_BYTES,
                        TimeUnit.MILLISECONDS.toNanos(holderWaitMs)));
    }
}
