package io.nexusd.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The meters of TLS, authentication and access rules. Thread-safe. */
public final class SecurityMeters {
    /** A sidecar without a server dials several times within this time. */
    private static final long RECENT_NS = 15_000_000_000L;

    private static final int MAX_REASON_CHARS = 500;

    private record RefusedNode(String text, long atNs) {}

    private final MeterRegistry registry;
    private volatile Optional<RefusedNode> refusedNode = Optional.empty();
    private final Map<String, Counter> exceededByQuota = new ConcurrentHashMap<>();

    SecurityMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Counts a handshake with a client of a listener. */
    public void handshake(String listener, boolean successful) {
        MeterId.TLS_HANDSHAKES
                .counter(registry, lower(listener), successful ? "success" : "failure")
                .increment();
    }

    /** Registers the meters of a listener, so that they exist before the first event. */
    public void listener(String listener, Supplier<Number> encrypted, Supplier<Number> plain) {
        MeterId.TLS_HANDSHAKES.counter(registry, lower(listener), "success");
        MeterId.TLS_HANDSHAKES.counter(registry, lower(listener), "failure");
        MeterId.TLS_CONNECTIONS.gauge(registry, encrypted, lower(listener), "true");
        MeterId.TLS_CONNECTIONS.gauge(registry, plain, lower(listener), "false");
    }

    /** Registers the counters of authentications and denied actions, so that they exist before the first event. */
    public void callers(List<String> credentials, List<String> actions) {
        for (String by : credentials) {
            MeterId.AUTHENTICATIONS.counter(registry, lower(by), "success");
            MeterId.AUTHENTICATIONS.counter(registry, lower(by), "failure");
        }
        MeterId.AUTHENTICATIONS.counter(registry, "none", "failure");
        actions.forEach(action -> MeterId.ACCESS_DENIED.counter(registry, lower(action)));
    }

    /** Counts the authentication of a caller; unchanged credentials on the same connection are authenticated once. */
    public void authentication(String by, boolean successful) {
        MeterId.AUTHENTICATIONS
                .counter(registry, lower(by), successful ? "success" : "failure")
                .increment();
    }

    /** Notes a link that this node has refused. The refused node is no member, so only this one can report it. */
    public void nodeRefused(String host, String reason) {
        refusedNode = Optional.of(new RefusedNode(
                host + ": " + SafeText.escaped(reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS))),
                System.nanoTime()));
    }

    /** The host and the reason of the last refused link, if that was recent. */
    public Optional<String> recentlyRefusedNode() {
        return refusedNode
                .filter(last -> System.nanoTime() - last.atNs() < RECENT_NS)
                .map(RefusedNode::text);
    }

    /** Counts an action that the access rules denied. */
    public void denied(String action) {
        MeterId.ACCESS_DENIED.counter(registry, lower(action)).increment();
    }

    /** Registers the counters of the limits that rules can set. */
    public void quotas(List<String> names) {
        names.forEach(name -> exceededByQuota.put(name, MeterId.QUOTA_EXCEEDED.counter(registry, name)));
    }

    /** Counts that a principal has reached one of these limits. */
    public void quotaExceeded(String name) {
        exceededByQuota.get(name).increment();
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
