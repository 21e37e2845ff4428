package io.nexusd.sim;

import io.nexusd.sim.RandomRun.Step;
import io.nexusd.sim.load.InSimLoader;
import io.nexusd.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs random simulations, and prints those that break a promise. */
@Command(
        name = "nexusd-simulate",
        subcommands = Planting.class,
        mixinStandardHelpOptions = true,
        description = "Runs random simulations of whole nodes.")
public final class Explore implements Callable<Integer> {
    private static final int SEEDS_PER_REPORT = 50;
    private static final int SEED_MINUTES = 10;

    @Option(names = "--seed", description = "The first seed; by default a random one.")
    private long seed = new SplittableRandom().nextLong(1_000_000_000_000L);

    @Option(names = "--seeds", description = "The number of seeds; by default 1 without --seconds.")
    private int seeds;

    @Option(names = "--seconds", description = "The time after which no further seed begins.")
    private int seconds;

    @Option(
            names = "--steps",
            split = ",",
            description = "The faults to draw from; by default all: ${COMPLETION-CANDIDATES}.")
    private Set<Step> steps;

    @Option(names = "--harsh", description = "Draws all faults, whatever --steps says.")
    private boolean isHarsh;

    @Option(
            names = "--swarm",
            description =
                    "Lets each seed choose some of the faults, so that rare combinations follow each other more often.")
    private boolean isSwarm;

    @Option(names = "--fail-fast", description = "Ends at the first seed that fails.")
    private boolean failsFast;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Explore())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() {
        long startNs = System.nanoTime();
        int most = seeds > 0 ? seeds : seconds > 0 ? Integer.MAX_VALUE : 1;
        int runs = 0;
        int failures = 0;
        Map<String, LongSummaryStatistics> excuses = new TreeMap<>();
        Map<Subsystem, List<Long>> failed = new EnumMap<>(Subsystem.class);
        Set<Step> drawn = steps == null || isHarsh ? Step.all() : steps;
        for (;
                runs < most
                        && !(failsFast && failures > 0)
                        && (seconds == 0 || System.nanoTime() - startNs < seconds * 1_000_000_000L);
                runs++) {
            CompletableFuture<Void> end = watch(seed + runs);
            try {
                Object fingerprint = run(seed + runs, isSwarm ? some(drawn, seed + runs) : drawn, most == 1, excuses);
                if (most == 1) {
                    System.out.println("fingerprint " + fingerprint);
                }
            } catch (Throwable failure) {
                failures++;
                for (Subsystem subsystem : Subsystem.in(String.valueOf(failure.getMessage()))) {
                    failed.computeIfAbsent(subsystem, first -> new ArrayList<>())
                            .add(seed + runs);
                }
                System.out.println("FAILED seed " + (seed + runs) + ": " + failure.getMessage() + "\n");
            }
            end.complete(null);
            if ((runs + 1) % SEEDS_PER_REPORT == 0) {
                System.err.printf(
                        "%d seeds, %d failed, %d s%n",
                        runs + 1, failures, (System.nanoTime() - startNs) / 1_000_000_000);
            }
        }
        excuses.forEach((excuse, counts) ->
                System.out.printf("excused %6d times in %4d seeds: %s%n", counts.getSum(), counts.getCount(), excuse));
        failed.forEach((subsystem, numbers) ->
                System.out.printf("%sfailed in %d seeds: %s%n", subsystem.label(), numbers.size(), numbers));
        System.out.printf(
                "%d of %d seeds from %d failed, in %d s%n",
                failures, runs, seed, (System.nanoTime() - startNs) / 1_000_000_000);
        return failures == 0 ? 0 : 1;
    }

    /** About a quarter of the faults. Every mesh can have a start, so the choice is never empty. */
    private static Set<Step> some(Set<Step> steps, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Set<Step> chosen = EnumSet.of(Step.START);
        steps.stream().sorted().filter(step -> random.nextInt(4) == 0).forEach(chosen::add);
        return chosen;
    }

    /** Ends the program unless the result is completed in time, because nothing can stop a task of the simulation that spins. */
    @SuppressWarnings("FutureReturnValueIgnored") // The program ends.
    private static CompletableFuture<Void> watch(long seed) {
        CompletableFuture<Void> end = new CompletableFuture<Void>().orTimeout(SEED_MINUTES, TimeUnit.MINUTES);
        end.exceptionally(timeout -> {
            System.out.println("FAILED seed " + seed + ": it has not ended within " + SEED_MINUTES + " minutes");
            Thread.getAllStackTraces().entrySet().stream()
                    .filter(thread -> thread.getKey().getName().equals("simulation"))
                    .flatMap(thread -> Arrays.stream(thread.getValue()))
                    .forEach(frame -> System.out.println("    at " + frame));
            System.exit(1);
            return null;
        });
        return end;
    }

    /** Runs a seed, adds to the counts of excuses, and returns its fingerprint. Throws if it breaks a promise. */
    static Object run(long seed, Set<Step> steps, boolean keepsEvents, Map<String, LongSummaryStatistics> excuses)
            throws Throwable {
        return InSimLoader.call(
                Seed.class, "run", seed, steps.stream().map(Step::name).toList(), keepsEvents, excuses);
    }

    /** The part that runs in the loader of the simulation. */
    static final class Seed {
        long run(long seed, List<String> steps, boolean keepsEvents, Map<String, LongSummaryStatistics> excuses) {
            RandomRun run = new RandomRun(
                    seed, Set.copyOf(steps.stream().map(Step::valueOf).toList()));
            List<String> violations = run.run();
            run.sim.excuses.counts.forEach(
                    (excuse, count) -> excuses.computeIfAbsent(excuse, first -> new LongSummaryStatistics())
                            .accept(count));
            if (!violations.isEmpty()) {
                throw new AssertionError(String.join("\n", violations));
            }
            if (keepsEvents) {
                System.out.println(World.report("Seed.run"));
            }
            return run.sim.fingerprint();
        }
    }
}
