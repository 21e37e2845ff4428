package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The part {@code kubernetes} of {@code .ci/release}. */
@EnabledOnOs(OS.LINUX)
class CiKubernetesTest {
    @TempDir
    Path dir;

    private Path script;

    @BeforeEach
    void copy() throws IOException {
        script = Files.copy(
                Path.of(".ci/kubernetes"),
                Files.createDirectories(dir.resolve("checkout/.ci")).resolve("kubernetes"));
        Files.createFile(
                Files.createDirectories(dir.resolve("checkout/src/test/java")).resolve("SomeKubeIT.java"));
    }

    @Test
    void shouldFailIfTheClusterDoesNotStart() throws IOException {
        Path cluster = Files.writeString(dir.resolve("cluster"), "echo \"called $1\"; [ \"$1\" = down ]\n");
        try (Program ci = run(cluster.toString())) {
            assertThat(ci.awaitExit()).isEqualTo(1);
            assertThat(ci.output())
                    .contains("called up", "failed to start", "called down")
                    .doesNotContain("load-image");
        }
    }

    @Test
    void shouldFailAndNameTheTestsWithoutACluster() {
        try (Program ci = run("")) {
            assertThat(ci.awaitExit()).isEqualTo(1);
            assertThat(ci.output().strip()).startsWith("NOT RUN").endsWith("SomeKubeIT");
        }
    }

    @Test
    void shouldUseAContextWithoutAClusterProgram() throws IOException {
        Path tests = Files.createDirectory(dir.resolve("checkout/scripts")).resolve("nexusd-kube-test");
        assertThat(Files.writeString(tests, "echo \"$@\"").toFile().setExecutable(true))
                .isTrue();
        try (Program ci = new Program(
                List.of("env", "NEXUSD_CONTEXT=kind", "NEXUSD_IMAGE=my:1", "bash", script.toString(), "-X"))) {
            assertThat(ci.awaitSuccess().strip()).isEqualTo("kind -Dnexusd.kube.image=my:1 -X");
        }
    }

    private Program run(String cluster) {
        return new Program(List.of("env", "NEXUSD_CONTEXT=", "NEXUSD_KUBE_LAB=" + cluster, "bash", script.toString()));
    }
}
