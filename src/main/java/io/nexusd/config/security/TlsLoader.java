package io.nexusd.config.security;

import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.model.TlsEngine;
import io.nexusd.security.CertificateChains;
import io.nexusd.security.CertificateNames;
import io.nexusd.security.DeclaredSidecars;
import io.nexusd.security.Identity;
import io.nexusd.security.KeyKinds;
import io.nexusd.security.Pem;
import io.nexusd.security.TlsSettings;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Loads the certificates and keys of TLS for a {@link SecurityLoader}, and checks that they serve their purpose. */
final class TlsLoader {
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

    private final SecurityLoader files;
    private final Settings settings;

    TlsLoader(SecurityLoader files, Settings settings) {
        this.files = files;
        this.settings = settings;
    }

    /** Loads the settings. A certificate that is in force already is accepted although it has expired. */
    TlsSettings load(TlsSettings inForce) {
        TlsMode mesh = settings.mesh().tls().mode();
        TlsMode app = settings.app().tls().mode();
        TlsMode admin = settings.admin().tls().mode();
        Optional<Identity> node =
                identity(SecurityKeys.TLS_CERT, SecurityKeys.TLS_KEY, inForce.node(), mesh != TlsMode.OFF);
        Optional<Identity> listener =
                identity(SecurityKeys.APP_TLS_CERT, SecurityKeys.APP_TLS_KEY, inForce.listener(), false);
        List<X509Certificate> nodes = certificates(SecurityKeys.TLS_CA);
        List<X509Certificate> clients = certificates(SecurityKeys.APP_TLS_CLIENT_CA);
        boolean hasNode = files.isSet(SecurityKeys.TLS_CERT) && files.isSet(SecurityKeys.TLS_KEY);
        require(SecurityKeys.MESH_TLS_MODE, mesh, hasNode, "tls.cert and tls.key");
        require(SecurityKeys.MESH_TLS_MODE, mesh, files.isSet(SecurityKeys.TLS_CA), "tls.ca");
        boolean hasListener =
                hasNode || files.isSet(SecurityKeys.APP_TLS_CERT) && files.isSet(SecurityKeys.APP_TLS_KEY);
        require(SecurityKeys.APP_TLS_MODE, app, hasListener, "tls.cert and tls.key, or app.tls.cert and app.tls.key");
        require(SecurityKeys.ADMIN_TLS_MODE, admin, hasListener, "tls.cert and tls.key");
        if (mesh != TlsMode.OFF && settings.mesh().tls().peers().isEmpty() && areRelated(nodes, clients, node)) {
            files.problem(
                    SecurityKeys.MESH_TLS_PEERS,
                    "must be set, because tls.ca and app.tls.client-ca have an authority in common: every application"
                            + " could join the mesh");
        }
        if (mesh != TlsMode.OFF) {
            node.ifPresent(own -> warnIfUntrusted(own, nodes));
        }
        return new TlsSettings(
                mesh,
                app,
                admin,
                node,
                listener,
                nodes,
                clients,
                denied(),
                admitted(settings.mesh().tls()),
                Set.of(),
                DeclaredSidecars.of(
                        settings.mesh().tls().sidecars(), settings.mesh().tls().peers()),
                settings.tls().minVersion(),
                settings.tls().engine());
    }

    /** The patterns of all names that may join the mesh; empty for any. */
    static List<String> admitted(Settings.MeshTls tls) {
        return tls.peers().isEmpty()
                ? List.of()
                : Stream.concat(tls.peers().stream(), tls.sidecars().stream()).toList();
    }

    /** Whether the files show that a certificate of one group of authorities can be valid under the other one. */
    private static boolean areRelated(
            List<X509Certificate> nodes, List<X509Certificate> clients, Optional<Identity> own) {
        List<X509Certificate> chain = own.map(Identity::chain).orElse(List.of());
        return nodes.stream().anyMatch(node -> CertificateChains.isBelow(node, clients, List.of()))
                || clients.stream().anyMatch(client -> CertificateChains.isBelow(client, nodes, chain));
    }

    /** Other nodes may have other authorities during a change, so this is no error. */
    private void warnIfUntrusted(Identity own, List<X509Certificate> authorities) {
        if (!authorities.isEmpty() && !CertificateChains.isBelow(own.certificate(), authorities, own.chain())) {
            files.warning(
                    SecurityKeys.TLS_CERT,
                    "is not signed by an authority of tls.ca, so nodes with the same tls.ca refuse it; append its intermediate authorities, or correct tls.ca");
        }
        List<String> peers = admitted(settings.mesh().tls());
        if (!peers.isEmpty() && !CertificateNames.matches(own.certificate(), peers)) {
            files.warning(
                    SecurityKeys.TLS_CERT,
                    "has no name that matches mesh.tls.peers, so nodes with the same patterns refuse it; add one of "
                            + CertificateNames.all(own.certificate()));
        }
    }

    private void require(Key<TlsMode> key, TlsMode mode, boolean isPresent, String needed) {
        if (mode != TlsMode.OFF && !isPresent) {
            files.problem(key, "needs " + needed);
        }
    }

    private Optional<Identity> identity(
            Key<String> certificateKey, Key<String> privateKey, Optional<Identity> inForce, boolean isForMesh) {
        List<X509Certificate> chain = certificates(certificateKey);
        Optional<String> keyText = files.text(privateKey);
        if (chain.isEmpty() || keyText.isEmpty()) {
            return Optional.empty();
        }
        try {
            Identity identity = Identity.of(chain, Pem.privateKey(keyText.get()))
                    .orElseThrow(() -> new InvalidKeySpecException(
                            "is not the key of the certificate in " + certificateKey.path()));
            if (settings.tls().engine() == TlsEngine.OPENSSL && KeyKinds.needsJdk(identity.key())) {
                files.problem(
                        privateKey,
                        "has a key that tls.engine: openssl cannot use; set tls.engine to auto, or use RSA, P-256 or P-384");
            }
            if (!inForce.equals(Optional.of(identity))) {
                checkDates(certificateKey, identity.certificate());
            }
            checkUsages(certificateKey, identity.certificate(), isForMesh);
            return Optional.of(identity);
        } catch (InvalidKeySpecException e) {
            files.problem(privateKey, e.getMessage());
            return Optional.empty();
        }
    }

    private void checkDates(Key<String> key, X509Certificate certificate) {
        Date now = new Date();
        if (now.after(certificate.getNotAfter())) {
            files.problem(
                    key,
                    "has a certificate that expired at "
                            + certificate.getNotAfter().toInstant());
        } else if (now.before(certificate.getNotBefore())) {
            files.problem(
                    key,
                    "has a certificate that is valid from "
                            + certificate.getNotBefore().toInstant() + " on; check the clock of this host");
        }
    }

    private void checkUsages(Key<String> key, X509Certificate certificate, boolean isForMesh) {
        boolean[] keyUsage = certificate.getKeyUsage();
        if (keyUsage != null && !keyUsage[0]) {
            files.warning(
                    key,
                    "has a certificate without the key usage digitalSignature, which nodes and most clients refuse; issue it with that usage");
        }
        if (!allows(certificate, SERVER)) {
            files.problem(key, "has a certificate that is not for servers (extended key usage serverAuth)");
        }
        if (isForMesh && !allows(certificate, CLIENT)) {
            files.problem(
                    key,
                    "has a certificate that is not for clients (extended key usage clientAuth); nodes need both usages,"
                            + " because they dial each other");
        }
    }

    private static boolean allows(X509Certificate certificate, String usage) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(usage) || usages.contains("2.5.29.37.0");
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    private List<X509Certificate> certificates(Key<String> key) {
        Optional<String> text = files.text(key);
        try {
            List<X509Certificate> certificates = text.isEmpty() ? List.of() : Pem.certificates(text.get());
            certificates.stream()
                    .filter(one -> one.getBasicConstraints() >= 0
                            && one.getNotAfter().toInstant().isBefore(Instant.now()))
                    .forEach(one -> files.warning(
                            key,
                            "has the expired authority " + one.getSubjectX500Principal()
                                    + ", whose certificates are refused; renew or remove it"));
            return certificates;
        } catch (CertificateException e) {
            files.problem(key, e.getMessage());
            return List.of();
        }
    }

    private Set<String> denied() {
        DeniedCertificates denied =
                DeniedCertificates.parse(files.text(SecurityKeys.TLS_DENIED).orElse(""));
        if (denied.firstInvalidLine() > 0) {
            files.problem(
                    SecurityKeys.TLS_DENIED,
                    "line " + denied.firstInvalidLine()
                            + " is not a SHA-256 fingerprint of 64 hexadecimal digits; 'nexusd certs show' prints it");
        }
        return denied.fingerprints();
    }
}
