package io.nexusd.sim;

import io.nexusd.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    private static final Pattern FAILURE = Pattern.compile("FAILED seed (\\d+): (.*)");

    @Parameters(description = "By default all: ${COMPLETION-CANDIDATES}.")
    private Set<PlantedFault> faults = EnumSet.allOf(PlantedFault.class);

    private final Set<Long> passingSeeds = new HashSet<>();

    @Override
    public Integer call() throws InterruptedException {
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

    private long firstFailingSeed(PlantedFault fault) throws IOException, InterruptedException {
        Path classes = fault.compile();
        Path log = classes.resolve("output.log");
        List<String> command = Program.java(
                "-Xmx1500m",
                "-Xmn500m",
                "-XX:ReservedCodeCacheSize=160m",
                "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path"),
                Explore.class.getName(),
                "--seed=1",
                "--seeds=" + SEEDS,
                "--fail-fast");
        new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        Matcher failure = FAILURE.matcher(Files.readString(log));
        if (!failure.find()) {
            throw new IOException("no seed has failed; see " + log);
        }
        long seed = Long.parseLong(failure.group(1));
        if (!passingSeeds.contains(seed)) {
            try {
                Explore.run(seed, EnumSet.allOf(RandomRun.Step.class), false, new TreeMap<>());
            } catch (Throwable e) {
                throw new IOException("seed " + seed + " fails without it too", e);
            }
            passingSeeds.add(seed);
        }
        System.out.println("found " + fault + " with seed " + seed + ": " + failure.group(2));
        return seed;
    }
}
