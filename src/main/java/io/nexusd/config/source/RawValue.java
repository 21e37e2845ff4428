package io.nexusd.config.source;

/**
 * The unparsed text of a value.
 *
 * @param name the path, flag or environment variable that sets it
 * @param source the source for the effective configuration, such as {@code file /path}
 * @param place the source for error messages, with the line number if there is one
 * @param sharedName whether other software may use the name too, so that an overridden value is not validated
 */
public record RawValue(String name, String text, String source, String place, boolean sharedName) {
    public static RawValue of(String name, String text, String source) {
        return new RawValue(name, text, source, source, false);
    }

    Problem problem(String rule) {
        return new Problem(name, text, place, rule);
    }
}
