package io.nexusd.core.jobs.format1;

import io.nexusd.bus.Storage.Table;
import io.nexusd.proto.jobs.Hint;

/**
 * Names the rows of one group in one table of jobs of format 1.
 *
 * @param volume the data directory of their owner if they are replicas; otherwise empty
 */
record Run(Table table, String group, String volume) {
    static Run own(Table table, String group) {
        return new Run(table, group, "");
    }

    /** What the keys of the replicas of a volume begin with. */
    static String prefix(String volume) {
        return volume + " ";
    }

    static Run ofReplicas(String key) {
        String[] parts = key.split(" ", 3);
        return new Run(Table.withId(Integer.parseInt(parts[1])).orElseThrow(), parts[2], parts[0]);
    }

    /** The run that a hint names. */
    static Run of(Hint hint, String volume) {
        return new Run(Table.withId(hint.getTable()).orElseThrow(), hint.getGroup(), volume);
    }

    Hint.Builder hint() {
        return Hint.newBuilder().setTable(table.id()).setGroup(group);
    }

    /** Where the rows are in this data directory. */
    Table storedTable() {
        return volume.isEmpty() ? table : Table.JOB_REPLICAS;
    }

    String storedKey() {
        return volume.isEmpty() ? group : prefix(volume) + table.id() + " " + group;
    }
}
