package io.nexusd.config.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.security.JwtIssuers;
import io.nexusd.security.JwtVerifier;
import io.nexusd.security.SecuritySettings;
import io.nexusd.telemetry.MeterId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** The keys of all identity providers. Each is fetched on its own, so one that fails delays no other. Lives on the event loop of the configuration. */
public final class Providers {
    private final Vertx vertx;
    private final Runnable onChange;
    private final Counter succeeded;
    private final Counter failed;
    private final Map<String, ProviderKeys> byIssuer = new HashMap<>();

    /** 1 or 0; read by the metrics registry on other threads. */
    private final AtomicInteger allAnswer = new AtomicInteger(1);

    /**
     * Creates an instance without providers.
     *
     * @param onChange called when {@link #addTo} has another result
     */
    public Providers(Vertx vertx, MeterRegistry registry, Runnable onChange) {
        this.vertx = vertx;
        this.onChange = onChange;
        succeeded = MeterId.JWT_KEY_FETCHES.counter(registry, "success");
        failed = MeterId.JWT_KEY_FETCHES.counter(registry, "failure");
        MeterId.JWT_KEYS_LAST_FETCH.gauge(registry, allAnswer);
    }

    /** Follows the settings in force, and fetches at once from providers that are new or changed. */
    public void follow(SecuritySettings settings) {
        Set<String> removed = new HashSet<>(byIssuer.keySet());
        for (JwtVerifier verifier :
                settings.access().credentials().jwt().map(JwtIssuers::verifiers).orElse(List.of())) {
            String issuer = verifier.rules().issuer();
            removed.remove(issuer);
            byIssuer.computeIfAbsent(issuer, added -> new ProviderKeys(vertx, succeeded, failed, this::changed))
                    .follow(verifier);
        }
        removed.forEach(issuer -> byIssuer.remove(issuer).stop());
        measure();
    }

    /** Returns the settings that are followed with the keys of their providers. */
    public SecuritySettings addTo(SecuritySettings settings) {
        return settings.access()
                .credentials()
                .jwt()
                .map(issuers -> issuers.map(
                        verifier -> byIssuer.get(verifier.rules().issuer()).verifier()))
                .map(issuers ->
                        new SecuritySettings(settings.tls(), settings.access().with(issuers), settings.beacons()))
                .orElse(settings);
    }

    /** Fetches the keys of an issuer, unless that was done too often. The future does not fail. */
    public Future<Void> refresh(String issuer) {
        ProviderKeys keys = byIssuer.get(issuer);
        return keys == null ? Future.succeededFuture() : keys.refresh();
    }

    /** Fetches no more. */
    public void stop() {
        byIssuer.values().forEach(ProviderKeys::stop);
    }

    private void changed() {
        measure();
        onChange.run();
    }

    private void measure() {
        allAnswer.set(byIssuer.values().stream().anyMatch(ProviderKeys::isFailing) ? 0 : 1);
    }
}
