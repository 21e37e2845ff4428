package io.nexusd.core.jobs;

import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.groups.GroupMembers;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.groups.Workers;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Paging;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.SegmentPart;
import io.nexusd.proto.notes.Wire.GroupState;
import io.nexusd.proto.notes.Wire.Groups;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Roster;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The store and the groups of one node, with a clock, a disk and a standby that the test controls. Durations are in milliseconds. */
@SuppressWarnings("this-escape") // No test overrides a method of the fixture.
public abstract class JobFixture {
    public static final String GROUP = "$share/w/j/#";
    public static final String OTHER = "$share/o/j/#";
    /** The memory of a job without headers. */
    public static final int JOB_BYTES = 1024;

    public static final long SECOND = 1000;
    public static final long MINUTE = 60 * SECOND;
    public static final long HOUR = 60 * MINUTE;
    public static final long DAY = 24 * HOUR;
    /** Far from 0, so that a sum of two times cannot pass for their difference. */
    static final long START_NS = TimeUnit.DAYS.toNanos(100);
    /** The wall clock when the monotonic one reads 0. */
    static final long BOOT_MS = 1_700_000_000_000L;

    protected static final NodeId SELF = new NodeId("self");
    protected long nowNs = START_NS;
    protected final MeshClock clock = new MeshClock(() -> nowNs, ns(BOOT_MS) + nowNs);
    private final Map<NodeId, List<Note>> sent = new HashMap<>();
    protected final NotePeers peers = new NotePeers(
            SELF,
            clock,
            (to, note) -> sent.computeIfAbsent(to, first -> new ArrayList<>()).add(note));
    protected final FakeDisk disk = new FakeDisk(() -> BOOT_MS + nowNs / 1_000_000);
    protected final RecordedEffects effects = new RecordedEffects();

    protected final TestRules rules = new TestRules();
    protected final JobPost post = new JobPost(peers);
    protected final GroupTable groups = new GroupTable(clock, disk);
    protected final Freezes freezes = new Freezes(clock);
    protected final Replication replication = new Replication(peers, disk, effects, freezes, rules);
    protected final JobStore store = new JobStore(peers, groups, effects, replication);
    protected final JobParts parts = new JobParts(peers, groups, store, replication, effects, disk, freezes);
    protected final Room room = new Room(parts, rules);
    protected final Paging paging = new Paging(parts, room);
    protected final FakeStandby standby = new FakeStandby(peers, replication, () -> sentTo(FakeStandby.ID));
    protected final Workers workers = new Workers(clock, post);
    protected final GroupMembers members = new GroupMembers(peers, groups, workers, new GroupMembers.Observer() {
        @Override
        public void onChanged(Group group, NodeId node, boolean isLearned) {
            if (isLearned) {
                effects.events.add("learned " + group.key);
            }
        }

        @Override
        public void onOlder(Group group, long since) {
            effects.events.add("older " + since);
        }
    });
    private long lastWorker;
    private long lastRevision;

    protected static long ns(long ms) {
        return ms * 1_000_000;
    }

    protected static long bytes(int jobs) {
        return (long) jobs * JOB_BYTES;
    }

    protected void pass(long ms) {
        nowNs += ns(ms);
    }
    /** Checks that a condition begins to hold exactly after a time. */
    protected void assertAfter(long ms, BooleanSupplier condition) {
        nowNs += ns(ms) - 1;
        assertThat(condition.getAsBoolean()).as("just before %d ms", ms).isFalse();
        nowNs++;
        assertThat(condition.getAsBoolean()).as("after %d ms", ms).isTrue();
    }
    /** Checks that a condition begins to hold as soon as a time is exceeded. */
    protected void assertBeyond(long ms, BooleanSupplier condition) {
        nowNs++;
        assertAfter(ms, condition);
    }

    protected NodeId server(String name) {
        return TestPeers.add(peers, name, Rank.SERVER);
    }

    protected void becomeSidecar() {
        peers.setRole(Settings.Role.SIDECAR, false, Settings.Placement.RANKED);
    }
    /** Ends the wait of a new node for its peers. */
    protected void join() {
        peers.joining().onFirstRoundDone();
        pass(5 * SECOND);
    }
    /** Removes and returns the notes that were sent to a node. */
    protected List<Note> sentTo(NodeId node) {
        List<Note> notes = Objects.requireNonNullElseGet(sent.remove(node), ArrayList::new);
        while (node.equals(SELF) && post.hasLocal()) {
            notes.add(post.nextLocal().note());
        }
        return notes;
    }

    protected Note lastTo(NodeId node) {
        List<Note> notes = sentTo(node);
        assertThat(notes).as("notes to %s", node).isNotEmpty();
        return notes.get(notes.size() - 1);
    }

    protected Group group(String key) {
        return groups.obtain(key, clock.next(), 0);
    }
    /** Adds a worker on this node. Their handles count from 1. */
    protected Workers.Worker worker(String... keys) {
        members.addWorker(++lastWorker, List.of(keys), Optional.empty());
        return workers.find(lastWorker).orElseThrow();
    }
    /** The same for an MQTT client. */
    protected Workers.Worker mqttWorker(String key) {
        members.addMqttWorker(++lastWorker, List.of(key), Optional.empty());
        return workers.find(lastWorker).orElseThrow();
    }
    /** A member announces that it has {@link #GROUP} in this state. */
    protected void announce(NodeId member, GroupState.Builder state) {
        Roster.Builder roster = Roster.newBuilder()
                .setNode(member.value())
                .setWhole(true)
                .setRevision(++lastRevision)
                .addGroups(state.setGroup(GROUP));
        members.onGroups(
                member,
                Note.newBuilder()
                        .setGroups(Groups.newBuilder().addRosters(roster))
                        .build());
    }
    /** A message whose headers are given as names and values in turn. */
    static Envelope message(NotePeers origin, long wallMs, String topic, int jobBytes, String... headers) {
        long number = origin.clock().next();
        String id =
                new UUID((long) origin.self().value().hashCode() << 16 | 0x7000, Long.MIN_VALUE | number).toString();
        IntFunction<Envelope> withPayload = size -> new Envelope(
                        id,
                        topic,
                        Bytes.wrap(new byte[size]),
                        "",
                        wallMs,
                        origin.self().value(),
                        false,
                        "",
                        0,
                        Map.of(),
                        Envelope.NEVER)
                .numbered(number);
        Envelope message = withPayload.apply(2 * jobBytes - Job.bytes(withPayload.apply(jobBytes)));
        for (int i = 0; i < headers.length; i += 2) {
            message = message.with(headers[i], headers[i + 1]);
        }
        return message;
    }

    protected Envelope message(String... headers) {
        return message(peers, disk.wallMs(), "j/1", JOB_BYTES, headers);
    }

    protected Envelope messageOfSize(int jobBytes) {
        return message(peers, disk.wallMs(), "j/1", jobBytes);
    }

    protected JobCopy job(String... headers) {
        return job(GROUP, JobStatus.NEW, headers);
    }

    protected JobCopy job(String key, JobStatus status, String... headers) {
        group(key);
        return new JobCopy(key, Packed.of(message(headers)), status);
    }

    protected JobCopy large(int kibibytes) {
        group(GROUP);
        return new JobCopy(GROUP, Packed.of(message(peers, disk.wallMs(), "j/1", kibibytes * 1024)), JobStatus.NEW);
    }

    protected JobCopy ordered(String key) {
        return job(ORDER_KEY, key, JobHeaders.ORDER_NUMBER, Long.toString(clock.next()));
    }

    /** An ordered job of exactly {@link #JOB_BYTES}. */
    protected JobCopy ordered(String key, long number) {
        String[] headers = {ORDER_KEY, key, JobHeaders.ORDER_NUMBER, Long.toString(number)};
        group(GROUP);
        return new JobCopy(
                GROUP,
                Packed.of(message(peers, disk.wallMs(), "j/1", 2 * JOB_BYTES - Job.bytes(message(headers)), headers)),
                JobStatus.NEW);
    }

    protected JobStatus delayed(long ms) {
        return JobStatus.due(0, ms, "", nowNs);
    }

    protected JobStatus failed() {
        return JobStatus.failed(1, 0, "", nowNs);
    }

    protected IdTable.Entry id(long number, long ms) {
        return new IdTable.Entry("w", new UUID(1, number), 2, number, nowNs + ns(ms));
    }

    protected Job admit(JobCopy job) {
        return store.admit(job, JobStore.Entry.AT_ONCE, false);
    }

    protected List<Job> admit(int count, String key, JobStatus status) {
        return Stream.generate(() -> admit(job(key, status))).limit(count).toList();
    }

    protected List<Job> admit(int count, String key) {
        return admit(count, key, JobStatus.NEW);
    }

    /** Admits a job that stays on the disk alone. */
    protected void spill(JobCopy job) {
        store.admit(job, JobStore.Entry.AT_ONCE, true);
    }

    /** Lets disk, standby and replication answer each other until all are idle. */
    protected void settle() {
        boolean isBusy = true;
        for (int turns = 0; isBusy; turns++) {
            assertThat(turns).as("turns until the node is idle").isLessThan(1000);
            replication.advance();
            isBusy = standby.answer();
            isBusy |= disk.answer();
            isBusy |= replication.release();
        }
    }

    protected List<JobCopy> spill(int count, String key, JobStatus status) {
        List<JobCopy> jobs =
                Stream.generate(() -> job(key, status)).limit(count).toList();
        jobs.forEach(this::spill);
        disk.answer();
        return jobs;
    }
    /** Repeats a step and reads jobs from the disk, until the disk is idle. */
    protected void readPages(Runnable step) {
        for (int turns = 0, idle = 0; idle < 3; turns++) {
            assertThat(turns).as("turns until the disk is idle").isLessThan(1000);
            step.run();
            paging.advance();
            idle = disk.answer() ? 0 : idle + 1;
            settle();
        }
    }

    /** Gets jobs from an owner that then leaves. No other server may be a member. */
    protected void inherit(List<JobCopy> jobs) {
        NodeId former = server("former");
        SegmentId id = new SegmentId(Series.of(jobs.get(0).group(), clock.next(), Series.Kind.PLAIN), 0);
        BitSet offered = new BitSet();
        offered.set(0, jobs.size());
        Head head = new Head(id, new Assignment(2, SELF, Optional.empty()), jobs.size(), new BitSet(), offered);
        SegmentPart.Builder part = SegmentPart.newBuilder().setHead(SegmentCodec.encode(head));
        IntStream.range(0, jobs.size()).forEach(slot -> part.addSlots(slot).addRevisions(0));
        replication.onNote(
                former,
                SegmentNote.newBuilder()
                        .setMerge(Merge.newBuilder().addParts(part))
                        .build(),
                jobs);
        replication.onDown(former);
        TestPeers.remove(peers, former);
        readPages(() -> {});
    }

    /** Another node becomes the owner of the segment of a job. */
    protected void disown(Job job, NodeId owner) {
        Segment segment = job.place().segment();
        Head head =
                new Head(segment.id, segment.assignment().next(owner, Optional.empty()), 0, new BitSet(), new BitSet());
        SegmentPart.Builder part = SegmentPart.newBuilder().setHead(SegmentCodec.encode(head));
        replication.onNote(
                owner,
                SegmentNote.newBuilder()
                        .setMerge(Merge.newBuilder().addParts(part))
                        .build(),
                List.of());
    }

    /** The jobs of a group as the next process would read them from the disk. */
    protected List<JobCopy> stored(String group) {
        settle();
        Restarted next = new Restarted(clock, disk);
        next.scan();
        return next.jobs().stream().filter(job -> job.group().equals(group)).toList();
    }
}
