package io.nexusd.transport.tls;

import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import io.nexusd.security.CertificateChains;
import io.nexusd.security.CertificateNames;
import io.nexusd.security.SidecarCertificates;
import io.nexusd.security.TlsSettings;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * The verification of the certificates of nodes, or of applications: chain, validity and usage as the JDK checks them, then the list of
 * denied certificates and the patterns of names. Addresses are not verified, because they change with each pod. Sessions that are resumed
 * are verified again. Thread-safe.
 */
final class PeerTrust extends X509ExtendedTrustManager implements ResumableX509ExtendedTrustManager {
    /** Limits the signatures that one handshake makes this node verify. */
    private static final int MAX_CHAIN = 16;

    private final TlsSettings settings;
    private final boolean isForNodes;
    private final List<X509Certificate> authorities;

    /** Null without authorities: every certificate is refused. */
    private final X509TrustManager chains;

    private PeerTrust(TlsSettings settings, boolean isForNodes) {
        this.settings = settings;
        this.isForNodes = isForNodes;
        authorities = isForNodes ? settings.nodeAuthorities() : settings.clientAuthorities();
        chains = authorities.isEmpty() ? null : KeyStores.trust(authorities);
    }

    static PeerTrust ofNodes(TlsSettings settings) {
        return new PeerTrust(settings, true);
    }

    static PeerTrust ofApplications(TlsSettings settings) {
        return new PeerTrust(settings, false);
    }

    /** Returns the reason why the certificates of an open connection would be refused now; empty if they are accepted. */
    Optional<String> problemWith(X509Certificate... chain) {
        try {
            checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        requireAuthorities();
        chains.checkClientTrusted(chain, authType);
        checkRules(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        requireAuthorities();
        chains.checkServerTrusted(chain, authType);
        checkRules(chain);
    }

    private void requireAuthorities() throws CertificateException {
        if (chains == null) {
            throw new CertificateException("no certificate authority is configured");
        }
    }

    private void checkRules(X509Certificate[] sent) throws CertificateException {
        if (sent.length > MAX_CHAIN) {
            throw new CertificateException("the chain has more than " + MAX_CHAIN + " certificates");
        }
        X509Certificate own = sent[0];
        // A sender can leave out the authorities that this node has.
        List<X509Certificate> chain = CertificateChains.of(
                own,
                Stream.of(List.of(sent), settings.nodeAuthorities(), settings.clientAuthorities())
                        .flatMap(List::stream)
                        .toList());
        for (X509Certificate link : chain) {
            if (settings.denied().contains(CertificateNames.fingerprint(link))) {
                throw new CertificateException(
                        (link.equals(own) ? "the certificate" : "the authority " + link.getSubjectX500Principal())
                                + " is denied (tls.denied)");
            }
        }
        // The JDK does not check the dates of certificates that it is told to trust.
        own.checkValidity();
        if (!CertificateChains.isBelow(own, unexpired(authorities), unexpired(chain))) {
            throw new CertificateException("an authority of the certificate has expired");
        }
        if (isForNodes) {
            checkNode(chain);
        } else if (CertificateNames.matches(own, settings.peers())
                || settings.peerLimits().stream().anyMatch(patterns -> CertificateNames.matches(own, patterns))) {
            throw new CertificateException("the certificate is that of a node (mesh.tls.peers), not of an application");
        }
    }

    /** Names tell nodes from applications. Without patterns for them, the nearer authority does. */
    private void checkNode(List<X509Certificate> chain) throws CertificateException {
        if (SidecarCertificates.principal(chain.get(0), settings.sidecars())
                .filter(name -> !CertificateNames.principal(chain.get(0)).equals(Optional.of(name)))
                .isPresent()) {
            throw new CertificateException("the name of a sidecar must be the only URI of its certificate");
        }
        if (settings.peers().isEmpty()) {
            boolean isApplication = chain.stream()
                    .anyMatch(link -> CertificateChains.hasKeyOf(settings.clientAuthorities(), link)
                            && CertificateChains.isBelow(link, authorities, chain));
            if (isApplication) {
                throw new CertificateException(
                        "the certificate is from an authority of applications (app.tls.client-ca); if that signs nodes too, set mesh.tls.peers");
            }
        } else {
            checkNames(chain.get(0), settings.peers());
        }
        for (List<String> patterns : settings.peerLimits()) {
            checkNames(chain.get(0), patterns);
        }
    }

    private static void checkNames(X509Certificate certificate, List<String> patterns) throws CertificateException {
        if (!CertificateNames.matches(certificate, patterns)) {
            throw new CertificateException("none of the names " + CertificateNames.all(certificate)
                    + " of the certificate matches " + patterns + " (mesh.tls.peers)");
        }
    }

    private static List<X509Certificate> unexpired(List<X509Certificate> certificates) {
        Instant now = Instant.now();
        return certificates.stream()
                .filter(one -> !now.isAfter(one.getNotAfter().toInstant()))
                .toList();
    }

    @Override
    public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
    }

    @Override
    public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        // The usages of a node's certificate include that of a client, whose check needs no cipher suite.
        checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains == null ? new X509Certificate[0] : chains.getAcceptedIssuers();
    }
}
