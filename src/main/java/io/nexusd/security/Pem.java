package io.nexusd.security;

import io.vertx.core.net.impl.pkcs1.PrivateKeyParser;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Certificates and private keys in PEM (RFC 7468). The JDK decodes certificates and PKCS#8; Vert.x decodes PKCS#1 and SEC 1. Its parser is
 * called directly, because {@code PemKeyCertOptions} needs a running Vert.x and refuses Ed25519. The text of an exception completes the
 * sentence "the file ...".
 */
public final class Pem {
    public static final String CERTIFICATE = "CERTIFICATE";

    /** A key in PKCS#8. */
    public static final String PRIVATE_KEY = "PRIVATE KEY";

    private static final int LINE_LENGTH = 64;
    private static final int MAX_CERTIFICATES = 1000;
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)(-----END \\1-----)?");
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

    private Pem() {}

    /** Returns the text for a certificate or key in DER. */
    public static String encode(String type, byte[] der) {
        String base64 = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
    }

    /**
     * Reads all certificates of a text, in their order.
     *
     * @throws CertificateException if there is none or one is invalid
     */
    public static List<X509Certificate> certificates(String text) throws CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            if (block.group(1).equals(CERTIFICATE)) {
                if (certificates.size() == MAX_CERTIFICATES) {
                    throw new CertificateException("has more than " + MAX_CERTIFICATES + " certificates");
                }
                certificates.add(certificate(block, certificates.size() + 1));
            }
        }
        if (certificates.isEmpty()) {
            throw new CertificateException(
                    "has no certificate in PEM (-----BEGIN CERTIFICATE-----)" + otherContent(text));
        }
        return List.copyOf(certificates);
    }

    private static X509Certificate certificate(Matcher block, int number) throws CertificateException {
        try {
            byte[] der = decoded(block);
            // The JDK reads elements of indefinite length recursively, without a limit. DER has none.
            if (der.length > 1 && der[1] != (byte) 0x80) {
                return (X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new CertificateException(
                    "has an invalid certificate at position " + number
                            + "; it is damaged or incomplete, or has an EC key without a named curve",
                    e);
        }
        throw new CertificateException("has a certificate that is not in DER, at position " + number);
    }

    /**
     * Reads the first private key of a text.
     *
     * @throws InvalidKeySpecException if there is none, or it is encrypted or of a kind that TLS cannot use
     */
    public static PrivateKey privateKey(String text) throws InvalidKeySpecException {
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            String kind = block.group(1);
            if (!kind.endsWith(PRIVATE_KEY)) {
                continue;
            }
            // The header Proc-Type marks the older form of encryption.
            if (kind.startsWith("ENCRYPTED") || block.group(2).strip().equals("Proc")) {
                throw new InvalidKeySpecException("has an encrypted key; write it without a password (openssl pkey)");
            }
            return key(kind, block)
                    .filter(KeyKinds::isSupported)
                    .orElseThrow(() -> new InvalidKeySpecException(
                            "has an invalid private key, or one that is neither RSA, EC nor Ed25519 in a form for TLS ("
                                    + kind + "); " + KeyKinds.SUPPORTED));
        }
        throw new InvalidKeySpecException(
                "has no private key in PEM (-----BEGIN PRIVATE KEY-----)" + otherContent(text));
    }

    private static Optional<PrivateKey> key(String kind, Matcher block) {
        try {
            byte[] der = decoded(block);
            return switch (kind) {
                case "RSA PRIVATE KEY" -> generated("RSA", PrivateKeyParser.getRSAKeySpec(der));
                case "EC PRIVATE KEY" -> generated("EC", PrivateKeyParser.getECKeySpec(der));
                default ->
                    ALGORITHMS.stream()
                            .flatMap(algorithm -> generated(algorithm, new PKCS8EncodedKeySpec(der)).stream())
                            .findFirst();
            };
        } catch (RuntimeException e) {
            // The parser of Vert.x reports damaged keys with various unchecked exceptions.
            return Optional.empty();
        }
    }

    private static Optional<PrivateKey> generated(String algorithm, KeySpec key) {
        try {
            return Optional.of(KeyFactory.getInstance(algorithm).generatePrivate(key));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    /** Indentation is ignored, and so are the escaped line ends of a value that was copied from JSON. */
    private static byte[] decoded(Matcher block) {
        if (block.group(3) == null) {
            throw new IllegalArgumentException("its line END is missing");
        }
        return Base64.getDecoder().decode(block.group(2).replaceAll("[\\s\\h]|\\\\[rn]", ""));
    }

    private static String otherContent(String text) {
        Matcher block = BLOCK.matcher(text);
        if (!block.find()) {
            return text.startsWith("LS0tLS1CRUdJT") ? "; it is encoded once more, decode it with base64 -d" : "";
        }
        return "; it has a block " + block.group(1)
                + switch (block.group(1)) {
                    case "PKCS7" -> ", convert it with openssl pkcs7 -print_certs";
                    case "TRUSTED CERTIFICATE" -> ", convert it with openssl x509";
                    default -> "";
                };
    }
}
