package io.nexusd.model;

import java.util.regex.Pattern;

/** Quotes a name for a command that a message suggests. */
public final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:+@,=-]+");

    private ShellWord() {}

    /** Returns one word, which a POSIX shell and the prompt of the command line both read as this text. */
    public static String of(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** The same for the first argument of a command, which must not be taken for an option. */
    public static String first(String text) {
        return (text.startsWith("-") ? "-- " : "") + of(text);
    }
}
