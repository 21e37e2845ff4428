package io.nexusd.config;

import io.nexusd.config.source.Problem;
import java.util.List;

/** The result of evaluating the command line and the configuration. */
public sealed interface LoadResult {
    /**
     * A valid configuration, with which the daemon can start.
     *
     * @param warnings entries that are ignored
     */
    record Loaded(EffectiveConfig config, List<Problem> warnings) implements LoadResult {
        public Loaded {
            warnings = List.copyOf(warnings);
        }
    }

    /** Output for the user and an exit code, after {@code --help} or an error. */
    record ShowAndExit(int exitCode, String stdout, String stderr) implements LoadResult {}
}
