package io.nexusd.mesh.dialer;

import io.nexusd.bus.Links.Isolation;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.CertificateChains;
import io.nexusd.security.CertificateNames;
import io.nexusd.security.Identity;
import io.nexusd.security.TlsSettings;
import io.nexusd.telemetry.SafeText;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides whether this node is cut off from its mesh, and why. Does no I/O. Not thread-safe. */
final class MeshContact {
    /** A peer that stops during a dial looks like one that refuses a certificate, but only once. */
    private static final int CERTAIN_REFUSALS = 2;

    /** The last failed dial of a configured endpoint, and the refusals in a row. A timeout or a closed port is no refusal. */
    private record Failure(String text, int refusals) {}

    private final boolean needsServer;
    private final Set<NodeId> members = new HashSet<>();
    private final Set<NodeId> servers = new HashSet<>();

    private final Map<Endpoint, Failure> failures = new LinkedHashMap<>();
    private boolean hadMember;
    /** The time from which no node accepts the certificate of this one. */
    private Instant validUntil = Instant.MAX;

    private boolean isDenied;

    MeshContact(boolean needsServer, TlsSettings tls) {
        this.needsServer = needsServer;
        apply(tls);
    }

    void apply(TlsSettings tls) {
        Optional<Identity> own = tls.node().filter(any -> tls.mesh() != TlsMode.OFF);
        validUntil =
                own.map(identity -> validUntil(identity, tls.nodeAuthorities())).orElse(Instant.MAX);
        isDenied = own.filter(identity -> tls.denied().contains(CertificateNames.fingerprint(identity.certificate())))
                .isPresent();
    }

    /** An authority that was renewed with its key is trusted twice, and the later end counts. */
    private static Instant validUntil(Identity own, List<X509Certificate> authorities) {
        Instant end = own.certificate().getNotAfter().toInstant();
        return authorities.stream()
                .filter(authority -> CertificateChains.isBelow(own.certificate(), List.of(authority), own.chain()))
                .map(authority -> authority.getNotAfter().toInstant())
                .max(Comparator.naturalOrder())
                .filter(end::isAfter)
                .orElse(end);
    }

    void onUp(NodeIdentity member) {
        hadMember = true;
        members.add(member.id());
        if (!member.isSidecar()) {
            servers.add(member.id());
            failures.clear();
        }
    }

    void onDown(NodeId member) {
        members.remove(member);
        servers.remove(member);
    }

    void onReached(Endpoint configured) {
        failures.remove(configured);
    }

    void onFailed(Endpoint configured, String text, boolean isRefusal) {
        if (needsServer) {
            int before =
                    failures.containsKey(configured) ? failures.get(configured).refusals() : 0;
            failures.put(
                    configured,
                    new Failure(
                            SafeText.escaped(SafeText.excerpt(text)),
                            isRefusal ? Math.min(before + 1, CERTAIN_REFUSALS) : 0));
        }
    }

    /** Forgets the failures of the endpoints that the configuration no longer names. */
    void retain(Collection<Endpoint> configured) {
        failures.keySet().retainAll(new HashSet<>(configured));
    }

    /** Whether this node is a sidecar without a server. */
    boolean lacksServer() {
        return needsServer && servers.isEmpty();
    }

    Isolation isolation(Instant now) {
        // A node that has always been alone loses nothing with its certificate.
        if ((needsServer || hadMember) && now.isAfter(validUntil)) {
            return new Isolation(
                    Isolation.Kind.INVALID_CERTIFICATE,
                    "the certificate of this node or its authority expired at " + validUntil
                            + ", so the other nodes refuse it; renew tls.cert");
        }
        if (!lacksServer()) {
            return Isolation.NONE;
        }
        if (isDenied) {
            return new Isolation(
                    Isolation.Kind.INVALID_CERTIFICATE,
                    "the certificate of this node is denied (tls.denied), so the other nodes refuse it; replace tls.cert");
        }
        return failures.entrySet().stream()
                .max(Comparator.comparingInt(failure -> failure.getValue().refusals()))
                .map(failure -> isolation(failure.getKey(), failure.getValue()))
                .orElse(new Isolation(Isolation.Kind.NO_SERVER, "this sidecar reaches no server"));
    }

    private Isolation isolation(Endpoint endpoint, Failure failure) {
        if (failure.refusals() < CERTAIN_REFUSALS) {
            return new Isolation(
                    Isolation.Kind.NO_SERVER,
                    "this sidecar reaches no server; the dial of " + endpoint + " failed: " + failure.text());
        }
        return new Isolation(
                members.isEmpty() ? Isolation.Kind.REFUSED : Isolation.Kind.NO_SERVER,
                "this sidecar reaches no server; the link to " + endpoint + " was refused: " + failure.text()
                        + "; MESH HEALTH at that node has its reason");
    }
}
