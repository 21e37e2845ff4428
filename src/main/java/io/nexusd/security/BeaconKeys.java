package io.nexusd.security;

import io.nexusd.model.Settings.BeaconVerification;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys that sign beacons. The signature is the last field of a beacon: HMAC-SHA256 over all bytes before the field. The first key signs;
 * all verify, so that keys can be replaced one by one. Immutable.
 */
public final class BeaconKeys {
    /** No keys: beacons are neither signed nor verified. */
    public static final BeaconKeys NONE = new BeaconKeys(List.of(), BeaconVerification.OFF);

    /** The result of a verification. */
    public enum Result {
        VALID,
        UNSIGNED,
        INVALID
    }

    private static final String ALGORITHM = "HmacSHA256";
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9+/]+");
    private static final int MIN_KEY_BYTES = 32;
    private static final int MAX_KEYS = 2;
    private static final int TAG_BYTES = 32;
    /** The tag and length of field 15 with 32 bytes. */
    private static final byte[] FIELD = {0x7a, TAG_BYTES};

    private final List<SecretKeySpec> keys;
    private final BeaconVerification verification;

    private BeaconKeys(List<SecretKeySpec> keys, BeaconVerification verification) {
        this.keys = List.copyOf(keys);
        this.verification = verification;
    }

    /**
     * Reads one or two keys in base64, separated by whitespace. Lines that begin with # are comments.
     *
     * @throws IllegalArgumentException with a text that completes the sentence "the file ..."
     */
    public static BeaconKeys parse(String text, BeaconVerification verification) {
        List<SecretKeySpec> keys = new ArrayList<>();
        text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .flatMap(line -> Arrays.stream(line.split("\\s+")))
                .limit(MAX_KEYS + 1L)
                .forEach(key -> keys.add(new SecretKeySpec(decoded(key), ALGORITHM)));
        if (keys.isEmpty() || keys.size() > MAX_KEYS) {
            throw new IllegalArgumentException("must have one or two keys in base64, each in a line of its own");
        }
        return new BeaconKeys(
                keys, verification == BeaconVerification.AUTO ? BeaconVerification.REQUIRED : verification);
    }

    private static byte[] decoded(String key) {
        try {
            byte[] bytes = Base64.getDecoder().decode(key);
            if (bytes.length >= MIN_KEY_BYTES) {
                return bytes;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("has a key that is not base64; openssl rand -base64 32 makes one", e);
        }
        throw new IllegalArgumentException(
                "has a key of less than " + MIN_KEY_BYTES + " bytes; openssl rand -base64 32 makes one");
    }

    /**
     * Returns these keys without those that a changed file no longer has, even if it is invalid. A file that was cut off, or has text and
     * nothing like a key, removes none. Without a remaining key, no signature is valid.
     */
    public BeaconKeys limitedTo(String changed) {
        List<String> words = changed.lines()
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> WORD.matcher(line).results().map(MatchResult::group))
                .toList();
        if (!words.isEmpty()) {
            String last = words.get(words.size() - 1);
            List<String> own = keys.stream().map(BeaconKeys::encoded).toList();
            boolean isCutOff = String.join(" ", own).startsWith(String.join(" ", words)) && !own.contains(last);
            if (isCutOff || words.stream().allMatch(word -> word.length() * 3 / 4 < MIN_KEY_BYTES)) {
                return this;
            }
        }
        List<SecretKeySpec> listed = words.stream()
                .filter(word -> word.length() % 4 != 1)
                .map(word -> new SecretKeySpec(Base64.getDecoder().decode(word), ALGORITHM))
                .toList();
        return new BeaconKeys(keys.stream().filter(listed::contains).toList(), verification);
    }

    private static String encoded(SecretKeySpec key) {
        return Base64.getEncoder().withoutPadding().encodeToString(key.getEncoded());
    }

    /** Returns these keys with the stricter of two verifications. Without keys, it stays as it is. */
    public BeaconKeys limitedTo(BeaconVerification other) {
        if (keys.isEmpty() || other == BeaconVerification.OFF || verification == BeaconVerification.REQUIRED) {
            return this;
        }
        return new BeaconKeys(keys, other == BeaconVerification.AUTO ? BeaconVerification.REQUIRED : other);
    }

    /** Whether there are keys. */
    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /** The treatment of beacons without a valid signature; never AUTO. */
    public BeaconVerification verification() {
        return verification;
    }

    /** Adds the signature to an encoded beacon; returns the beacon unchanged if there are no keys. */
    public byte[] sign(byte[] beacon) {
        if (keys.isEmpty()) {
            return beacon;
        }
        byte[] signed = Arrays.copyOf(beacon, beacon.length + FIELD.length + TAG_BYTES);
        System.arraycopy(FIELD, 0, signed, beacon.length, FIELD.length);
        System.arraycopy(tag(keys.get(0), beacon, beacon.length), 0, signed, beacon.length + FIELD.length, TAG_BYTES);
        return signed;
    }

    /** Verifies the signature of a datagram. */
    public Result verify(byte[] datagram) {
        int length = datagram.length - FIELD.length - TAG_BYTES;
        if (length < 0 || datagram[length] != FIELD[0] || datagram[length + 1] != FIELD[1]) {
            return Result.UNSIGNED;
        }
        byte[] tag = Arrays.copyOfRange(datagram, datagram.length - TAG_BYTES, datagram.length);
        boolean valid = false;
        for (SecretKeySpec key : keys) {
            valid |= MessageDigest.isEqual(tag, tag(key, datagram, length));
        }
        return valid ? Result.VALID : Result.INVALID;
    }

    private static byte[] tag(SecretKeySpec key, byte[] bytes, int length) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(bytes, 0, length);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BeaconKeys same && keys.equals(same.keys) && verification == same.verification;
    }

    @Override
    public int hashCode() {
        return keys.hashCode();
    }
}
