package io.nexusd.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobBackup;
import io.nexusd.model.JobBackup.State;
import io.nexusd.proto.jobs.RevisedStatus;
import io.nexusd.proto.jobs.StoredJob;
import io.nexusd.proto.jobs.StoredReplica;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupJobsTest {
    private static final String GROUP = "$share/w/a b";
    private static final byte[] NONE = {};

    private final List<Database.Entry> rows = new ArrayList<>();

    @TempDir
    Path dir;

    /** An empty payload makes a row without a message. */
    private void add(Table table, String key, long number, byte[] state, String payload) {
        Envelope message =
                new Envelope("id", "a b", Bytes.utf8(payload), "", 1, "node", false, "", 0, Map.of(), Envelope.NEVER);
        rows.add(new Database.Entry(
                table.id(), key, number, state, payload.isEmpty() ? NONE : StoredMessageCodec.encode(message, 0, 0)));
    }

    private static byte[] status(RevisedStatus.Builder status) {
        return StoredJob.newBuilder().setStatus(status).build().toByteArray();
    }

    private static RevisedStatus.Builder revision(long revision) {
        return RevisedStatus.newBuilder().setRevision(revision);
    }

    private static byte[] format1(long deliveries, int kind, long timeMs) {
        return ByteBuffer.allocate(17)
                .putLong(deliveries)
                .put((byte) kind)
                .putLong(timeMs)
                .array();
    }

    /** The clock of the directory is 100 ms ahead. */
    private void store() throws StorageException {
        add(Table.CLOCK, "", 0, ByteBuffer.allocate(16).putLong(100).array(), "");
        Database database = Database.open(dir, "shop");
        database.commit(List.of(), rows);
        database.close();
    }

    private Map<String, State> scan(String group, long damagedRows) throws IOException {
        List<JobBackup.Job> jobs = new ArrayList<>();
        Map<String, State> found = new HashMap<>();
        try (JobBackup backup = BackupJobs.open(dir)) {
            assertThat(backup.scan(one -> one.group().equals(group), jobs::add)).isEqualTo(damagedRows);
            for (JobBackup.Job job : jobs) {
                assertThat(backup.message(job.row()).payload())
                        .isEqualTo(job.message().payload());
                found.put(job.message().payload().toUtf8String(), job.state());
            }
        }
        return found;
    }

    @Test
    void shouldReadBothTablesOfSegmentsWithTheLatestStatus() throws Exception {
        add(Table.SEGMENT_JOBS, "p1 " + GROUP, 0, NONE, "new");
        add(Table.SEGMENT_JOBS, "p1 " + GROUP, 2, status(revision(0).setDueMs(5100)), "delayed");
        add(Table.SEGMENT_JOBS, "p1 " + GROUP, 4, status(revision(0).setDueMs(5100)), "failed");
        add(Table.SEGMENT_JOBS, "p1 " + GROUP, 5, status(revision(3).setFailedMs(1)), "");
        add(Table.SEGMENT_JOBS, "p1 " + GROUP, 7, status(revision(3).setFailedMs(1)), "");
        add(
                Table.SEGMENT_REPLICAS,
                "o2 " + GROUP,
                2048,
                status(revision(4).setDueMs(9).setLeaseMs(9)),
                "leased");
        add(Table.SEGMENT_REPLICAS, "o2 " + GROUP, 2049, status(revision(3).setFailedMs(1)), "");
        add(Table.SEGMENT_JOBS, "p1 $share/other/a b", 0, NONE, "other");
        store();

        assertThat(scan("w", 0))
                .isEqualTo(Map.of(
                        "new", State.NEW,
                        "delayed", new State(0, false, 5000),
                        "failed", new State(3, true, 0),
                        "leased", new State(4, false, 0)));
    }

    @Test
    void shouldReadTheJobsOfARunThatHaveNotEnded() throws Exception {
        for (int job = 0; job < 5; job++) {
            add(Table.SEGMENT_JOBS, "p1 " + GROUP, 2L * job, NONE, "job " + job);
        }
        add(Table.SEGMENT_JOBS, "p1 " + GROUP, 7, status(revision(3).setFailedMs(1)), "");
        store();
        Database database = Database.open(dir, "shop");
        database.commit(List.of(new Storage.Range(Table.SEGMENT_JOBS, "p1 " + GROUP, 0, 3)), List.of());
        database.close();

        assertThat(scan("w", 0))
                .isEqualTo(Map.of("job 2", State.NEW, "job 3", new State(3, true, 0), "job 4", State.NEW));
    }

    @Test
    void shouldReadTheTablesAndReplicasOfFormat1() throws Exception {
        StoredReplica.Builder replica = StoredReplica.newBuilder().setStatus(ByteString.copyFrom(format1(1, 0, 7100)));
        add(Table.JOBS, GROUP, 1, format1(2, 2, 900), "leased");
        add(Table.SPILLED_JOBS, GROUP, 1, NONE, "spilled");
        add(Table.ORDERED_JOBS, GROUP, 1, format1(1, 0, 0), "ordered");
        add(Table.DELAYED_JOBS, GROUP, 1, format1(0, 0, 5100), "delayed");
        add(Table.FAILED_JOBS, GROUP, 1, format1(3, 1, 900), "failed");
        add(Table.JOB_REPLICAS, "volume 4 " + GROUP, 1, NONE, "spilled replica");
        add(Table.JOB_REPLICAS, "volume 4 $share/other/a b", 1, NONE, "other");
        add(Table.JOB_REPLICAS, "owner", 1, replica.setGroup(GROUP).build().toByteArray(), "replica");
        add(
                Table.JOB_REPLICAS,
                "owner",
                2,
                replica.setGroup("$share/other/a b").build().toByteArray(),
                "other");
        add(Table.JOB_REPLICAS, "owner/ids", 1, new byte[] {-1}, "");
        store();

        assertThat(scan("w", 0))
                .isEqualTo(Map.of(
                        "leased", new State(2, false, 0),
                        "spilled", State.NEW,
                        "ordered", new State(1, false, 0),
                        "delayed", new State(0, false, 5000),
                        "failed", new State(3, true, 0),
                        "spilled replica", State.NEW,
                        "replica", new State(1, false, 7000)));
    }

    @Test
    void shouldReadADirectoryOfARelease() throws Exception {
        Files.copy(Path.of("src/test/resources/data/format-1/nexusd.db"), dir.resolve("nexusd.db"));

        assertThat(scan("workers", 0)).hasSize(10).containsKeys("job 0", "job 9");
    }

    @Test
    void shouldCountDamagedRowsAndNameADirectoryThatIsNoBackup() throws Exception {
        assertThatThrownBy(() -> scan("w", 0)).hasMessageContaining("nexusd.db is missing");
        add(Table.SEGMENT_JOBS, "p1 " + GROUP, 0, NONE, "first");
        add(Table.SEGMENT_JOBS, "p1 " + GROUP, 2, NONE, "second");
        store();
        Path file = dir.resolve("nexusd.db");
        Files.writeString(file, Files.readString(file, ISO_8859_1).replace("second", "sec0nd"), ISO_8859_1);

        assertThat(scan("w", 1)).containsOnlyKeys("first");

        Files.writeString(file, "no database ".repeat(100));
        assertThatThrownBy(() -> scan("w", 0)).hasMessageContainingAll("cannot be read", "nexusd data inspect");
    }

    @Test
    void shouldLeaveOutTheRowsOfAnUnfinishedDeletion() throws Exception {
        String key = "p1 " + GROUP;
        for (int job = 0; job < 5; job++) {
            add(Table.SEGMENT_JOBS, key, 2L * job, NONE, "in a run " + job);
        }
        add(Table.SEGMENT_JOBS, key, 100, NONE, "alone");
        add(Table.SEGMENT_JOBS, key, 2048, NONE, "later");
        add(Table.SEGMENT_REPLICAS, key, 100, NONE, "replica");
        store();
        // A large purge leaves such notes until its last step.
        try (Connection connection = Format.connect(dir.resolve("nexusd.db"), false);
                PreparedStatement note = connection.prepareStatement("INSERT INTO deletions VALUES (?, ?, ?, ?)")) {
            for (long first : List.of(0L, Run.rowNumber(0))) {
                note.setInt(1, Table.SEGMENT_JOBS.id());
                note.setString(2, key);
                note.setLong(3, first);
                note.setLong(4, first + 2047);
                note.executeUpdate();
            }
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, ISO_8859_1);
        InspectCommand.run(new String[] {"inspect", dir.toString()}, out, out);

        assertThat(scan("w", 0)).containsOnlyKeys("later", "replica");
        assertThat(text.toString(ISO_8859_1)).contains("groups: 1\n  'w' on 'a b': 1 jobs");
    }
}
