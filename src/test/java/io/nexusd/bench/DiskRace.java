package io.nexusd.bench;

import io.nexusd.testkit.TestDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The figures of the data directory: jobs beside JetStream on files, retained messages beside Mosquitto, and a start. */
public final class DiskRace {
    private DiskRace() {}

    /** Runs the parts that the arguments name, or all. */
    public static void main(String[] args) throws Exception {
        List<String> parts = args.length > 1 ? List.of(args) : List.of("jobs", "retained", "start");
        if (parts.contains("jobs")) {
            JobRace.run(1, Optional.of(directory()));
            JobRace.run(3, Optional.of(directory()));
        }
        if (parts.contains("retained")) {
            MqttRace.run(Optional.of(directory()));
        }
        if (parts.contains("start")) {
            StoredStart.run(directory());
        }
        System.exit(0);
    }

    private static Path directory() throws Exception {
        return Files.createTempDirectory(TestDaemon.logDirectory(), "data");
    }
}
