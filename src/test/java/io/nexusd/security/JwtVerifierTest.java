package io.nexusd.security;

import static io.nexusd.security.TestIssuer.CLAIMS;
import static io.nexusd.security.TestIssuer.NOW_MS;
import static io.nexusd.security.TestIssuer.NOW_S;
import static io.nexusd.security.TestIssuer.RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.JwtVerifier.Refused;
import io.nexusd.security.JwtVerifier.Verified;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtVerifierTest {
    private static final JwtVerifier VERIFIER = TestIssuer.verifier();

    /** Claims with further ones, which replace those of the same name. */
    private static String claims(String more) {
        String all = CLAIMS;
        for (String claim : more.split(";", -1)) {
            String name = claim.substring(0, claim.indexOf(':'));
            all = all.replaceAll("," + name + ":[^,}]+", "").replaceAll("\\{" + name + ":[^,}]+,", "{");
            all = all.substring(0, all.length() - 1) + "," + claim + "}";
        }
        return all;
    }

    private static JwtVerifier.Result verify(String claims) {
        return VERIFIER.verify(TestIssuer.token("EdDSA", claims), NOW_MS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"})
    void shouldVerifyEachAlgorithm(String algorithm) {
        String token = TestIssuer.token(algorithm, CLAIMS);
        assertThat(VERIFIER.verify(token, NOW_MS)).isInstanceOfSatisfying(Verified.class, verified -> {
            assertThat(verified.principal()).isEqualTo("gw-1");
            assertThat(verified.roles()).isEmpty();
            assertThat(verified.expiresAtMs()).isEqualTo(NOW_MS + 3_600_000 + RULES.leewayMs());
            assertThat(verified.credential()).matches("jwt:" + TestIssuer.keyOf(algorithm) + "/[0-9a-f]{16}");
            assertThat(VERIFIER.trusts(verified.credential())).isTrue();
        });
        String withoutId = TestIssuer.token(
                "{\"alg\":\"" + algorithm + "\"}",
                CLAIMS,
                algorithm,
                TestIssuer.KEYS.get(TestIssuer.keyOf(algorithm)).getPrivate());
        assertThat(VERIFIER.verify(withoutId, NOW_MS)).isInstanceOf(Verified.class);
    }

    /** The examples of RFC 7515 A.2 and A.3 and RFC 8037 A.4. Their claims do not fit this node, which is checked after the signature. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"kty\":\"RSA\",\"n\":\"ofgWCuLjybRlzo0tZWJjNiuSfb4p4fAkd_wWJcyQoTbji9k0l8W26mPddxHmfHQp-Vaw-4qPCJrcS2mJPMEzP1"
                        + "Pt0Bm4d4QlL-yRT-SFd2lZS-pCgNMsD1W_YpRPEwOWvG6b32690r2jZ47soMZo9wGzjb_7OMg0LOL-bSf63kpaSHSXndS5z5rexM"
                        + "dbBYUsLA9e-KXBdQOS-UTo7WTBEMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6_I5IhlJH7aGhyxXFvUK-DWNmo"
                        + "udF8NAco9_h9iaGNj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXpoQ\",\"e\":\"AQAB\"}"
                        + "|eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc1"
                        + "9yb290Ijp0cnVlfQ.cC4hiUPoj9Eetdgtv3hF80EGrhuB__dzERat0XF9g2VtQgr9PJbu3XOiZj5RZmh7AAuHIm4Bh-0Qc_lF5YK"
                        + "t_O8W2Fp5jujGbds9uJdbF9CUAr7t1dnZcAcQjbKBYNX4BAynRFdiuB--f_nZLgrnbyTyWzO75vRK5h6xBArLIARNPvkSjtQBMH"
                        + "lb1L07Qe7K0GarZRmB_eSN9383LcOLn6_dO--xi12jzDwusC-eOkHWEsqtFZESc6BfI7noOPqvhJ1phCnvWh6IeYI2w9QOYEUipU"
                        + "TI8np6LbgGY9Fs98rqVt5AXLIhWkWywlVmtVrBp0igcN_IoypGlUPQGe77Rw|issuer",
                "{\"kty\":\"EC\",\"crv\":\"P-256\",\"x\":\"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU\","
                        + "\"y\":\"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0\"}"
                        + "|eyJhbGciOiJFUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc1"
                        + "9yb290Ijp0cnVlfQ.DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6N"
                        + "U1Q|issuer",
                "{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo\"}"
                        + "|eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc.hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR"
                        + "6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg|the token is not a valid JWT"
            })
    void shouldAgreeWithTheExamplesOfTheStandards(String jwk, String token, String refusal) {
        JwtVerifier verifier =
                JwtVerifier.parse(TestIssuer.jwks(jwk), RULES).verifier().orElseThrow();
        assertThat(reason(verifier.verify(token, NOW_MS))).contains(refusal);
        String changed = token.replace(".e", ".f").replace(".R", ".S");
        assertThat(reason(verifier.verify(changed, NOW_MS))).contains("not signed by a key known here");
    }

    private static String reason(JwtVerifier.Result result) {
        assertThat(result).isInstanceOf(Refused.class);
        return ((Refused) result).reason();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"aud\":[\"other\",\"nexusd\"]|",
                "\"nbf\":1797501629|",
                "\"iat\":1797501629.5|",
                "\"exp\":1797501571|",
                "\"exp\":1.797501571e9|",
                "\"nbf\":null|",
                "\"roles\":null|",
                "\"roles\":\"\"|",
                "\"roles\":\"ops  dev \"|ops,dev",
                "\"roles\":\"Domain Guests\"|Domain Guests,Domain,Guests",
                "\"roles\":[\"ops\",\"Domain Admins\"]|ops,Domain Admins",
                "\"realm_access\":{\"roles\":[\"ops\"]}|"
            })
    void shouldAcceptClaims(String more, String roles) {
        Set<String> expected = roles == null ? Set.of() : Set.of(roles.split(","));
        assertThat(verify(claims(more)))
                .isInstanceOfSatisfying(
                        Verified.class, verified -> assertThat(verified.roles()).isEqualTo(expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"exp\":1797501570|the token has expired at 2026-12-17T09:59:30Z",
                "\"exp\":null|no expiry",
                "\"exp\":\"1797509999\"|the 'exp' of the token is not a time in seconds since 1970",
                "\"exp\":1797509999000|'exp' of the token is not a time",
                "\"exp\":-1|'exp' of the token is not a time",
                "\"exp\":9223372036854775807|'exp' of the token is not a time",
                "\"exp\":1e999999999|'exp' of the token is not a time",
                "\"exp\":99999999999999999999999999999999999999999999|'exp' of the token is not a time",
                "\"exp\":NaN|not a valid JWT",
                "\"nbf\":1797501631|the token is not valid before 2026-12-17T10:00:31Z",
                "\"nbf\":true|'nbf' of the token is not a time",
                "\"iat\":1797501631|the clocks differ: the token was issued at 2026-12-17T10:00:31Z",
                "\"iss\":\"https://id.example/\"|issuer",
                "\"iss\":[\"https://id.example\"]|issuer",
                "\"aud\":\"nexusd2\"|audience",
                "\"aud\":[]|audience",
                "\"aud\":[[\"nexusd\"]]|audience",
                "\"aud\":null|audience",
                "\"sub\":null|names no principal in 'sub'",
                "\"sub\":12|names no principal",
                "\"sub\":\"\"|must have 1 to 253 visible characters",
                "\"sub\":\"gw-1 by=certificate\"|visible characters and no spaces",
                "\"sub\":\"gw\\u0000\"|visible characters",
                "\"sub\":\"gw\\ud800\"|visible characters",
                "\"sub\":\"anonymous\"|has a meaning of its own",
                "\"sub\":\"*\"|has a meaning of its own",
                "\"sub\":\"role:ops\"|has a meaning of its own",
                "\"roles\":[\"ops\",7]|the roles of the token ('roles') are not a list of names",
                "\"roles\":[\"a\\nb\"]|not a list of names",
                "\"roles\":{\"ops\":true}|not a list of names"
            })
    void shouldRefuseClaims(String more, String refusal) {
        assertThat(reason(verify(claims(more)))).contains(refusal);
    }

    @Test
    void shouldReadOtherClaimsWhereTheRulesSaySo() {
        JwtRules rules = new JwtRules(RULES.issuer(), RULES.audiences().get(0), "email", "", 0);
        JwtVerifier verifier = JwtVerifier.parse(
                        TestIssuer.jwks(TestIssuer.jwk(TestIssuer.KEYS.get("ed").getPublic(), "\"kid\":\"ed\"")), rules)
                .verifier()
                .orElseThrow();
        String token = TestIssuer.token("EdDSA", claims("\"email\":\"a@b.example\";\"roles\":[\"ops\"]"));
        assertThat(verifier.verify(token, NOW_MS)).isInstanceOfSatisfying(Verified.class, verified -> {
            assertThat(verified.principal()).isEqualTo("a@b.example");
            assertThat(verified.roles()).isEmpty();
        });
        assertThat(reason(verifier.verify(token, (NOW_S + 3600) * 1000))).contains("expired at 2026-12-17T11:00:00Z");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "realm_access.roles|'realm_access':{'roles':['ops']}",
                "resource_access.my.app.roles|'resource_access':{'my.app':{'roles':['ops']}}",
                "https://example.com/roles|'https://example.com/roles':['ops']",
                "https://example.com/app.roles|'https://example.com/app':{'roles':['ops']}",
                "kubernetes.io.namespace|'kubernetes.io':{'namespace':'ops'}",
                "a.b|'a':{'b':['other']},'a.b':['ops']"
            })
    void shouldFindTheRolesOfProviders(String name, String claim) {
        assertThat(((Verified) verify("sub", name, claim)).roles()).containsExactly("ops");
    }

    @Test
    void shouldFindANestedPrincipal() {
        assertThat(((Verified) verify("kubernetes.io.pod.name", "", "'kubernetes.io':{'pod':{'name':'p'}}"))
                        .principal())
                .isEqualTo("p");
    }

    @Test
    void shouldAcceptManyGroupsAndRefuseOmittedOnes() {
        String groups = IntStream.range(0, 200)
                .mapToObj(i -> "'" + new UUID(0, i) + "'")
                .collect(Collectors.joining(","));
        assertThat(((Verified) verify("sub", "groups", "'groups':[" + groups + "]")).roles())
                .hasSize(200);
        assertThat(reason(verify("sub", "groups", "'_claim_names':{'groups':'src1'}")))
                .contains("has left the roles");
    }

    private static JwtVerifier.Result verify(String principal, String roles, String claim) {
        return JwtVerifier.parse(
                        TestIssuer.jwks(
                                TestIssuer.jwk(TestIssuer.KEYS.get("rsa").getPublic(), "\"kid\":\"rsa\"")),
                        new JwtRules(RULES.issuer(), RULES.audiences().get(0), principal, roles, 0))
                .verifier()
                .orElseThrow()
                .verify(TestIssuer.token("RS256", CLAIMS.replace("}", "," + claim.replace('\'', '"') + "}")), NOW_MS);
    }
}
