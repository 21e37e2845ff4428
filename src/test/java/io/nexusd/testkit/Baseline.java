package io.nexusd.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** The release that this tree must stay compatible with, as {@code scripts/nexusd-baseline} builds it. */
public final class Baseline {
    static final String PROPERTY = "nexusd.baseline";

    private Baseline() {}

    /** A file of the release. */
    public static Path file(String name) {
        Needs.BASELINE.require();
        Path file = Path.of(System.getProperty(PROPERTY), name).toAbsolutePath().normalize();
        assertThat(file)
                .as("-D%s must be what scripts/nexusd-baseline prints", PROPERTY)
                .exists();
        return file;
    }

    public static Path jar() {
        return file("nexusd.jar");
    }

    /** Returns a builder like that of {@link TestDaemon#onLoopback}, for a daemon of the release. */
    public static TestDaemon.Builder onLoopback(String name) {
        return TestDaemon.onLoopback(name).command(Program.java("-jar", jar().toString()));
    }

    /** Copies sources of the release from the git history to the same relative paths in a directory, and returns that. */
    public static Path extract(Path directory, String... paths) {
        Needs.BASELINE.require();
        Stream<String> command = Stream.of(
                "bash",
                "-o",
                "pipefail",
                "-c",
                "git archive \"$@\" | tar -x -C \"$0\"",
                directory.toString(),
                commit());
        ShellCommand.run(Stream.concat(command, Stream.of(paths)).toArray(String[]::new));
        return directory;
    }

    /** Returns a directory of the checkout, and a copy of it from the release unless they differ only in the version of NexusD. */
    public static List<Path> withCurrent(Path sources, Path scratch) {
        if (Needs.BASELINE.unmet(sources.getFileName() + " of the last release").isPresent()) {
            return List.of(sources);
        }
        Path released = extract(scratch, sources.toString()).resolve(sources);
        List<String> diff = List.of(
                "diff",
                "-rq",
                "-I",
                "<version>0\\.[0-9]\\.0</version>",
                "-x",
                "*.md",
                "-x",
                "*.dockerignore",
                "-x",
                "target",
                sources.toString(),
                released.toString());
        return ShellCommand.attempt("", diff).exitCode() == 0 ? List.of(sources) : List.of(sources, released);
    }

    /** Returns whether the checkout has edited or deleted a file of the release that matches a pathspec of git. */
    public static boolean isChanged(String pathspec) {
        Needs.BASELINE.require();
        List<String> diff =
                List.of("git", "diff", "--name-only", "--no-renames", "--diff-filter=a", commit(), "--", pathspec);
        return !ShellCommand.output(diff).isEmpty();
    }

    public static String version() {
        return line()[0];
    }

    private static String commit() {
        return line()[1];
    }

    private static String[] line() {
        try {
            return Files.readString(Path.of("scripts", "releases")).strip().split(" ", -1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks with japicmp that programs which use a package of this jar of the release still link and compile with the current jar. */
    public static void assertApiIsKept(String jarName, Path currentJar, String packageName, Path scratch)
            throws IOException {
        Path releasedJar = file(jarName);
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
                // The changelog has the upgrade step.
                "--exclude",
                "io.nexusd.client.ReceivedMessage#sequence()",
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
