package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.QuickJvm;
import io.nexusd.testkit.ShellCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The built Java artifacts in a repository of their own, and projects outside the tree that use them. They get a unique version, because Maven
 * keeps a copy of each version that it has seen.
 */
final class StagedArtifacts implements AutoCloseable {
    static final Path PROJECTS = Path.of("clients", "java", "tests", "projects");

    private static final List<String> NAMES = List.of("client", "testkit", "spring-boot-starter");

    private final Path directory;
    private final String version;
    private final String staged;

    /** The directory io/nexusd of the local repository; null until a project was built. */
    private Path localCopies;

    StagedArtifacts(Path directory, String version) throws IOException {
        this.directory = directory;
        this.version = version;
        staged = version + "-" + System.currentTimeMillis();
        for (String name : NAMES) {
            Path built = Path.of("clients", "java", name, "target");
            Files.createDirectories(file(name, ".pom").getParent());
            Files.writeString(
                    file(name, ".pom"),
                    Files.readString(built.resolve("published.pom"))
                            .replace("<version>" + version, "<version>" + staged));
            for (String suffix : List.of(".jar", "-sources.jar", "-javadoc.jar")) {
                Path jar = built.resolve("nexusd-" + name + "-" + version + suffix);
                if (Files.exists(jar)) {
                    Files.copy(jar, file(name, suffix));
                }
            }
        }
    }

    /** Returns a published file, such as that of "client" and "-sources.jar". */
    Path file(String name, String suffix) {
        return directory.resolve(
                "staging/io/nexusd/nexusd-%1$s/%2$s/nexusd-%1$s-%2$s%3$s".formatted(name, staged, suffix));
    }

    /** A built project, with the jars that it needs at run time. */
    record Project(Path home, List<String> jars) {
        Program start(String... classAndArguments) {
            List<String> command = new ArrayList<>(Program.java(
                    "-cp",
                    home.resolve("target/classes") + File.pathSeparator + String.join(File.pathSeparator, jars)));
            command.addAll(List.of(classAndArguments));
            return new Program(command);
        }
    }

    /** Returns a project in {@link #PROJECTS}, and that of the last release if it differs. */
    List<Path> versionsOf(String example) {
        return Baseline.withCurrent(PROJECTS.resolve(example), directory);
    }

    /** Builds a copy of a project up to a phase. */
    Project build(Path example, String phase, UnaryOperator<String> edit) throws IOException {
        Path home = copy(
                example, text -> edit.apply(text).replace("<version>" + Baseline.version(), "<version>" + version));
        maven(
                home,
                phase,
                "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
                "-DincludeScope=runtime",
                "-Dmdep.outputFile=classpath",
                "-Dstaging=" + repository());
        List<String> jars = List.of(Files.readString(home.resolve("classpath")).split(File.pathSeparator, -1));
        Path client = Path.of(jars.stream()
                .filter(jar -> jar.contains("nexusd-client"))
                .findFirst()
                .orElseThrow());
        assertThat(client).hasSameBinaryContentAs(file("client", ".jar"));
        localCopies = client.getParent().getParent().getParent();
        return new Project(home, jars);
    }

    private String repository() {
        return directory.resolve("staging").toUri().toString();
    }

    private Path copy(Path source, UnaryOperator<String> edit) throws IOException {
        Path target = Files.createTempDirectory(directory, source.getFileName().toString());
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(each ->
                            Files.isRegularFile(each) && !each.toString().contains("/target/"))
                    .toList()) {
                Path copy = target.resolve(source.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(
                        copy, edit.apply(Files.readString(file)).replace("<version>" + version, "<version>" + staged));
            }
        }
        return target;
    }

    private static void maven(Path project, String... arguments) {
        // Also for the JVMs that Maven starts: javadoc, and those of tests.
        String options =
                System.getenv().getOrDefault("JAVA_TOOL_OPTIONS", "") + " " + String.join(" ", QuickJvm.options());
        List<String> command = new ArrayList<>(
                List.of("env", "JAVA_TOOL_OPTIONS=" + options, "mvn", "-B", "-ntp", "-q", "-f", project.toString()));
        command.addAll(List.of(arguments));
        try (Program maven = new Program(command)) {
            maven.awaitSuccess();
        }
    }

    @Override
    public void close() {
        if (localCopies != null) {
            NAMES.forEach(name -> ShellCommand.run(
                    "rm",
                    "-rf",
                    localCopies.resolve("nexusd-" + name).resolve(staged).toString()));
        }
    }
}
