package io.nexusd.config.security;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The content of the file {@code tls.denied}.
 *
 * @param fingerprints those of all valid lines
 * @param firstInvalidLine counted from 1; 0 for none
 */
record DeniedCertificates(Set<String> fingerprints, int firstInvalidLine) {
    private static final Pattern FINGERPRINT = Pattern.compile("[0-9a-f]{64}");

    /** The labels and separators of {@code nexusd certs show}, OpenSSL, keytool and browsers. */
    private static final Pattern DECORATION = Pattern.compile("^\\h*sha-?256[:\\h]+(fingerprint[=:])?|#.*|[:\\h]");

    static DeniedCertificates parse(String text) {
        Set<String> fingerprints = new HashSet<>();
        int firstInvalidLine = 0;
        List<String> lines = text.toLowerCase(Locale.ROOT).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String digits = DECORATION.matcher(lines.get(i)).replaceAll("").strip();
            if (FINGERPRINT.matcher(digits).matches()) {
                fingerprints.add(digits);
            } else if (firstInvalidLine == 0
                    && !lines.get(i).replaceFirst("#.*", "").isBlank()) {
                firstInvalidLine = i + 1;
            }
        }
        return new DeniedCertificates(Set.copyOf(fingerprints), firstInvalidLine);
    }
}
