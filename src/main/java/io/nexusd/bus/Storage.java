package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_GRPC;
import static io.nexusd.bus.Component.LAUNCH;
import static io.nexusd.bus.Component.STORAGE;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.Sender;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The data directory, as tables of rows in the order of key and number. Without {@code data.dir} nobody sends or answers these. */
public final class Storage {
    /** Requests what was found at the start. */
    @Flow(
            from = {CORE_ROUTING, FRONTEND_GRPC},
            to = STORAGE)
    public static final Query<Void, Found> FOUND = new Query<>("storage.found");

    /** Applies changes together. The reply follows when they would survive a power loss, or says why they have to be repeated. */
    @Flow(
            from = {CORE_ROUTING, FRONTEND_GRPC},
            to = STORAGE)
    public static final Query<Changes, Optional<String>> COMMIT = Query.patient("storage.commit");

    /** Reads committed rows, and leaves out damaged rows of jobs. An empty page is the last. */
    @Flow(
            from = {CORE_ROUTING, FRONTEND_GRPC, LAUNCH},
            to = STORAGE)
    public static final Query<Read, Page> READ = Query.patient("storage.read");

    /** Reads the committed rows in some ranges, and leaves out those that are damaged. */
    @Flow(
            from = {CORE_ROUTING, FRONTEND_GRPC},
            to = STORAGE)
    public static final Query<Select, Page> SELECT = Query.patient("storage.select");

    /** The directory or a share of it has become full, its disk hangs or is slow, or that is over. */
    @Flow(
            from = STORAGE,
            to = {CORE_ROUTING, FRONTEND_GRPC})
    public static final Address<Room> ROOM = new Address<>("storage.room");

    /** The damaged database of this running node was rebuilt, and may have lost rows of jobs. Precedes the reply to the repeated operation. */
    @Flow(from = STORAGE, to = CORE_ROUTING)
    public static final Address<Repaired> REPAIRED = new Address<>("storage.repaired");

    /** All rows of jobs were checked after a repair or the start, and this node lacks no job. Damaged files are kept until then. */
    @Flow(from = CORE_ROUTING, to = STORAGE)
    public static final Address<Repaired> JOBS_COMPLETE = new Address<>("storage.jobs-complete");

    /** Counts the committed rows of each key that begins with a prefix. It reads their index. */
    @Flow(from = CORE_ROUTING, to = STORAGE)
    public static final Query<Keys, Extents> COUNT = Query.patient("storage.count");

    private Storage() {}

    /** How often this process has rebuilt its database. */
    public record Repaired(int times) {}

    /** The keys of a table that begin with a prefix. */
    public record Keys(Table table, String prefix) {}

    /** The keys that have rows. */
    public record Extents(List<Extent> all) {
        public Extents {
            all = List.copyOf(all);
        }
    }

    /** The tables. Their ids are part of the format. */
    public enum Table {
        RETAINED(1),
        SESSIONS(2),
        /** The sessions that were ended on purpose. */
        ENDINGS(20),
        /** The rows of {@link #SESSIONS} of nodes of a lower rank. Each key begins with the id of that node and a slash. */
        SESSION_REPLICAS(21),
        /** The rows of {@link #SESSIONS} of other servers. Each key begins with the id of a mirror. */
        SESSION_MIRRORS(27),
        /** The ended processes whose sessions have a successor, and the last process of this directory that had sessions. */
        SUCCESSIONS(35),
        /** The messages that a server has confirmed before it has joined its mesh, by the id of their process. */
        EARLY_PUBLISHES(41),
        /** The heads of the segments of jobs, by series and index. The key of a series is its name, a space and its group. */
        SEGMENTS(22),
        /** By series, the segments whose jobs have all ended. */
        FINISHED_SEGMENTS(23),
        /** The bodies and statuses of the jobs that this node has admitted, by series. A status is a row without a message. */
        SEGMENT_JOBS(24),
        /** The same for the jobs that other nodes have admitted. */
        SEGMENT_REPLICAS(25),
        /** The other servers with data directories, and this one. */
        SERVERS(26),
        /** The jobs that a process of format 1 had in memory too, by group. */
        JOBS(3),
        /** The jobs for which its memory was full, by group. */
        SPILLED_JOBS(4),
        /** The failed jobs for which its memory was full, by group. */
        FAILED_JOBS(8),
        /** The delayed jobs for which its memory was full, by group and due time. */
        DELAYED_JOBS(10),
        /** The ordered jobs for which its memory was full, by group and order number. */
        ORDERED_JOBS(19),
        /** The count of all rows that the {@linkplain #isSorted sorted} tables have had. */
        DELAYED_COUNT(11),
        /** The deduplication ids, by the name of their group and their end. */
        JOB_IDS(12),
        /** Which node holds the keys of a group. */
        KEY_HOLDERS(13),
        GROUPS(5),
        /** By group, the names of other nodes that have declared it, one in each line. */
        DECLARERS(14),
        /** The other data directories of the mesh, and this one. */
        VOLUMES(15),
        /** The replicas of the jobs and ids of other nodes. */
        JOB_REPLICAS(16),
        /** The owners of those that are in memory too. */
        REPLICA_OWNERS(17),
        /** By volume, the removals of spilled jobs that it has yet to learn. */
        HINTS(18),
        /** The pauses of groups. */
        PAUSES(9),
        /** How the times in the rows of jobs relate to the wall clock. */
        CLOCK(40),
        /** The processes that have used the directory. */
        PROCESSES(6),
        /** The dead owners whose jobs were taken over. */
        TAKEOVERS(7);

        private final int id;

        Table(int id) {
            this.id = id;
        }

        public int id() {
            return id;
        }

        /** Whether it has jobs for which the memory was full. */
        public boolean isSpill() {
            return this == SPILLED_JOBS || this == FAILED_JOBS || isSorted();
        }

        /** Whether its rows are numbered by a property of their jobs, and so are not written in order. */
        public boolean isSorted() {
            return this == DELAYED_JOBS || this == ORDERED_JOBS;
        }

        /** Empty for a table of a later release. */
        public static Optional<Table> withId(int id) {
            return Arrays.stream(values()).filter(table -> table.id == id).findAny();
        }
    }

    /**
     * A row. Only its writer knows the form of its state.
     *
     * @param job has the message of a row that is being written. Unpacked, the messages of a whole backlog would not fit into the heap
     */
    public record Row(
            Table table, String key, long number, Bytes state, Optional<Envelope> unpacked, Optional<JobCopy> job) {
        public Row(Table table, String key, long number, Bytes state, Optional<Envelope> message) {
            this(table, key, number, state, message, Optional.empty());
        }

        public static Row ofJob(Table table, String key, long number, Bytes state, JobCopy job) {
            return new Row(table, key, number, state, Optional.empty(), Optional.of(job));
        }

        public Optional<Envelope> message() {
            return job.isEmpty()
                    ? unpacked
                    : job.map(copy -> copy.message().unpack().sentBy(Sender.named(copy.principal())));
        }
    }

    /** The rows of a key from one number to another, both included. */
    public record Range(Table table, String key, long from, long to) {}

    /** Rows to delete, and then rows to insert or replace. */
    public record Changes(List<Range> deletes, List<Row> puts) {
        public Changes {
            deletes = List.copyOf(deletes);
            puts = List.copyOf(puts);
        }
    }

    /**
     * A request for the rows after a key and number.
     *
     * @param staysInKey whether it ends with the last row of that key
     * @param maxBytes the size from which no further row is added
     */
    public record Read(Table table, String key, long afterNumber, boolean staysInKey, int maxBytes) {}

    /**
     * A request for the rows in some ranges of one table, in the order of the ranges.
     *
     * @param maxBytes the size of stored rows from which no further row is added
     * @param hasMessages whether the reply has the messages. Without them, each row is still checked whole
     */
    public record Select(List<Range> ranges, int maxBytes, boolean hasMessages) {
        public Select {
            ranges = List.copyOf(ranges);
        }
    }

    /** Consecutive rows. */
    public record Page(List<Row> rows) {
        public Page {
            rows = List.copyOf(rows);
        }
    }

    /** The number of rows of one key. */
    public record Extent(Table table, String key, long rows) {}

    /**
     * The directory at the start, and its present room.
     *
     * @param jobs the rows of all tables of jobs
     * @param awayMs the time since the last process was known to run; too long by up to a minute after a kill
     * @param jobBytes the size of those rows, and of the replicas of format 1
     * @param volumeBytes the size of the directory, and the free room of its volume
     */
    public record Found(long awayMs, List<Extent> jobs, long jobBytes, long volumeBytes, Room room) {
        public Found {
            jobs = List.copyOf(jobs);
        }
    }

    /** What has a share of the directory: the jobs of a group, or with an empty group all rows of another table. */
    public record Share(Table table, String group) {
        /** The room beyond the share of outcomes, for the results of tracked jobs that are accepted already. */
        public static final Share RESULTS = new Share(Table.JOBS, "");

        /** The share to which a row belongs. */
        public static Share of(Table table, String key) {
            return switch (table) {
                case JOBS, SPILLED_JOBS, FAILED_JOBS, DELAYED_JOBS, ORDERED_JOBS -> new Share(Table.JOBS, key);
                case SEGMENT_JOBS -> new Share(Table.JOBS, key.substring(key.indexOf(' ') + 1));
                case SEGMENT_REPLICAS, SESSION_MIRRORS -> new Share(Table.JOB_REPLICAS, "");
                case SESSION_REPLICAS -> new Share(Table.SESSIONS, "");
                default -> new Share(table, "");
            };
        }
    }

    /**
     * What may be stored. Each text has the reason and the remedy.
     *
     * @param refusal why nothing new is to be stored; empty while there is room
     * @param isStalled whether that is because the disk does not answer, so that nobody is to wait for it
     * @param full the shares that are used up
     * @param isSlow whether the disk takes so long to sync that another disk should get new work. It refuses nothing
     */
    public record Room(Optional<String> refusal, boolean isStalled, Map<Share, String> full, boolean isSlow) {
        public static final Room ENOUGH = new Room(Optional.empty(), false, Map.of());

        public Room {
            full = Map.copyOf(full);
        }

        /** The room on a disk that is not slow. */
        public Room(Optional<String> refusal, boolean isStalled, Map<Share, String> full) {
            this(refusal, isStalled, full, false);
        }
    }
}
