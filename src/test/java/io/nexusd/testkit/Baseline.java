package io.nexusd.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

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
    public static void assertApiIsKept(String releasedJar, Path currentJar, String packageName, Path scratch)
            throws IOException {
        for (Release release : Release.values()) {
            assertApiIsKept(release.file(releasedJar), currentJar, packageName, scratch);
        }
    }

    private static void assertApiIsKept(Path releasedJar, Path currentJar, String packageName, Path scratch)
            throws IOException {
        try (Program japicmp = new Program(Program.java(
                "-jar",
                file("japicmp.jar").toString(),
                "--old",
                copyPackage(releasedJar, packageName, scratch).toString(),
                "--old-classpath",
                releasedJar.toString(),
                "--new",
                copyPackage(currentJar, packageName, scratch).toString(),
                "--new-classpath",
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

    /** Returns a jar with one package. japicmp reads every class of a compared jar, and from its class path only those that it needs. */
    private static Path copyPackage(Path jar, String packageName, Path scratch) throws IOException {
        Path copy = Files.createTempFile(scratch, packageName, ".jar");
        String prefix = packageName.replace('.', '/') + "/";
        try (ZipFile source = new ZipFile(jar.toFile());
                ZipOutputStream target = new ZipOutputStream(Files.newOutputStream(copy))) {
            for (ZipEntry entry : source.stream()
                    .filter(each -> each.getName().startsWith(prefix))
                    .toList()) {
                target.putNextEntry(new ZipEntry(entry.getName()));
                source.getInputStream(entry).transferTo(target);
            }
        }
        return copy;
    }
}
