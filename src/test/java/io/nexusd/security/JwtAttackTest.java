package io.nexusd.security;

import static io.nexusd.security.TestIssuer.CLAIMS;
import static io.nexusd.security.TestIssuer.KEYS;
import static io.nexusd.security.TestIssuer.NOW_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.JwtVerifier.Refused;
import io.nexusd.security.JwtVerifier.Verified;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Known attacks on verifiers of JSON Web Tokens. */
class JwtAttackTest {
    private static final String UNKNOWN_KEY = "the token is not signed by a key known here";
    private static final String UNKNOWN_ALGORITHM = "the signature algorithm of the token ('alg') is not accepted here";
    private static final JwtVerifier VERIFIER = TestIssuer.verifier();

    private static String reason(String token) {
        JwtVerifier.Result result = VERIFIER.verify(token, NOW_MS);
        assertThat(result).as(token).isInstanceOf(Refused.class);
        return ((Refused) result).reason();
    }

    private static String part(String text) {
        return TestIssuer.base64(text.getBytes(UTF_8));
    }

    private static PrivateKey key(String id) {
        return KEYS.get(id).getPrivate();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "None", "NONE", "", "HS256", "ES256K", "eddsa"})
    void shouldRefuseOtherAlgorithms(String algorithm) {
        String signed = part("{\"alg\":\"" + algorithm + "\"}") + "." + part(CLAIMS);
        assertThat(reason(signed + ".")).isEqualTo(UNKNOWN_ALGORITHM);
        assertThat(reason(signed + "." + part("signature"))).isEqualTo(UNKNOWN_ALGORITHM);
    }

    @Test
    void shouldRefuseTokensWithoutAlgorithm() {
        for (String header : new String[] {"{}", "{\"alg\":null}", "{\"alg\":[\"EdDSA\"]}"}) {
            assertThat(reason(TestIssuer.token(header, CLAIMS, "EdDSA", key("ed"))))
                    .isEqualTo(UNKNOWN_ALGORITHM);
        }
    }

    @Test
    void shouldNotTakeAPublicKeyForASharedSecret() throws GeneralSecurityException {
        String signed = part("{\"alg\":\"HS256\",\"kid\":\"rsa\"}") + "." + part(CLAIMS);
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(KEYS.get("rsa").getPublic().getEncoded(), "HmacSHA256"));
        String signature = TestIssuer.base64(mac.doFinal(signed.getBytes(UTF_8)));
        assertThat(reason(signed + "." + signature)).isEqualTo(UNKNOWN_ALGORITHM);
    }

    @Test
    void shouldRefuseOtherThanThreeParts() {
        String token = TestIssuer.token("EdDSA", CLAIMS);
        String unsigned = token.substring(0, token.lastIndexOf('.'));
        for (String other : new String[] {"", ".", unsigned, token + ".", "." + token, token + ".a.b", "nxd_abc"}) {
            assertThat(reason(other)).isEqualTo("the token is not a signed JWT of three parts");
        }
        assertThat(reason(unsigned + ".")).isEqualTo(UNKNOWN_KEY);
        assertThat(reason("..")).isEqualTo("the token is not a valid JWT");
        assertThat(reason("a".repeat(262_145))).isEqualTo("the token has more than 262144 characters");
    }

    @Test
    void shouldTryOnlyTheKeyThatTheTokenNames() {
        assertThat(reason(TestIssuer.token("{\"alg\":\"ES256\",\"kid\":\"rsa\"}", CLAIMS, "ES256", key("p256"))))
                .isEqualTo(UNKNOWN_KEY);
        assertThat(reason(TestIssuer.token("{\"alg\":\"ES256\",\"kid\":\"ed\"}", CLAIMS, "EdDSA", key("ed"))))
                .isEqualTo(UNKNOWN_KEY);
        assertThat(reason(TestIssuer.token("{\"alg\":\"EdDSA\",\"kid\":\"other\"}", CLAIMS, "EdDSA", key("ed"))))
                .isEqualTo(UNKNOWN_KEY);
        assertThat(reason(TestIssuer.token("{\"alg\":\"EdDSA\",\"kid\":[\"ed\"]}", CLAIMS, "EdDSA", key("ed"))))
                .isEqualTo(UNKNOWN_KEY);
    }

    @Test
    void shouldIgnoreKeysInTheToken() {
        KeyPair own = TestIssuer.pair("Ed25519", "");
        String jwk = TestIssuer.jwk(own.getPublic(), "\"kid\":\"ed\"");
        String header = "{\"alg\":\"EdDSA\",\"kid\":\"ed\",\"jwk\":" + jwk + ",\"jku\":\"https://evil.example/jwks\"}";
        assertThat(reason(TestIssuer.token(header, CLAIMS, "EdDSA", own.getPrivate())))
                .isEqualTo(UNKNOWN_KEY);
        assertThat(VERIFIER.verify(TestIssuer.token(header, CLAIMS, "EdDSA", key("ed")), NOW_MS))
                .isInstanceOf(Verified.class);
    }

    @Test
    void shouldRefuseCriticalExtensions() {
        for (String crit : new String[] {"[\"b64\"],\"b64\":false", "[]", "null"}) {
            String header = "{\"alg\":\"EdDSA\",\"crit\":" + crit + "}";
            assertThat(reason(TestIssuer.token(header, CLAIMS, "EdDSA", key("ed"))))
                    .contains("'crit'");
        }
    }

    @Test
    void shouldRefuseJsonThatParsersReadDifferently() {
        String repeated = CLAIMS.replace("}", ",\"sub\":\"ops\"}");
        String escaped = CLAIMS.replace("}", ",\"\\u0073ub\":\"ops\"}");
        String deep = CLAIMS.replace("}", ",\"a\":" + "[".repeat(1000) + "]".repeat(1000) + "}");
        for (String claims : new String[] {repeated, escaped, deep, CLAIMS + "{}", "[" + CLAIMS + "]", "\"a\"", ""}) {
            assertThat(reason(TestIssuer.token("EdDSA", claims))).isEqualTo("the token is not a valid JWT");
        }
        assertThat(reason(TestIssuer.token("{\"alg\":\"none\",\"alg\":\"EdDSA\"}", CLAIMS, "EdDSA", key("ed"))))
                .isEqualTo("the token is not a valid JWT");
    }

    @Test
    void shouldRefuseInvalidUtf8() throws GeneralSecurityException {
        byte[] claims = CLAIMS.replace("gw-1", "gw-?").getBytes(UTF_8);
        claims[CLAIMS.indexOf("gw-1") + 3] = (byte) 0xff;
        String signed = part("{\"alg\":\"EdDSA\"}") + "." + TestIssuer.base64(claims);
        java.security.Signature signer = java.security.Signature.getInstance("EdDSA");
        signer.initSign(key("ed"));
        signer.update(signed.getBytes(UTF_8));
        assertThat(reason(signed + "." + TestIssuer.base64(signer.sign()))).isEqualTo("the token is not a valid JWT");
    }

    /** Signatures that a JDK with CVE-2022-21449 accepts for any text. */
    @Test
    void shouldRefusePsychicSignatures() {
        for (String algorithm : new String[] {"ES256", "ES384", "ES512"}) {
            String token = TestIssuer.token(algorithm, CLAIMS);
            String signed = token.substring(0, token.lastIndexOf('.') + 1);
            ECPublicKey key =
                    (ECPublicKey) KEYS.get(TestIssuer.keyOf(algorithm)).getPublic();
            BigInteger order = key.getParams().getOrder();
            int length = (order.bitLength() + 7) / 8;
            byte[] zeros = new byte[2 * length];
            byte[] orders = new byte[2 * length];
            byte[] bytes = order.toByteArray();
            System.arraycopy(bytes, bytes.length - length, orders, 0, length);
            System.arraycopy(bytes, bytes.length - length, orders, length, length);
            for (byte[] signature : new byte[][] {zeros, orders, {}, new byte[2], Arrays.copyOf(zeros, 1000)}) {
                assertThat(reason(signed + TestIssuer.base64(signature))).isEqualTo(UNKNOWN_KEY);
            }
        }
    }

    @Test
    void shouldTakeOneSpellingOfASignatureOnly() {
        String token = TestIssuer.token("EdDSA", CLAIMS);
        // The last of 86 characters has four unused bits.
        String last = token.substring(token.length() - 1);
        String other = last.equals("A") ? "B" : String.valueOf((char) (last.charAt(0) + 1));
        assertThat(reason(token.substring(0, token.length() - 1) + other)).isEqualTo("the token is not a valid JWT");
        assertThat(reason(token + "==")).isEqualTo("the token is not a valid JWT");
        assertThat(reason(token + "\n")).isEqualTo("the token is not a valid JWT");
    }

    @Test
    void shouldTryAtMost16KeysForATokenWithoutKeyId() {
        String others = IntStream.range(0, 16)
                .mapToObj(i -> TestIssuer.jwk(TestIssuer.pair("Ed25519", "").getPublic()))
                .collect(Collectors.joining(","));
        String known = TestIssuer.jwk(KEYS.get("ed").getPublic(), "\"kid\":\"ed\"");
        JwtVerifier verifier = JwtVerifier.parse(TestIssuer.jwks(others, known), TestIssuer.RULES)
                .verifier()
                .orElseThrow();
        String withoutId = TestIssuer.token("{\"alg\":\"EdDSA\"}", CLAIMS, "EdDSA", key("ed"));
        assertThat(verifier.verify(withoutId, NOW_MS)).isEqualTo(new Refused(UNKNOWN_KEY));
        assertThat(verifier.verify(TestIssuer.token("EdDSA", CLAIMS), NOW_MS)).isInstanceOf(Verified.class);
    }
}
