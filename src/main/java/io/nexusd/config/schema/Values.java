package io.nexusd.config.schema;

import io.nexusd.proto.admin.ConfigEntry;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The effective values of a program's keys. Keys with an invalid value are missing. */
public record Values(KeyTable keys, Map<Key<?>, Value<?>> byKey) {
    /**
     * An effective value.
     *
     * @param text the canonical text of the value
     * @param source the source that sets it, or {@code default}
     */
    public record Value<T>(T value, String text, String source) {}

    public Values {
        byKey = Map.copyOf(byKey);
    }

    /** Whether every key has a valid value. */
    public boolean isComplete() {
        return byKey.size() == keys.all().size();
    }

    // The map is filled from Key<T> to Value<T> only.
    @SuppressWarnings("unchecked")
    public <T> Optional<Value<T>> find(Key<T> key) {
        return Optional.ofNullable((Value<T>) byKey.get(key));
    }

    public <T> T get(Key<T> key) {
        return find(key).orElseThrow().value();
    }

    /** Returns all keys with their values and sources, in the order of the documentation. Secrets are hidden. */
    public List<ConfigEntry> entries() {
        return keys.all().stream()
                .map(key -> ConfigEntry.newBuilder()
                        .setKey(key.path())
                        .setValue(shown(key))
                        .setSource(byKey.get(key).source())
                        .build())
                .toList();
    }

    /** Returns the value for output, hidden if it is secret. */
    public String shown(Key<?> key) {
        return key.shown(byKey.get(key).text());
    }

    /** Returns the SHA-256 of all keys and values in hexadecimal. It does not depend on the sources. */
    public String digest() {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            for (Key<?> key : keys.all()) {
                String line = key.path() + "=" + byKey.get(key).text() + "\n";
                sha256.update(line.getBytes(StandardCharsets.UTF_8));
            }
            return HexFormat.of().formatHex(sha256.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns the keys of this table whose values differ from other ones, or are new. */
    public List<Key<?>> changedFrom(Values before) {
        List<Key<?>> changed = new ArrayList<>();
        for (Key<?> key : keys.all()) {
            Key<?> same = before.keys.byPath().get(key.path());
            if (same == null
                    || !before.byKey.get(same).text().equals(byKey.get(key).text())) {
                changed.add(key);
            }
        }
        return changed;
    }
}
