package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.AccessRules;
import io.nexusd.security.TokenFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FalseSpacesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "log:\n__level: INFO",
                "log:\n  level:_INFO",
                "log:\n  level_: INFO",
                "# a _comment\nlog:_\n  level: INFO"
            })
    void shouldNameTheCharacterAndItsLine(String form) {
        String text = form.replace('_', '\u00a0');

        assertThat(AccessRules.parse(text, "acl.yaml").toString()).contains("line 2", "no-break space");
        assertThat(TokenFile.parse(text, "tokens.yaml").problems())
                .first()
                .asString()
                .contains(":2:", "no-break space");
    }
}
