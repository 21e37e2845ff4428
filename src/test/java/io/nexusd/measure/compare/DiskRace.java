package io.nexusd.measure.compare;

import io.nexusd.measure.Launch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The figures of the data directory: jobs beside JetStream on files, retained messages beside Mosquitto, and a start. */
@Command(name = "nexusd-compare --disk")
public final class DiskRace implements Callable<Integer> {
    private enum Part {
        JOBS,
        RETAINED,
        START,
        OPERATIONS,
        DELAYED
    }

    @Option(names = "--disk", hidden = true)
    boolean isSelected;

    @Parameters(description = "Of ${COMPLETION-CANDIDATES}; all by default. The last three need root.")
    private List<Part> parts = List.of(Part.values());

    @Override
    public Integer call() throws Exception {
        if (parts.contains(Part.JOBS)) {
            new JobRace(1, Optional.of(Launch.directory("data"))).call();
            new JobRace(3, Optional.of(Launch.directory("data"))).call();
        }
        if (parts.contains(Part.RETAINED)) {
            MqttRace.run(Optional.of(Launch.directory("data")));
        }
        if (parts.contains(Part.START)) {
            StoredStart.run(Launch.directory("data"));
        }
        if (parts.contains(Part.OPERATIONS)) {
            StoredOperations.run(Launch.directory("data"));
        }
        if (parts.contains(Part.DELAYED)) {
            StoredDelays.run(Launch.directory("data"));
        }
        return 0;
    }
}
