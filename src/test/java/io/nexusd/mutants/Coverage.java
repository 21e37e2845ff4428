package io.nexusd.mutants;

import io.nexusd.sim.load.HotSwap;
import io.nexusd.sim.load.Probes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;

/** Which tests reach which mutants. Each test class has a file, with a line for each test: id, processor time, and names of mutants. */
final class Coverage {
    /** Roughly what it costs to start a test. */
    private static final long START_MS = 10;

    record Case(String id, long cpuMs, BitSet reached) {}

    private final List<Mutant> mutants;
    private final Map<String, List<Mutant>> byClass;
    private final List<Case> tests = new ArrayList<>();
    private final int[] testCounts;

    /** Runs the test classes that have no file in the directory yet. */
    Coverage(Population population, Suite suite, Path directory) throws IOException {
        mutants = population.all();
        byClass = mutants.stream().collect(Collectors.groupingBy(Mutant::className));
        testCounts = new int[mutants.size()];
        Files.createDirectories(directory);
        List<String> classes = Suite.classNames();
        List<String> unmeasured = classes.stream()
                .filter(name -> !Files.exists(directory.resolve(name)))
                .toList();
        if (!unmeasured.isEmpty()) {
            replaceClasses(type -> ProbeWriter.instrument(population.original(type), byClass.get(type)));
            for (String testClass : unmeasured) {
                Files.write(directory.resolve(testClass), measure(suite, testClass));
            }
            replaceClasses(population::original);
        }
        for (String testClass : classes) {
            read(directory.resolve(testClass));
        }
    }

    private void replaceClasses(Function<String, byte[]> code) {
        HotSwap.replace(byClass.keySet().stream().collect(Collectors.toMap(type -> type, code)));
    }

    private List<String> measure(Suite suite, String testClass) {
        List<String> lines = new ArrayList<>();
        List<String> failures = suite.run(
                DiscoverySelectors.selectClass(testClass),
                (id, cpuMs) -> lines.add(id + "\t" + cpuMs
                        + Probes.take().stream()
                                .mapToObj(number -> "\t" + mutants.get(number).name())
                                .collect(Collectors.joining())));
        failures.forEach(failure -> System.out.println("left out, since it fails without a mutant: " + failure));
        return lines;
    }

    private void read(Path file) throws IOException {
        Map<String, Integer> numbers = mutants.stream().collect(Collectors.toMap(Mutant::name, Mutant::number));
        for (String line : Files.readAllLines(file)) {
            String[] fields = line.split("\t", -1);
            BitSet reached = new BitSet();
            Stream.of(fields).skip(2).map(numbers::get).filter(Objects::nonNull).forEach(reached::set);
            reached.stream().forEach(number -> testCounts[number]++);
            tests.add(new Case(fields[0], Long.parseLong(fields[1]), reached));
        }
    }

    int testCount(Mutant mutant) {
        return testCounts[mutant.number()];
    }
    /** The tests that reach a mutant, the quickest and nearest first. */
    List<Case> testsOf(Mutant mutant) {
        Map<Case, Double> costs = tests.stream()
                .filter(test -> test.reached().get(mutant.number()))
                .collect(Collectors.toMap(test -> test, test -> (test.cpuMs() + START_MS) / nearness(test, mutant)));
        return costs.keySet().stream().sorted(Comparator.comparing(costs::get)).toList();
    }
    /** High for a test that reaches code of the mutant's class that few others reach. */
    private double nearness(Case test, Mutant mutant) {
        return byClass.get(mutant.className()).stream()
                .filter(other -> test.reached().get(other.number()))
                .mapToDouble(other -> 1.0 / testCount(other))
                .sum();
    }
}
