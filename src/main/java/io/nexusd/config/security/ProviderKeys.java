package io.nexusd.config.security;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.jwk.source.RateLimitedJWKSetSource;
import com.nimbusds.jose.proc.SecurityContext;
import io.micrometer.core.instrument.Counter;
import io.nexusd.security.JwtVerifier;
import io.nexusd.security.KeyProvider;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of one identity provider. They are fetched on a worker thread: periodically, and for tokens with an unknown key at a limited rate.
 * While the provider fails, the last keys stay in force. Lives on the event loop of the configuration.
 */
final class ProviderKeys {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);
    private static final long TIMEOUT_MS = 5000;
    private static final long RETRY_MS = 5000;

    /** Tokens with unknown keys cause at most two fetches in this time. */
    private static final long RATE_INTERVAL_MS = 10_000;

    private final Vertx vertx;
    private final Runnable onChange;
    private final Counter succeeded;
    private final Counter failed;
    private boolean isFailing;

    private final long startNs = System.nanoTime();

    /** The verifier of the configuration; null until it is followed. */
    private JwtVerifier configured;
    /** Null without a provider. */
    private Source source;
    /** Null until the first fetch has ended. */
    private JWKSet keys;
    /** Whether the keys are from a file or a URL that was configured before. They last until the first fetch has ended. */
    private boolean areInherited;

    private String loggedProblem = "";

    /** The fetches from one provider. */
    private static final class Source {
        private final ProviderClient direct;
        private final JWKSetSource<SecurityContext> limited;
        private Future<Void> fetch = Future.succeededFuture();
        private long timer = -1;

        Source(KeyProvider provider) {
            direct = new ProviderClient(provider, TIMEOUT_MS);
            limited = new RateLimitedJWKSetSource<>(direct, RATE_INTERVAL_MS, null);
        }
    }

    /**
     * Creates the keys, without a provider.
     *
     * @param onChange called when {@link #verifier} has another result
     */
    ProviderKeys(Vertx vertx, Counter succeeded, Counter failed, Runnable onChange) {
        this.vertx = vertx;
        this.onChange = onChange;
        this.succeeded = succeeded;
        this.failed = failed;
    }

    /** Follows the settings in force, and fetches at once if they have another provider. */
    void follow(JwtVerifier inForce) {
        JwtVerifier before = configured;
        configured = inForce;
        Optional<KeyProvider> provider = providerOf(configured);
        if (provider.equals(providerOf(before))) {
            return;
        }
        if (before != null
                && !provider.map(KeyProvider::url).equals(providerOf(before).map(KeyProvider::url))) {
            // Otherwise all open calls would end because the same keys have moved.
            keys = before.provider().isEmpty() ? before.keys() : keys;
            areInherited = true;
        }
        stop();
        if (provider.isPresent()) {
            source = new Source(provider.get());
            fetch(source, source.direct);
        } else {
            isFailing = false;
        }
    }

    /** Returns the verifier that is followed, with the keys of its provider. */
    JwtVerifier verifier() {
        if (source == null || keys == null) {
            return configured;
        }
        JwtVerifier fetched = configured.withKeys(keys);
        return isFailing ? fetched.pending() : fetched;
    }

    boolean isFailing() {
        return isFailing;
    }

    /** Fetches the keys for a token with an unknown one, unless that was done too often. The future does not fail. */
    Future<Void> refresh() {
        if (source == null) {
            return Future.succeededFuture();
        }
        fetch(source, source.limited);
        return source.fetch;
    }

    /** Fetches no more, and closes the HTTP client. */
    void stop() {
        if (source != null) {
            Source stopped = source;
            vertx.cancelTimer(stopped.timer);
            // A fetch in progress may still create the client.
            stopped.fetch.onComplete(_ -> stopped.direct.close());
            source = null;
        }
    }

    private static Optional<KeyProvider> providerOf(JwtVerifier verifier) {
        return Optional.ofNullable(verifier).flatMap(JwtVerifier::provider);
    }

    private void fetch(Source from, JWKSetSource<SecurityContext> way) {
        if (from.fetch.isComplete()) {
            long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            from.fetch = vertx.executeBlocking(
                            () -> way.getJWKSet(JWKSetCacheRefreshEvaluator.forceRefresh(), nowMs, null), false)
                    .transform(result -> {
                        if (from == source && !(result.cause() instanceof RateLimitReachedException)) {
                            onFetched(result);
                        }
                        return Future.succeededFuture();
                    });
        }
    }

    private void onFetched(AsyncResult<JWKSet> result) {
        KeyProvider provider = configured.provider().orElseThrow();
        JWKSet before = keys;
        if (result.succeeded()) {
            keys = result.result();
        } else if (keys == null || areInherited) {
            keys = new JWKSet();
        }
        areInherited = false;
        boolean isChanged = before == null || !Set.copyOf(before.getKeys()).equals(Set.copyOf(keys.getKeys()));
        report(provider, result, isChanged);
        schedule(source, result.succeeded() ? provider.refreshMs() : Math.min(RETRY_MS, provider.refreshMs()));
        if (isChanged || isFailing != result.failed()) {
            isFailing = result.failed();
            onChange.run();
        }
    }

    private void schedule(Source from, long delayMs) {
        vertx.cancelTimer(from.timer);
        from.timer = vertx.setTimer(delayMs, id -> {
            // For the case that the attempt in progress is one that the rate limit refuses.
            schedule(from, RETRY_MS);
            fetch(from, from.direct);
        });
    }

    private void report(KeyProvider provider, AsyncResult<JWKSet> result, boolean isChanged) {
        (result.succeeded() ? succeeded : failed).increment();

        String problem = result.succeeded() ? "" : String.valueOf(result.cause().getMessage());
        if (result.failed() && !problem.equals(loggedProblem)) {
            LOG.warn("jwt keys not fetched, the last ones stay in force keys={} error=\"{}\"", keys.size(), problem);
        } else if (result.succeeded() && (isChanged || !loggedProblem.isEmpty())) {
            List<String> ids = keys.getKeys().stream()
                    .map(JWK::getKeyID)
                    .map(SafeText::of)
                    .limit(10)
                    .toList();
            LOG.info("jwt keys fetched from={} keys={} ids={}", provider, keys.size(), ids);
        }
        loggedProblem = problem;
    }
}
