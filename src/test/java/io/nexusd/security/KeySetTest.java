package io.nexusd.security;

import static io.nexusd.security.TestIssuer.CLAIMS;
import static io.nexusd.security.TestIssuer.KEYS;
import static io.nexusd.security.TestIssuer.NOW_MS;
import static io.nexusd.security.TestIssuer.RULES;
import static io.nexusd.security.TestIssuer.jwk;
import static io.nexusd.security.TestIssuer.jwks;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.JwtVerifier.Parsed;
import io.nexusd.security.JwtVerifier.Refused;
import io.nexusd.security.JwtVerifier.Verified;
import java.security.PublicKey;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeySetTest {
    private static final PublicKey RSA = KEYS.get("rsa").getPublic();
    private static final PublicKey EC = KEYS.get("p256").getPublic();
    private static final PublicKey ED = KEYS.get("ed").getPublic();
    private static final String USABLE = jwk(ED, "\"kid\":\"ed\"");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"kty\":\"oct\",\"kid\":\"x\",\"k\":\"c2VjcmV0\"}|key 2 ('x') is ignored: 'oct' is a shared secret",
                "{\"kty\":\"DSA\"}|key 2 is ignored: its 'kty' is not RSA, EC or OKP",
                "{}|its 'kty' is not",
                "7|key 2 is ignored: it is not an object",
                "{\"kty\":\"RSA\",\"kid\":7}|its 'kid' is not a text",
                "{\"kty\":\"RSA\",\"use\":\"enc\"}|its 'use' is not 'sig'",
                "{\"kty\":\"RSA\",\"key_ops\":[\"encrypt\"]}|its 'key_ops' do not include 'verify'",
                "{\"kty\":\"RSA\",\"e\":\"AQAB\"}|it has no 'n'",
                "{\"kty\":\"RSA\",\"n\":\"AQAB\",\"e\":\"AQAB\"}|it has 17 bits; RSA keys need 2048 or more",
                "{\"kty\":\"RSA\",\"n\":\"AQAB==\",\"e\":\"AQAB\"}|its 'n' is not base64url without padding",
                "{\"kty\":\"EC\",\"crv\":\"secp256k1\"}|its 'crv' is not P-256, P-384 or P-521",
                "{\"kty\":\"EC\",\"crv\":\"P-256\",\"x\":\"AQ\",\"y\":\"AQ\"}|not a point of the curve",
                "{\"kty\":\"OKP\",\"crv\":\"X25519\",\"x\":\"AQ\"}|its 'crv' is not Ed25519",
                "{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"AQ\"}|its 'x' does not have 32 bytes"
            })
    void shouldIgnoreUnusableKeysWithAWarning(String key, String warning) {
        Parsed parsed = JwtVerifier.parse(jwks(USABLE, key), RULES);
        assertThat(parsed.problems()).isEmpty();
        assertThat(parsed.verifier()).isPresent();
        assertThat(parsed.warnings()).singleElement().asString().contains(warning);

        Parsed alone = JwtVerifier.parse(jwks(key), RULES);
        assertThat(alone.verifier()).isEmpty();
        assertThat(alone.problems()).singleElement().asString().contains("no usable key");
    }

    @Test
    void shouldIgnoreKeysForOtherAlgorithms() {
        Parsed parsed = JwtVerifier.parse(
                jwks(
                        USABLE,
                        jwk(RSA, "\"alg\":\"RSA-OAEP\""),
                        jwk(RSA, "\"alg\":\"HS256\""),
                        jwk(EC, "\"alg\":\"ES384\""),
                        jwk(RSA, "\"use\":null,\"alg\":null,\"kid\":null")),
                RULES);
        assertThat(parsed.warnings())
                .hasSize(3)
                .allMatch(warning -> warning.endsWith("its 'alg' is not a signature algorithm for it"));
    }

    @Test
    void shouldIgnoreWeakRsaExponents() {
        String weak = jwk(RSA).replace("\"e\":\"AQAB\"", "\"e\":\"AQ\"");
        assertThat(JwtVerifier.parse(jwks(weak), RULES).verifier()).isEmpty();
    }

    @Test
    void shouldAcceptOnlyTheAlgorithmOfAKeyThatNamesOne() {
        JwtVerifier verifier = JwtVerifier.parse(jwks(jwk(RSA, "\"kid\":\"rsa\",\"alg\":\"PS256\"")), RULES)
                .verifier()
                .orElseThrow();
        assertThat(verifier.verify(TestIssuer.token("PS256", CLAIMS), NOW_MS)).isInstanceOf(Verified.class);
        assertThat(verifier.verify(TestIssuer.token("RS256", CLAIMS), NOW_MS)).isInstanceOf(Refused.class);
    }

    @Test
    void shouldAcceptATokenWithAnIdByAKeyWithoutOne() {
        JwtVerifier verifier = JwtVerifier.parse(
                        jwks(jwk(RSA, "\"key_ops\":[\"verify\"]"), jwk(EC, "\"kid\":\"other\"")), RULES)
                .verifier()
                .orElseThrow();
        assertThat(verifier.verify(TestIssuer.token("RS256", CLAIMS), NOW_MS)).isInstanceOf(Verified.class);
        assertThat(verifier.lacksKeyOf(TestIssuer.token("RS256", CLAIMS))).isFalse();
        assertThat(verifier.verify(TestIssuer.token("ES256", CLAIMS), NOW_MS)).isInstanceOf(Refused.class);
        assertThat(verifier.lacksKeyOf(TestIssuer.token("ES256", CLAIMS))).isTrue();
    }

    @Test
    void shouldUseKeysThatShareAnId() {
        PublicKey ec = TestIssuer.KEYS.get("p256").getPublic();
        Parsed parsed = JwtVerifier.parse(jwks(jwk(ec, "\"kid\":\"k\""), jwk(RSA, "\"kid\":\"k\"")), RULES);
        assertThat(parsed.warnings()).isEmpty();
        for (String algorithm : List.of("RS256", "ES256")) {
            String token = TestIssuer.token(
                    "{\"kid\":\"k\",\"alg\":\"" + algorithm + "\"}",
                    CLAIMS,
                    algorithm,
                    TestIssuer.KEYS.get(TestIssuer.keyOf(algorithm)).getPrivate());
            assertThat(parsed.verifier().orElseThrow().verify(token, TestIssuer.NOW_MS))
                    .isInstanceOf(JwtVerifier.Verified.class);
        }
        assertThat(JwtVerifier.parse(jwks(USABLE, USABLE), RULES).warnings())
                .singleElement()
                .asString()
                .startsWith("key 2 ('ed') has the 'kid' of an earlier key");
    }

    @Test
    void shouldWarnOfPrivateKeys() {
        Parsed parsed = JwtVerifier.parse(jwks(jwk(ED, "\"d\":\"c2VjcmV0\"")), RULES);
        assertThat(parsed.verifier()).isPresent();
        assertThat(parsed.warnings())
                .containsExactly("key 1 contains the private key, with which each node could make tokens; remove 'd'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``|line 1: the key set is not a JSON object",
                "[]|line 1: the key set is not a JSON object",
                "hunter2|line 1: the key set is not a JSON object",
                "`{\"keys\":[],\n\"keys\":[]}`|line 2: the key set is not a JSON object without repeated names",
                "{\"keys\":[],}|syntax error near column 12; check the commas",
                "{\"keys\":[hunter2]}|syntax error near column",
                "{\"keys\":[|it ends before",
                "{\u201ckeys\u201d:[]}|U+201C",
                "{\"keys\":\u00a0[]}|no-break space",
                "{}|must have a list 'keys'",
                "{\"keys\":{}}|must have a list 'keys'",
                "{\"keys\":[]}|no usable key"
            })
    void shouldReportUnreadableKeySetsWithoutTheirText(String text, String problem) {
        Parsed parsed = JwtVerifier.parse(text, RULES);
        assertThat(parsed.verifier()).isEmpty();
        assertThat(parsed.problems())
                .singleElement()
                .asString()
                .contains(problem)
                .doesNotContain("hunter2");
    }

    @Test
    void shouldLimitTheKeySet() {
        assertThat(JwtVerifier.parse("{\"keys\":[" + "1,".repeat(1000) + "1]}", RULES)
                        .problems())
                .containsExactly("the key set must have a list 'keys' of at most 1000 keys");
        assertThat(JwtVerifier.parse(" ".repeat((1 << 20) + 1), RULES).problems())
                .singleElement()
                .asString()
                .contains("1048576 bytes");
        String huge = "{\"kty\":\"RSA\",\"n\":\"" + "B".repeat(400_000) + "\",\"e\":\"AQAB\"}";
        assertThat(JwtVerifier.parse(jwks(huge, USABLE), RULES).warnings()).hasSize(1);
    }

    @Test
    void shouldRequireTheRules() {
        for (JwtRules rules : new JwtRules[] {
            new JwtRules("", "nexusd", "sub", "", 0),
            new JwtRules("a", "", "sub", "", 0),
            new JwtRules("a", "b", "", "", 0)
        }) {
            assertThat(JwtVerifier.parse(jwks(USABLE), rules).problems())
                    .containsExactly("the issuer, the audience and the claim of the principal must be set");
        }
    }

    @Test
    void shouldTrustACredentialWhileItsKeyAndTheRulesLast() {
        String credential =
                ((Verified) TestIssuer.verifier().verify(TestIssuer.token("EdDSA", CLAIMS), NOW_MS)).credential();
        assertThat(trusts(jwks(jwk(RSA), USABLE), RULES, credential)).isTrue();
        assertThat(trusts(jwks(jwk(RSA)), RULES, credential)).isFalse();
        String sameId = jwk(TestIssuer.pair("Ed25519", "").getPublic(), "\"kid\":\"ed\"");
        assertThat(trusts(jwks(sameId), RULES, credential)).isFalse();
        JwtRules others = new JwtRules(RULES.issuer(), RULES.audiences().get(0), "email", RULES.rolesClaim(), 0);
        assertThat(trusts(jwks(USABLE), others, credential)).isFalse();
    }

    private static boolean trusts(String jwks, JwtRules rules, String credential) {
        return JwtVerifier.parse(jwks, rules).verifier().orElseThrow().trusts(credential);
    }

    @Test
    void shouldRevokeAKeyWhoseCommaWasLeftBehindAndNoneAfterAnIncompleteWrite() {
        String both = jwks(USABLE, jwk(RSA, "\"kid\":\"rsa\""));
        JwtVerifier before = JwtVerifier.parse(both, RULES).verifier().orElseThrow();

        JwtVerifier after = before.limitedTo(JwtVerifier.parse(jwks(USABLE, ""), RULES));

        assertThat(after.verify(TestIssuer.token("EdDSA", CLAIMS), NOW_MS)).isInstanceOf(Verified.class);
        assertThat(after.verify(TestIssuer.token("RS256", CLAIMS), NOW_MS)).isInstanceOf(Refused.class);
        for (int length = 1; length < both.length(); length++) {
            assertThat(before.limitedTo(JwtVerifier.parse(both.substring(0, length), RULES)))
                    .isSameAs(before);
        }
        assertThat(before.limitedTo(JwtVerifier.parse("{\"error\": <html>}", RULES)))
                .isSameAs(before);
    }
}
