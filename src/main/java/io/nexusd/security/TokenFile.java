package io.nexusd.security;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The static tokens that a node accepts, read from the file {@code auth.tokens}. The file holds hashes, so that its readers cannot use the
 * tokens. Instances are immutable.
 *
 * <pre>
 * gw-1: [sha256:0a1b..., sha256:2c3d...]
 * gw-2: {tokens: [sha256:4e5f...], expires: 2027-01-31T00:00:00Z, roles: [ops]}
 * gw-3: [{token: sha256:6071..., expires: 2026-12-31T00:00:00Z}, sha256:8293...]
 * </pre>
 */
public final class TokenFile {
    /** The beginning of generated tokens. People and scanners for leaked secrets recognize tokens by it. */
    static final String TOKEN_PREFIX = "nxd_";

    static final String HASH_PREFIX = "sha256:";

    private static final int TOKEN_BYTES = 32;
    private static final int CREDENTIAL_DIGITS = 16;

    private final Map<String, Entry> entriesByCredential;
    private final Set<String> principals;

    /** The content of the file. */
    private final String text;

    /**
     * The result of reading a file: its tokens, or at least one problem.
     *
     * @param problems one line each, without tokens in clear
     * @param text the content of the file
     */
    public record Parsed(Optional<TokenFile> tokens, List<String> problems, List<String> warnings, String text) {
        public Parsed {

            problems = List.copyOf(problems);
            warnings = List.copyOf(warnings);
        }
    }

    /**
     * The rights that a token grants.
     *
     * @param credential identifies the token without revealing it
     * @param expiresAtMs the end of its validity, in milliseconds since the epoch; {@link Caller#NEVER} for none. It may have passed.
     */
    public record StaticToken(String principal, Set<String> roles, String credential, long expiresAtMs) {
        public StaticToken {
            roles = Set.copyOf(roles);
        }
    }

    record Entry(String hash, StaticToken token) {}

    TokenFile(Map<String, Entry> entriesByCredential, String text) {
        this.text = text;
        this.entriesByCredential = Map.copyOf(entriesByCredential);
        principals = entriesByCredential.values().stream()
                .map(entry -> entry.token().principal())
                .collect(Collectors.toSet());
    }

    /**
     * Reads the text of a token file.
     *
     * @param fileName the beginning of each problem
     */
    public static Parsed parse(String text, String fileName) {
        return TokenFileReader.read(text, fileName);
    }

    /**
     * Returns the tokens that a changed file still grants in the same way, each with the earlier expiry; this instance if nothing differs.
     * Of an invalid file only the hashes count, and one that has none, or is only the beginning of this file, takes nothing away.
     */
    public TokenFile limitedTo(Parsed changed) {
        Set<String> hashes = changed.tokens().isPresent() || text.startsWith(changed.text())
                ? Set.of()
                : TokenFileReader.hashes(changed.text());
        Map<String, Entry> kept = new HashMap<>();
        entriesByCredential.forEach((credential, entry) -> {
            StaticToken before = entry.token();
            if (changed.tokens().isPresent()) {
                changed.tokens()
                        .get()
                        .current(credential)
                        .filter(now -> now.principal().equals(before.principal())
                                && now.roles().equals(before.roles()))
                        .ifPresent(now -> kept.put(
                                credential,
                                now.expiresAtMs() < before.expiresAtMs() ? new Entry(entry.hash(), now) : entry));
            } else if (hashes.isEmpty() || hashes.contains(entry.hash())) {
                kept.put(credential, entry);
            }
        });
        return kept.equals(entriesByCredential) ? this : new TokenFile(kept, text);
    }

    /** The roles that tokens grant. */
    public Set<String> roles() {
        return roles(token -> true);
    }

    /** The roles that the tokens of a principal grant. */
    public Set<String> roles(String principal) {
        return roles(token -> token.principal().equals(principal));
    }

    private Set<String> roles(Predicate<StaticToken> condition) {
        return entriesByCredential.values().stream()
                .map(Entry::token)
                .filter(condition)
                .flatMap(token -> token.roles().stream())
                .collect(Collectors.toSet());
    }

    /** Whether a principal has a token. */
    boolean has(String principal) {
        return principals.contains(principal);
    }

    /** Whether there is no token. */
    public boolean isEmpty() {
        return entriesByCredential.isEmpty();
    }

    /**
     * Returns the entry of a token, also if it has expired. The look-up takes the hash of the token, so its duration reveals nothing about
     * tokens of the file.
     */
    public Optional<StaticToken> find(String token) {
        String hash = hash(token);
        Entry entry = entriesByCredential.get(credential(hash));
        return entry != null && MessageDigest.isEqual(ascii(entry.hash()), ascii(hash))
                ? Optional.of(entry.token())
                : Optional.empty();
    }

    /**
     * Returns what the token of a credential grants now. A call that began with an earlier version of the file may have another principal,
     * roles that were withdrawn, or a later expiry.
     */
    public Optional<StaticToken> current(String credential) {
        return Optional.ofNullable(entriesByCredential.get(credential)).map(Entry::token);
    }

    /** Returns a new random token of 256 bits. */
    public static String newToken(SecureRandom random) {
        byte[] bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        return TOKEN_PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns the text that stands for a token in the file. */
    public static String hash(String token) {
        return HASH_PREFIX + Sha256.hex(token);
    }

    static String credential(String hash) {
        return "token:" + hash.substring(HASH_PREFIX.length(), HASH_PREFIX.length() + CREDENTIAL_DIGITS);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
