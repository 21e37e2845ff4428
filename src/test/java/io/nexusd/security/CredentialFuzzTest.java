package io.nexusd.security;

import static io.nexusd.security.TestIssuer.CLAIMS;
import static io.nexusd.security.TestIssuer.KEYS;
import static io.nexusd.security.TestIssuer.NOW_MS;
import static io.nexusd.security.TestIssuer.RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.JwtVerifier.Refused;
import io.nexusd.security.JwtVerifier.Verified;
import io.nexusd.testkit.LongRun;
import java.security.KeyPair;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Random changes to token files, key sets and tokens. No change causes an exception, or makes a credential valid that nobody has granted.
 */
@LongRun
class CredentialFuzzTest {
    private static final int RUNS = 2000;

    private static final List<String> FRAGMENTS = List.of(
            "[",
            "]",
            "{",
            "}",
            ":",
            ": ",
            ",",
            "\n",
            "\n  ",
            "- ",
            "? ",
            "&a ",
            "*a",
            "!!binary ",
            "!<x> ",
            "|\n",
            ">\n",
            "'",
            "\"",
            "#",
            "%YAML 1.1\n",
            "---\n",
            "...\n",
            "~",
            "null",
            "0",
            "-1",
            "1e999",
            "\\u0000",
            "\\UFFFFFFFF",
            "\\ud800",
            "\ud800",
            "\u0000",
            "\u2028",
            "\uFEFF",
            "é",
            "sha256:",
            "expires",
            "tokens",
            "roles",
            "token",
            "<<",
            "\"kty\":",
            "\"RSA\"",
            "\"EC\"",
            "\"keys\":",
            "AA",
            "=",
            ".",
            "..",
            "\t",
            "\r");

    private final long seed = System.nanoTime();
    private final Random random = new Random(seed);

    /** Removes, replaces, inserts or repeats parts of a text, once or several times. */
    private String changed(String text) {
        StringBuilder changed = new StringBuilder(text);
        for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
            int start = random.nextInt(changed.length() + 1);
            int end = Math.min(changed.length(), start + random.nextInt(random.nextInt(4) == 0 ? 60 : 3));
            String piece =
                    switch (random.nextInt(4)) {
                        case 0 -> "";
                        case 1 -> String.valueOf((char) (' ' + random.nextInt(95)));
                        case 2 -> changed.substring(start, end).repeat(2);
                        default -> FRAGMENTS.get(random.nextInt(FRAGMENTS.size()));
                    };
            changed.replace(start, end, piece);
        }
        return changed.toString();
    }

    @Test
    void shouldSurviveAnyTokenFile() {
        String secret = "nxd_" + "S3cret".repeat(7);
        String file = """
                gw-1: [%s]
                gw-2:
                  tokens:
                    - {token: %s, expires: 2027-01-31T00:00:00Z}
                  expires: 2027-01-31T00:00:00Z
                  roles: [ops, "dev"]
                """.formatted(TokenFile.hash("a"), TokenFile.hash("b"));
        for (int i = 0; i < RUNS; i++) {
            StringBuilder text = new StringBuilder(changed(file));
            if (random.nextBoolean()) {
                text.insert(random.nextInt(text.length() + 1), secret);
            }
            TokenFile.Parsed parsed = TokenFile.parse(text.toString(), "f");
            assertThat(parsed.tokens().isPresent())
                    .as("seed %d: %s", seed, text)
                    .isEqualTo(parsed.problems().isEmpty());
            assertThat(parsed.problems())
                    .as("seed %d: %s", seed, text)
                    .noneMatch(problem -> problem.contains("S3cret") || problem.contains("\n"));
            parsed.tokens()
                    .ifPresent(tokens -> assertThat(List.of(secret, "", "c", "sha256:"))
                            .as("seed %d: %s", seed, text)
                            .allMatch(token -> tokens.find(token).isEmpty()));
        }
    }

    @Test
    void shouldSurviveAnyKeySet() {
        KeyPair unknown = TestIssuer.pair("Ed25519", "");
        String forged = TestIssuer.token("{\"alg\":\"EdDSA\"}", CLAIMS, "EdDSA", unknown.getPrivate());
        String jwks = TestIssuer.jwks(
                TestIssuer.jwk(KEYS.get("rsa").getPublic(), "\"kid\":\"rsa\""),
                TestIssuer.jwk(KEYS.get("p256").getPublic(), "\"kid\":\"p256\",\"use\":\"sig\",\"alg\":\"ES256\""),
                TestIssuer.jwk(KEYS.get("ed").getPublic()));
        for (int i = 0; i < RUNS; i++) {
            String text = changed(jwks);
            JwtVerifier.Parsed parsed = JwtVerifier.parse(text, RULES);
            assertThat(parsed.verifier().isPresent())
                    .as("seed %d: %s", seed, text)
                    .isEqualTo(parsed.problems().isEmpty());
            parsed.verifier()
                    .ifPresent(verifier -> assertThat(verifier.verify(forged, NOW_MS))
                            .as("seed %d: %s", seed, text)
                            .isInstanceOf(Refused.class));
        }
    }

    @Test
    void shouldRefuseAnyChangedToken() {
        JwtVerifier verifier = TestIssuer.verifier();
        List<String> tokens = List.of(
                TestIssuer.token("RS256", CLAIMS),
                TestIssuer.token("PS512", CLAIMS),
                TestIssuer.token("ES256", CLAIMS),
                TestIssuer.token("ES512", CLAIMS),
                TestIssuer.token("EdDSA", CLAIMS));
        for (int i = 0; i < RUNS; i++) {
            String token = tokens.get(random.nextInt(tokens.size()));
            String text = changed(token);
            if (!tokens.contains(text)) {
                assertThat(verifier.verify(text, NOW_MS))
                        .as("seed %d: %s", seed, text)
                        .isInstanceOf(Refused.class);
            }
        }
    }

    @Test
    void shouldSurviveAnySignedClaims() {
        JwtVerifier verifier = TestIssuer.verifier();
        String claims = CLAIMS.replace("}", ",\"nbf\":1,\"roles\":[\"ops\"]}");
        for (int i = 0; i < RUNS; i++) {
            String text = changed(claims);
            JwtVerifier.Result result = verifier.verify(TestIssuer.token("EdDSA", text), NOW_MS);
            if (result instanceof Verified verified) {
                assertThat(PrincipalNames.violation(verified.principal()))
                        .as("seed %d: %s", seed, text)
                        .isEmpty();
                assertThat(verified.expiresAtMs()).as("seed %d: %s", seed, text).isGreaterThan(NOW_MS);
            }
        }
    }
}
