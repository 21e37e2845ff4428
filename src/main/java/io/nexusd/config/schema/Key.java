package io.nexusd.config.schema;

import io.nexusd.security.Secrets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A configuration key, from which flags, environment variables, validation and documentation are derived.
 *
 * @param path the name in the file, such as {@code mesh.port}
 * @param defaultText the default value, empty if {@code defaultNote} describes it
 * @param defaultNote description of a default that is determined at run time, otherwise empty
 * @param flags command line flags that set the key, in descending precedence
 * @param plainNames environment variables besides {@link #environmentName()}, in descending precedence
 * @param effect description in one line
 * @param detail further sentences for the reference and the commented file, or empty
 * @param unit unit of a number, or empty
 * @param components the components that read the key and apply its changes, separated by ", "; a test compares them with the code
 * @param secret whether the value is never shown
 * @param <T> the type of the value
 */
public record Key<T>(
        String path,
        ValueType<T> type,
        String defaultText,
        String defaultNote,
        List<String> flags,
        List<String> plainNames,
        String effect,
        String detail,
        String unit,
        String components,
        boolean secret) {

    public static <T> Key<T> of(String path, ValueType<T> type, String components, String effect) {
        return new Key<>(path, type, "", "", List.of(), List.of(), effect, "", "", components, false);
    }

    public Key<T> defaultsTo(Object value) {
        String text = String.valueOf(value);
        return new Key<>(path, type, text, defaultNote, flags, plainNames, effect, detail, unit, components, secret);
    }

    public Key<T> defaultIs(String note) {
        return new Key<>(path, type, defaultText, note, flags, plainNames, effect, detail, unit, components, secret);
    }

    public Key<T> flag(String... names) {
        return new Key<>(
                path,
                type,
                defaultText,
                defaultNote,
                List.of(names),
                plainNames,
                effect,
                detail,
                unit,
                components,
                secret);
    }

    public Key<T> environment(String... names) {
        return new Key<>(
                path, type, defaultText, defaultNote, flags, List.of(names), effect, detail, unit, components, secret);
    }

    /** Sets the unit. Values in {@code bytes} also accept sizes such as {@code 64K}, and values in {@code ms} or {@code s} times such as {@code 10m}. */
    public Key<T> in(String newUnit) {
        ValueType<T> unitType =
                switch (newUnit) {
                    case "bytes" -> ValueTypes.size(type);
                    case "ms" -> ValueTypes.time(type, TimeUnit.MILLISECONDS);
                    case "s" -> ValueTypes.time(type, TimeUnit.SECONDS);
                    default -> type;
                };
        return new Key<>(
                path,
                unitType,
                defaultText,
                defaultNote,
                flags,
                plainNames,
                effect,
                detail,
                newUnit,
                components,
                secret);
    }

    /** Makes a time accept the word never, which is its default and stands for the given value. To be called after {@link #in}. */
    public Key<T> defaultsToNever(T never) {
        ValueType<T> wider = ValueTypes.orNever(type, never);
        return new Key<>(
                path,
                wider,
                ValueTypes.NEVER,
                defaultNote,
                flags,
                plainNames,
                effect,
                detail,
                unit,
                components,
                secret);
    }

    public Key<T> explained(String sentences) {
        return new Key<>(
                path, type, defaultText, defaultNote, flags, plainNames, effect, sentences, unit, components, secret);
    }

    public Key<T> hidden() {
        return new Key<>(
                path, type, defaultText, defaultNote, flags, plainNames, effect, detail, unit, components, true);
    }

    /** Returns the packages of the components that read the key. */
    public Set<String> readers() {
        return Set.of(components.split(", "));
    }

    /** Returns the value for output, hidden if it is secret. */
    public String shown(String text) {
        return secret && !text.isEmpty() ? "(hidden)" : SafeValue.withoutPassword(Secrets.hidden(text));
    }

    /** Returns the environment variable that is derived from the path. */
    public String environmentName() {
        return "NEXUSD_" + path.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /** Returns the first element of the path. */
    public String section() {
        return path.substring(0, path.indexOf('.'));
    }

    /** Returns the default value or its description. */
    public String shownDefault() {
        return defaultNote.isEmpty() ? defaultText : defaultNote;
    }

    /** Keys are compared by their paths, which are unique. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Key<?> key && path.equals(key.path);
    }

    @Override
    public int hashCode() {
        return path.hashCode();
    }
}
