package io.nexusd.cli.render;

import io.nexusd.telemetry.SafeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jline.utils.WCWidth;

/** Formats values for a terminal. */
public final class Text {
    private static final long SECOND_MS = 1000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long DAY_MS = 24 * HOUR_MS;
    private static final int MAX_NAMES = 32;

    private Text() {}

    /** Escapes characters that would move the cursor or change the colours of the terminal. */
    public static String safe(String text) {
        return SafeText.escaped(text);
    }

    /** Returns the default text of a value in a table. */
    public static String of(Object value) {
        if (value == null) {
            return "-";
        }
        if (value instanceof List<?> list) {
            return list.isEmpty()
                    ? "-"
                    : safe(list.stream().map(String::valueOf).collect(Collectors.joining(" ")));
        }
        String text = String.valueOf(value);
        return text.isEmpty() ? "-" : safe(text);
    }

    /** Returns the width of a text in columns: wide characters take two, combining characters none. */
    static int width(String text) {
        if (text.chars().allMatch(c -> c >= ' ' && c < 0x7f)) {
            return text.length();
        }
        return text.codePoints().map(c -> Math.max(0, WCWidth.wcwidth(c))).sum();
    }

    /** Breaks a text between words into lines of at most the given width, 0 for no limit. A longer word gets its own line. */
    public static List<String> wrap(String text, int columns) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ", -1)) {
            if (!line.isEmpty() && columns > 0 && width(line + " " + word) > columns) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(word);
        }
        lines.add(line.toString());
        return lines;
    }

    /** Shortens a text to the given width, with an ellipsis at the end. */
    static String cut(String text, int columns) {
        if (width(text) <= columns) {
            return text;
        }
        StringBuilder cut = new StringBuilder();
        int used = 0;
        for (int c : text.codePoints().toArray()) {
            int next = Math.max(0, WCWidth.wcwidth(c));
            if (used + next > columns - 1) {
                break;
            }
            cut.appendCodePoint(c);
            used += next;
        }
        return cut.append('…').toString();
    }

    /** Formats a duration in its two largest units. */
    public static String duration(long ms) {
        if (ms < 0) {
            return "-" + duration(-ms);
        }
        if (ms < SECOND_MS) {
            return ms + " ms";
        }
        if (ms < MINUTE_MS) {
            return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
        }
        if (ms < HOUR_MS) {
            return ms / MINUTE_MS + "m " + ms % MINUTE_MS / SECOND_MS + "s";
        }
        return ms < DAY_MS
                ? ms / HOUR_MS + "h " + ms % HOUR_MS / MINUTE_MS + "m"
                : ms / DAY_MS + "d " + ms % DAY_MS / HOUR_MS + "h";
    }

    /** Formats microseconds as milliseconds. */
    public static String millis(long us) {
        return String.format(Locale.ROOT, us < 10_000 ? "%.2f ms" : "%.0f ms", us / 1000.0);
    }

    /** Formats a size with a binary unit. */
    public static String bytes(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        String[] units = {"KiB", "MiB", "GiB", "TiB"};
        double value = bytes;
        int unit = -1;
        while (value >= 1024 && unit < units.length - 1) {
            value /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %s", value, units[unit]);
    }

    /** Formats a rate with about three digits. */
    public static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond < 10 ? "%.1f" : "%,.0f", perSecond);
    }

    /** Joins names with commas. A large mesh has too many for a line, so the rest is counted. */
    public static String names(List<String> names) {
        return names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }

    /** Formats a count with its noun, in the plural unless the count is 1. */
    public static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
