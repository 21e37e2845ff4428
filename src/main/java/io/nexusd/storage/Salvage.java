package io.nexusd.storage;

import io.nexusd.bus.Storage.Table;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** Copies the rows of a damaged database that can still be read, and counts the others. It reads the table without its index. Not thread-safe. */
final class Salvage {
    /** The search for the end of a damaged page advances by this part of its distance, so that it seldom passes a sound page. */
    private static final int STRIDE_DIVISOR = 64;

    private final Connection damaged;
    private final Map<Integer, Long> copied = new HashMap<>();

    /** The rows after one rowid, up to another. */
    private record Gap(long after, long through) {}

    /** The ranges that have yet to be read, or could not be read. */
    private List<Gap> gaps = List.of(new Gap(0, Long.MAX_VALUE));

    /** The rowid up to which the table has been read. */
    private long position;

    Salvage(Connection damaged) {
        this.damaged = damaged;
    }

    /** Copies the rows that no earlier call could read, and returns whether it has found any. */
    boolean copyRows(Inserts target) throws SQLException {
        long before = copiedRows();
        if (before > 0) {
            try (Statement sql = damaged.createStatement()) {
                // The cache would repeat what an earlier call has read.
                sql.executeUpdate("PRAGMA shrink_memory");
            }
        }
        List<Gap> due = gaps;
        gaps = new ArrayList<>();
        for (Gap gap : due) {
            position = gap.after();
            while (!copyUntilDamage(target, gap.through())) {
                long sound = position;
                // If the next row can be found, only its content is damaged.
                OptionalLong next = rowAfter(position);
                position = Math.min(gap.through(), next.isPresent() ? next.getAsLong() : endOfDamage());
                gaps.add(new Gap(sound, position));
            }
        }
        target.flush();
        return copiedRows() > before;
    }

    /** Returns whether it has reached the last rowid. */
    private boolean copyUntilDamage(Inserts target, long last) throws SQLException {
        if (position >= last) {
            return true;
        }
        try (PreparedStatement select = damaged.prepareStatement("SELECT " + Format.COLUMNS
                + ", rowid FROM entries NOT INDEXED WHERE rowid BETWEEN ? AND ? ORDER BY rowid")) {
            select.setLong(1, position + 1);
            select.setLong(2, last);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    position = Math.max(position, rows.getLong(7));
                    try {
                        Database.Entry entry = Format.entry(rows);
                        target.add(entry);
                        copied.merge(entry.table(), 1L, Long::sum);
                    } catch (Format.ChecksumException e) {
                        gaps.add(new Gap(rows.getLong(7) - 1, rows.getLong(7)));
                    }
                }
            }
            return true;
        } catch (SQLException e) {
            requireCorruption(e);
            return false;
        }
    }

    /** The next rowid, or the highest value at the end of the table; empty if its page is damaged. */
    private OptionalLong rowAfter(long rowid) throws SQLException {
        // With "greater than", SQLite would begin in the page of that rowid, which may be the damaged one.
        OptionalLong next = number("SELECT ifnull(min(rowid), " + Long.MAX_VALUE
                + ") FROM entries NOT INDEXED WHERE rowid >= " + (rowid + 1));
        return next.orElse(Long.MAX_VALUE) > rowid ? next : OptionalLong.empty();
    }

    /** The first rowid after which the table can be read again. Rowids are sparse after long use, so it cannot try each one. */
    private long endOfDamage() throws SQLException {
        long bad = position;
        long good = position + 1;
        while (rowAfter(good).isEmpty()) {
            long stride = 1 + (good - position) / STRIDE_DIVISOR;
            if (good >= Long.MAX_VALUE - stride) {
                return Long.MAX_VALUE;
            }
            bad = good;
            good += stride;
        }
        while (good - bad > 1) {
            long middle = bad + (good - bad) / 2;
            if (rowAfter(middle).isPresent()) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return good;
    }

    /** Copies the notes of deletions that are not finished, and returns whether all could be read. */
    boolean copyDeletions(Connection target) throws SQLException {
        if (!Format.isExtended(damaged)) {
            return true;
        }
        try (Statement sql = damaged.createStatement();
                ResultSet noted = sql.executeQuery("SELECT tbl, key, first, last FROM deletions ORDER BY rowid");
                PreparedStatement note = target.prepareStatement("INSERT INTO deletions VALUES (?, ?, ?, ?)")) {
            while (noted.next()) {
                for (int column = 1; column <= 4; column++) {
                    note.setObject(column, noted.getObject(column));
                }
                note.executeUpdate();
            }
            return true;
        } catch (SQLException e) {
            requireCorruption(e);
            return false;
        }
    }

    long copiedRows() {
        return copied.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The number of rows of a table that were not copied; empty if the index and the tallies are damaged too. */
    private OptionalLong lostRows(Table table) throws SQLException {
        OptionalLong indexed = number("SELECT count(*) FROM entries WHERE tbl = " + table.id());
        OptionalLong tallied = Format.isExtended(damaged)
                ? number("SELECT total(entries) FROM tallies WHERE tbl = " + table.id())
                : OptionalLong.empty();
        // Either count may be wrong itself. Rows are missing if no count agrees with the copy.
        OptionalLong lost = LongStream.concat(indexed.stream(), tallied.stream())
                .map(rows -> rows - copied.getOrDefault(table.id(), 0L))
                .filter(rows -> rows >= 0)
                .min();
        return lost.isEmpty() && gaps.isEmpty() ? OptionalLong.of(0) : lost;
    }

    /**
     * The tables that have lost rows.
     *
     * @throws StorageException if an irreplaceable row is lost, or may be
     */
    Map<Table, Long> losses() throws SQLException, StorageException {
        Map<Table, Long> losses = new EnumMap<>(Table.class);
        for (Table table : Table.values()) {
            OptionalLong lost = lostRows(table);
            if (Damage.isIrreplaceable(table) && lost.orElse(1) > 0) {
                throw new StorageException((lost.isPresent() ? "it would lose " + lost.getAsLong() : "it might lose")
                        + " rows of " + table + ", which no peer restores");
            }
            if (lost.orElse(0) > 0) {
                losses.put(table, lost.getAsLong());
            }
        }
        return losses;
    }

    private OptionalLong number(String query) throws SQLException {
        try {
            return OptionalLong.of(Format.number(damaged, query));
        } catch (SQLException e) {
            requireCorruption(e);
            return OptionalLong.empty();
        }
    }

    private static void requireCorruption(SQLException failure) throws SQLException {
        if (!Format.isCorruption(failure)) {
            throw failure;
        }
    }
}
