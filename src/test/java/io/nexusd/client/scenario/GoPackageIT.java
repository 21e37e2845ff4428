package io.nexusd.client.scenario;

import static io.nexusd.client.scenario.ClientBuilds.PACKAGE;
import static io.nexusd.client.scenario.ClientBuilds.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Go client as a release has it. {@link PythonClientIT} runs on the wheel of a release. */
class GoPackageIT {
    @Test
    void shouldHaveTheWholeModuleAndBeTheSameTwice(@TempDir Path one, @TempDir Path two, @TempDir Path unpacked)
            throws IOException {
        Needs.GO.require();
        Path archive = pack(one);
        assertThat(pack(two)).hasSameBinaryContentAs(archive);
        assertThat(archive.getFileName().toString()).matches("nexusd-go-[0-9].*\\.tar\\.gz");

        run("tar", "-xzf", archive.toString(), "--strip-components=1", "-C", unpacked.toString());
        assertThat(unpacked.resolve("LICENSE")).exists();
        assertThat(run("diff", "-r", "-x", "LICENSE", ClientBuilds.GO.toString(), unpacked.toString()))
                .isEmpty();
    }

    private static Path pack(Path directory) throws IOException {
        run("env", "SOURCE_DATE_EPOCH=1700000000", PACKAGE, "go", directory.toString());
        try (Stream<Path> files = Files.list(directory)) {
            return files.findFirst().orElseThrow();
        }
    }
}
