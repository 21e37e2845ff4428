package io.nexusd.security;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.util.Base64URL;
import io.nexusd.model.Settings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The verifier of JSON Web Tokens that were signed with one of the keys in the file {@code auth.jwt.keys}. Keys that a token itself
 * contains or refers to are ignored, and nothing is fetched. Instances are immutable.
 */
public final class JwtVerifier {
    private static final int MAX_TOKEN_CHARS = Settings.Connections.MAX_METADATA_BYTES;

    /** The limit for the work that a token without {@code kid} can cause. */
    private static final int MAX_KEYS_TRIED = 16;

    private static final String UNKNOWN_KEY = "the token is not signed by a key known here";

    private final JwtRules rules;
    private final List<JwtKey> keys;

    /**
     * The result of reading a key set: a verifier, or at least one problem.
     *
     * @param warnings the keys that are ignored, and why
     * @param listed the credentials of the usable keys, also if there are problems; after a syntax error, the numbers of keys that the
     *     text has. Absent if the text is incomplete or no key set
     * @param isEmptied whether the text is blank or its list of keys is empty
     */
    public record Parsed(
            Optional<JwtVerifier> verifier,
            List<String> problems,
            List<String> warnings,
            Optional<Set<String>> listed,
            boolean isEmptied) {
        public Parsed {
            problems = List.copyOf(problems);
            warnings = List.copyOf(warnings);
        }
    }

    /** The result of verifying a token. */
    public sealed interface Result {}

    /**
     * The identity that a valid token proves.
     *
     * @param credential identifies the key of the token, for {@link #trusts}
     * @param expiresAtMs the end of its validity with the leeway, in milliseconds since the epoch
     */
    public record Verified(String principal, Set<String> roles, String credential, long expiresAtMs) implements Result {
        public Verified {
            roles = Set.copyOf(roles);
        }
    }

    /**
     * A refusal.
     *
     * @param reason a text for the client
     */
    public record Refused(String reason) implements Result {}

    JwtVerifier(JwtRules rules, List<JwtKey> keys) {
        this.rules = rules;
        this.keys = List.copyOf(keys);
    }

    /** Returns a verifier that refuses every token. */
    public static JwtVerifier withoutKeys(JwtRules rules) {
        return new JwtVerifier(rules, List.of());
    }

    /** Returns a verifier without the keys that a changed key set no longer lists; this one if it lists all. */
    public JwtVerifier limitedTo(Parsed changed) {
        List<JwtKey> kept = changed.listed()
                .map(listed -> keys.stream()
                        .filter(key -> listed.contains(key.credential()) || listed.contains(key.number()))
                        .toList())
                .orElse(keys);
        return kept.size() == keys.size() ? this : new JwtVerifier(rules, kept);
    }

    /** Reads a JSON Web Key Set. */
    public static Parsed parse(String jwks, JwtRules rules) {
        return JwksReader.read(jwks, rules);
    }

    /**
     * Whether tokens of a credential are still accepted. They are not once their key has been removed, or the rules for issuer, audience,
     * principal or roles have changed.
     */
    public boolean trusts(String credential) {
        return keys.stream().anyMatch(key -> key.credential().equals(credential));
    }

    /**
     * Verifies a token.
     *
     * @param nowMs the time in milliseconds since the epoch
     */
    public Result verify(String token, long nowMs) {
        try {
            return verified(token, nowMs);
        } catch (InvalidTokenException e) {
            return new Refused(e.getMessage());
        }
    }

    private Verified verified(String token, long nowMs) throws InvalidTokenException {
        if (token.length() > MAX_TOKEN_CHARS) {
            throw new InvalidTokenException("the token has more than " + MAX_TOKEN_CHARS + " characters");
        }
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            throw new InvalidTokenException("the token is not a signed JWT of three parts");
        }
        JWSHeader header = header(json(parts[0]));
        byte[] signed = token.substring(0, token.lastIndexOf('.')).getBytes(StandardCharsets.US_ASCII);
        Base64URL signature = encoded(parts[2]);
        JwtKey signer = keys.stream()
                .filter(key -> key.matches(header))
                .limit(MAX_KEYS_TRIED)
                .filter(key -> key.verifies(header, signed, signature))
                .findFirst()
                .orElseThrow(() -> new InvalidTokenException(UNKNOWN_KEY));
        return new JwtClaims(json(parts[1]), rules).verify(signer.credential(), nowMs);
    }

    /** Nimbus gets only {@code alg} and {@code kid}: from a whole header it would decode the keys and certificates of a stranger. */
    private static JWSHeader header(Map<String, Object> json) throws InvalidTokenException {
        if (json.containsKey("crit")) {
            throw new InvalidTokenException("the token demands extensions ('crit') that are not known here");
        }
        if (!(json.get("alg") instanceof String algorithm) || !JwtKey.ALGORITHMS.contains(algorithm)) {
            throw new InvalidTokenException("the signature algorithm of the token ('alg') is not accepted here");
        }
        try {
            json.keySet().retainAll(Set.of("alg", "kid"));
            return JWSHeader.parse(json);
        } catch (ParseException e) {
            throw new InvalidTokenException(UNKNOWN_KEY);
        }
    }

    private static Map<String, Object> json(String part) throws InvalidTokenException {
        try {
            // The decoder refuses invalid UTF-8, which would otherwise be replaced: different names would become one.
            return StrictJson.object(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(encoded(part).decode()))
                    .toString());
        } catch (IOException e) {
            throw new InvalidTokenException("the token is not a valid JWT");
        }
    }

    private static Base64URL encoded(String part) throws InvalidTokenException {
        Base64URL encoded = new Base64URL(part);
        if (!JwtKey.isCanonical(encoded)) {
            throw new InvalidTokenException("the token is not a valid JWT");
        }
        return encoded;
    }
}
