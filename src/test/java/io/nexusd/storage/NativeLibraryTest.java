package io.nexusd.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class NativeLibraryTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldShareOneLibraryWithAnApplicationThatUsesTheDriver(boolean isApplicationFirst, @TempDir Path directory) {
        try (Program program = new Program(Program.java(
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName(),
                directory.toString(),
                String.valueOf(isApplicationFirst)))) {
            program.awaitSuccess();

            assertThat(program.lines("library ")).hasSize(1);
        }
    }

    /** Uses SQLite beside a daemon in its own process, and prints the libraries that are mapped. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws Exception {
            if (Boolean.parseBoolean(arguments[1])) {
                DriverManager.getConnection("jdbc:sqlite::memory:").close();
            }
            NativeLibrary.load(Path.of(arguments[0]));
            DriverManager.getConnection("jdbc:sqlite::memory:").close();
            Files.readAllLines(Path.of("/proc/self/maps")).stream()
                    .filter(mapping -> mapping.contains("libsqlitejdbc"))
                    .map(mapping -> mapping.substring(mapping.indexOf('/')))
                    .distinct()
                    .forEach(file -> System.out.println("library " + file));
        }
    }
}
