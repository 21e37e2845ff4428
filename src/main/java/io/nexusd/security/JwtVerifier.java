package io.nexusd.security;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.Base64URL;
import io.nexusd.model.Settings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The verifier of JSON Web Tokens that were signed with one of the keys of a file or of a provider. Keys that a token itself
 * contains or refers to are ignored. Instances are immutable and fetch nothing: new keys result in another instance.
 */
public final class JwtVerifier {
    private static final int MAX_TOKEN_CHARS = Settings.Connections.MAX_METADATA_BYTES;

    /** The limit for the work that a token without {@code kid} can cause. */
    private static final int MAX_KEYS_TRIED = 16;

    private static final String UNKNOWN_KEY = "the token is not signed by a key known here";
    static final String NO_KEYS = "this node has no key of the identity provider for this token yet; try again later";

    /** What may be a number of a key in a key set with a syntax error. */
    private static final Pattern NUMBER = Pattern.compile("[\\w-]{40,}");

    private final JwtRules rules;
    private final List<JwtKey> keys;
    private final Optional<KeyProvider> provider;
    private final boolean isPending;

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

    private JwtVerifier(JwtRules rules, List<JwtKey> keys, Optional<KeyProvider> provider, boolean isPending) {
        this.rules = rules;
        this.keys = List.copyOf(keys);
        this.provider = provider;
        this.isPending = isPending;
    }

    /** Returns a verifier that waits for the keys of a provider. */
    public static JwtVerifier of(KeyProvider provider, JwtRules rules) {
        return new JwtVerifier(rules, List.of(), Optional.of(provider), true);
    }

    /** Returns this verifier with the keys of a {@link KeySet} in place of its own. */
    public JwtVerifier withKeys(JWKSet fetched) {
        return new JwtVerifier(
                rules,
                fetched.getKeys().stream().map(key -> JwtKey.of(key, rules)).toList(),
                provider,
                false);
    }

    public JWKSet keys() {
        return new JWKSet(keys.stream().map(JwtKey::jwk).toList());
    }

    public JwtRules rules() {
        return rules;
    }

    /** The source of the keys; empty for a file. */
    public Optional<KeyProvider> provider() {
        return provider;
    }

    /** Returns this verifier for a time in which its provider does not answer. */
    public JwtVerifier pending() {
        return new JwtVerifier(rules, keys, provider, true);
    }

    /** Whether the provider has never answered, so that no token can be judged. */
    boolean awaitsKeys() {
        return isPending && keys.isEmpty();
    }

    /** Whether a token may be valid, with a key that could not be fetched. */
    boolean cannotJudge(String token) {
        return isPending
                && lacksKeyOf(token)
                && (keys.isEmpty() || statedIssuer(token).equals(Optional.of(rules.issuer())));
    }

    /** The unverified {@code iss} of a token; empty if the text is no JSON Web Token with one. */
    static Optional<String> statedIssuer(String token) {
        try {
            return json(parts(token)[1]).get("iss") instanceof String issuer ? Optional.of(issuer) : Optional.empty();
        } catch (InvalidTokenException e) {
            return Optional.empty();
        }
    }

    /** Returns a verifier that refuses every token. */
    public static JwtVerifier withoutKeys(JwtRules rules) {
        return new JwtVerifier(rules, List.of(), Optional.empty(), false);
    }

    /** Returns a verifier without the keys that a changed key set no longer lists; this one if it lists all. */
    public JwtVerifier limitedTo(Parsed changed) {
        List<JwtKey> kept = changed.listed()
                .map(listed -> keys.stream()
                        .filter(key -> listed.containsAll(key.credentials().values()) || listed.contains(key.number()))
                        .toList())
                .orElse(keys);
        return kept.size() == keys.size() ? this : new JwtVerifier(rules, kept, provider, isPending);
    }

    /** Reads the file of a key set. */
    public static Parsed parse(String jwks, JwtRules rules) {
        List<String> problems = new ArrayList<>();
        if (rules.issuer().isBlank()
                || rules.audiences().stream().allMatch(String::isBlank)
                || rules.principalClaim().isBlank()) {
            problems.add("the issuer, the audience and the claim of the principal must be set");
        }
        KeySet set;
        try {
            set = KeySet.parse(jwks);
        } catch (IOException e) {
            problems.add(e.getMessage());
            boolean isEmptied = jwks.isBlank() && jwks.length() <= KeySet.MAX_BYTES;
            return new Parsed(
                    Optional.empty(),
                    problems,
                    List.of(),
                    isEmptied ? Optional.of(Set.of()) : listedInInvalid(jwks),
                    isEmptied);
        }

        if (set.keys().isEmpty()) {
            problems.add("the key set has no usable key; add an RSA key of 2048 bits or more, an EC key (P-256, P-384,"
                    + " P-521) or an Ed25519 key");
        }
        JwtVerifier verifier = withoutKeys(rules).withKeys(set.keys());
        return new Parsed(
                Optional.of(verifier).filter(any -> problems.isEmpty()),
                problems,
                set.warnings(),
                Optional.of(verifier.keys.stream()
                        .flatMap(key -> key.credentials().values().stream())
                        .collect(Collectors.toUnmodifiableSet())),
                set.isEmpty());
    }

    /** What an edited file still lists. Who deletes a key easily leaves a comma behind, or the list without a value. */
    private static Optional<Set<String>> listedInInvalid(String jwks) {
        try {
            Map<String, Object> set = StrictJson.object(jwks);
            return set.isEmpty() || (set.containsKey("keys") && set.get("keys") == null)
                    ? Optional.of(Set.of())
                    : Optional.empty();
        } catch (IOException e) {
            return jwks.contains("\"keys\"") && jwks.strip().endsWith("}") && !StrictJson.isIncomplete(e)
                    ? Optional.of(NUMBER.matcher(jwks)
                            .results()
                            .map(MatchResult::group)
                            .collect(Collectors.toUnmodifiableSet()))
                    : Optional.empty();
        }
    }

    /** Whether a token could be signed with a key that the provider has published since the last fetch. */
    boolean lacksKeyOf(String token) {
        try {
            String[] parts = parts(token);
            JWSHeader header = header(json(parts[0]));
            return keys.stream().noneMatch(key -> key.isNamedIn(header) && key.matches(header))
                    && signer(token, parts).isEmpty();
        } catch (InvalidTokenException e) {
            return false;
        }
    }

    /**
     * Whether tokens of a credential are still accepted. They are not once their key has been removed, or the rules for issuer, audience,
     * principal or roles have changed.
     */
    public boolean trusts(String credential) {
        return keys.stream().anyMatch(key -> key.credentials().containsValue(credential));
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
        String[] parts = parts(token);
        JwtKey signer = signer(token, parts).orElseThrow(() -> new InvalidTokenException(UNKNOWN_KEY));
        return new JwtClaims(json(parts[1]), rules).verify(signer, nowMs);
    }

    private static String[] parts(String token) throws InvalidTokenException {
        if (token.length() > MAX_TOKEN_CHARS) {
            throw new InvalidTokenException("the token has more than " + MAX_TOKEN_CHARS + " characters");
        }
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            throw new InvalidTokenException("the token is not a signed JWT of three parts");
        }
        return parts;
    }

    private Optional<JwtKey> signer(String token, String[] parts) throws InvalidTokenException {
        JWSHeader header = header(json(parts[0]));
        byte[] signed = token.substring(0, token.lastIndexOf('.')).getBytes(StandardCharsets.US_ASCII);
        Base64URL signature = encoded(parts[2]);
        return keys.stream()
                .filter(key -> key.matches(header))
                .sorted(Comparator.comparing(key -> !key.isNamedIn(header)))
                .limit(MAX_KEYS_TRIED)
                .filter(key -> key.verifies(header, signed, signature))
                .findFirst();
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
