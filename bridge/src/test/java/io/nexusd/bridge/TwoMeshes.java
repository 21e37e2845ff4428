package io.nexusd.bridge;

import static io.nexusd.bridge.BridgeFixture.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Two meshes without names, whose bridges have the same file. The engine needs the topic or subject {@code all.x}. */
final class TwoMeshes {
    private static final String ROUTE = "in: {direction: source, topics: [{from: all.x, to: in}]}";

    private TwoMeshes() {}

    static void assertEachGetsEveryRecord(Path directory, String engine, ThrowingConsumer<List<String>> write)
            throws Throwable {
        try (BridgeFixture east = new BridgeFixture(Files.createTempDirectory(directory, "east"), engine);
                BridgeFixture west = new BridgeFixture(Files.createTempDirectory(directory, "west"), engine)) {
            List<String> inEast = east.texts("in");
            List<String> inWest = west.texts("in");
            east.run(ROUTE);
            write.accept(numbers(0, 10));
            east.awaitConfirmed("in", 10);
            west.run(ROUTE);
            write.accept(numbers(10, 20));
            west.eventually(() -> assertThat(List.of(inEast, inWest)).containsOnly(numbers(0, 20)));

            east.run();
            write.accept(numbers(20, 30));
            west.awaitConfirmed("in", 30);
            east.crash();
            east.run(ROUTE);
            east.eventually(() -> assertThat(List.of(inEast, inWest)).containsOnly(numbers(0, 30)));
        }
    }
}
