package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.proto.survey.SurveyWire.ConfigValue;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedConfigTest {
    private static final String FINGERPRINT = "ab".repeat(32);

    @TempDir
    Path dir;

    private EffectiveConfig config(String yaml) {
        return Samples.load(
                dir,
                Map.of(),
                "--config",
                Samples.write(dir, "nexusd.yaml", yaml).toString());
    }

    private static ConfigValue value(EffectiveConfig config, Key<?> key) {
        return SharedConfig.values(config).stream()
                .filter(value -> value.getKey().equals(key.path()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldOmitSettingsOfSingleNodes() {
        EffectiveConfig one = config("{node.name: a, mesh.port: 1, app.port: 2, peers.static: 'b:1'}");
        EffectiveConfig other = config("{node.name: b, mesh.port: 3, admin.bind: 127.0.0.2}");
        assertThat(SharedConfig.values(one)).isEqualTo(SharedConfig.values(other));
        assertThat(SharedConfig.hash(one)).isEqualTo(SharedConfig.hash(other)).isNotZero();
    }

    @Test
    void shouldFindADifferentValueButNotADefaultThatIsSet() {
        EffectiveConfig unset = config("# nothing");
        assertThat(SharedConfig.hash(config("log.level: INFO"))).isEqualTo(SharedConfig.hash(unset));
        EffectiveConfig changed = config("log.level: DEBUG");
        assertThat(SharedConfig.hash(changed)).isNotEqualTo(SharedConfig.hash(unset));
        assertThat(value(changed, Keys.LOG_LEVEL))
                .isEqualTo(ConfigValue.newBuilder()
                        .setKey("log.level")
                        .setValue("DEBUG")
                        .build());
    }

    @Test
    void shouldCompareFilesByTheirContentWithoutShowingIt() {
        Samples.write(dir, "one", FINGERPRINT);
        Samples.write(dir, "same", FINGERPRINT);
        Samples.write(dir, "other", "cd".repeat(32));
        EffectiveConfig one = config("tls.denied: one");
        EffectiveConfig same = config("tls.denied: same");
        EffectiveConfig other = config("tls.denied: other");
        assertThat(SharedConfig.hash(one)).isEqualTo(SharedConfig.hash(same)).isNotEqualTo(SharedConfig.hash(other));
        ConfigValue shown = value(one, SecurityKeys.TLS_DENIED);
        assertThat(shown.getHidden()).isTrue();
        assertThat(shown.getValue())
                .isNotEqualTo(FINGERPRINT)
                .doesNotContain("one")
                .hasSize(16);
    }

    @Test
    void shouldHideThePasswordOfAUrl() {
        assertThat(value(config("tracing.endpoint: 'http://me:secret@collector/v1'"), Keys.TRACING_ENDPOINT)
                        .getValue())
                .isEqualTo("http://me:(hidden)@collector/v1");
    }
}
