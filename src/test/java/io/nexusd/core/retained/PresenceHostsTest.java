package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Envelope;
import io.nexusd.model.PresentValues;
import io.nexusd.model.RemovalReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PresenceHostsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long NOW = 1000 * SECOND;

    private final PresenceHosts hosts = new PresenceHosts("self");

    private static Envelope valueOf(String host) {
        return TestValues.present(host, "client", "t", "x", 1);
    }

    private void assertEndsAt(long deadlineNs) {
        assertThat(hosts.takeDue(deadlineNs - 1)).isEmpty();
        assertThat(hosts.isGone("host")).isFalse();
        assertThat(hosts.takeDue(deadlineNs)).containsExactly("host");
        assertThat(hosts.isGone("host")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"LEFT, 10", "REPLACED, 3", "DEAD, 0", "DISMISSED, 0"})
    void shouldEndTheValuesOfARemovedHostAfterItsGrace(RemovalReason reason, long seconds) {
        hosts.onUp("host");
        hosts.onDown("host", reason, NOW);
        assertEndsAt(NOW + seconds * SECOND);
    }

    @ParameterizedTest
    @CsvSource({"LEFT, 10", "REPLACED, 4"})
    void shouldKeepTheEarlierOfTwoDeadlines(RemovalReason reason, long seconds) {
        hosts.onDraining("host", NOW);
        hosts.onDown("host", reason, NOW + SECOND);
        assertEndsAt(NOW + seconds * SECOND);
    }

    @Test
    void shouldRefuseTheValuesOfAGoneHostUntilItReturns() {
        assertThat(hosts.onUp("host")).isFalse();
        hosts.onDown("host", RemovalReason.DEAD, NOW);
        hosts.takeDue(NOW);
        assertThat(hosts.admits(valueOf("host"), NOW)).isFalse();
        hosts.onDraining("host", NOW);
        assertThat(hosts.takeDue(NOW + 60 * SECOND)).isEmpty();
        assertThat(hosts.onUp("host")).isTrue();
        assertThat(hosts.admits(valueOf("host"), NOW)).isTrue();
    }

    @Test
    void shouldKeepTheValuesOfItselfAndOfAHostThatBecomesAMember() {
        hosts.admits(valueOf("self"), NOW);
        hosts.admits(valueOf("host"), NOW);
        hosts.onUp("host");
        assertThat(hosts.takeDue(NOW + 60 * SECOND)).isEmpty();
        assertThat(hosts.leaseMs("host", NOW)).isEqualTo(30_000);
    }

    @ParameterizedTest
    @CsvSource({"0, 10", "4000, 4", "30000, 10"})
    void shouldKeepTheValueOfAnUnknownHostForItsLifetimeUpToTheGrace(long ttlMs, long seconds) {
        assertThat(hosts.admits(PresentValues.lasting(valueOf("host"), ttlMs, NOW), NOW))
                .isTrue();
        hosts.admits(valueOf("host"), NOW + SECOND);
        assertThat(hosts.leaseMs("host", NOW + SECOND)).isEqualTo((seconds - 1) * 1000);
        assertThat(hosts.leaseMs("host", NOW + 60 * SECOND)).isOne();
        assertEndsAt(NOW + seconds * SECOND);
    }
}
