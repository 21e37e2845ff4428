package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.NodeProject;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The client for Node.js in {@code clients/js}: its own tests, run with the built package and daemons of this build. Needs Node.js with
 * npm. Works on a copy, so that nothing is installed among the sources.
 */
@LongRun
class NodeClientIT {
    private static final Path SOURCES = Path.of("clients", "js");
    private static final List<String> GENERATED = List.of("sidecar.js", "sidecar.d.ts");

    private static NodeProject project;

    @BeforeAll
    static void install() throws Exception {
        Needs.NODE.require();
        project = NodeProject.install(
                "node-client",
                SOURCES,
                Path.of("src", "main", "proto"),
                Path.of("LICENSE"),
                Path.of("package.json"),
                Path.of(".gitignore"));
    }

    @Test
    void shouldPassItsOwnTests() throws Exception {
        project.run("test", Map.of("NEXUSD_JAR", TestDaemon.jar().toString()), "npm", "test");
    }

    @Test
    void shouldHaveTheProtocolOfTheDaemon() throws Exception {
        project.run("generate", Map.of(), "npm", "run", "generate");
        for (String file : GENERATED) {
            Path generated = Path.of("src", "generated", file);
            assertThat(project.home().resolve(generated))
                    .as("run `npm run generate` in clients/js")
                    .hasSameTextualContentAs(SOURCES.resolve(generated));
        }
    }
}
