package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ExcuseTest {
    @ParameterizedTest
    @EnumSource
    void shouldBeStatedInTheManualForUsers(Excuse excuse) throws IOException {
        assertThat(excuse.page).doesNotStartWith("internals/").doesNotStartWith("adr/");
        assertThat(Files.readString(Path.of("docs", excuse.page))
                        .replaceAll("\\s+", " ")
                        .contains(excuse.sentence))
                .as(
                        "docs/%s states \"%s\"; if the words have changed, change the excuse too",
                        excuse.page, excuse.sentence)
                .isTrue();
    }
}
