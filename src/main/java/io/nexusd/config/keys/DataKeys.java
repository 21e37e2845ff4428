package io.nexusd.config.keys;

import static io.nexusd.config.schema.Units.MIB;
import static io.nexusd.config.schema.Units.ONE_TIB;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ValueTypes;

/** The configuration keys of the data directory. */
public final class DataKeys {
    public static final Key<String> DIR = Key.of(
                    "data.dir",
                    ValueTypes.file("a path, or memory"),
                    "core.routing, frontend.grpc, launch, mesh.gossip, storage",
                    "Directory in which retained messages, jobs, MQTT sessions and durable subscriptions survive a restart; memory stores nothing.")
            .defaultIs("usual place of the platform")
            .flag("--data-dir")
            .explained("Each node needs its own. A change takes effect at the next start.");

    static final Key<Long> MAX_BYTES = Key.of(
                    "data.max-bytes",
                    ValueTypes.longInteger(64 * 1024, ONE_TIB),
                    "frontend.grpc, storage",
                    "Size of the stored data from which publishes that need the disk are refused.")
            .defaultsTo(1024L * MIB)
            .in("bytes");

    static final Key<Boolean> OUTLIVES_HOST = Key.of(
                    "data.outlives-host",
                    ValueTypes.trueOrFalse(),
                    "core.routing",
                    "Whether the directory survives the loss of its host, as a network volume does. The disk then counts as a second copy for jobs.min-copies.")
            .defaultsTo(false);

    private DataKeys() {}
}
