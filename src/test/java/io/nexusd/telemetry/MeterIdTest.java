package io.nexusd.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.telemetry.MeterId.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the metrics in the documentation, and the names in the code, with the catalogue of meters. */
class MeterIdTest {
    /** A metric in code font, with its labels in braces. */
    private static final Pattern DOCUMENTED = Pattern.compile("`(nexusd_\\w+(?:\\{[\\w,]+})?)`");

    /** The name of a meter as a literal. */
    private static final Pattern LITERAL = Pattern.compile(
            "\"nexusd\\.(messages?|mesh|discovery|connections|config|topic|retained|active|subscriber)\\.[a-z.]+\"");

    /** The name of the metric in a scrape, with the names of its labels. */
    private static String metric(MeterId meter) {
        String name = meter.id().replace('.', '_');
        String suffix = meter.kind() == Kind.COUNTER ? "_total" : meter.kind() == Kind.TIMER ? "_seconds" : "";
        return name + suffix + (meter.labels().isEmpty() ? "" : "{" + String.join(",", meter.labels()) + "}");
    }

    @Test
    void shouldDocumentEveryMeterWithItsLabelsAndNoOther() throws IOException {
        Set<String> documented = new TreeSet<>();
        for (String line : Files.readAllLines(Path.of("docs/reference/metrics.md"))) {
            // The rows of the table, and the sentence on topics below it.
            if (line.startsWith("| `nexusd_") || line.contains("`nexusd_topic_")) {
                DOCUMENTED
                        .matcher(line)
                        .results()
                        .limit(line.startsWith("|") ? 1 : 2)
                        .forEach(found -> documented.add(found.group(1)));
            }
        }
        assertThat(documented)
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(MeterId.values()).map(MeterIdTest::metric).toList());
    }

    @Test
    void shouldBeTheOnlyPlaceWithNamesOfMeters() throws IOException {
        try (var files = Stream.concat(Files.walk(Path.of("src/main/java")), Files.walk(Path.of("bridge/src/main")))) {
            assertThat(files.filter(file -> file.toString().endsWith(".java"))
                            .filter(file -> !file.endsWith("MeterId.java")))
                    .allSatisfy(file -> assertThat(
                                    LITERAL.matcher(Files.readString(file)).results())
                            .isEmpty());
        }
    }

    @Test
    void shouldRefuseTheWrongNumberOfLabels() {
        assertThatThrownBy(() -> MeterId.MESH_FETCHES.tags("state"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nexusd.mesh.fetches has the labels [what, result]");
    }
}
