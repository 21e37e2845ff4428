package io.nexusd.config.source;

import io.nexusd.config.schema.SafeValue;
import io.nexusd.telemetry.SafeText;

/**
 * An error in the configuration. All errors are reported together.
 *
 * @param key the key or flag as the user has written it
 * @param value the invalid value, empty if the key itself is invalid
 * @param source the origin: {@code flag --mesh-port}, {@code environment MESH_PORT}, {@code file /path line 3}
 * @param rule the violated rule and the remedy
 */
public record Problem(String key, String value, String source, String rule) {
    /** Returns the problem on one line. */
    @Override
    public String toString() {
        StringBuilder line = new StringBuilder(SafeValue.plain(key));
        if (!value.isEmpty()) {
            line.append(": ").append(SafeValue.quoted(value));
        }
        if (!source.isEmpty()) {
            line.append(" (").append(source).append(')');
        }
        return SafeText.escaped(line.append(": ").append(rule).toString());
    }
}
