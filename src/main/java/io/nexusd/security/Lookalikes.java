package io.nexusd.security;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;

/** Finds characters that word processors and web pages put in place of the plain ones that a reader sees. */
final class Lookalikes {
    private static final String OTHER_QUOTES_AND_SLASHES = "\u201a\u201e\u2032\u2033\u00b4\u2044\u2215\u2212";

    private Lookalikes() {}

    /** Describes the first such character with the remedy, to be read after the text; empty if there is none. */
    static Optional<String> in(String text) {
        return text.codePoints()
                .filter(Lookalikes::isLookalike)
                .mapToObj(c -> String.format(
                        "has the character U+%04X (%s); remove it, or type the plain character",
                        c, Character.getName(c).toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    private static boolean isLookalike(int c) {
        return c > 0x7f
                && switch (Character.getType(c)) {
                    case Character.SPACE_SEPARATOR,
                            Character.LINE_SEPARATOR,
                            Character.PARAGRAPH_SEPARATOR,
                            Character.FORMAT,
                            Character.INITIAL_QUOTE_PUNCTUATION,
                            Character.FINAL_QUOTE_PUNCTUATION,
                            Character.DASH_PUNCTUATION -> true;
                    default ->
                        OTHER_QUOTES_AND_SLASHES.indexOf(c) >= 0
                                || Normalizer.normalize(Character.toString(c), Normalizer.Form.NFKC)
                                        .chars()
                                        .allMatch(plain -> plain < 0x80);
                };
    }
}
