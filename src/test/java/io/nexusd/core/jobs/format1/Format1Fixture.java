package io.nexusd.core.jobs.format1;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.dispatch.Attempts;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.Hints;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.Sighting;
import io.nexusd.proto.jobs.StoredReplica;
import io.nexusd.proto.jobs.StoredReplicas;
import io.nexusd.proto.jobs.StoredVolume;
import io.nexusd.proto.jobs.VolumeHello;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A server whose directory the test fills with rows of format 1, and whose members the test plays. */
class Format1Fixture extends JobFixture {
    static final List<Table> JOB_TABLES =
            List.of(Table.JOBS, Table.ORDERED_JOBS, Table.SPILLED_JOBS, Table.DELAYED_JOBS, Table.FAILED_JOBS);

    /** The id that release 0.5 has given to the directory. */
    static final String OWN_VOLUME = "own-volume";

    /** The id that this release has given to it. */
    static final String DIRECTORY = "directory";

    /** The number of the processes that have used it in format 1. */
    static final long GENERATION = 2;

    final Format1 older = new Format1(parts, room, new Attempts(peers, groups, store), () -> this.holders, rules);
    final KeyHolders holders = new KeyHolders(parts, name -> false, older);
    private final Map<NodeId, List<Note>> unread = new HashMap<>();

    Format1Fixture() {
        become(Rank.SERVER_WITH_DISK);
    }

    /** To be called before any member is added. */
    final void become(Rank rank) {
        disk.isOn = rank == Rank.SERVER_WITH_DISK;
        peers.setRole(roleOf(rank), disk.isOn, Settings.Placement.RANKED);
    }

    private static Settings.Role roleOf(Rank rank) {
        return rank == Rank.SIDECAR ? Settings.Role.SIDECAR : Settings.Role.SERVER;
    }

    void restore() {
        disk.rows(Table.SEGMENTS).forEach(replication::restore);
        disk.rows(Table.KEY_HOLDERS).forEach(holders::restore);
        Format1.TABLES.forEach(table -> disk.rows(table).forEach(older::restore));
        older.onRestored(
                DIRECTORY,
                JOB_TABLES.stream()
                        .flatMap(table -> disk.extents(table, "").stream())
                        .toList());
    }

    void start() {
        restore();
        older.onStarted();
        peers.joining().onFirstRoundDone();
    }

    /** Cuts the power, and starts another process on the committed rows. */
    Format1Fixture restart() {
        disk.powerOff();
        Format1Fixture next = new Format1Fixture();
        next.nowNs = nowNs + ns(SECOND);
        Stream.of(Table.values()).flatMap(table -> disk.rows(table).stream()).forEach(next.disk::put);
        next.start();
        return next;
    }

    /** Works until the disk has been idle for some turns. */
    void run() {
        for (int turns = 0, idle = 0; idle < 4; turns++) {
            assertThat(turns).as("turns until the disk is idle").isLessThan(500);
            older.advance();
            idle = disk.answer() ? 0 : idle + 1;
            settle();
        }
    }

    void runAfter(long ms) {
        pass(ms);
        run();
    }

    void tick() {
        older.tick();
        run();
    }

    /** Adds a process, whose node has the same name without the digits. */
    NodeId member(String process, Rank rank) {
        NodeId id = new NodeId(process);
        String name = process.replaceAll("\\d", "");
        TestPeers.meet(
                peers,
                new NodeIdentity(id, "c", name, new Endpoint(name, 5671), 0, 2, "", 1)
                        .withRole(roleOf(rank), rank == Rank.SERVER_WITH_DISK));
        older.onReset(id);
        return id;
    }

    NodeId diskServer(String process) {
        return member(process, Rank.SERVER_WITH_DISK);
    }

    void remove(NodeId member) {
        older.onDown(member);
        TestPeers.remove(peers, member);
    }

    void receive(NodeId from, Note.Builder note) {
        older.onNote(from, note.build());
    }

    /** Removes and returns the notes of one kind that were sent to a member. */
    List<Note> notesTo(NodeId member, Predicate<Note> isOfKind) {
        List<Note> notes = unread.computeIfAbsent(member, first -> new ArrayList<>());
        notes.addAll(sentTo(member));
        List<Note> found = notes.stream().filter(isOfKind).toList();
        notes.removeIf(isOfKind);
        return found;
    }

    List<VolumeNote> volumeNotesTo(NodeId member, VolumeNote.KindCase kind) {
        return notesTo(member, note -> note.getVolumes().getKindCase() == kind).stream()
                .map(Note::getVolumes)
                .toList();
    }

    List<VolumeHello> hellosTo(NodeId member) {
        return volumeNotesTo(member, VolumeNote.KindCase.HELLO).stream()
                .map(VolumeNote::getHello)
                .toList();
    }

    List<Hints> hintsTo(NodeId member) {
        return volumeNotesTo(member, VolumeNote.KindCase.HINTS).stream()
                .map(VolumeNote::getHints)
                .toList();
    }

    static VolumeHello.Builder hello(String volume) {
        return VolumeHello.newBuilder().setVolume(volume).setKnowsYou(true);
    }

    void greet(NodeId from, VolumeHello.Builder hello) {
        receive(from, Note.newBuilder().setVolumes(VolumeNote.newBuilder().setHello(hello)));
    }

    /** Adds a server that states its volume. */
    NodeId meet(String process, VolumeHello.Builder hello) {
        NodeId server = diskServer(process);
        greet(server, hello);
        return server;
    }

    void hint(NodeId from, long through, Hint.Builder... hints) {
        Hints.Builder note = Hints.newBuilder().setThrough(through);
        Stream.of(hints).forEach(note::addHints);
        receive(from, Note.newBuilder().setVolumes(VolumeNote.newBuilder().setHints(note)));
    }

    void confirmHints(NodeId from, long through) {
        receive(from, Note.newBuilder().setVolumes(VolumeNote.newBuilder().setApplied(through)));
    }

    static Hint.Builder hintAbout(Table table) {
        return Hint.newBuilder().setTable(table.id()).setGroup(GROUP);
    }

    /** What a node that was restarted learns about its former processes. */
    Wire.Succeeded askAbout(NodeId asking, String... processes) {
        receive(
                asking,
                Note.newBuilder()
                        .setReturned(Wire.Returned.newBuilder().setId(77).addAllOwners(List.of(processes))));
        settle();
        List<Note> answers = notesTo(asking, Note::hasSucceeded);
        assertThat(answers).extracting(note -> note.getSucceeded().getId()).containsExactly(77L);
        return answers.get(0).getSucceeded();
    }

    static KeyHolder.Builder heldBy(NodeId holder) {
        return KeyHolder.newBuilder().setGroup("w").setNode(holder.value()).setEpoch(1);
    }

    void write(Table table, String key, long number, MessageLite.Builder state) {
        disk.put(table, key, number, Bytes.wrap(state.build().toByteArray()), null);
    }

    /** Records a process of format 1. Its id is empty if it has had no standby. */
    void writeProcess(long generation, String id) {
        disk.put(Table.PROCESSES, "", generation, Bytes.wrap(id.getBytes(StandardCharsets.UTF_8)), null);
    }

    /** The row of a volume whose node was running when it was last seen. */
    static StoredVolume.Builder volume(String id, String name) {
        return StoredVolume.newBuilder()
                .setName(name)
                .setLast(Sighting.newBuilder().setVolume(id));
    }

    /** The row of a volume whose node has ended some time ago. */
    StoredVolume.Builder ended(StoredVolume.Builder volume, long agoMs) {
        volume.getLastBuilder().setEndedAt(clock.ago(ns(agoMs)));
        return volume;
    }

    static StoredVolume.Builder ownVolume() {
        return volume(OWN_VOLUME, "self").setGeneration(GENERATION);
    }

    /** Writes what a process of release 0.5 knows of its own volume and of others. */
    void writeVolumes(StoredVolume.Builder own, StoredVolume.Builder... others) {
        writeProcess(GENERATION, "");
        write(Table.VOLUMES, "", 0, own);
        Stream.of(others).forEach(other -> write(Table.VOLUMES, other.getLast().getVolume(), 0, other));
    }

    /** Writes a new job, and returns its id. */
    String writeJob(Table table, String key, long row) {
        return writeJob(table, key, row, Bytes.EMPTY, message());
    }

    String writeJob(Table table, String key, long row, Bytes state, Envelope message) {
        disk.put(table, key, row, state, message);
        return message.messageId();
    }

    /** Writes new jobs to the first rows of a key, and returns their ids. */
    List<String> writeJobs(Table table, String key, int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(row -> writeJob(table, key, row))
                .toList();
    }

    /** The key of the replicas of the jobs that a volume has in a table. */
    static String spillKey(String volume, Table table) {
        return volume + " " + table.id() + " " + GROUP;
    }

    static StoredReplicas.Builder replicasOf(String process, String volume) {
        return StoredReplicas.newBuilder().setOwner(process).setVolume(volume);
    }

    /** Writes the replica of a job that its owner has in memory, and returns its id. */
    String writeReplica(String key, long row) {
        Bytes state =
                Bytes.wrap(StoredReplica.newBuilder().setGroup(GROUP).build().toByteArray());
        return writeJob(Table.JOB_REPLICAS, key, row, state, message());
    }

    /** The ids of the jobs in a table. */
    List<String> jobsIn(Table table) {
        return disk.rows(table).stream()
                .flatMap(row -> row.message().stream())
                .map(Envelope::messageId)
                .toList();
    }

    /** The ids of the jobs that this node owns and has in memory, in the order of their admission. */
    List<String> owned() {
        return store.all().stream().map(job -> job.message().messageId()).toList();
    }

    List<JobCopy> ownedJobs() {
        return store.all().stream().map(Job::copy).toList();
    }

    /** The ids of the jobs of {@link #GROUP} that the next process would find in segments. */
    List<String> inSegments() {
        return stored(GROUP).stream().map(job -> job.message().messageId()).toList();
    }

    static List<String> idsOf(JobCopy... jobs) {
        return Stream.of(jobs).map(job -> job.message().messageId()).toList();
    }

    boolean remembers(IdTable.Entry id) {
        return store.ids().get(id.group(), id.digest()) != null;
    }

    /** Ids as a note has them. */
    RememberedIds encode(IdTable.Entry... ids) {
        return IdTable.encode(ids[0].group(), List.of(ids), 0, nowNs);
    }
}
