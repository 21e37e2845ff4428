package io.nexusd.config.keys;

import io.nexusd.config.schema.Removal;
import java.util.List;

/** The keys and values of earlier releases that no longer exist. Configuration files outlast a release, so a row is never deleted. */
final class RemovedSettings {
    private RemovedSettings() {}

    static List<Removal> all() {
        return List.of();
    }
}
