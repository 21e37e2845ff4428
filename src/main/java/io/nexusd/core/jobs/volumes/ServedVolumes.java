package io.nexusd.core.jobs.volumes;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.core.jobs.store.Replicator;
import io.nexusd.core.jobs.store.RowVisitor;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.model.JobCopy;
import java.util.function.Predicate;

/**
 * Runs the spilled jobs of volumes that are away, from their replicas. They stay where they are, so a restart of their owner copies nothing.
 * Those of a lost volume become jobs of this node, and so get a second copy again. Does no I/O. Not thread-safe.
 */
final class ServedVolumes implements RowVisitor {
    private final JobParts parts;
    private final ReplicaRows rows;
    private boolean isAbsorbing;
    private long pageJobs;

    ServedVolumes(JobParts parts, ReplicaRows rows) {
        this.parts = parts;
        this.rows = rows;
    }

    void serve(Volume volume) {
        if (volume.isServed || volume.isCounting || parts.disk().isFailing()) {
            return;
        }
        volume.isCounting = true;
        long sinceNs = volume.awaySinceNs;
        parts.disk()
                .whenCommitted(failure -> parts.disk().count(Table.JOB_REPLICAS, RunId.prefix(volume.id), found -> {
                    volume.isCounting = false;
                    volume.isServed =
                            failure.isEmpty() && found.isPresent() && volume.isCleared && volume.awaySinceNs == sinceNs;
                    if (volume.isServed) {
                        found.orElseThrow().forEach(rows::serve);
                        long jobs = found.orElseThrow().stream()
                                .mapToLong(Extent::rows)
                                .sum();
                        parts.effects().moved(JobEffects.Move.TAKEN_OVER, volume.row.getName(), jobs);
                    }
                }));
    }

    void release(Volume volume) {
        volume.isServed = false;
        volume.isCleared = false;
        rows.release(volume.id);
    }

    boolean hasJobs(Volume volume) {
        return rows.runs().anyMatch(run -> run.volume().equals(volume.id));
    }

    /** Moves the next page of a lost volume. */
    void absorb(Volume lost, Predicate<RunId> mayMove) {
        if (!isAbsorbing) {
            rows.runs()
                    .filter(run -> run.volume().equals(lost.id)
                            && parts.disk().refusal(run.group()).isEmpty()
                            && mayMove.test(run))
                    .findFirst()
                    .ifPresent(run -> {
                        isAbsorbing = true;
                        parts.store().visit(run, 0, this);
                    });
        }
    }

    @Override
    public boolean take(JobCopy job, long row) {
        rows.absorb(job);
        pageJobs++;
        return true;
    }

    @Override
    public void onPage(long lastRow) {
        parts.store().replicator().whenCopied(kept -> {
            parts.store().onRepaired(kept == Replicator.Kept.NOWHERE ? 0 : pageJobs);
            pageJobs = 0;
            isAbsorbing = false;
        });
    }
}
