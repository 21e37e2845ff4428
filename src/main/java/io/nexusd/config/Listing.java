package io.nexusd.config;

import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.schema.SafeValue;
import io.nexusd.proto.admin.ConfigEntry;
import io.nexusd.telemetry.SafeText;
import java.util.List;
import java.util.Optional;

/** The output of {@code --check-config}. */
public final class Listing {
    private Listing() {}

    /**
     * Returns a configuration as YAML, which can be loaded again.
     *
     * @param notes further lines, which become comments
     */
    public static String of(
            Optional<String> file, KeyTable keys, List<ConfigEntry> entries, String digest, List<String> notes) {
        StringBuilder text = new StringBuilder("# configuration file: ")
                .append(file.orElse("none"))
                .append('\n');
        for (ConfigEntry entry : entries) {
            String note = keys.byPath().get(entry.getKey()).defaultNote();
            text.append(entry.getKey())
                    .append(": ")
                    .append(SafeValue.yaml(entry.getValue()))
                    .append("  # ")
                    .append(entry.getSource())
                    .append(entry.getValue().isEmpty() ? ", " + note : "")
                    .append('\n');
        }
        notes.forEach(line -> text.append("# ").append(SafeText.escaped(line)).append('\n'));
        return text.append("# digest: sha256:").append(digest).append('\n').toString();
    }
}
