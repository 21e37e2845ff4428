package io.nexusd.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs tests in this JVM. None of them waits in real time, so a busy machine cannot fail one. */
final class Suite {
    private static final Pattern INCLUDED = Pattern.compile(
            "io\\.nexusd\\.(core\\.(jobs|retained|roaming|session\\.storage)\\..*|sim\\.\\w+Simulation)Test");
    /** These are slow, about other features, or in real time. Leaving them out can only lower the score. */
    private static final Pattern EXCLUDED = Pattern.compile(
            ".*\\.(Random\\w*|Gossip|Gap|Link|Membership|Recovery|Replay|Resume|ReusedAddress|Sparse|Quiet|Starvation)SimulationTest|.*RetainedSyncTest");

    private final Launcher launcher = LauncherFactory.create();

    static List<String> classNames() throws IOException {
        Path root = Path.of("target/test-classes");
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(file ->
                            root.relativize(file).toString().replace('/', '.').replaceAll("\\.class$", ""))
                    .filter(INCLUDED.asMatchPredicate()
                            .and(EXCLUDED.asMatchPredicate().negate()))
                    .sorted()
                    .toList();
        }
    }
    /** The processor time of this JVM. */
    static long cpuMs() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }

    boolean passes(String testId) {
        return run(DiscoverySelectors.selectUniqueId(testId), (id, ms) -> {}).isEmpty();
    }
    /** Returns the failures. The listener gets the id and the processor time of each test that passes. */
    List<String> run(DiscoverySelector tests, BiConsumer<String, Long> onPassed) {
        List<String> failures = new ArrayList<>();
        launcher.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(tests)
                        .filters(EngineFilter.includeEngines("junit-jupiter"))
                        .configurationParameter("junit.jupiter.execution.timeout.mode", "disabled")
                        .build(),
                new TestExecutionListener() {
                    private long startMs;

                    @Override
                    public void executionStarted(TestIdentifier test) {
                        startMs = cpuMs();
                    }

                    @Override
                    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                            failures.add(test.getUniqueId() + ": "
                                    + result.getThrowable().orElseThrow());
                        } else if (test.isTest()) {
                            onPassed.accept(test.getUniqueId(), cpuMs() - startMs);
                        }
                    }
                });
        return failures;
    }
}
