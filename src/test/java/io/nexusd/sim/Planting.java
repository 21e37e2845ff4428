package io.nexusd.sim;

import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Tests the random runs and the checker: each {@link PlantedFault} must fail a seed that passes without it. */
@Command(
        name = "planted",
        mixinStandardHelpOptions = true,
        description = "Fails unless the random runs find each planted fault.")
final class Planting implements Callable<Integer> {
    private static final int SEEDS = 200;

    /** The least number of all faults that the seeds of each build must find. */
    private static final int FOUND_EARLY = 15;

    @Parameters(description = "By default all: ${COMPLETION-CANDIDATES}.")
    private Set<PlantedFault> faults = EnumSet.allOf(PlantedFault.class);

    /** By seed, whether it passes without a planted fault. */
    private final Map<Long, Boolean> passes = new HashMap<>();

    @Override
    public Integer call() {
        int found = 0;
        int early = 0;
        for (PlantedFault fault : faults) {
            try {
                early += firstFailingSeed(fault) <= RandomSimulationTest.SEEDS ? 1 : 0;
                found++;
            } catch (IOException e) {
                System.out.println("NOT FOUND " + fault + ": " + e.getMessage());
            }
        }
        System.out.printf(
                "%d of %d faults found, %d within %d seeds%n", found, faults.size(), early, RandomSimulationTest.SEEDS);
        return found == faults.size() && (early >= FOUND_EARLY || found < PlantedFault.values().length) ? 0 : 1;
    }

    /** Passes over the seeds that fail without any planted fault. */
    private long firstFailingSeed(PlantedFault fault) throws IOException {
        for (long seed = 1; ; seed++) {
            Optional<String> failure = Optional.empty();
            fault.plant();
            for (; seed <= SEEDS; seed++) {
                failure = passes.getOrDefault(seed, true) ? failureOf(seed, fault::explains) : Optional.empty();
                if (failure.isPresent()) {
                    break;
                }
            }
            fault.remove();
            if (failure.isEmpty()) {
                throw new IOException("no seed has failed");
            }
            if (passes.computeIfAbsent(
                    seed, number -> failureOf(number, any -> true).isEmpty())) {
                System.out.println("found " + fault + " with seed " + seed + ": " + failure.get());
                return seed;
            }
        }
    }

    private static Optional<String> failureOf(long seed, Predicate<String> counts) {
        try {
            Explore.run(seed, RandomRun.Step.all(), false, new TreeMap<>());
            return Optional.empty();
        } catch (Throwable e) {
            return String.valueOf(e.getMessage())
                    .lines()
                    .takeWhile(line -> !line.startsWith("seed "))
                    .filter(counts)
                    .findFirst();
        }
    }
}
