package io.nexusd.config.schema;

/**
 * The type of a key: parses, validates and formats its value.
 *
 * @param <T> the type of the value in {@link io.nexusd.model.Settings}
 */
public interface ValueType<T> {
    /** Parses a value; never throws. */
    ParseResult<T> parse(String text);

    /** Returns the allowed values as a noun phrase, for error messages and documentation. */
    String rule();

    /** Returns the canonical text of a value, which {@link #parse} accepts. Equal values have equal texts. */
    default String text(T value) {
        return String.valueOf(value);
    }

    /** True if the value is written as a YAML list or mapping of any depth. {@link #parse} then gets it as JSON. */
    default boolean isStructured() {
        return false;
    }

    /** True if the value can also be written as a YAML list. */
    default boolean isList() {
        return false;
    }

    /** True if a mapping within a structured value may not have a key twice. Otherwise the last one counts. */
    default boolean refusesRepeatedKeys() {
        return false;
    }
}
