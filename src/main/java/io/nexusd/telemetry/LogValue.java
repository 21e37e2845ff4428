package io.nexusd.telemetry;

/** The value of a field {@code key=value} of a log line, written so that it can neither end its field nor add another one. */
public record LogValue(String text) {
    /** Returns the text, in quotes and with escapes unless it is one plain word. */
    @Override
    public String toString() {
        boolean isWord = text.chars().noneMatch(c -> Character.isSpaceChar(c) || "=\"\\".indexOf(c) >= 0);
        return SafeText.escaped(isWord ? text : '"' + withoutFields(withinQuotes(text)) + '"');
    }

    /** Escapes a text that stands between double quotes. */
    public static String withinQuotes(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }

    /** Escapes equals signs, so that not even a search for {@code key=value} finds a field in a text. */
    public static String withoutFields(String text) {
        return text.replace("=", "\\u003d");
    }
}
