package io.nexusd.core.jobs.store;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobCopy;
import io.nexusd.proto.jobs.StoredReplica;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The part of a store that concerns second volumes: the rows of replicas, and which of them count as jobs. Does no I/O. Not thread-safe. */
public final class ReplicaRows {
    private final JobParts parts;
    private final JobRows rows;
    private final Spill spill;

    public ReplicaRows(JobParts parts) {
        this.parts = parts;
        rows = parts.store().rows();
        spill = parts.store().spill();
    }

    public void listen(SpillListener listener) {
        spill.setListener(listener);
    }

    /** Sets what gets the job of each row that is deleted because another node has taken it over. */
    public void onTakenOver(Consumer<JobCopy> action) {
        spill.takenRows().onDropped(action);
    }

    public SpillPosition position() {
        return rows.position();
    }

    /** The runs of spilled jobs, without the jobs that an earlier process had in memory. */
    public Stream<RunId> runs() {
        return spill.runs().stream().filter(run -> run.table().isSpill());
    }

    /** Stores the replica of a spilled job under the row that it has at its owner. */
    public void putSpilled(RunId run, long row, JobCopy job) {
        if (run.table() == Table.ORDERED_JOBS) {
            parts.store().horizons().noteRows(run.group());
        }

        parts.disk().put(Row.ofJob(run.storedTable(), run.storedKey(), row, rows.state(job.status()), job));
    }

    /** Removes spilled rows of another volume there and here, because this node has taken their jobs over. */
    public void removeTaken(RunId run, SortedMap<Long, Long> stampByRow) {
        if (spill.jobs(run) == 0) {
            stampByRow.keySet().forEach(row -> parts.disk().delete(run.storedTable(), run.storedKey(), row, row));
        }
        spill.listener().onRemoved(run, stampByRow);
    }

    /** Stores the replica of a job that its owner has in memory. */
    public void put(String key, long row, JobCopy job) {
        Bytes status = rows.state(job.status());
        StoredReplica state = StoredReplica.newBuilder()
                .setGroup(job.group())
                .setStatus(ByteString.copyFrom(status.array(), status.offset(), status.size()))
                .build();
        parts.disk().put(Row.ofJob(Table.JOB_REPLICAS, key, row, Bytes.wrap(state.toByteArray()), job));
    }

    /** Reads what {@link #put} has stored. */
    public JobCopy job(Row row) {
        StoredReplica state = RowStates.parse(row, StoredReplica.parser());
        return rows.job(state.getGroup(), Bytes.wrap(state.getStatus().toByteArray()), row);
    }

    /** Counts replicas of spilled jobs as jobs of this node. */
    public void serve(Extent replicas) {
        RunId run = RunId.ofReplicas(replicas.key());
        parts.groups().obtain(run.group(), parts.peers().clock().next(), 0);
        spill.restore(run, replicas.rows());
    }

    /** Leaves the jobs of a volume to their owner again. */
    public void release(String volume) {
        spill.release(volume);
    }

    /** Spills a job again that a visitor takes from a served run. */
    public void absorb(JobCopy job) {
        spill.add(job);
    }
}
