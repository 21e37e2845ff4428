package io.nexusd.config.schema;

import java.util.Optional;

/**
 * The result of parsing a value: the value or a problem.
 *
 * @param problem completes the sentence "the value ...", empty if there is a value
 */
public record ParseResult<T>(Optional<T> value, String problem) {
    public static <T> ParseResult<T> of(T value) {
        return new ParseResult<>(Optional.of(value), "");
    }

    public static <T> ParseResult<T> failed(String problem) {
        return new ParseResult<>(Optional.empty(), problem);
    }
}
