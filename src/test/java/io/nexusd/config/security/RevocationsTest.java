package io.nexusd.config.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.ConfigLoader;
import io.nexusd.config.EffectiveConfig;
import io.nexusd.config.LoadResult;
import io.nexusd.config.source.FileSource;
import io.nexusd.config.source.NamedFile;
import io.nexusd.model.Settings.BeaconVerification;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.model.Settings.TokensInClear;
import io.nexusd.model.TlsVersion;
import io.nexusd.security.BeaconKeys;
import io.nexusd.security.Caller;
import io.nexusd.security.JwtVerifier;
import io.nexusd.security.Requirement;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.Openssl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a rejected reload takes away, and that it grants nothing. */
class RevocationsTest {
    private static final Map<String, String> KEYS =
            Map.of("A", "a".repeat(42) + "A=", "B", "b".repeat(42) + "A=", "C", "c".repeat(42) + "A=");
    private static final Caller REMOTE =
            new Caller(Caller.ANONYMOUS, Caller.Proof.NONE, "192.0.2.1:1", false, Set.of(), "", Caller.NEVER);

    @TempDir
    Path dir;

    private EffectiveConfig inForce;
    private SecuritySettings security;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "B|B",
                "B C|B",
                "C|",
                "B A|A B",
                "# A;B|B",
                "B mistyped|B",
                "B, C A|A B",
                "''|",
                "mistyped|A B",
                "A bbbb|A B"
            })
    void shouldRemoveKeysOfBeacons(String file, String kept) throws IOException {
        write("beacons", keys("A B"));
        start("discovery.keys: @beacons");
        write("beacons", keys(file));
        reject("discovery.keys: @beacons", false);

        assertThat(String.join(" ", acceptedKeys())).isEqualTo(kept == null ? "" : kept);
        assertThat(security.beacons().verification()).isEqualTo(BeaconVerification.REQUIRED);
    }

    @Test
    void shouldRemoveKeysOfBeaconsOnceTheirFileStaysDeleted() throws IOException {
        write("beacons", keys("A"));
        start("discovery.keys: @beacons");
        Files.delete(dir.resolve("beacons"));

        reject("discovery.keys: @beacons", false);
        assertThat(acceptedKeys()).containsExactly("A");
        reject("discovery.keys: @beacons", true);
        assertThat(acceptedKeys()).isEmpty();
    }

    @Test
    void shouldTakeAwayWhatNewlyNamedFilesLack() throws IOException {
        write("tokens", tokens("one", "two", "three"));
        write("beacons", keys("A B"));
        start("auth.tokens: @tokens;discovery.keys: @beacons");
        write("tokens", tokens("two", "three"));
        write("tokens2", tokens("one", "two", "new"));
        write("beacons2", keys("B"));
        write("acl", "rules: [{who: [anonymous], allow: [subscribe], topics: [a]}]");
        reject("auth.tokens: @tokens2;discovery.keys: @beacons2;acl.file: @acl", false);

        TokenFile known = security.access().credentials().tokens().orElseThrow();
        assertThat(Stream.of("one", "two", "three", "new")
                        .filter(token -> known.find(token).isPresent()))
                .containsExactly("two");
        assertThat(acceptedKeys()).containsExactly("B");
        assertThat(security.access().subscription(REMOTE, List.of("a"), "")).isEmpty();
        assertThat(security.access().subscription(REMOTE, List.of("b"), "")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"issuer: other, audience: b", "issuer: a, audience: other"})
    void shouldRevokeTokensOfAReplacedIssuerOrAudience(String claims) throws IOException {
        write(
                "jwks",
                "{\"keys\":[{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo\"}]}");
        start("auth.jwt: {keys: @jwks, issuer: a, audience: b}");
        // Signed with that key (RFC 8037), but without claims.
        String token =
                "eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc.hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR"
                        + "6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg";
        JwtVerifier.Refused unknown = new JwtVerifier.Refused("the token is not signed by a key known here");
        assertThat(security.access().credentials().jwt().orElseThrow().verify(token, 0))
                .isNotEqualTo(unknown);

        reject("auth.jwt: {keys: @jwks, " + claims + "}", false);
        assertThat(security.access().credentials().jwt().orElseThrow().verify(token, 0))
                .isEqualTo(unknown);
    }

    @Test
    void shouldKeepAProviderUnlessItsIssuerIsReplaced() throws IOException {
        start("auth.jwt: {issuer: 'https://a.example', audience: b}");
        reject("auth.jwt: {issuer: 'https://a.example', audience: b}", true);
        assertThat(security.access().hasKeyProvider()).isTrue();
        reject("auth.jwt: {issuer: 'https://other.example', audience: b}", false);
        assertThat(security.access().hasKeyProvider()).isFalse();
        assertThat(security.access().isOpenToAll()).isFalse();
    }

    @Test
    void shouldApplyStricterValuesAndNeverLaxerOnes() throws IOException {
        new Openssl(dir).authority("root", "").holder("node", "root", Openssl.P256);
        write("tokens", tokens("one"));
        write("beacons", keys("A"));
        String files =
                "tls.cert: @node.crt;tls.key: @node.key;tls.ca: @root.pem;auth.tokens: @tokens;discovery.keys: @beacons;";
        String lax = files
                + "mesh.tls.mode: optional;app.tls.mode: optional;admin.tls.mode: optional;tls.min-version: '1.2';"
                + "auth.required: false;auth.tokens-in-clear: always;discovery.verify: warn";
        start(lax);
        reject(
                files
                        + "mesh.tls.mode: required;app.tls.mode: required;admin.tls.mode: required;tls.min-version: '1.3';"
                        + "auth.required: true;auth.tokens-in-clear: never;discovery.verify: required",
                false);
        reject(lax, false);

        assertThat(List.of(
                        security.tls().mesh(),
                        security.tls().app(),
                        security.tls().admin()))
                .containsOnly(TlsMode.REQUIRED);
        assertThat(security.tls().minVersion()).isEqualTo(TlsVersion.TLS_1_3);
        assertThat(security.access().isCredentialRequired()).isTrue();
        assertThat(security.access().credentials().tokensInClear()).isEqualTo(TokensInClear.NEVER);
        assertThat(security.beacons().verification()).isEqualTo(BeaconVerification.REQUIRED);
    }

    @Test
    void shouldRestrictAdministration() throws IOException {
        write("acl", "rules: [{who: [ops], allow: [admin], topics: ['#']}]");
        start("acl.file: @acl");
        assertThat(security.access().refusal(REMOTE, Requirement.METRICS)).isEmpty();
        reject("acl.file: @acl;admin.auth: all", false);
        assertThat(security.access().refusal(REMOTE, Requirement.METRICS)).isPresent();

        start("admin.remote: true");
        assertThat(security.access().refusal(REMOTE, Requirement.ADMINISTER)).isEmpty();
        reject("admin.remote: false", false);
        assertThat(security.access().refusal(REMOTE, Requirement.ADMINISTER)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[",
                "admin.remot: true",
                "admin.remote: flase",
                "auth.required: true",
                "mesh.tls.mode: required",
                "discovery.verify: required",
                "acl.file: @missing"
            })
    void shouldTakeNothingAwayForAValueThatIsAbsentOrCannotWork(String config) throws IOException {
        start("admin.remote: true");
        reject(config, true);

        assertThat(security).isEqualTo(inForce.security());
    }

    @Test
    void shouldKeepCredentialsWhoseNewPathIsMistyped() throws IOException {
        write("tokens", tokens("one"));
        write("beacons", keys("A"));
        start("auth.tokens: @tokens;discovery.keys: @beacons");
        reject("auth.tokens: @missing;discovery.keys: @missing", true);

        assertThat(security).isEqualTo(inForce.security());
    }

    @ParameterizedTest
    @CsvSource({
        "'name: k, audience: [b, c]', 1",
        "'name: k, audience: c', 0",
        "'name: other, audience: b', 0",
        "'nmae: k', 1"
    })
    void shouldRevokeTheKeysOfAFurtherIssuerThatAValidListNoLongerHas(String entry, int keys) throws IOException {
        write(
                "jwks",
                "{\"keys\":[{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo\"}]}");
        start("auth.jwt.issuers: [{keys: @jwks, issuer: a, name: k, audience: b}]");
        reject("auth.jwt.issuers: [{keys: @jwks, issuer: a, " + entry + "}]", false);
        assertThat(security.access()
                        .credentials()
                        .jwt()
                        .orElseThrow()
                        .verifiers()
                        .get(0)
                        .keys()
                        .size())
                .isEqualTo(keys);
    }

    private void start(String config) throws IOException {
        configure(config);
        LoadResult result = ConfigLoader.parse(
                new String[] {"--config", dir.resolve("nexusd.yaml").toString()}, Map.of(), dir);
        assertThat(result).isInstanceOf(LoadResult.Loaded.class);
        inForce = ((LoadResult.Loaded) result).config();
        security = inForce.security();
    }

    private void reject(String config, boolean isLasting) throws IOException {
        configure(config + ";app.port: mistyped");
        FileSource files = inForce.sources().files();
        Map<String, NamedFile> named = new HashMap<>();
        for (String name : List.of("beacons", "beacons2", "tokens", "tokens2", "acl", "jwks", "root.pem", "missing")) {
            String path = dir.resolve(name).toString();
            named.put(path, files.readNamed(path));
        }
        security =
                Revocations.read(inForce, files.read().with(named), isLasting).applyTo(security);
    }

    /** A semicolon ends a line, and {@code @} stands for the directory. */
    private void configure(String config) throws IOException {
        write("nexusd.yaml", config.replace(";", "\n").replace("@", dir + "/"));
    }

    private List<String> acceptedKeys() {
        return Stream.of("A", "B", "C")
                .filter(name -> security.beacons()
                                .verify(BeaconKeys.parse(KEYS.get(name), BeaconVerification.AUTO)
                                        .sign(new byte[1]))
                        == BeaconKeys.Result.VALID)
                .toList();
    }

    private static String keys(String names) {
        return names.replace("A", KEYS.get("A"))
                .replace("B", KEYS.get("B"))
                .replace("C", KEYS.get("C"))
                .replace(";", "\n");
    }

    private static String tokens(String... tokens) {
        return String.join(
                "",
                Stream.of(tokens)
                        .map(token -> token + ": [" + TokenFile.hash(token) + "]\n")
                        .toList());
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(dir.resolve(name), text);
    }
}
