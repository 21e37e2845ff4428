package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Fails if a file that is written from the table of keys is stale. {@code scripts/nexusd-keys} lets it write the files first. */
class KeyFilesTest {
    @Test
    void shouldHaveACurrentReference() throws IOException {
        assertCurrent(KeyReference.FILE, KeyReference::updated);
    }

    @Test
    void shouldHaveACurrentConfigurationFile() throws IOException {
        assertCurrent(ConfFile.FILE, ConfFile::updated);
    }

    @Test
    void shouldHaveACurrentHelmSchema() throws IOException {
        assertCurrent(HelmSchema.FILE, HelmSchema::updated);
    }

    private static void assertCurrent(Path file, UnaryOperator<String> update) throws IOException {
        if (Boolean.getBoolean("nexusd.keys.write")) {
            Files.writeString(file, update.apply(Files.readString(file)));
        }
        String text = Files.readString(file);
        assertThat(text)
                .withFailMessage("%s differs from the keys in the code; run scripts/nexusd-keys", file)
                .isEqualTo(update.apply(text));
    }
}
