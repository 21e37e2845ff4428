package io.nexusd.config.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.Validity;
import io.nexusd.security.Access;
import io.nexusd.security.BeaconKeys;
import io.nexusd.security.Pem;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.TlsSettings;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class CertificateExpiryTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(CertificateExpiry.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final CertificateExpiry expiry = new CertificateExpiry(registry);

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
    }

    @Test
    void shouldWarnBeforeTheEndAndHourlyInTheLastDay() throws CertificateException {
        X509Certificate authority = Pem.certificates(CertificateAuthority.create("default", Duration.ofDays(365))
                        .certificatePem())
                .get(0);
        Instant end = authority.getNotAfter().toInstant();
        SecuritySettings settings = trusting(authority);
        for (int days : List.of(31, 29, 28, 8, 6, 5, 2)) {
            check(settings, end.minus(Duration.ofDays(days)));
        }
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .satisfiesExactly(
                        first -> assertThat(first).contains("certificate expires in 29 days use=ca", "end=" + end),
                        second -> assertThat(second).contains("expires in 6 days"));
        lines.list.clear();
        Instant lastDay = end.minus(Duration.ofHours(20));
        for (int minutes = 0; minutes < 180; minutes += 60) {
            check(settings, lastDay.plus(Duration.ofMinutes(minutes)));
            check(settings, lastDay.plus(Duration.ofMinutes(minutes)));
        }
        check(settings, end.plus(Duration.ofHours(1)));
        assertThat(lines.list).hasSize(4);
        assertThat(lines.list.get(3).getFormattedMessage()).contains("certificate has expired");
        assertThat(registry.get("nexusd.tls.certificate.expiry.timestamp.seconds")
                        .tag("use", "ca")
                        .gauge()
                        .value())
                .isEqualTo(end.getEpochSecond());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 24, 720, 2160})
    void shouldBeSilentUntilTheIssuerHasMissedTheRenewal(int hours) throws CertificateException {
        Instant start = Instant.parse("2030-01-01T00:00:00Z");
        Duration lifetime = Duration.ofHours(hours);
        SecuritySettings settings = trusting(Pem.certificates(
                        CertificateAuthority.create("default", new Validity(start, start.plus(lifetime)))
                                .certificatePem())
                .get(0));

        check(settings, start.plusSeconds(1));
        check(settings, start.plus(lifetime.multipliedBy(7).dividedBy(10)));
        assertThat(lines.list).isEmpty();
        check(settings, start.plus(lifetime.multipliedBy(8).dividedBy(10)));

        assertThat(lines.list).hasSize(1);
        assertThat(registry.get("nexusd.tls.certificate.lifetime.seconds")
                        .gauge()
                        .value())
                .isEqualTo(lifetime.toSeconds());
    }

    private void check(SecuritySettings settings, Instant now) {
        expiry.check(settings, now);
    }

    private static SecuritySettings trusting(X509Certificate authority) {
        TlsSettings off = TlsSettings.OFF;
        return new SecuritySettings(
                new TlsSettings(
                        off.mesh(),
                        off.app(),
                        off.admin(),
                        off.node(),
                        off.listener(),
                        List.of(authority),
                        off.clientAuthorities(),
                        off.denied(),
                        off.peers(),
                        off.peerLimits(),
                        off.sidecars(),
                        off.minVersion(),
                        off.engine()),
                Access.OPEN,
                BeaconKeys.NONE);
    }
}
