package io.nexusd.config.schema;

import io.nexusd.security.Secrets;
import java.util.regex.Pattern;

/** Formats untrusted text for one line of a terminal or log. */
public final class SafeValue {
    private static final int MAX_SHOWN = 120;

    /** The password in {@code user:password@host}, which users sometimes enter instead of a host. */
    private static final Pattern PASSWORD = Pattern.compile(":[^\\s:/@,]+@");

    /** Texts that need no quotes in YAML. A colon is safe unless a space follows. */
    private static final Pattern UNQUOTED = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._,:/%-]*[A-Za-z0-9])?");

    private SafeValue() {}

    /** Quotes a text, escapes control characters, hides passwords and truncates long text. */
    public static String quoted(String text) {
        return "'" + plain(text) + "'";
    }

    /** Hides the password of a URL. */
    public static String withoutPassword(String text) {
        return PASSWORD.matcher(text).replaceAll(":(hidden)@");
    }

    /** Does the same as {@link #quoted} without quotes. */
    public static String plain(String text) {
        String safe = withoutPassword(Secrets.hidden(text));
        String shortened = safe.length() <= MAX_SHOWN
                ? safe
                : safe.substring(0, MAX_SHOWN - 20) + "... (" + text.length() + " characters)";
        StringBuilder shown = new StringBuilder(shortened.length());
        shortened.codePoints().forEach(c -> {
            if (Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE) {
                shown.append(String.format("\\u%04x", c));
            } else {
                shown.appendCodePoint(c);
            }
        });
        return shown.toString();
    }

    /** Returns a text without control characters as a YAML scalar. The empty text, which means not set, is written as nothing. */
    public static String yaml(String text) {
        boolean plain = text.isEmpty() || (UNQUOTED.matcher(text).matches() && !text.equals("null"));
        return plain ? text : "'" + text.replace("'", "''") + "'";
    }
}
