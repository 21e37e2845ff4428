package io.nexusd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProfileTest {
    @TempDir
    Path dir;

    @Test
    void shouldKeepTheTextOfValuesAndKnowTheWordsForTrue() throws IOException {
        assertThat(profile("tls: yes\nserver-name: 1.10\nca:\n").values())
                .isEqualTo(Map.of("tls", "true", "server-name", "1.10"));
        assertThat(profile("# nothing\n").values()).isEmpty();
    }

    @Test
    void shouldSayWhatIsWrongWithoutQuotingIt() {
        assertThatThrownBy(() -> profile("tls: true\nkey: secret: 1\n"))
                .hasMessageContaining("is not valid YAML in line 2")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> profile("ca: [a, b]\n")).hasMessageContaining("must have entries such as");
        assertThatThrownBy(() -> profile("cas: a\n")).hasMessageContaining("'cas' is unknown");
    }

    private Profile profile(String text) throws IOException {
        Files.writeString(Files.createDirectories(dir.resolve("nexusd")).resolve("cli.yaml"), text);
        return Profile.read(Map.of("XDG_CONFIG_HOME", dir.toString()));
    }
}
