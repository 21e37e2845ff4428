package io.nexusd.core.jobs.context;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The data directory of a {@code JobNode}. Changes are committed in order. After each callback the node is advanced. */
public interface JobDisk {
    /** Without a directory, changes are ignored and count as committed. */
    boolean isOn();

    boolean isFailing();

    /** The wall clock, to which the timestamps and due times of messages refer. */
    long wallMs();

    /** The clock by which rows state times: the wall clock without its steps. */
    default long rowMs() {
        return wallMs();
    }

    /** What has to be added to the times in a row that was written at a time of that clock, because a start has had a wrong wall clock. */
    default long correctionMs(long writtenMs) {
        return 0;
    }

    /** Whether it is failing or full. */
    boolean isRefusing();

    /** Why it takes no further job of a group; empty if it does. */
    Optional<String> refusal(String group);

    /** Inserts or replaces a row. The message may be null. */
    void put(Table table, String key, long number, Bytes state, Envelope message);

    default void put(Row row) {
        put(row.table(), row.key(), row.number(), row.state(), row.message().orElse(null));
    }

    void delete(Table table, String key, long from, long to);

    /** Runs an action, perhaps at once, when the changes so far are committed or have failed. It gets the failure. */
    void whenCommitted(Consumer<Optional<String>> proceed);

    /** Reads the next committed rows of a key. The reply is empty if the read fails. */
    void read(Table table, String key, long afterNumber, int maxBytes, Consumer<Optional<List<Row>>> reply);

    /** Reads the committed rows in some ranges, without those that are damaged. The reply is empty if the read fails. */
    void select(Storage.Select wanted, Consumer<Optional<List<Row>>> reply);

    /** Gets what a failing disk still yields of some ranges, followed by their rows that await a commit. */
    void salvage(List<Storage.Range> ranges, Consumer<List<Row>> reply);

    /** Whether its commits take so long that other disks should get new jobs. */
    boolean isSlow();

    /** Whether it takes further replicas of the jobs of other nodes. */
    boolean takesReplicas();

    /** Counts the committed rows of each key with a prefix. The reply is empty if that fails. */
    void count(Table table, String prefix, Consumer<Optional<List<Extent>>> reply);
}
