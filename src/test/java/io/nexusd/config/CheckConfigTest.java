package io.nexusd.config;

import static io.nexusd.config.Samples.environmentFor;
import static io.nexusd.config.Samples.first;
import static io.nexusd.config.Samples.load;
import static io.nexusd.config.Samples.second;
import static io.nexusd.config.Samples.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.LoadResult.ShowAndExit;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ValueTypes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The output of {@code --check-config}. */
class CheckConfigTest {
    private static final Map<String, String> HOST = Map.of("HOSTNAME", "h");

    private static final String GOLDEN = """
            # configuration file: FILE
            cluster.id: blue  # flag --cluster
            node.name: h  # default
            node.advertise:   # default, first non-loopback address
            node.zone:   # default, none
            mesh.bind: '::1'  # flag --bind
            mesh.port: 7000  # environment MESH_PORT
            mesh.full-mesh-limit: 32  # default
            mesh.outbound-queue-limit: 10000  # default
            mesh.outbound-queue-bytes: 33554432  # default
            mesh.handshake-timeout-ms: 10000  # default
            mesh.tls.mode: off  # default
            mesh.tls.peers:   # default, any certificate of tls.ca
            app.bind: '::1'  # flag --bind
            app.port: 5672  # default
            app.max-payload-bytes: 4194304  # default
            app.max-subscriptions: 10000  # default
            app.max-topics-per-subscription: 1000  # default
            app.http.enabled: true  # default
            app.http.cors-origins:   # default, none
            app.http.host-names:   # default, none
            app.max-connections: 10000  # default
            app.max-connections-per-address: 1000  # default
            app.handshake-timeout-ms: 10000  # default
            app.socket:   # default, none
            app.socket-mode: 0660  # default
            app.tls.mode: off  # default
            app.tls.client-ca:   # default, none
            app.tls.cert:   # default, none
            app.tls.key:   # default, none
            admin.bind: 127.0.0.1  # default
            admin.port: 0  # environment NEXUSD_ADMIN_PORT
            admin.remote: false  # default
            admin.host-names:   # default, none
            admin.auth: views  # default
            admin.tls.mode: off  # default
            connections.keepalive-interval-ms: 10000  # default
            connections.keepalive-timeout-ms: 20000  # default
            connections.request-timeout-ms: 30000  # default
            connections.idle-timeout-ms: 3600000  # default
            connections.max-per-port: 20000  # default
            connections.max-control-frames-per-second: 10000  # default
            connections.max-metadata-bytes: 8192  # default
            connections.max-request-bytes: 0  # default
            tls.cert:   # default, none
            tls.key:   # default, none
            tls.ca:   # default, none
            tls.denied:   # default, none
            tls.min-version: 1.2  # default
            tls.engine: auto  # default
            auth.required: false  # default
            auth.tokens:   # default, none
            auth.tokens-in-clear: loopback  # default
            auth.jwt.keys:   # default, discovered from the issuer
            auth.jwt.issuer:   # default, none
            auth.jwt.audience:   # default, none
            auth.jwt.principal: sub  # default
            auth.jwt.roles:   # default, none
            auth.jwt.leeway-ms: 30000  # default
            auth.jwt.ca:   # default, none
            auth.jwt.token-file:   # default, none
            auth.jwt.refresh-ms: 60000  # default
            acl.file:   # default, none
            discovery.multicast.enabled: auto  # default
            discovery.multicast.group: 239.255.42.1  # default
            discovery.multicast.port: 5670  # default
            discovery.multicast.ttl: 1  # default
            discovery.multicast.interface: auto  # default
            discovery.beacon-interval-ms: 1000  # default
            discovery.peer-timeout-ms: 5000  # default
            discovery.keys:   # default, none
            discovery.verify: auto  # default
            peers.static: a:1,b:2  # file FILE
            peers.dns:   # default, none
            peers.dns-refresh-ms: 5000  # default
            peers.retry-count: 10  # default
            peers.retry-interval-ms: 2000  # default
            peers.retry-max-interval-ms: 60000  # default
            peers.dial-timeout-ms: 5000  # default
            delivery.subscriber-queue-limit: 10000  # default
            delivery.subscriber-queue-bytes: 33554432  # default
            delivery.backpressure-policy: drop-oldest  # default
            delivery.block-timeout-ms: 5000  # default
            delivery.slow-subscriber-share: 20  # default
            delivery.default-message-ttl-ms: 0  # default
            delivery.ttl-reaper-interval-ms: 1000  # default
            delivery.drain-timeout-ms: 10000  # default
            history.paused-subscription-ttl-ms: 300000  # default
            history.durable-subscription-ttl-ms: never  # default
            history.linger-ms: 30000  # default
            history.log-bytes: 58720256  # default
            retained.max-messages: 100000  # default
            retained.max-bytes: 67108864  # default
            jobs.backlog-bytes: 67108864  # default
            jobs.standby: true  # default
            jobs.min-copies: 1  # default
            jobs.group-linger-ms: never  # default
            jobs.groups:   # default, none
            jobs.when-full: refuse  # default
            metrics.topics: 0  # default
            tracing.enabled: false  # default
            tracing.endpoint: http://127.0.0.1:4318/v1/traces  # default
            log.level: FATAL  # file FILE
            log.format: text  # default
            # digest: sha256:DIGEST
            """;

    @TempDir
    Path dir;

    static Stream<String> paths() {
        return Keys.ALL.stream().map(Key::path);
    }

    @Test
    void shouldPrintEveryKeyWithItsSourceAndADigest() {
        Path file = write(dir, "conf/nexusd.yaml", "log: {level: fatal}\npeers.static: [a:1, b:2]\n");
        Map<String, String> environment = Map.of("HOSTNAME", "h", "MESH_PORT", "7000", "NEXUSD_ADMIN_PORT", "0");
        ShowAndExit shown = check(environment, "--cluster", "blue", "--bind=[::1]");
        assertThat(shown.exitCode()).isZero();
        assertThat(shown.stderr()).isEmpty();
        assertThat(shown.stdout()
                        .replace(file.toString(), "FILE")
                        .replaceAll("[0-9a-f]{64}", "DIGEST")
                        .lines())
                .as("these lines, one for each later key, and two of the memory")
                .containsSubsequence(GOLDEN.lines().toList())
                .hasSize(Keys.ALL.size() + 4)
                .filteredOn(line -> line.startsWith("# memory: "))
                .hasSize(2);
    }

    @Test
    void shouldReportThatThereIsNoFile() {
        assertThat(check(HOST).stdout().lines().findFirst()).contains("# configuration file: none");
    }

    @Test
    void shouldHaveTheSameDigestInAnyOrder() {
        long seed = System.nanoTime();
        List<String> lines = new ArrayList<>();
        Keys.ALL.forEach(key -> lines.add(key.path() + ": '" + first(key) + "'\n"));
        String inOrder = digest(lines);
        Collections.shuffle(lines, new Random(seed));
        assertThat(digest(lines)).as("seed %d", seed).isEqualTo(inOrder);

        Map<String, String> environment = new HashMap<>();
        Keys.ALL.forEach(key -> environment.put(key.environmentName(), first(key)));
        assertThat(load(dir.resolve("none"), environment).digest()).isEqualTo(inOrder);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mesh:\n  port: 7000\nlog:\n  level: WARN\n",
                "log.level: warn\nmesh.port: '7000'\n",
                "{log: {level: Warn}, mesh: {port: 7000, bind: 127.0.0.1}}",
                "mesh.port: 7000 # words\nlog.level: WARN\npeers.static: []\nnode.advertise: ''\n"
            })
    void shouldHaveTheSameDigestForEqualValues(String text) {
        write(dir, "conf/nexusd.yaml", text);
        assertThat(load(dir, HOST).digest())
                .isEqualTo(load(dir.resolve("none"), HOST, "--mesh-port=7000", "--log-level=warn")
                        .digest());
    }

    @ParameterizedTest
    @MethodSource("paths")
    void shouldHaveAnotherDigestForAnotherValue(String path) {
        Key<?> key = Keys.BY_PATH.get(path);
        String plain = load(dir, environmentFor(key, "HOSTNAME", "h")).digest();
        String changed = load(dir, environmentFor(key, "HOSTNAME", "h", key.environmentName(), first(key)))
                .digest();
        String changedAgain = load(dir, environmentFor(key, "HOSTNAME", "h", key.environmentName(), second(key)))
                .digest();
        assertThat(changed).matches("[0-9a-f]{64}").isNotEqualTo(plain);
        assertThat(changedAgain).isNotEqualTo(plain);
        if (!first(key).equals(second(key))) {
            assertThat(changedAgain).isNotEqualTo(changed);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null", "~", "yes", "a#b", "it's", "'", "\"", "&a", "*a", "!t", "{a}", "[a]", "-", "a:", "%x", "ü"
            })
    void shouldPrintAFileThatCanBeLoaded(String clusterId) {
        Map<String, String> environment = new HashMap<>();
        Keys.ALL.forEach(key -> environment.put(key.environmentName(), second(key)));
        environment.put("NEXUSD_CLUSTER_ID", clusterId);
        write(dir, "again/nexusd.yaml", check(environment).stdout());
        EffectiveConfig again = load(dir, HOST, "--config", "again");
        assertThat(again.digest()).isEqualTo(load(dir, environment).digest());
        assertThat(again.settings()).isEqualTo(load(dir, environment).settings());
    }

    @Test
    void shouldPrintDefaultsThatRemainDefaults() {
        write(dir, "again/nexusd.yaml", check(HOST).stdout());
        EffectiveConfig again = load(dir, HOST, "--config", "again");
        assertThat(again.digest()).isEqualTo(load(dir, HOST).digest());
        assertThat(Samples.entry(again, "node.advertise").getSource()).isEqualTo("default");
    }

    @Test
    void shouldExitWith2AndPrintProblemsOnly() {
        ShowAndExit shown = check(HOST, "--mesh-port", "x");
        assertThat(shown.exitCode()).isEqualTo(2);
        assertThat(shown.stdout()).isEmpty();
        assertThat(shown.stderr()).startsWith("nexusd: the configuration has a problem:\n  mesh.port: 'x'");
    }

    @Test
    void shouldHideSecrets() {
        Key<String> secret = Key.of("x.secret", ValueTypes.visible(10), "", "").hidden();
        assertThat(secret.shown("hunter2")).isEqualTo("(hidden)");
        assertThat(secret.shown("")).isEmpty();
        assertThat(secret.flag("--x")
                        .environment("X")
                        .defaultsTo("hunter2")
                        .in("")
                        .shown("hunter2"))
                .isEqualTo("(hidden)");
        assertThat(Keys.MESH_PORT.shown("5671")).isEqualTo("5671");
    }

    private String digest(List<String> lines) {
        write(dir, "conf/nexusd.yaml", lines.stream().collect(Collectors.joining()));
        return load(dir, Map.of()).digest();
    }

    private ShowAndExit check(Map<String, String> environment, String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        all.add("--check-config");
        return (ShowAndExit) ConfigLoader.parse(all.toArray(String[]::new), environment, dir);
    }
}
