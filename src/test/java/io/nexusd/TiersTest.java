package io.nexusd;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Program;
import io.nexusd.testkit.Tiers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Holds the names and tags of all tests to the pom and the scripts of CI, so that none is left out by both tiers. */
class TiersTest {
    @Test
    void shouldRunEachTestInExactlyOnePart() throws Exception {
        assertThat(Tiers.partsOfTestsBeside(TiersTest.class)).contains("run", "load", "pods", "kubernetes");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldRunTheOtherPartsAndFailIfOneCannotRun(@TempDir Path checkout) throws IOException {
        Path ci = Files.createDirectory(checkout.resolve(".ci"));
        Path script = Files.copy(Tiers.RELEASE, ci.resolve("release"), StandardCopyOption.COPY_ATTRIBUTES);
        Path run = Files.writeString(ci.resolve("run"), "#!/bin/sh\necho \"ran with $*\"\n");
        assertThat(run.toFile().setExecutable(true)).isTrue();

        try (Program release = new Program(List.of("bash", script.toString(), "seeds", "run", "-Dkey=value"))) {
            assertThat(release.awaitExit()).isEqualTo(1);
            assertThat(release.output())
                    .contains("ran with -Dkey=value -Dnexusd.long", "run passed", "FAILED: seeds\n");
        }
        try (Program release = new Program(List.of("bash", script.toString(), "run", "laod"))) {
            assertThat(release.awaitExit()).isEqualTo(2);
            assertThat(release.output()).contains("'laod' is not a part").doesNotContain("ran with");
        }
    }
}
