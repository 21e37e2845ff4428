package io.nexusd.config.schema;

import java.util.Optional;

/**
 * A key or a value that an earlier release has accepted. A configuration that still has it stays valid, and causes a warning.
 *
 * @param key the removed key, or the present key of a removed value
 * @param value the removed value; empty if the whole key is removed
 * @param successor the key that gets the value instead, unless the same source sets that key too; empty if the setting is ignored
 * @param replacement the text that the successor gets; empty for the text that was set
 * @param advice why it was removed, or what to use instead
 */
public record Removal(
        Key<?> key, Optional<String> value, Optional<Key<?>> successor, Optional<String> replacement, String advice) {
    /** A removed key with its flags, which is ignored. */
    public static Removal ofKey(String path, String advice, String... flags) {
        Key<String> key =
                Key.of(path, ValueTypes.optionalText(4096), "", advice).flag(flags);
        return new Removal(key, Optional.empty(), Optional.empty(), Optional.empty(), advice);
    }

    /** A removed value, which is ignored. */
    public static Removal ofValue(Key<?> key, String value, String advice) {
        return new Removal(key, Optional.of(value), Optional.empty(), Optional.empty(), advice);
    }

    /** The same removal, whose value goes to another key. */
    public Removal into(Key<?> other) {
        return new Removal(key, value, Optional.of(other), replacement, advice);
    }

    /** The same removal, which sets a key to a fixed text. */
    public Removal into(Key<?> other, String text) {
        return new Removal(key, value, Optional.of(other), Optional.of(text), advice);
    }

    /** Whether it applies to a text of its key. */
    public boolean matches(String text) {
        return value.map(text.strip()::equalsIgnoreCase).orElse(true);
    }

    /** The warning, which completes a sentence about the setting. */
    public String warning() {
        return "was removed and "
                + successor
                        .map(other -> "is read as " + other.path()
                                + replacement.map(text -> ": " + text).orElse(""))
                        .orElse("is ignored")
                + "; " + advice;
    }
}
