package io.nexusd.core.jobs.format1;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Sender;
import io.nexusd.proto.jobs.StoredReplica;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The bytes here are those that release 0.5 has written. */
class JobRowsTest extends JobFixture {
    private static final String LEASE = "000000000000002a00007530";

    private final JobRows rows = new JobRows(disk, clock);

    private static Bytes state(long deliveries, int kind, long atMs, String error) {
        byte[] text = error.getBytes(StandardCharsets.UTF_8);
        return Bytes.wrap(ByteBuffer.allocate(17 + text.length)
                .putLong(deliveries)
                .put((byte) kind)
                .putLong(atMs)
                .put(text)
                .array());
    }

    private JobCopy read(Bytes state, Envelope message) {
        return rows.job(GROUP, state, new Row(Table.JOBS, GROUP, 1, state, Optional.of(message)));
    }

    private void assertStoredAs(JobStatus status, Bytes state) {
        assertThat(read(state, message()).status()).isEqualTo(status);
    }

    @Test
    void shouldReadAnEmptyStateAsANewJob() {
        assertStoredAs(JobStatus.NEW, Bytes.EMPTY);
    }

    @Test
    void shouldKeepTheDeliveries() {
        assertStoredAs(JobStatus.due(3, 0, "", nowNs), Bytes.wrap(new byte[] {0, 0, 0, 0, 0, 0, 0, 3}));
    }

    @Test
    void shouldKeepTheErrorOfAJobThatIsDue() {
        assertStoredAs(JobStatus.due(2, 0, "größer", nowNs), state(2, 0, 0, "größer"));
    }

    @Test
    void shouldKeepTheDueTime() {
        assertStoredAs(delayed(HOUR), state(0, 0, disk.rowMs() + HOUR, ""));
    }

    @Test
    void shouldKeepTheTimeOfAFailure() {
        assertStoredAs(JobStatus.failed(5, DAY, "oops", nowNs), state(5, 1, disk.rowMs() - DAY, "oops"));
    }

    @Test
    void shouldKeepALease() {
        assertStoredAs(
                JobStatus.leased(1, new JobStatus.Lease(42, 30_000), "oops", nowNs),
                state(1, 2, disk.rowMs() + 30_000, LEASE + "oops"));
    }

    @Test
    void shouldKeepALeaseWithoutADeadline() {
        assertStoredAs(JobStatus.due(1, 0, "", nowNs).with(new JobStatus.Lease(42, 30_000)), state(1, 2, 0, LEASE));
    }

    @Test
    void shouldCountTheTimeWithoutAProcessTowardsADelay() {
        Bytes state = state(0, 0, disk.rowMs() + HOUR, "");
        pass(20 * MINUTE);

        assertThat(read(state, message()).status().delayMs(nowNs)).isEqualTo(40 * MINUTE);
    }

    @Test
    void shouldReadAStateInTheMiddleOfABuffer() {
        Bytes state = state(5, 1, disk.rowMs(), "oops");
        byte[] buffer =
                ByteBuffer.allocate(3 + state.size()).put(3, state.array()).array();

        assertThat(read(Bytes.wrap(buffer).slice(3, buffer.length), message()).status())
                .isEqualTo(JobStatus.failed(5, 0, "oops", nowNs));
    }

    @Test
    void shouldHideTheSpillCountFromWorkersAndKeepThePublisher() {
        JobCopy job = read(
                Bytes.EMPTY, message("nexusd-spill-count", "7", "colour", "red").sentBy(Sender.named("shop")));

        assertThat(job.message().unpack().headers()).containsOnlyKeys("colour");
        assertThat(job.principal()).isEqualTo("shop");
    }

    @Test
    void shouldIdentifyAnOrderedRowByItsSpillCount() {
        Envelope message = message("nexusd-spill-count", "7");

        assertThat(JobRows.stamp(Table.ORDERED_JOBS, message)).isEqualTo(7);
        assertThat(JobRows.stamp(Table.ORDERED_JOBS, message())).isZero();
        assertThat(JobRows.stamp(Table.SPILLED_JOBS, message)).isEqualTo(message.number());
    }

    @Test
    void shouldReadAReplica() {
        JobCopy job = job(OTHER, JobStatus.due(2, MINUTE, "oops", nowNs));

        StoredReplica stored = StoredReplica.newBuilder()
                .setGroup(OTHER)
                .setStatus(ByteString.copyFrom(
                        state(2, 0, disk.rowMs() + MINUTE, "oops").array()))
                .build();

        JobCopy read = rows.replica(Row.ofJob(Table.JOB_REPLICAS, "key", 1, Bytes.wrap(stored.toByteArray()), job));

        assertThat(read.id()).isEqualTo(job.id());
        assertThat(read.status()).isEqualTo(job.status());
    }
}
