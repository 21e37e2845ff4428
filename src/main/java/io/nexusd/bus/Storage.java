package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_GRPC;
import static io.nexusd.bus.Component.STORAGE;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import java.util.List;
import java.util.Optional;

/** The data directory, as tables of rows in the order of key and number. Without {@code data.dir} nobody sends or answers these. */
public final class Storage {
    /** Requests what was found at the start. */
    @Flow(
            from = {CORE_ROUTING, FRONTEND_GRPC},
            to = STORAGE)
    public static final Query<Void, Found> FOUND = new Query<>("storage.found");

    /** Applies changes in one transaction. The reply follows when they would survive a power loss, or says why nothing was changed. */
    @Flow(
            from = {CORE_ROUTING, FRONTEND_GRPC},
            to = STORAGE)
    public static final Query<Changes, Optional<String>> COMMIT = Query.patient("storage.commit");

    /** Reads committed rows. An empty page is the last. */
    @Flow(
            from = {CORE_ROUTING, FRONTEND_GRPC},
            to = STORAGE)
    public static final Query<Read, Page> READ = Query.patient("storage.read");

    /** The directory has become full, or has room again. */
    @Flow(
            from = STORAGE,
            to = {CORE_ROUTING, FRONTEND_GRPC})
    public static final Address<Room> ROOM = new Address<>("storage.room");

    private Storage() {}

    /** The tables. Their ids are part of the format. */
    public enum Table {
        RETAINED(1),
        SESSIONS(2),
        /** The jobs that their process has in memory too, by group. */
        JOBS(3),
        /** The jobs for which its memory was full, by group. */
        SPILLED_JOBS(4),
        /** The failed jobs for which its memory was full, by group. */
        FAILED_JOBS(8),
        GROUPS(5),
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
    }

    /** A row. Only its writer knows the form of its state. */
    public record Row(Table table, String key, long number, Bytes state, Optional<Envelope> message) {}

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
     */
    public record Found(long awayMs, List<Extent> jobs, Room room) {
        public Found {
            jobs = List.copyOf(jobs);
        }
    }

    /** Why nothing new is to be stored, with the remedy; empty while there is room. */
    public record Room(Optional<String> refusal) {}
}
