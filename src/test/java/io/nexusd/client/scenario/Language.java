package io.nexusd.client.scenario;

import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestDaemon;
import java.io.File;
import java.nio.file.Path;
import java.util.List;

/** The clients, each with its program for {@link Application}. */
enum Language {
    JAVA,
    JAVASCRIPT,
    PYTHON,
    ASYNCIO,
    GO;

    /** Returns the command of the program, which is built if necessary. */
    List<String> command() {
        return switch (this) {
            case JAVA ->
                Program.java(
                        "-cp",
                        TestDaemon.jar() + File.pathSeparator + Path.of("target", "test-classes"),
                        JavaApplication.class.getName());
            case JAVASCRIPT ->
                List.of(
                        "node",
                        ClientBuilds.node().resolve("tests/application.js").toString());
            case PYTHON -> python("blocking_application.py");
            case ASYNCIO -> python("async_application.py");
            case GO -> List.of(ClientBuilds.go().resolve("application").toString());
        };
    }

    private static List<String> python(String script) {
        return List.of(
                ClientBuilds.python().resolve("venv/bin/python").toString(),
                "-B",
                ClientBuilds.PYTHON.resolve("tests").resolve(script).toString());
    }
}
