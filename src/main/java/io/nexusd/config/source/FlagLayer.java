package io.nexusd.config.source;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.KeyTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Assigns the values of command line flags, which {@code Flags} has parsed, to keys. */
final class FlagLayer {
    private FlagLayer() {}

    static ConfigLayer read(KeyTable keys, Map<String, String> flags) {
        Map<Key<?>, RawValue> values = new HashMap<>();
        for (Key<?> key : keys.all()) {
            key.flags().stream()
                    .filter(flags::containsKey)
                    .findFirst()
                    .ifPresent(name -> values.put(key, RawValue.of(name, flags.get(name), "flag " + name)));
        }
        return new ConfigLayer(values, List.of());
    }
}
