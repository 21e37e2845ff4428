package io.nexusd.config;

import static io.nexusd.config.Samples.load;
import static io.nexusd.config.Samples.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Configuration.ReloadResult;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ConfigChanged;
import io.nexusd.config.keys.Keys;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.ConfigEntry;
import io.nexusd.proto.admin.GetConfigResponse;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.LongRun;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigVerticleTest {
    private static final int SCAN_INTERVAL_MS = 20;
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    private final Vertx vertx = Vertx.vertx();
    private final Bus bus = new Bus(vertx);
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<ConfigChanged> changes = new CopyOnWriteArrayList<>();
    private Path file;

    @BeforeEach
    void listen() {
        file = write(dir, "conf/nexusd.yaml", "mesh.port: 7001\n");
        bus.on(Lifecycle.CONFIG_CHANGED, changes::add);
    }

    @AfterEach
    void close() {
        get(vertx.close());
    }

    @Test
    void shouldDetectAnEditAndPublishOldAndNewSettings() throws IOException {
        start(true);
        replaceFile("mesh.port: 7002\nlog.level: debug\n");
        ConfigChanged change = nextChange(1);
        assertThat(change.before().mesh().port()).isEqualTo(7001);
        assertThat(change.after().mesh().port()).isEqualTo(7002);
        assertThat(change.after().log().level()).hasToString("DEBUG");
        assertThat(change.after().app()).isEqualTo(change.before().app());
        GetConfigResponse effective = effective();
        assertThat(effective.getLastReloadSuccessful()).isTrue();
        assertThat(effective.getLastReloadChangedList()).containsExactly("mesh.port", "log.level");
        assertThat(effective.getEntriesList()).contains(entry("mesh.port", "7002", "file " + file));
        assertThat(reloads("success")).isEqualTo(1);
    }

    @Test
    void shouldPublishTheValuesOfTheStartForKeysThatNeedARestart() throws IOException {
        replaceFile("data.dir: ''\n");
        start(false);
        replaceFile("data.dir: data\nnode.role: sidecar\nnode.placement: equal\nmesh.port: 7002\n");
        reload();

        Settings inForce = nextChange(1).after();
        assertThat(inForce.data().lacksPlace()).isTrue();
        assertThat(inForce.node().role()).isEqualTo(Settings.Role.SERVER);
        assertThat(inForce.node().placement()).isEqualTo(Settings.Placement.RANKED);
        assertThat(inForce.mesh().port()).isEqualTo(7002);
        assertThat(lastReloadSuccessful()).isZero();
        assertThat(effective().getLastReloadProblemsList())
                .containsExactly(
                        "data.dir: 'data' takes effect at the next start; until then it is empty",
                        "node.placement: 'equal' takes effect at the next start; until then it is 'ranked'",
                        "node.role: 'sidecar' takes effect at the next start; until then it is 'server'");

        replaceFile("data.dir: ''\n");
        reload();

        assertThat(nextChange(2).before()).isEqualTo(inForce);
        assertThat(effective().getLastReloadProblemsList()).isEmpty();
        assertThat(lastReloadSuccessful()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "'cluster.id: default',                     '',                  'mesh.bind: 127.0.0.1'",
        "'peers.static: 192.0.2.1:5671',            '',                  'mesh.bind: 127.0.0.1'",
        "'cluster.id: shop\nmesh.bind: 0.0.0.0',    'mesh.bind: 0.0.0.0', 'cluster.id: default'"
    })
    void shouldNotLeaveTheMeshBecauseALineIsMissing(String before, String after, String remedy) throws IOException {
        replaceFile(before + "\n");
        start(false);

        replaceFile("mesh.port: 7001\n" + after + "\n");
        reload();

        assertThat(effective().getLastReloadProblemsList())
                .singleElement()
                .asString()
                .contains(remedy);
        assertThat(changes).isEmpty();

        replaceFile(after + "\n" + remedy + "\n");
        reload();

        assertThat(effective().getLastReloadProblemsList()).noneMatch(problem -> problem.contains(remedy));
        nextChange(1);
    }

    @ParameterizedTest
    @CsvSource({
        "auth.required, false",
        "acl.file, ''",
        "admin.auth, views",
        "mesh.tls.mode, off",
        "app.tls.mode, off",
        "admin.tls.mode, off",
        "mesh.tls.peers, ''",
        "mesh.tls.sidecars, ''",
        "tls.denied, ''",
        "discovery.keys, ''"
    })
    @LongRun
    void shouldNotDropAProtectionBecauseALineIsMissing(String key, String off) throws IOException {
        String others = Stream.of("tls.cert", "tls.key", "tls.ca", "auth.tokens", "mesh.tls.mode")
                .filter(other -> !other.equals(key))
                .map(ConfigVerticleTest::sampleLine)
                .collect(Collectors.joining());
        replaceFile(others + sampleLine(key));
        start(false);
        String remedy = key + ": " + (off.isEmpty() ? "\"\"" : off);

        replaceFile(others);

        assertThat(reload().problems()).singleElement().asString().contains(remedy);
        assertThat(changes).isEmpty();

        replaceFile(others + remedy + "\n");
        assertThat(reload().changedKeys()).containsExactly(key);
        replaceFile(others);
        assertThat(reload().successful()).isTrue();
    }

    private static String sampleLine(String key) {
        return key + ": '" + Samples.first(Keys.BY_PATH.get(key)) + "'\n";
    }

    @Test
    void shouldDetectAFileReplacedByRename() throws IOException {
        start(true);
        for (int port = 7002; port < 7005; port++) {
            Path fresh = write(dir, "conf/.nexusd.yaml.tmp", "mesh.port: " + port + "\n");
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            assertThat(nextChange(port - 7001).after().mesh().port()).isEqualTo(port);
        }
        assertThat(reloads("failure")).isZero();
    }

    @Test
    void shouldDetectAnUpdateOfAMountedConfigMap() throws IOException {
        Path etc = dir.resolve("etc");
        write(etc, "..2024_1/nexusd.yaml", "mesh.port: 7001\n");
        write(etc, "..2024_1/LOG_LEVEL", "warn");
        Files.createSymbolicLink(etc.resolve("..data"), Path.of("..2024_1"));
        Files.createSymbolicLink(etc.resolve("nexusd.yaml"), Path.of("..data", "nexusd.yaml"));
        Files.createSymbolicLink(etc.resolve("LOG_LEVEL"), Path.of("..data", "LOG_LEVEL"));
        start(true, "--config", "etc");

        write(etc, "..2024_2/nexusd.yaml", "mesh.port: 7002\n");
        write(etc, "..2024_2/LOG_LEVEL", "error");
        Files.createSymbolicLink(etc.resolve("..data_tmp"), Path.of("..2024_2"));
        Files.move(etc.resolve("..data_tmp"), etc.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
        Samples.deleteRecursively(etc.resolve("..2024_1"));

        ConfigChanged change = nextChange(1);
        assertThat(change.before().log().level()).hasToString("WARN");
        assertThat(change.after().log().level()).hasToString("ERROR");
        assertThat(change.after().mesh().port()).isEqualTo(7002);
        assertThat(changes).hasSize(1);
        assertThat(effective().getFile()).isEqualTo(etc.toString());
    }

    @Test
    void shouldRejectAnInvalidEditAndReportEveryProblem() throws IOException {
        start(true);
        GetConfigResponse before = effective();
        replaceFile("mesh.port: 70000\nmesh.prot: 1\nlog.level: debug\n");
        await().atMost(LONG_ENOUGH).until(() -> !effective().getLastReloadSuccessful());
        GetConfigResponse after = effective();
        assertThat(after.getLastReloadProblemsList())
                .hasSize(2)
                .anySatisfy(problem -> assertThat(problem).contains("mesh.port: '70000'", "line 1"))
                .anySatisfy(problem -> assertThat(problem).contains("mesh.prot", "did you mean 'mesh.port'?"));
        assertThat(after.getLastReloadChangedList()).isEmpty();
        assertThat(after.getEntriesList()).isEqualTo(before.getEntriesList());
        assertThat(after.getDigest()).isEqualTo(before.getDigest());
        assertThat(lastReloadSuccessful()).isZero();
        assertThat(reloads("failure")).isEqualTo(1);
        assertThat(registry.scrape())
                .contains("nexusd_config_last_reload_successful 0.0\n")
                .contains("nexusd_config_reloads_total{result=\"failure\"} 1.0\n")
                .contains("nexusd_config_reloads_total{result=\"success\"} 0.0\n");

        // Restoring the file counts as a successful reload, although nothing has changed since the start.
        replaceFile("mesh.port: 7001\n");
        await().atMost(LONG_ENOUGH).until(() -> lastReloadSuccessful() == 1);
        assertThat(effective().getLastReloadSuccessful()).isTrue();
        assertThat(reloads("success")).isEqualTo(1);
        assertThat(changes).isEmpty();
    }

    @Test
    void shouldRejectTheRemovalOfTheFile() throws IOException {
        start(true);
        Files.delete(file);
        await().atMost(LONG_ENOUGH).until(() -> lastReloadSuccessful() == 0);
        assertThat(effective().getLastReloadProblemsList())
                .singleElement()
                .asString()
                .contains("was removed");
        write(dir, "conf/nexusd.yaml", "mesh.port: 7009\n");
        assertThat(nextChange(1).after().mesh().port()).isEqualTo(7009);
        assertThat(lastReloadSuccessful()).isEqualTo(1);
    }

    @Test
    void shouldAcceptAFileThatWasEmptyAtTheStart() throws IOException {
        replaceFile("");
        start(true);
        assertThat(reload().successful()).isTrue();
        replaceFile("mesh.port: 7003\n");
        assertThat(nextChange(1).after().mesh().port()).isEqualTo(7003);
        // The empty file was accepted so far. After it has had content, it must not become empty again.
        assertThat(reloads("failure")).isZero();
        replaceFile("");
        await().atMost(LONG_ENOUGH).until(() -> lastReloadSuccessful() == 0);
        assertThat(effective().getLastReloadProblemsList())
                .singleElement()
                .asString()
                .contains("is empty");
        assertThat(changes).hasSize(1);
    }

    @Test
    void shouldLoadAFileCreatedAfterTheStart() throws IOException {
        Files.delete(file);
        start(true);
        assertThat(effective().getFile()).isEmpty();
        write(dir, "conf/nexusd.yaml", "mesh.port: 7003\n");
        assertThat(nextChange(1).after().mesh().port()).isEqualTo(7003);
        assertThat(effective().getFile()).isEqualTo(file.toString());
    }

    @Test
    void shouldIgnoreEditsOfComments() throws IOException {
        start(true);
        replaceFile("# words\nmesh:\n  port: '7001'\n");
        replaceFile("# words\nmesh:\n  port: '7001'\nlog.format: json\n");
        nextChange(1);
        assertThat(changes).hasSize(1);
        assertThat(effective().getLastReloadChangedList()).containsExactly("log.format");
    }

    @Test
    void shouldKeepThePrecedenceAfterAReload() throws IOException {
        EffectiveConfig initial = load(dir, Map.of("LOG_LEVEL", "warn"), "--mesh-port", "7777");
        deploy(initial, false);
        replaceFile("mesh.port: 7002\nlog.level: debug\napp.port: 7003\n");
        assertThat(reload().changedKeys()).containsExactly("app.port");
        assertThat(effective().getEntriesList())
                .contains(
                        entry("mesh.port", "7777", "flag --mesh-port"),
                        entry("log.level", "WARN", "environment LOG_LEVEL"),
                        entry("app.port", "7003", "file " + file));
    }

    @Test
    void shouldReloadOnRequestOnlyWithoutWatching() throws IOException {
        start(false);
        GetConfigResponse before = effective();
        assertThat(before.getWatching()).isFalse();
        assertThat(before.getFile()).isEqualTo(file.toString());
        assertThat(before.getLastReloadSuccessful()).isTrue();
        assertThat(before.getEntriesList()).hasSize(Keys.ALL.size());
        replaceFile("mesh.port: 7002\n");
        // Wait for many scan intervals, without a scan.
        get(vertx.timer(10L * SCAN_INTERVAL_MS));
        assertThat(effective()).isEqualTo(before);

        ReloadResult result = reload();
        assertThat(result.successful()).isTrue();
        assertThat(result.changedKeys()).containsExactly("mesh.port");
        assertThat(nextChange(1).after().mesh().port()).isEqualTo(7002);
        GetConfigResponse after = effective();
        assertThat(new ReloadResult(
                        after.getLastReloadMs(),
                        after.getLastReloadSuccessful(),
                        after.getLastReloadChangedList(),
                        after.getLastReloadProblemsList()))
                .isEqualTo(result);
        assertThat(effective().getDigest()).isNotEqualTo(before.getDigest());
    }

    @Test
    void shouldReturnTheResultOfEveryReload() throws IOException {
        start(false);
        replaceFile("mesh: [\n");
        ReloadResult bad = reload();
        assertThat(bad.successful()).isFalse();
        assertThat(bad.problems()).singleElement().asString().contains("is not valid YAML");
        Files.write(file, new byte[2 << 20]);
        assertThat(reload().problems()).singleElement().asString().contains("is larger than");
        replaceFile("mesh.port: 7001\n");
        ReloadResult same = reload();
        assertThat(same.successful()).isTrue();
        assertThat(same.changedKeys()).isEmpty();
        assertThat(same.problems()).isEmpty();
        assertThat(reloads("failure")).isEqualTo(2);
        assertThat(reloads("success")).isEqualTo(1);
        assertThat(changes).isEmpty();
        assertThat(bus.handlerFailures()).isZero();
    }

    @Test
    void shouldKeepTheOrderOfManyReloads() throws IOException {
        start(true);
        List<Future<ReloadResult>> reloads = new ArrayList<>();
        for (int port = 7100; port < 7120; port++) {
            replaceFile("mesh.port: " + port + "\n");
            reloads.add(bus.request(Configuration.RELOAD));
        }
        get(Future.all(reloads));
        assertThat(reloads).allMatch(reload -> reload.result().successful());
        await().atMost(LONG_ENOUGH)
                .until(() -> effective().getEntriesList().contains(entry("mesh.port", "7119", "file " + file)));
        // The old values of each change are the new values of the previous one.
        for (int i = 1; i < changes.size(); i++) {
            assertThat(changes.get(i).before()).isEqualTo(changes.get(i - 1).after());
        }
    }

    @Test
    void shouldStopWatchingWhenUndeployed() throws IOException {
        String id = start(true);
        get(vertx.undeploy(id));
        replaceFile("mesh.port: 7002\n");
        get(vertx.timer(10L * SCAN_INTERVAL_MS));
        assertThat(changes).isEmpty();
    }

    /** Replaces the file at once, so that a reload never reads a part of it. */
    private void replaceFile(String text) throws IOException {
        Files.move(Files.writeString(dir.resolve("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private String start(boolean watch, String... args) {
        return deploy(load(dir, Map.of("HOSTNAME", "h"), args), watch);
    }

    private String deploy(EffectiveConfig initial, boolean watch) {
        return get(
                vertx.deployVerticle(new ConfigVerticle(bus, new Meters(registry), initial, watch, SCAN_INTERVAL_MS)));
    }

    private ConfigChanged nextChange(int count) {
        await().atMost(LONG_ENOUGH).until(() -> changes.size() >= count);
        return changes.get(count - 1);
    }

    private GetConfigResponse effective() {
        return get(bus.request(Configuration.EFFECTIVE));
    }

    private ReloadResult reload() {
        return get(bus.request(Configuration.RELOAD));
    }

    private double reloads(String result) {
        return registry.get("nexusd.config.reloads")
                .tag("result", result)
                .counter()
                .count();
    }

    private int lastReloadSuccessful() {
        return (int)
                registry.get("nexusd.config.last.reload.successful").gauge().value();
    }

    private static <T> T get(Future<T> future) {
        try {
            return future.toCompletionStage().toCompletableFuture().get(LONG_ENOUGH.toSeconds(), TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static ConfigEntry entry(String key, String value, String source) {
        return ConfigEntry.newBuilder()
                .setKey(key)
                .setValue(value)
                .setSource(source)
                .build();
    }
}
