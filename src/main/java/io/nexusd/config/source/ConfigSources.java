package io.nexusd.config.source;

import java.util.Map;

/**
 * The sources of the configuration. Flags and environment do not change after the start of the process; files are read at each load.
 *
 * @param flags values by flag name
 */
public record ConfigSources(Map<String, String> flags, Map<String, String> environment, FileSource files) {
    public ConfigSources {
        flags = Map.copyOf(flags);
        environment = Map.copyOf(environment);
    }
}
