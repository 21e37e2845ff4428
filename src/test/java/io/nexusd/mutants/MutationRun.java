package io.nexusd.mutants;

import io.nexusd.sim.Seeds;
import io.nexusd.sim.load.HotSwap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Tests a random sample of mutants. All limits are in processor time, so a busy machine kills none. */
@Command(
        name = "nexusd-mutants",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Fails unless the tests kill " + Results.REQUIRED_PERCENT + "%% of a sample of mutants.")
public final class MutationRun implements Callable<Integer> {
    private static final Path OUTPUT = Path.of("target/mutants");
    private static final Path EQUIVALENTS = Path.of("src/test/resources/equivalent-mutants.tsv");
    /** The exit code at which the script starts a new JVM, since a thread cannot be stopped. */
    private static final int RESTART = 75;
    /** A test is endless after this processor time plus {@link #ENDLESS_FACTOR} times its usual one. */
    private static final long ENDLESS_MS = 20_000;

    private static final int ENDLESS_FACTOR = 10;

    @Option(
            names = "--seed",
            required = true,
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Chooses the sample; the script draws one by default.")
    private long seed;

    @Option(names = "--sample", description = "The number of mutants.")
    private int size = 200;

    @Option(names = "--seconds", description = "The processor time after which a mutant has survived.")
    private double seconds = 20;

    @Option(names = "--only", description = "Takes only mutants whose names contain this regular expression.")
    private Pattern only = Pattern.compile(".*");

    private final Suite suite = new Suite();

    private record Outcome(Verdict verdict, String testId) {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new MutationRun())
                .setOverwrittenOptionsAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Population population = new Population();
        Coverage coverage = new Coverage(population, suite, OUTPUT.resolve("coverage"));
        Files.write(
                OUTPUT.resolve("reached.tsv"),
                population.all().stream()
                        .map(each -> coverage.testCount(each) + "\t" + each.name() + "\tline "
                                + each.details().getLineNumber())
                        .toList());
        List<Mutant> mutants = new ArrayList<>(population.all());
        mutants.removeIf(each -> !only.matcher(each.name()).find());
        Collections.shuffle(mutants, Seeds.random(seed));
        System.out.printf("seed %d draws from %d mutants%n", seed, mutants.size());
        Results results = new Results(OUTPUT.resolve("verdicts.tsv"));
        for (Mutant mutant : mutants.stream()
                .limit(size)
                .filter(each -> !results.has(each.name()))
                .toList()) {
            HotSwap.replace(Map.of(mutant.className(), population.mutated(mutant)));
            Outcome outcome = run(coverage.testsOf(mutant));
            HotSwap.replace(Map.of(mutant.className(), population.original(mutant.className())));
            // A failure that remains without the mutant proves nothing, and this JVM can no longer be trusted.
            boolean isSpoiled = outcome.verdict() == Verdict.KILLED && !suite.passes(outcome.testId());
            results.add(
                    mutant.name(),
                    isSpoiled ? Verdict.SURVIVED : outcome.verdict(),
                    "line " + mutant.details().getLineNumber() + "\t" + outcome.testId());
            if (isSpoiled || outcome.verdict() == Verdict.ENDLESS) {
                return RESTART;
            }
        }
        Map<String, String> equivalents = Files.readAllLines(EQUIVALENTS).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("\t", -1))
                .collect(Collectors.toMap(fields -> fields[0], fields -> fields[1]));
        return results.report(equivalents, System.out::println) ? 0 : 1;
    }

    private Outcome run(List<Coverage.Case> tests) throws InterruptedException {
        double leftMs = seconds * 1000;
        Verdict verdict = tests.isEmpty() ? Verdict.UNREACHED : Verdict.SURVIVED;
        for (Coverage.Case test : tests) {
            if (test.cpuMs() > leftMs) {
                verdict = Verdict.CAPPED;
                continue;
            }
            long startMs = Suite.cpuMs();
            Verdict own = run(test);
            if (own.isKill()) {
                return new Outcome(own, test.id());
            }
            leftMs -= Suite.cpuMs() - startMs;
        }
        return new Outcome(verdict, "");
    }

    private Verdict run(Coverage.Case test) throws InterruptedException {
        long endMs = Suite.cpuMs() + ENDLESS_MS + ENDLESS_FACTOR * test.cpuMs();
        AtomicBoolean hasPassed = new AtomicBoolean();
        Thread thread = new Thread(() -> hasPassed.set(suite.passes(test.id())), "mutant");
        thread.start();
        while (thread.isAlive()) {
            if (Suite.cpuMs() > endMs) {
                return Verdict.ENDLESS;
            }
            thread.join(500);
        }
        return hasPassed.get() ? Verdict.SURVIVED : Verdict.KILLED;
    }
}
