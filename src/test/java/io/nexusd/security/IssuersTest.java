package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several issuers, from the configuration file to the caller. */
class IssuersTest {
    private static final Caller CONNECTION = Caller.anonymous("127.0.0.1:1", true);
    private static final String TWO = """
            auth.jwt:
              issuer: urn:users
              audience: nexusd
              roles: roles
              keys: rsa.json
              issuers:
                - {name: k8s, issuer: "urn:pods", audience: [a, b], audience-claim: client_id, roles: roles, keys: p256.json}
            """;

    @TempDir
    Path directory;

    private LoadResult load(String yaml) throws IOException {
        for (String id : List.of("rsa", "p256")) {
            Files.writeString(
                    directory.resolve(id + ".json"),
                    TestIssuer.jwks(TestIssuer.jwk(TestIssuer.KEYS.get(id).getPublic())));
        }
        Path file = Files.writeString(directory.resolve("nexusd.yaml"), yaml);
        return ConfigLoader.parse(new String[] {"--config", file.toString()}, Map.of(), directory);
    }

    private Access access(String yaml) throws IOException {
        return ((LoadResult.Loaded) load(yaml)).config().security().access();
    }

    private static Access.Authenticated present(Access access, String algorithm, String claims) {
        return access.authenticate(
                CONNECTION,
                false,
                "Bearer " + TestIssuer.token(algorithm, ("{'exp':99999999999," + claims + "}").replace('\'', '"')));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            RS256 | 'iss':'urn:users','aud':'nexusd','sub':'ann','roles':['ops']     | as ann [ops]
            ES256 | 'iss':'urn:pods','client_id':'b','sub':'ann','roles':['ops']     | as k8s:ann [k8s:ops]
            RS256 | 'iss':'urn:users','aud':'nexusd','sub':'k8s:ann'                 | the name of another issuer
            RS256 | 'iss':'urn:users','aud':'nexusd','sub':'ann','roles':['k8s:ops'] | the name of another issuer
            ES256 | 'iss':'urn:users','aud':'nexusd','sub':'ann'                     | not signed by a key known here
            RS256 | 'iss':'urn:other','aud':'nexusd','sub':'ann'                     | ('iss') that is not accepted
            ES256 | 'iss':'urn:pods','client_id':'nexusd','aud':'a','sub':'ann'      | another audience ('client_id')
            RS256 | 'iss':'urn:users','client_id':'nexusd','sub':'ann'               | set audience-claim
            """)
    void shouldKeepTheKeysAudiencesAndNamesOfIssuersApart(String algorithm, String claims, String outcome)
            throws IOException {
        Access.Authenticated result = present(access(TWO), algorithm, claims);
        assertThat(result.caller()
                        .map(caller -> "as " + caller.principal() + " " + caller.roles())
                        .orElseGet(() -> result.refusal().text()))
                .contains(outcome);
    }

    @Test
    void shouldEndOnlyTheCallersOfARemovedAudience() throws IOException {
        Caller pod = present(access(TWO), "ES256", "'iss':'urn:pods','client_id':'b','sub':'p'")
                .caller()
                .orElseThrow();
        assertThat(access(TWO.replace("[a, b]", "[c, b]")).expiry(pod)).isEmpty();
        assertThat(access(TWO.replace("[a, b]", "a")).withdrawal(pod)).isPresent();
    }

    @Test
    void shouldTakeNeitherAnOutageNorAnExpiryForARevocation() throws IOException {
        String claims = "'iss':'urn:pods','client_id':'b','sub':'p'";
        Caller pod = present(access(TWO), "ES256", claims).caller().orElseThrow();
        Access waiting = access(TWO.replace("p256.json", "'https://pods.invalid/keys'"));
        assertThat(present(waiting, "ES256", claims).refusal().text()).isEqualTo(JwtVerifier.NO_KEYS);
        assertThat(present(waiting, "RS256", "'iss':'urn:users','aud':'nexusd','sub':'ann'")
                        .caller())
                .isPresent();
        assertThat(waiting.withdrawal(pod)).isEmpty();
        assertThat(waiting.isWithdrawn(pod)).isFalse();

        Caller expired = new Caller(pod.principal(), pod.proof(), "", true, Set.of(), pod.credential(), 1);
        Access rotated = access(TWO.replace("p256.json", "rsa.json"));
        assertThat(access(TWO).expiry(expired)).isPresent();
        assertThat(access(TWO).withdrawal(expired)).isEmpty();
        assertThat(rotated.isWithdrawn(expired)).isFalse();
        assertThat(rotated.isWithdrawn(pod)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            name: k8s       | name: role                    | begins other principals
            name: k8s       | name: k8s, name: b            | is set twice in one entry
            name: k8s       | nmae: k8s                     | is not a key
            [a, b]          | []                            | 'audience' is missing
            urn:pods        | urn:users                     | is in auth.jwt.issuers too
            p256.json       | absent.json                   | 'keys' of 'k8s'
            keys: p256.json | principal: sub                | 'issuer' of 'k8s'
            keys: p256.json | proxy: 'proxy:3128'           | is not http://HOST:PORT
            keys: rsa.json  | proxy: 'http://u:s3cret@p:80' | has a user or a password
            name: k8s       | proxy: 'http://u:s3cret@p:80' | 'name' must have
            """)
    void shouldNameWhatIsWrong(String part, String replacement, String problem) throws IOException {
        assertThat(((LoadResult.ShowAndExit) load(TWO.replace(part, replacement))).stderr())
                .contains(problem)
                .doesNotContain("s3cret");
    }
}
