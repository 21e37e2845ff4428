package io.nexusd.config;

import static io.nexusd.config.Samples.load;
import static io.nexusd.config.Samples.report;
import static io.nexusd.config.Samples.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import io.nexusd.model.RetryPolicy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times with units, for all keys that have one. */
class TimesTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "1500, 1500",
        "250ms, 250",
        "10s, 10000",
        "10 s, 10000",
        "1.5m, 90000",
        "2h, 7200000",
        "1d, 86400000",
        "0.1ms, 1"
    })
    void shouldAcceptUnits(String text, String ms) {
        assertThat(value(load(dir, Map.of(), "--default-message-ttl", text), "delivery.default-message-ttl-ms"))
                .isEqualTo(ms);
    }

    @Test
    void shouldAcceptTheDefaultOfEachTimeWithItsUnit() {
        List<Key<?>> times = Keys.ALL.stream()
                .filter(key ->
                        key.path().matches(".*-m?s") && !key.defaultText().equals("never"))
                .toList();
        assertThat(times)
                .hasSizeGreaterThan(20)
                .allSatisfy(key -> assertThat(value(
                                load(dir, Map.of(key.environmentName(), key.defaultText() + key.unit())), key.path()))
                        .isEqualTo(key.defaultText()));
    }

    @Test
    void shouldKeepTheUnitOfTheKeyForPlainNumbers() {
        Map<String, String> environment = Map.of(
                "NEXUSD_MQTT_MAX_KEEP_ALIVE_S", "90",
                "NEXUSD_MQTT_MAX_SESSION_EXPIRY_S", "2h",
                "NEXUSD_JOBS_GROUPS", "mail/mail",
                "NEXUSD_JOBS_RETRIES", "mail backoff-ms=2s max-backoff-ms=1m");
        EffectiveConfig config = load(dir, environment);
        assertThat(value(config, "mqtt.max-keep-alive-s")).isEqualTo("90");
        assertThat(value(config, "mqtt.max-session-expiry-s")).isEqualTo("7200");
        assertThat(RetryPolicy.parse(value(config, "jobs.retries"))).contains(new RetryPolicy("mail", 0, 2000, 60_000));
        assertThat(RetryPolicy.parse("mail attempts=2s")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"s", "10x", "10M", "1h30m", "1.5", "1,5s", "+1s", "010"})
    void shouldRejectOtherTexts(String text) {
        assertThat(report(dir, Map.of(), "--default-message-ttl", text)).contains("is not a time", "such as 30s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1s", "99999d", "1e99s"})
    void shouldRejectTimesOutOfRange(String text) {
        assertThat(report(dir, Map.of("NEXUSD_DELIVERY_DEFAULT_MESSAGE_TTL_MS", text)))
                .contains("is out of range");
    }
}
