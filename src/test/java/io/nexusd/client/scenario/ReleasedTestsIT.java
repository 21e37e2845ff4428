package io.nexusd.client.scenario;

import static io.nexusd.client.scenario.ClientBuilds.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.NodeProject;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.annotation.Testable;

/**
 * The client tests and README examples of the last release, on the current clients and daemon. Tests of internals are left out, and so is a
 * language whose tests and examples the checkout still has unchanged, since its own test runs them.
 */
@LongRun
@ExtendWith(ShowLogs.class)
class ReleasedTestsIT {
    /** Those that need no more of the daemon than its ports. */
    private static final List<String> JAVA_TESTS =
            List.of("ClientIT", "ClientAcknowledgementsIT", "ClientCallsIT", "ClientHostsIT", "ClientSecurityIT");

    /** They assert that the next step of a loop, or a failed handler of a name, acknowledges. The changelog has the upgrade steps. */
    private static final String CHANGED_IN_GO = "TestNameDoesNotRepeatTheMessageOfAFailedHandler";

    private static final String CHANGED_IN_PYTHON =
            "test_(acknowledges_by_the_next_step|finishes_the_job_of_a_handler_or_loop|does_not_repeat_the_message_of_a_failed)";
    private static final String CHANGED_IN_NODE =
            "test(\\('should (acknowledge a message when the loop asks|acknowledge the job of a handler or a loop|continue a name after what was processed))";

    private static final String UNCHANGED = "the checkout has these tests and examples unchanged, and runs them itself";

    @TempDir
    Path directory;

    @Test
    void shouldPassInGo(@TempDir Path files) throws IOException {
        Needs.GO.require();
        Path released = released("clients/go");
        assumeTrue(hasOtherExamples(released, "go") || Baseline.isChanged("clients/go/*_test.go"), UNCHANGED);
        Path module = Files.createDirectory(directory.resolve("module"));
        String home = module.toString();
        run("sh", "-ec", "cp -r clients/go/. \"$0\"; rm \"$0\"/*_test.go", home);
        run("sh", "-ec", "cd \"$1\"; cp $(grep -lx 'package nexusd_test' *.go) \"$0\"", home, released.toString());
        Files.writeString(
                Files.createDirectory(module.resolve("example")).resolve("main.go"),
                ClientDaemon.blocks(released, "go").get(0));
        run("go", "-C", home, "build", "-race", "-o", "example/main", "./example");

        try (ClientDaemon daemon = new ClientDaemon("released-go", files)) {
            assertThat(daemon.run(home + "/example/main"))
                    .isEqualTo(ClientDaemon.blocks(released, "").get(0));
            assertThat(daemon.run("go", "-C", home, "test", "-race", "-vet=off", "-v", "-skip", CHANGED_IN_GO))
                    .contains("--- PASS")
                    .doesNotContain("SKIP");
        }
    }

    @Test
    void shouldPassInPython(@TempDir Path files) throws IOException {
        Path released = released("clients/python");
        assumeTrue(hasOtherExamples(released, "python") || Baseline.isChanged("clients/python/tests"), UNCHANGED);
        String python = ClientBuilds.python().resolve("venv/bin/python").toString();
        Path tests = released.resolve("tests");
        try (DirectoryStream<Path> sources = Files.newDirectoryStream(tests, "test_*.py")) {
            for (Path source : sources) {
                Files.writeString(
                        source,
                        withoutTestsOfPrivateMembers(
                                Files.readString(source).replaceAll(CHANGED_IN_PYTHON, "changed_$1")));
            }
        }

        try (ClientDaemon daemon = new ClientDaemon("released-python", files)) {
            for (String example : ClientDaemon.blocks(released, "python").subList(0, 2)) {
                assertThat(daemon.run(python, "-c", example))
                        .isEqualTo(ClientDaemon.blocks(released, "").get(0));
            }
            assertThat(daemon.run(python, "-B", "-m", "unittest", "discover", "-v", "-s", tests.toString()))
                    .containsPattern("Ran [1-9]\\d+ tests")
                    .doesNotContain("skipped", "Exception in thread");
        }
    }

    @Test
    void shouldPassInNode() throws Exception {
        Needs.NODE.require();
        assumeTrue(hasOtherExamples(released("clients/js"), "js") || Baseline.isChanged("clients/js/tests"), UNCHANGED);
        NodeProject project = NodeProject.install("node-released-tests", Path.of("clients", "js"), Path.of("LICENSE"));
        Path tests = project.home().resolve("tests");
        run("rm", "-r", tests.toString());
        Baseline.extract(project.home().resolve("../.."), "clients/js/tests", "clients/js/README.md");
        // They test internal modules, and the layout of the repository.
        Files.delete(tests.resolve("parts.test.js"));
        Files.delete(tests.resolve("install.test.js"));
        try (DirectoryStream<Path> sources = Files.newDirectoryStream(tests, "*.{test.js,ts}")) {
            for (Path source : sources) {
                Files.writeString(
                        source,
                        Files.readString(source)
                                .replaceAll(CHANGED_IN_NODE, "test.skip$1")
                                // Messages have no number on their topic any more.
                                .replace("assert.equal(message.sequence, 1n);", "")
                                .replace("message.sequence", "0n"));
            }
        }

        project.run("test", Map.of("NEXUSD_JAR", TestDaemon.jar().toString()), "npm", "test");

        assertThat(project.home().resolve("test.log")).content().containsPattern("pass [1-9]\\d+");
    }

    @Test
    void shouldPassInJava() {
        String home = "src/test/java/io/nexusd/client/";
        assumeTrue(JAVA_TESTS.stream().anyMatch(test -> Baseline.isChanged(home + test + ".java")), UNCHANGED);
        Path sources = released(home);
        String classes = directory.resolve("classes").toString();
        String current = System.getProperty("java.class.path");
        List<String> compile = new ArrayList<>(Program.java(
                "com.sun.tools.javac.Main", "-proc:none", "-encoding", "UTF-8", "-d", classes, "-cp", current));
        JAVA_TESTS.forEach(test -> compile.add(sources.resolve(test + ".java").toString()));
        run(compile.toArray(String[]::new));
        run(
                "mvn",
                "-B",
                "-ntp",
                "-q",
                "-N",
                "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy",
                "-Dartifact=org.junit.platform:junit-platform-console-standalone:"
                        + Testable.class.getPackage().getImplementationVersion(),
                "-Dmdep.stripVersion",
                "-DoutputDirectory=" + directory);

        String launcher =
                directory.resolve("junit-platform-console-standalone.jar").toString();
        List<String> junit = new ArrayList<>(Program.java(
                "-Dnexusd.jar=" + TestDaemon.jar(),
                "-Dnexusd.fork=" + System.getProperty("nexusd.fork", "1"),
                "-cp",
                String.join(File.pathSeparator, classes, current, launcher),
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--disable-ansi-colors",
                "--include-engine=junit-jupiter"));
        JAVA_TESTS.forEach(test -> junit.add("--select-class=io.nexusd.client." + test));
        assertThat(run(junit.toArray(String[]::new)))
                .containsPattern("[1-9]\\d+ tests successful")
                .contains(" 0 tests skipped");
    }

    private static boolean hasOtherExamples(Path released, String language) throws IOException {
        Path current = Path.of("clients").resolve(released.getFileName());
        return !ClientDaemon.blocks(released, language).equals(ClientDaemon.blocks(current, language))
                || !ClientDaemon.blocks(released, "").equals(ClientDaemon.blocks(current, ""));
    }

    private Path released(String path) {
        return Baseline.extract(directory, path).resolve(path);
    }

    private static String withoutTestsOfPrivateMembers(String python) {
        Pattern privateMember = Pattern.compile("\\._(?!exit\\b)[a-z]");
        return Stream.of(python.split("(?=def test_)", -1))
                .map(test ->
                        privateMember.matcher(test).find() ? test.replaceFirst("^def test_", "def internal_") : test)
                .collect(Collectors.joining());
    }
}
