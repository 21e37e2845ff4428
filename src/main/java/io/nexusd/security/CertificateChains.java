package io.nexusd.security;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** The relations between certificates and authorities. They rest on signatures, since the sender chooses the order and content of a chain. */
public final class CertificateChains {
    private CertificateChains() {}

    /** Returns a certificate, followed by all candidates that have signed it directly or through others, the nearest first. */
    public static List<X509Certificate> of(X509Certificate certificate, List<X509Certificate> candidates) {
        List<X509Certificate> chain = new ArrayList<>(List.of(certificate));
        for (int i = 0; i < chain.size(); i++) {
            for (X509Certificate candidate : candidates) {
                if (!chain.contains(candidate) && isSignedBy(chain.get(i), candidate)) {
                    chain.add(candidate);
                }
            }
        }
        return chain;
    }

    /** Whether a certificate is one of the authorities, or is signed by one, directly or through intermediates. */
    public static boolean isBelow(
            X509Certificate certificate, List<X509Certificate> authorities, List<X509Certificate> intermediates) {
        return of(certificate, intermediates).stream()
                .anyMatch(link -> hasKeyOf(authorities, link)
                        || authorities.stream().anyMatch(authority -> isSignedBy(link, authority)));
    }

    /** Whether one of the certificates has the same key as another one. */
    public static boolean hasKeyOf(List<X509Certificate> certificates, X509Certificate other) {
        return certificates.stream().anyMatch(one -> one.getPublicKey().equals(other.getPublicKey()));
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
        if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
