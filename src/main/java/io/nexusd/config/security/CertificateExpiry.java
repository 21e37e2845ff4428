package io.nexusd.config.security;

import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.security.Identity;
import io.nexusd.security.SecuritySettings;
import io.nexusd.telemetry.MeterId;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The validity of the certificates in force. Shows it as metrics, and logs a warning 30, 7 and 1 days before the end, and hourly in the last
 * day. Lives on the event loop of its owner.
 */
public final class CertificateExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);
    private static final List<Long> WARNING_DAYS = List.of(1L, 7L, 30L);

    private final MeterRegistry registry;
    /** By use, seconds since 1970; read by metrics scrapes on other threads. */
    private final Map<String, AtomicLong> endByUse = new ConcurrentHashMap<>();
    /** By use, the certificate and the number of days of the last warning. */
    private final Map<String, String> warned = new TreeMap<>();

    public CertificateExpiry(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Checks the certificates. To be called after each change and once an hour. */
    public void check(SecuritySettings security, Instant now) {
        Map<String, List<X509Certificate>> byUse = Map.of(
                "own", certificates(security.tls().node()),
                "listener", certificates(security.tls().listener()),
                "ca", security.tls().nodeAuthorities(),
                "client_ca", security.tls().clientAuthorities());
        byUse.forEach((use, certificates) -> certificates.stream()
                .min(Comparator.comparing(X509Certificate::getNotAfter))
                .ifPresentOrElse(
                        first -> check(use, first, now),
                        () -> Optional.ofNullable(endByUse.get(use)).ifPresent(end -> end.set(0))));
    }

    private static List<X509Certificate> certificates(Optional<Identity> identity) {
        return identity.map(Identity::chain).orElse(List.of());
    }

    private void check(String use, X509Certificate first, Instant now) {
        Instant end = first.getNotAfter().toInstant();
        endByUse.computeIfAbsent(use, name -> {
                    AtomicLong seconds = new AtomicLong();
                    MeterId.TLS_CERTIFICATE_EXPIRY.gauge(registry, seconds, name);
                    return seconds;
                })
                .set(end.getEpochSecond());
        Duration left = Duration.between(now, end);
        Optional<Long> threshold = WARNING_DAYS.stream()
                .filter(days -> left.compareTo(Duration.ofDays(days)) < 0)
                .findFirst();
        if (threshold.isEmpty()) {
            return;
        }
        // In the last day, there is a warning every hour.
        String warning = end + " " + (threshold.get() == 1 ? now.truncatedTo(ChronoUnit.HOURS) : threshold.get());
        if (!warning.equals(warned.put(use, warning))) {
            LOG.warn(
                    "certificate {} use={} subject=\"{}\" end={}",
                    left.isNegative() ? "has expired" : "expires in " + shown(left),
                    use,
                    first.getSubjectX500Principal(),
                    end);
        }
    }

    private static String shown(Duration left) {
        return left.toDays() > 0 ? left.toDays() + " days" : left.toHours() + " hours";
    }
}
