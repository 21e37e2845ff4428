package io.nexusd.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.ShellWord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellWordTest {
    @ParameterizedTest
    @ValueSource(strings = {"billing", "a b; echo $(id)", "it's", "a\\b\"", "#"})
    void shouldBeReadAsOneWord(String name) {
        assertThat(CommandTokenizer.split("GROUPS DELETE " + ShellWord.first(name)))
                .containsExactly("GROUPS", "DELETE", name);
    }
}
