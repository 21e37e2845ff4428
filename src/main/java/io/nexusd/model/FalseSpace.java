package io.nexusd.model;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A character that looks like a space where YAML needs one, as in text copied from a web page. A parser takes it for a letter, and reports a
 * consequence that the user cannot see the reason for.
 *
 * @param line its line, from 1
 */
public record FalseSpace(int line, char character) {
    /** In the indentation or beside punctuation, and before any quote or comment. */
    private static final Pattern MISPLACED =
            Pattern.compile("(?:[^\"'#]*?[ :,\\[{-]|[^\"'#:]*(?=.:))??([\\p{Zs}\\u200B&&[^ ]])");

    /** Returns the first one in a text . */
    public static Optional<FalseSpace> find(String text) {
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            Matcher found = MISPLACED.matcher(line);
            if (found.lookingAt()) {
                return Optional.of(new FalseSpace(number, found.group(1).charAt(0)));
            }
        }
        return Optional.empty();
    }

    /** Describes it, with the remedy. */
    public String problem() {
        return String.format(
                "has the character U+%04X (%s), which YAML does not take for a space; replace each one with an ordinary space",
                (int) character, Character.getName(character).toLowerCase(Locale.ROOT));
    }
}
