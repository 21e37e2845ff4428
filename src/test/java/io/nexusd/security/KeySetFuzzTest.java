package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.fuzz.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Any text is a key set or has a problem, and is no valid token. */
class KeySetFuzzTest extends FuzzTarget {
    private static final String KEYS = """
            {"keys":[{"kty":"OKP","crv":"Ed25519","kid":"a","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"},
            {"kty":"EC","crv":"P-256","use":"sig","alg":"ES256","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",
            "y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"},{"kty":"RSA","e":"AQAB","n":"%s"}]}
            """.formatted("x".repeat(344));

    private final JwtVerifier verifier =
            JwtVerifier.parse(KEYS, TestIssuer.RULES).verifier().orElseThrow();

    @Override
    protected List<byte[]> seeds() {
        return utf8(KEYS, "eyJhbGciOiJFUzI1NiJ9.e30.AAAA", "eyJhbGciOiJSUzI1NiJ9.e30.AAAA");
    }

    @Override
    protected void check(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        JwtVerifier.Parsed parsed = JwtVerifier.parse(text, TestIssuer.RULES);
        assertThat(parsed.verifier().isPresent()).isEqualTo(parsed.problems().isEmpty());
        assertThat(verifier.verify(text, TestIssuer.NOW_MS)).isInstanceOf(JwtVerifier.Refused.class);
    }
}
