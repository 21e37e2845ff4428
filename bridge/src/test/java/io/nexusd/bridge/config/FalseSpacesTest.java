package io.nexusd.bridge.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FalseSpacesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log:\n__level: INFO",
                "log:\n  level:_INFO",
                "log:\n  level_: INFO",
                "# a _comment\nlog:_\n  level: INFO"
            })
    void shouldNameTheCharacterAndItsLine(String form) throws IOException {
        String text = form.replace('_', '\u00a0');
        Path file = Files.writeString(directory.resolve("bridge.yaml"), text);

        assertThat(BridgeConfigLoader.load(file.toString(), Map.of(), directory).report())
                .contains("line 2", "U+00A0 (no-break space)");
    }
}
