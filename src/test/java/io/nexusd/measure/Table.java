package io.nexusd.measure;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A Markdown table, printed when it is complete. Each row is also progress. Tests can read its rows. */
public final class Table {
    private final String title;
    private final List<String> heads;
    private final List<List<String>> rows = new ArrayList<>();

    public Table(String title, String... heads) {
        this.title = title;
        this.heads = List.of(heads);
    }

    /** Formats the same in every locale. */
    @FormatMethod
    public static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    /** Prints a line to standard error. */
    @FormatMethod
    public static void progress(String format, Object... values) {
        System.err.println(format(format, values));
    }

    /** Adds a row. Fractions below 10 have two decimals, and others none. */
    public void row(Object... cells) {
        List<String> row = Stream.of(cells).map(Table::shown).toList();
        rows.add(row);
        progress("%s: %s", title, String.join(" | ", row));
    }

    private static String shown(Object cell) {
        if (cell instanceof Double number) {
            return Math.abs(number) < 10 ? format("%.2f", number) : format("%,.0f", number);
        }
        return cell instanceof Number number ? format("%,d", number.longValue()) : cell.toString();
    }

    public int size() {
        return rows.size();
    }

    /** Returns the value of a cell as a number. */
    public double number(int row, String head) {
        return Double.parseDouble(rows.get(row).get(heads.indexOf(head)).replace(",", ""));
    }

    /** Prints nothing without rows. */
    public void print() {
        if (rows.isEmpty()) {
            return;
        }
        System.out.printf("### %s%n%n", title);
        System.out.println("| " + String.join(" | ", heads) + " |");
        System.out.println("|" + "---:|".repeat(heads.size()));
        rows.forEach(row -> System.out.println("| " + String.join(" | ", row) + " |"));
        System.out.println();
    }
}
