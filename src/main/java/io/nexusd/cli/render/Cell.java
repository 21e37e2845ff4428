package io.nexusd.cli.render;

/**
 * A value in a table.
 *
 * @param value the value in JSON, null if there is none
 * @param text the value in a table
 */
public record Cell(Object value, String text, AnsiStyle style) {
    /** Escapes the text, which may come from a message or from another node. */
    public Cell {
        text = Text.safe(text);
    }

    /** A value whose text is its default representation. */
    public static Cell of(Object value) {
        return value instanceof Cell cell ? cell : new Cell(value, Text.of(value), AnsiStyle.PLAIN);
    }

    public static Cell of(Object value, String text) {
        return new Cell(value, text, AnsiStyle.PLAIN);
    }

    public static Cell duration(long ms) {
        return of(ms, Text.duration(ms));
    }

    public static Cell bytes(long bytes) {
        return of(bytes, Text.bytes(bytes));
    }

    /** A state, coloured by severity. */
    public static Cell state(String state) {
        AnsiStyle style =
                switch (state) {
                    case "alive", "streaming", "ready" -> AnsiStyle.GOOD;
                    case "suspected", "away", "paused", "not ready" -> AnsiStyle.WARNING;
                    case "dead" -> AnsiStyle.BAD;
                    default -> AnsiStyle.PLAIN;
                };
        return new Cell(state, Text.of(state), style);
    }

    boolean isNumber() {
        return value instanceof Number;
    }
}
