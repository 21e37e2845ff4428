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
 * The validity of the certificates in force. Shows it as metrics, and logs a warning in each of three stages before the end, and hourly in
 * the last one. Lives on the event loop of its owner.
 */
public final class CertificateExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);

    /** A stage begins when less than one of so many parts of the lifetime is left, and less than the longest time. */
    private record Stage(int parts, Duration longest) {}

    /** The last one first. Issuers renew a certificate when a third or a half of its lifetime is left, which is before all of them. */
    private static final List<Stage> STAGES = List.of(
            new Stage(24, Duration.ofDays(1)), new Stage(12, Duration.ofDays(7)), new Stage(4, Duration.ofDays(30)));

    private final MeterRegistry registry;
    /** By use, seconds since 1970; read by metrics scrapes on other threads. */
    private final Map<String, AtomicLong> endByUse = new ConcurrentHashMap<>();

    private final Map<String, AtomicLong> lifetimeByUse = new ConcurrentHashMap<>();
    /** By use, the certificate and the stage of the last warning. */
    private final Map<String, String> warned = new TreeMap<>();

    public CertificateExpiry(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Checks the certificates. To be called after each change and once a minute. */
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
        Duration lifetime = Duration.between(first.getNotBefore().toInstant(), end);
        gauge(endByUse, MeterId.TLS_CERTIFICATE_EXPIRY, use).set(end.getEpochSecond());
        gauge(lifetimeByUse, MeterId.TLS_CERTIFICATE_LIFETIME, use).set(lifetime.toSeconds());
        Duration left = Duration.between(now, end);
        Optional<Stage> stage = STAGES.stream()
                .filter(one -> left.compareTo(one.longest()) < 0 && left.compareTo(lifetime.dividedBy(one.parts())) < 0)
                .findFirst();
        if (stage.isEmpty()) {
            return;
        }
        // In the last stage, there is a warning every hour.
        String warning =
                end + " " + (stage.get().equals(STAGES.get(0)) ? now.truncatedTo(ChronoUnit.HOURS) : stage.get());
        if (!warning.equals(warned.put(use, warning))) {
            LOG.warn(
                    "certificate {} use={} subject=\"{}\" end={}",
                    left.isNegative() ? "has expired" : "expires in " + shown(left),
                    use,
                    first.getSubjectX500Principal(),
                    end);
        }
    }

    private AtomicLong gauge(Map<String, AtomicLong> byUse, MeterId id, String use) {
        return byUse.computeIfAbsent(use, name -> {
            AtomicLong seconds = new AtomicLong();
            id.gauge(registry, seconds, name);
            return seconds;
        });
    }

    private static String shown(Duration left) {
        if (left.toHours() == 0) {
            return left.toMinutes() + " minutes";
        }
        return left.toDays() > 0 ? left.toDays() + " days" : left.toHours() + " hours";
    }
}
