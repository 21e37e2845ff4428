package io.nexusd.security;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A salted hash as {@code mosquitto_passwd} writes it: {@code $6$salt$hash} for SHA-512, {@code $7$iterations$salt$hash} for PBKDF2. Immutable. */
public final class PasswordHash {
    private static final Pattern FORM =
            Pattern.compile("\\$(?:6|7\\$(\\d{1,9}))\\$([A-Za-z0-9+/=]+)\\$([A-Za-z0-9+/=]+)");
    private static final String HMAC = "HmacSHA512";
    private static final int HASH_BYTES = 64;
    /** About a second for each attempt. */
    private static final int MAX_ITERATIONS = 1_000_000;

    private final String text;
    /** 0 for plain SHA-512. */
    private final int iterations;

    private final byte[] salt;
    private final byte[] hash;

    private PasswordHash(String text, int iterations, byte[] salt, byte[] hash) {
        this.text = text;
        this.iterations = iterations;
        this.salt = salt;
        this.hash = hash;
    }

    /**
     * Reads a hash.
     *
     * @throws IllegalArgumentException with the rule and the remedy, and without the text, which may be a password
     */
    static PasswordHash parse(String text) {
        if (text.startsWith("$argon2")) {
            throw new IllegalArgumentException(
                    "has a hash of Argon2, which is not supported; set the password with mosquitto_passwd -H sha512-pbkdf2");
        }
        if (!text.startsWith("$6$") && !text.startsWith("$7$")) {
            throw new IllegalArgumentException(
                    "has no hash that begins with $6$ or $7$; if the file has passwords in plaintext, run mosquitto_passwd -U on it");
        }
        Matcher parts = FORM.matcher(text);
        byte[] salt = parts.matches() ? decode(parts.group(2)) : new byte[0];
        byte[] hash = salt.length > 0 ? decode(parts.group(3)) : new byte[0];
        if (hash.length != HASH_BYTES) {
            throw new IllegalArgumentException("has a damaged hash; set the password again with mosquitto_passwd");
        }
        int iterations = parts.group(1) == null ? 0 : Integer.parseInt(parts.group(1));
        if (parts.group(1) != null && (iterations < 1 || iterations > MAX_ITERATIONS)) {
            throw new IllegalArgumentException("has a hash with " + iterations + " iterations; 1 to " + MAX_ITERATIONS
                    + " are allowed, set the password again with mosquitto_passwd");
        }
        return new PasswordHash(text, iterations, salt, hash);
    }

    /** Empty for a text that is no base64. */
    private static byte[] decode(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }

    /** Whether this is the hash of a password. Takes too long for an event loop. */
    public boolean matches(byte[] password) {
        try {
            return MessageDigest.isEqual(hash, iterations == 0 ? sha512(password) : pbkdf2(password));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java platform lacks SHA-512", e);
        }
    }

    private byte[] sha512(byte[] password) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-512");
        digest.update(password);
        return digest.digest(salt);
    }

    /** The one block of RFC 8018, section 5.2. The JDK's PBKDF2 takes only text, and the password of MQTT is binary. */
    private byte[] pbkdf2(byte[] password) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HMAC);
        // HMAC pads its key with zeros, and the JDK refuses an empty one.
        mac.init(new SecretKeySpec(password.length == 0 ? new byte[1] : password, HMAC));
        mac.update(salt);
        byte[] round = mac.doFinal(new byte[] {0, 0, 0, 1});
        byte[] sum = round.clone();
        for (int i = 1; i < iterations; i++) {
            round = mac.doFinal(round);
            for (int at = 0; at < sum.length; at++) {
                sum[at] ^= round[at];
            }
        }
        return sum;
    }

    /** Identifies the hash without revealing it. */
    String fingerprint() {
        return Sha256.hex(text).substring(0, 16);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PasswordHash that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}
