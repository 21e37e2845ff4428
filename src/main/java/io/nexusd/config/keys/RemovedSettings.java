package io.nexusd.config.keys;

import io.nexusd.config.schema.Removal;
import java.util.List;

/** The keys and values of earlier releases that no longer exist. Configuration files outlast a release, so a row is never deleted. */
final class RemovedSettings {
    private RemovedSettings() {}

    static List<Removal> all() {
        String refuses = "a full group refuses the publish";
        String logs = "subscribers resume from the origin logs, see history.log-bytes";
        return List.of(
                Removal.ofKey("history.messages-per-topic", logs, "--message-buffer-size"),
                Removal.ofKey("history.max-bytes", logs, "--max-buffer-memory"),
                Removal.ofValue(JobKeys.WHEN_FULL, "keep", refuses).into(JobKeys.WHEN_FULL, "refuse"),
                Removal.ofValue(JobKeys.UNDECLARED_WHEN_FULL, "keep", refuses)
                        .into(JobKeys.UNDECLARED_WHEN_FULL, "refuse"));
    }
}
