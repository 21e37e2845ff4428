package io.nexusd.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;

/** The releases that this tree must stay compatible with, as {@code scripts/nexusd-baseline} builds them. */
public final class Baseline {
    static final String PROPERTY = "nexusd.baseline";

    private Baseline() {}

    /** A file of the first release. */
    public static Path file(String name) {
        Needs.BASELINE.require();
        Path file = Path.of(System.getProperty(PROPERTY), name).toAbsolutePath().normalize();
        assertThat(file)
                .as("-D%s must be what scripts/nexusd-baseline prints", PROPERTY)
                .exists();
        return file;
    }

    /** Checks with japicmp that programs which use a package of this jar of any release still link and compile with the current jar. */
    public static void assertApiIsKept(String releasedJar, Path currentJar, String packageName) {
        for (Release release : Release.values()) {
            assertApiIsKept(release.file(releasedJar), currentJar, packageName);
        }
    }

    private static void assertApiIsKept(Path releasedJar, Path currentJar, String packageName) {
        try (Program japicmp = new Program(Program.java(
                "-jar",
                file("japicmp.jar").toString(),
                "--old",
                releasedJar.toString(),
                "--new",
                currentJar.toString(),
                "--include",
                packageName,
                "--include-exclusively",
                "--ignore-missing-classes",
                "--error-on-binary-incompatibility",
                "--error-on-source-incompatibility"))) {
            assertThat(japicmp.awaitSuccess()).as("compared classes").contains(packageName + ".Nexusd");
        }
    }
}
