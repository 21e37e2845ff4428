package io.nexusd.security;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;

/** The names and the fingerprint of a certificate. */
public final class CertificateNames {
    private static final int DNS = 2;
    private static final int URI = 6;

    private CertificateNames() {}

    /**
     * Returns the name that identifies the holder: the URI of the certificate, else its first DNS name, else the common name of its subject.
     * A certificate with several URIs has no such name, because it would be ambiguous.
     */
    public static Optional<String> principal(X509Certificate certificate) {
        List<String> uris = alternativeNames(certificate, URI);
        if (!uris.isEmpty()) {
            return uris.size() == 1 ? Optional.of(uris.get(0)) : Optional.empty();
        }
        List<String> hosts = alternativeNames(certificate, DNS);
        if (!hosts.isEmpty()) {
            return Optional.of(hosts.get(0));
        }
        return commonName(certificate.getSubjectX500Principal());
    }

    /** Returns the most specific common name: directories have further ones for containers, such as {@code CN=Users}. */
    static Optional<String> commonName(X500Principal subject) {
        try {
            // Only the older format decodes BMPString on Java 17, but it loses quotes and blanks around a value.
            String exact = subject.getName();
            LdapName parts = new LdapName(
                    exact.contains("\"") || exact.contains("\r") || exact.contains("\\ ")
                            ? exact
                            : subject.getName(X500Principal.RFC1779));
            for (int i = parts.size() - 1; i >= 0; i--) {
                Attribute names = parts.getRdn(i).toAttributes().get("CN");
                if (names != null) {
                    return names.size() == 1 && names.get() instanceof String name
                            ? Optional.of(name)
                            : Optional.empty();
                }
            }
            return Optional.empty();
        } catch (NamingException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Whether one of the URIs or DNS names of a certificate matches one of the patterns. */
    public static boolean matches(X509Certificate certificate, Collection<String> patterns) {
        return patterns.stream()
                .anyMatch(pattern -> pattern.contains("://")
                        ? matches(pattern, "/", alternativeNames(certificate, URI), false)
                        : matches(pattern, ".", alternativeNames(certificate, DNS), true));
    }

    /** Whether a URI or a DNS name matches one of the patterns. */
    static boolean matches(String name, Collection<String> patterns) {
        boolean isUri = name.contains("://");
        return patterns.stream()
                .filter(pattern -> pattern.contains("://") == isUri)
                .anyMatch(pattern -> matches(pattern, isUri ? "/" : ".", List.of(name), !isUri));
    }

    /** Returns the SHA-256 of a certificate, in lower-case hexadecimal digits. */
    public static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (NoSuchAlgorithmException | CertificateEncodingException e) {
            throw new IllegalStateException("the certificate was decoded before", e);
        }
    }

    /** Returns the URIs and DNS names of a certificate. */
    public static List<String> all(X509Certificate certificate) {
        List<String> names = new ArrayList<>(alternativeNames(certificate, URI));
        names.addAll(alternativeNames(certificate, DNS));
        return names;
    }

    /** A star in the pattern stands for one part between two separators, or for some characters of it. */
    private static boolean matches(String pattern, String separator, List<String> names, boolean ignoresCase) {
        String[] parts = pattern.split("\\*", -1);
        StringBuilder regex = new StringBuilder();
        for (int i = 0; i < parts.length; i++) {
            regex.append(i == 0 ? "" : "[^" + separator + "]+").append(Pattern.quote(parts[i]));
        }
        Pattern compiled = Pattern.compile(regex.toString(), ignoresCase ? Pattern.CASE_INSENSITIVE : 0);
        return names.stream().anyMatch(name -> compiled.matcher(name).matches());
    }

    private static List<String> alternativeNames(X509Certificate certificate, int type) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> name.get(0).equals(type))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }
}
