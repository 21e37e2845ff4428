package io.nexusd.config;

import static io.nexusd.config.Samples.load;
import static io.nexusd.config.Samples.report;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.PemPair;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.KeyProvider;
import io.nexusd.security.SecuritySettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of certificates, tokens and rules that the configuration names. */
class SecurityFilesTest {
    private static CertificateAuthority authority;
    private static PemPair node;
    private static PemPair app;

    @TempDir
    Path dir;

    @BeforeAll
    static void create() {
        authority = CertificateAuthority.create("default", Duration.ofDays(1));
        node = authority.node("n1", List.of(), Duration.ofDays(1));
        app = authority.app("tool", Duration.ofDays(1));
    }

    @BeforeEach
    void write() throws IOException {
        Files.writeString(dir.resolve("ca.crt"), authority.certificatePem());
        Files.writeString(dir.resolve("n1.crt"), node.certificate());
        Files.writeString(dir.resolve("n1.key"), node.key());
        Files.writeString(dir.resolve("app.crt"), app.certificate());
        Files.writeString(dir.resolve("app.key"), app.key());
    }

    private EffectiveConfig config(String yaml) {
        return load(
                dir,
                Map.of(),
                "--config",
                Samples.write(dir, "nexusd.yaml", yaml).toString());
    }

    private String problems(String yaml) {
        return report(
                dir,
                Map.of(),
                "--config",
                Samples.write(dir, "nexusd.yaml", yaml).toString());
    }

    @Test
    void shouldLoadTheFilesRelativeToTheWorkingDirectory() {
        SecuritySettings security = config("tls: {cert: n1.crt, key: n1.key, ca: ca.crt}\nmesh.tls.mode: required")
                .security();
        assertThat(security.tls().mesh()).isEqualTo(TlsMode.REQUIRED);
        assertThat(security.tls().node()).isPresent();
        assertThat(security.tls().nodeAuthorities()).hasSize(1);
        assertThat(config("log.level: DEBUG").security().tls().isOff()).isTrue();
    }

    @Test
    void shouldReportWhatTlsNeeds() {
        assertThat(problems("mesh.tls.mode: optional")).contains("mesh.tls.mode", "needs tls.cert", "needs tls.ca");
        assertThat(problems("app.tls.mode: required")).contains("app.tls.mode", "needs tls.cert");
        assertThat(problems("tls.cert: n1.crt\napp.tls.mode: required")).contains("needs tls.cert and tls.key");
        assertThat(problems("tls: {cert: n1.crt, key: nothing.key}")).contains("'nothing.key'", "does not exist");
        assertThat(problems("tls: {cert: n1.crt, key: app.key}")).contains("tls.key", "not the key of the certificate");
        assertThat(problems("tls: {cert: n1.key, key: n1.key}")).contains("no certificate in PEM");
        assertThat(problems("tls: {cert: app.crt, key: app.key, ca: ca.crt}\nmesh.tls.mode: required"))
                .contains("serverAuth");
    }

    @Test
    void shouldShowNamesAndExpiryOfCertificatesAndWarnOfAnOpenMesh() throws IOException {
        Files.writeString(dir.resolve("acl.yaml"), "rules:\n  - {who: [a], allow: [publish], topics: ['#']}\n");
        String tls = "tls: {cert: n1.crt, key: n1.key, ca: ca.crt}\nacl.file: acl.yaml\n";
        LoadResult.ShowAndExit open = check(tls);
        assertThat(open.stdout())
                .containsPattern("# tls.cert: .*CN=n1 .*spiffe://nexusd.local/default/node/n1.* expires=20.*Z\n")
                .contains("# acl.file: 1 rules");
        assertThat(open.stderr()).contains("mesh.tls.mode", "every program that reaches the mesh port");
        assertThat(check(tls + "mesh.tls.mode: required").stderr()).doesNotContain("mesh.tls.mode");
    }

    private LoadResult.ShowAndExit check(String yaml) {
        String file = Samples.write(dir, "nexusd.yaml", yaml).toString();
        return (LoadResult.ShowAndExit)
                ConfigLoader.parse(new String[] {"--config", file, "--check-config"}, Map.of(), dir);
    }

    @Test
    void shouldTakeKeysFromAUrlOrFromTheIssuer() {
        String jwt = "auth.required: true\nauth.jwt: {audience: a, issuer: 'https://id.example'";
        assertThat(provider(jwt + "}"))
                .hasValueSatisfying(found -> assertThat(found.isDiscovered()).isTrue());
        for (String url :
                List.of("https://id.example/keys", "http://localhost:1/k", "http://[::1]:1", "HTTP://127.0.0.2")) {
            assertThat(provider(jwt + ", keys: '" + url + "'}").orElseThrow().url())
                    .hasToString(url);
        }
        assertThat(problems(jwt + ", keys: 'http://id.example/keys'}")).contains("auth.jwt.keys", "use https");
        assertThat(problems(jwt + ", keys: 'http://localhost.example'}")).contains("use https");
        assertThat(problems(jwt + ", keys: 'https://a b'}")).contains("not a valid URL");
        assertThat(problems(jwt + ", keys: 'https://me:hunter2@id.example'}"))
                .contains("auth.jwt.token-file")
                .doesNotContain("hunter2");
        assertThat(problems("auth.jwt.keys: https://id.example/keys")).contains("needs auth.jwt.issuer");
        assertThat(problems(jwt + ", ca: n1.key}")).contains("auth.jwt.ca", "no certificate");
        assertThat(problems(jwt + ", token-file: n1.key}")).contains("must contain one token");
    }

    @Test
    void shouldOnlyWarnOfAnIssuerThatCannotBeAsked() {
        for (String jwt : List.of(
                "{issuer: 'http://id.example', audience: a}",
                "{issuer: i, audience: a}",
                "{issuer: 'https://id.example'}")) {
            assertThat(provider("auth.jwt: " + jwt)).isEmpty();
            assertThat(check("auth.jwt: " + jwt).toString()).contains("no JSON Web Token is accepted");
        }
    }

    private Optional<KeyProvider> provider(String yaml) {
        return config(yaml)
                .security()
                .access()
                .credentials()
                .jwt()
                .flatMap(issuers -> issuers.verifiers().get(0).provider());
    }

    @Test
    void shouldKeepApplicationsOutOfTheMesh() {
        String common =
                "tls: {cert: n1.crt, key: n1.key, ca: ca.crt}\nmesh.tls.mode: required\napp.tls.client-ca: ca.crt\n";
        assertThat(problems(common)).contains("mesh.tls.peers", "every application could join the mesh");
        config(common + "mesh.tls.peers: spiffe://nexusd.local/default/node/*");
    }

    @Test
    void shouldReportProblemsOfRulesTokensAndKeysWithTheirLines() throws IOException {
        Files.writeString(dir.resolve("acl.yaml"), "rules:\n  - {who: [a], allow: [fly], topics: ['#']}\n");
        assertThat(problems("acl.file: acl.yaml")).contains("acl.file", "line 2", "fly");
        Files.writeString(dir.resolve("tokens.yaml"), "gw-1: [geheim]\n");
        assertThat(problems("auth.tokens: tokens.yaml")).contains("auth.tokens").doesNotContain("geheim");
        assertThat(problems("auth.required: true")).contains("no way to authenticate");
        assertThat(problems("discovery.verify: required")).contains("needs discovery.keys");
        Files.writeString(dir.resolve("beacons"), "short");
        assertThat(problems("discovery.keys: beacons")).contains("discovery.keys");
        Files.writeString(dir.resolve("jwks.json"), "{\"keys\":[]}");
        assertThat(problems("auth.jwt.keys: jwks.json")).contains("auth.jwt.issuer", "auth.jwt.audience");
        Files.writeString(dir.resolve("denied"), "# list\n12:34\n");
        assertThat(problems("tls.denied: denied")).contains("line 2", "SHA-256 fingerprint");
    }

    @Test
    void shouldNeverFailOnDamagedFiles() throws IOException {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        String yaml = "tls: {cert: n1.crt, key: n1.key, ca: ca.crt, denied: denied}\nacl.file: acl.yaml\n"
                + "auth: {tokens: tokens.yaml, jwt: {keys: jwks.json, issuer: i, audience: a}}\ndiscovery.keys: beacons\n";
        Path config = Samples.write(dir, "nexusd.yaml", yaml);
        List<String> names =
                List.of("n1.crt", "n1.key", "ca.crt", "denied", "acl.yaml", "tokens.yaml", "jwks.json", "beacons");
        for (int i = 0; i < 200; i++) {
            for (String name : names) {
                byte[] bytes = (name.endsWith(".key") ? node.key() : node.certificate())
                        .getBytes(java.nio.charset.StandardCharsets.UTF_8);
                for (int change = random.nextInt(4); change >= 0; change--) {
                    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(128);
                }
                Files.write(dir.resolve(name), java.util.Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)));
            }
            assertThat(ConfigLoader.parse(new String[] {"--config", config.toString()}, Map.of(), dir))
                    .as("seed " + seed)
                    .isInstanceOf(LoadResult.ShowAndExit.class);
        }
    }

    @Test
    void shouldNotRepeatAKeyThatIsGivenInPlaceOfAPath() {
        String body = node.key().replaceAll("-----.*-----|\n", "");
        String encoded = Base64.getEncoder().encodeToString(node.key().getBytes(StandardCharsets.UTF_8));
        for (String secret :
                List.of(node.key(), node.key().replace('\n', ' '), body, encoded, body.substring(50, 93) + "=")) {
            assertThat(report(dir, Map.of("NEXUSD_TLS_KEY", secret)))
                    .contains("tls.key", "(hidden)", "content")
                    .doesNotContain(secret.substring(30, 42));
        }
        assertThat(problems("acl.file: n1.key")).doesNotContain(body.substring(0, 12));
    }

    @Test
    void shouldStartWithoutAnyTokenOrKeyAndWarn() {
        Samples.write(dir, "tokens.yaml", "# none\n");
        Samples.write(dir, "jwks.json", "{\"keys\":[]}");
        Samples.write(dir, "acl.yaml", "rules: [{who: [a], deny: [publish], topics: [config/*]}]");
        String yaml = "auth: {required: true, tokens: tokens.yaml, jwt: {keys: jwks.json, issuer: i, audience: a}}\n"
                + "acl.file: acl.yaml\nmetrics.topics: 5\n";

        assertThat(check(yaml).exitCode()).isZero();
        assertThat(check(yaml).stderr())
                .contains("has no token", "has no key", "line 1: 'config/*'", "set admin.auth to all");
        assertThat(check(yaml + "admin.auth: all").stderr()).doesNotContain("metrics.topics");
        assertThat(check(yaml + "jobs.groups: [workers/jobs]").stderr())
                .containsPattern("jobs.groups.*set admin.auth to all");
    }
}
