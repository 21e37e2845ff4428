package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import java.util.LinkedHashMap;
import java.util.Map;

/** New values for all keys, derived from the table of keys. */
public final class KeyValues {
    private KeyValues() {}

    /** Returns the default value of a key for output. */
    public static String defaultText(String key) {
        return Keys.BY_PATH.get(key).defaultText();
    }

    /**
     * Returns a valid value for each key that differs from the current one, in the order of the documentation.
     *
     * @param usual current values by key, by default the default value
     * @param fitting values for keys whose valid values do not all work in the environment of the test
     */
    public static Map<String, String> changes(Map<String, String> usual, Map<String, String> fitting) {
        assertThat(Keys.BY_PATH).as("known keys").containsKeys(fitting.keySet().toArray(String[]::new));
        Map<String, String> values = new LinkedHashMap<>();
        for (Key<?> key : Keys.ALL) {
            String value = fitting.containsKey(key.path()) ? fitting.get(key.path()) : Samples.first(key);
            assertThat(key.type().parse(value).value())
                    .as(key.path() + " " + value)
                    .isPresent();
            assertThat(value).as(key.path()).isNotEqualTo(usual.getOrDefault(key.path(), key.defaultText()));
            values.put(key.path(), value);
        }
        return values;
    }
}
