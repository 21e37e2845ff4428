package io.nexusd.security;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A certificate with its private key.
 *
 * @param chain the certificate, followed by those of intermediate authorities
 */
public record Identity(List<X509Certificate> chain, PrivateKey key) {
    private static final byte[] SAMPLE = {1, 2, 3};

    public Identity {
        chain = List.copyOf(chain);
    }

    /** Finds the certificate of a key and its authorities among certificates in any order; empty if the key belongs to none. */
    public static Optional<Identity> of(List<X509Certificate> certificates, PrivateKey key) {
        return certificates.stream()
                .filter(certificate -> new Identity(List.of(certificate), key).isMatching())
                .findFirst()
                .map(own -> new Identity(CertificateChains.of(own, certificates), key));
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** Whether the key is that of the certificate. */
    public boolean isMatching() {
        return hasPublicKeyOfCertificate() || canSign();
    }

    /**
     * Whether the private key contains the public one, as RSA keys and most EC keys do, and the certificate has the same. Comparing them is
     * much faster than a signature, which takes 30 to 70 ms in a JVM that has just started.
     */
    private boolean hasPublicKeyOfCertificate() {
        PublicKey shown = certificate().getPublicKey();
        if (!key.getAlgorithm().equals(shown.getAlgorithm())) {
            return false;
        }
        if (key instanceof RSAPrivateKey own && shown instanceof RSAPublicKey other) {
            return own.getModulus().equals(other.getModulus());
        }
        if (!(shown instanceof ECPublicKey other)) {
            return false;
        }
        // Both encodings end with the point of the curve: a byte for the form, and two coordinates.
        int coordinate = (other.getParams().getCurve().getField().getFieldSize() + Byte.SIZE - 1) / Byte.SIZE;
        return Arrays.equals(end(key.getEncoded(), 1 + 2 * coordinate), end(shown.getEncoded(), 1 + 2 * coordinate));
    }

    private static byte[] end(byte[] all, int length) {
        return Arrays.copyOfRange(all, Math.max(0, all.length - length), all.length);
    }

    private boolean canSign() {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> "EdDSA";
                };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(SAMPLE);
            byte[] signed = signature.sign();
            signature.initVerify(certificate().getPublicKey());
            signature.update(SAMPLE);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return "Identity[" + certificate().getSubjectX500Principal() + "]";
    }
}
