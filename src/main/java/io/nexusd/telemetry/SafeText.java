package io.nexusd.telemetry;

import java.util.stream.Collectors;

/** Text of an unauthenticated sender, made safe for a log line, a status or a terminal. */
public final class SafeText {
    private static final int MAX_CHARS = 64;
    private static final int MAX_EXCERPT_CHARS = 200;

    private SafeText() {}

    /** The first 200 characters of a text, for a status to the client that has sent it. */
    public static String excerpt(String text) {
        return text.length() <= MAX_EXCERPT_CHARS ? text : text.substring(0, MAX_EXCERPT_CHARS) + "...";
    }

    /** The text, cut with an ellipsis where it is longer, with a question mark for each control character. */
    public static String of(String text) {
        String cut = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "…" : text;
        return cut.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }

    /** The whole text, with escapes for characters that would move the cursor or change the colours of a terminal. */
    public static String escaped(String text) {
        if (text.chars().allMatch(c -> c >= ' ' && c < 0x7f)) {
            return text;
        }
        return text.codePoints()
                .mapToObj(c -> Character.isISOControl(c)
                                || Character.getType(c) == Character.FORMAT
                                || Character.getType(c) == Character.LINE_SEPARATOR
                                || Character.getType(c) == Character.PARAGRAPH_SEPARATOR
                        ? escape(c)
                        : Character.toString(c))
                .collect(Collectors.joining());
    }

    /** One escape for each UTF-16 unit, so that escaped JSON has the same meaning. */
    private static String escape(int codePoint) {
        return Character.toString(codePoint)
                .chars()
                .mapToObj(unit -> String.format("\\u%04x", unit))
                .collect(Collectors.joining());
    }
}
