package io.nexusd.config;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.SafeValue;
import io.nexusd.model.Crc64;
import io.nexusd.proto.survey.SurveyWire.ConfigValue;
import io.nexusd.security.Sha256;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a configuration that should be the same on all nodes of a mesh, as other nodes may see it: secrets and the contents of files are
 * replaced by fingerprints.
 */
final class SharedConfig {
    private static final int FINGERPRINT_DIGITS = 16;

    private SharedConfig() {}

    /** The values of all keys that should be the same, in the order of the documentation. */
    static List<ConfigValue> values(EffectiveConfig config) {
        return Keys.ALL.stream()
                .filter(key -> !Keys.OF_ONE_NODE.contains(key))
                .map(key -> value(config, key))
                .toList();
    }

    /**
     * A hash of these values, never 0. Values that are the default do not count, so nodes of different versions can have the same hash
     * although one of them has additional keys.
     */
    static long hash(EffectiveConfig config) {
        List<String> lines = new ArrayList<>();
        lines.add("configuration");
        for (Key<?> key : Keys.ALL) {
            if (!Keys.OF_ONE_NODE.contains(key) && !config.isDefault(key)) {
                ConfigValue value = value(config, key);
                lines.add(value.getKey() + "=" + value.getValue());
            }
        }
        return Crc64.ofLines(lines);
    }

    private static ConfigValue value(EffectiveConfig config, Key<?> key) {
        String text = config.value(key).text();
        String content = config.fileContent(key).orElse(text);
        boolean isHidden = !text.isEmpty() && (key.secret() || SecurityKeys.FILES.contains(key));
        return ConfigValue.newBuilder()
                .setKey(key.path())
                .setValue(
                        isHidden
                                ? Sha256.hex(content).substring(0, FINGERPRINT_DIGITS)
                                : SafeValue.withoutPassword(text))
                .setHidden(isHidden)
                .build();
    }
}
