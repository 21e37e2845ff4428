package io.nexusd.storage;

import io.nexusd.bus.Storage.Table;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides which rows a node may go on without. Does no I/O. */
final class Damage {
    /** Other nodes have these rows too, besides those of {@link Database#JOB_TABLES}. */
    private static final Set<Table> OF_JOBS =
            EnumSet.of(Table.JOB_REPLICAS, Table.SEGMENTS, Table.FINISHED_SEGMENTS, Table.SERVERS, Table.JOB_IDS);

    /** No peer restores these rows. */
    private static final Set<Table> IRREPLACEABLE =
            EnumSet.of(Table.RETAINED, Table.SESSIONS, Table.SESSION_REPLICAS, Table.ENDINGS, Table.EARLY_PUBLISHES);

    private Damage() {}

    /** Whether a row with a wrong checksum is left out. In any other table, it fails the start or the read. */
    static boolean isLeftOut(int table) {
        return Table.withId(table)
                .filter(known -> OF_JOBS.contains(known) || Database.JOB_TABLES.contains(known))
                .isPresent();
    }

    /** Whether the loss of a row forbids a rebuild. */
    static boolean isIrreplaceable(Table table) {
        return IRREPLACEABLE.contains(table);
    }

    static String text(Map<Table, Long> lostRows) {
        return lostRows.isEmpty()
                ? "no rows"
                : lostRows.entrySet().stream()
                        .map(lost -> lost.getValue() + " rows of " + lost.getKey())
                        .collect(Collectors.joining(", "));
    }
}
