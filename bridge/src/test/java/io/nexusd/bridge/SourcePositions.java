package io.nexusd.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.SourceGroups;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the sources of several meshes begin and continue, in any engine. */
public abstract class SourcePositions {
    protected static final Duration PATIENCE = BridgeFixture.PATIENCE;

    /** The name of the route, and of the topic or subject that it reads. */
    protected final String route = "r" + UUID.randomUUID();

    /** The position of a route of 0.6. */
    protected final SourceGroups shared = SourceGroups.named("bridge-" + route);

    @TempDir
    Path files;

    /** The settings of the engine, as a map of YAML. */
    protected abstract String engine();

    protected abstract void write(String... texts) throws Exception;

    /** Waits until the engine has stored what a closed source has confirmed. */
    protected void awaitStored() {}

    @ParameterizedTest
    @ValueSource(strings = {"earliest", "latest"})
    void shouldContinueTheSharedPositionInEachMesh(String start) throws Exception {
        write("a", "b");
        assertReads(shared, "earliest", "a", "b");
        write("c");
        open(mesh("east"), start).close();
        write("d");

        assertReads(mesh("east"), start, "c", "d");
        assertReads(mesh("west"), start, "c", "d");
        write("e");
        assertReads(mesh("east"), start, "e");
    }

    @Test
    void shouldSkipNothingInAMeshThatHasLostItsId() throws Exception {
        write("before the first start");
        open(mesh("1f"), "latest").close();
        write("a");
        assertReads(mesh("1f"), "latest", "a");
        write("b");
        assertReads(mesh("0a"), "latest", "b");
        write("c");

        assertReads(mesh("2e"), "latest", "b", "c");
    }

    @Test
    void shouldKeepThePositionOfAMeshThatGetsAFurtherId() throws Exception {
        write("a");
        assertReads(mesh("2e"), "earliest", "a");
        write("b");

        assertReads(mesh("1f", "2e"), "earliest", "b");
    }

    @Test
    void shouldGiveANewMeshEveryRecordWhateverItsName() throws Exception {
        write("a");
        for (String name : List.of("eu-shop", "eu.shop", "eu/shop*", "eu-shop--2", ".".repeat(128))) {
            assertReads(mesh(name), "earliest", "a");
        }
    }

    protected SourceGroups mesh(String... names) {
        return SourceGroups.ofMesh(route, List.of(names));
    }

    protected BridgeSettings settings(String start) throws Exception {
        Path file = Files.writeString(files.resolve("bridge.yaml"), """
                engines.only: %s
                routes.%s: {direction: source, start: %s, topics: [{from: %2$s, to: in}]}
                """.formatted(engine(), route, start));
        return BridgeConfigLoader.load(file.toString(), Map.of(), files)
                .config()
                .orElseThrow()
                .settings();
    }

    protected Source open(SourceGroups groups, String start) throws Exception {
        BridgeSettings settings = settings(start);
        return Engines.create(settings.engines().get("only"))
                .openSource(settings.routes().get(route), groups);
    }

    /** Starts a source, which confirms the records up to the last expected one. */
    protected void assertReads(SourceGroups groups, String start, String... expected) throws Exception {
        List<String> texts = new ArrayList<>();
        try (Source source = open(groups, start)) {
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                for (InboundRecord record : source.poll(100, Duration.ofMillis(100))) {
                    texts.add(new String(record.payload(), StandardCharsets.UTF_8));
                    source.confirm(record);
                }
                return texts.contains(expected[expected.length - 1]);
            });
            assertThat(source.takeGaps()).isEmpty();
        }
        assertThat(texts).containsExactly(expected);
        awaitStored();
    }
}
