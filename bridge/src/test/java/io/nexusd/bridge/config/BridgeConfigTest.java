package io.nexusd.bridge.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.config.schema.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BridgeConfigTest {
    private static final Path FILE = Path.of("conf", "bridge.yaml");

    private static final String ROUTE = """
            engines.nats.servers: localhost:4222
            routes:
              out:
                topics:
                  - from: a/+
                    to: "x.{1}"
            """;

    @TempDir
    Path directory;

    private BridgeConfigLoader.Result load(String text, Map<String, String> environment) throws IOException {
        Path file = Files.writeString(directory.resolve("bridge.yaml"), text);
        return BridgeConfigLoader.load(file.toString(), environment, Path.of(""));
    }

    @Test
    void shouldLoadTheFileInConfAsTheDefaults() {
        BridgeConfig loaded = BridgeConfigLoader.load(FILE.toString(), Map.of(), Path.of(""))
                .config()
                .orElseThrow();
        BridgeConfig defaults =
                BridgeConfigLoader.load(null, Map.of(), directory).config().orElseThrow();
        assertThat(loaded.settings()).isEqualTo(defaults.settings());
        assertThat(loaded.settings().routes()).isEmpty();
    }

    /** The example in the comments has every key of an engine and a route, with its default. */
    @Test
    void shouldExplainEveryKeyInTheFileInConf() throws IOException {
        String example = Files.readAllLines(FILE).stream()
                .map(line -> line.replaceFirst("^#(?=[a-z ]+:|  )", ""))
                .collect(Collectors.joining("\n"));
        BridgeConfigLoader.Result result = load(example, Map.of());
        assertThat(result.report()).isEmpty();
        BridgeKeys keys = new BridgeKeys(List.of("nats"), List.of("plant"));
        List<String> lines = example.lines().map(String::strip).toList();
        for (Key<?> key : keys.table().all()) {
            String name = key.path().substring(key.path().lastIndexOf('.') + 1);
            boolean isExample = name.equals("topics") || name.equals("engine");
            String expected = name + ":" + (key.defaultText().isEmpty() ? "" : " " + key.defaultText());
            assertThat(lines)
                    .as(key.path())
                    .anyMatch(line -> isExample ? line.startsWith(expected) : line.equals(expected));
        }
    }

    @Test
    void shouldReadRoutesWithTheirRules() throws IOException {
        BridgeSettings settings = load(ROUTE, Map.of("NEXUSD_ROUTES_OUT_KEY", "level:1"))
                .config()
                .orElseThrow()
                .settings();
        RouteSettings route = settings.routes().get("out");
        assertThat(route.engine()).isEqualTo("nats");
        assertThat(route.group()).isEmpty();
        assertThat(route.direction()).isEqualTo(Direction.SINK);
        assertThat(route.key()).hasToString("level:1");
        assertThat(route.topics()).singleElement().satisfies(rule -> {
            assertThat(rule.from()).hasToString("a/+");
            assertThat(rule.to().orElseThrow()).hasToString("x.{1}");
        });
    }

    @Test
    void shouldNameTheRecordsOfRetainedMessagesAsTheEngineDoes() throws IOException {
        String retained = """
                engines: {nats: {servers: "localhost:4222"}, kafka: {type: kafka, servers: "localhost:9092"}}
                routes:
                  bucket: {engine: nats, direction: retained, topics: [{from: a/secret}, {from: a/#, to: state}]}
                  topic: {engine: kafka, direction: retained, topics: [{from: a/#, to: state}]}
                """;
        BridgeSettings settings =
                load(retained, Map.of()).config().orElseThrow().settings();
        assertThat(settings.routes().get("bucket").table()).isEqualTo("$KV.state.{key}");
        assertThat(settings.routes().get("topic").table()).isEqualTo("state");
    }

    @Test
    void shouldRequireOneTableForRetainedMessages() throws IOException {
        BridgeConfigLoader.Result result =
                load(ROUTE, Map.of("NEXUSD_ROUTES_OUT_DIRECTION", "retained", "NEXUSD_ROUTES_OUT_GROUP", "g"));
        assertThat(result.report()).contains("needs one target for all rules", "every bridge needs all messages");
    }

    @Test
    void shouldPrintAConfigurationThatCanBeLoadedAgain() throws IOException {
        BridgeConfig config = load(ROUTE, Map.of()).config().orElseThrow();
        BridgeConfig again = load(config.listing(), Map.of()).config().orElseThrow();
        assertThat(again.settings()).isEqualTo(config.settings());
        assertThat(again.digest()).isEqualTo(config.digest());
        assertThat(again.changesFrom(config)).isEmpty();
    }

    @Test
    void shouldDescribeChanges() throws IOException {
        BridgeConfig before = load(ROUTE, Map.of()).config().orElseThrow();
        BridgeConfig after = load(ROUTE.replace("out:", "next:"), Map.of("LOG_LEVEL", "DEBUG"))
                .config()
                .orElseThrow();
        assertThat(after.changesFrom(before))
                .contains("key=log.level old=\"INFO\" new=\"DEBUG\" source=\"environment LOG_LEVEL\"")
                .anyMatch(line -> line.startsWith("key=routes.next.topics old=\"\""))
                .anyMatch(line -> line.startsWith("key=routes.out.topics") && line.endsWith("removed"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            to: "x.{1}"       | to: "x.{2}"          | {2} stands for a wildcard that 'from' does not have
            from: a/+         | from: a/#/b          | '''#'' is only allowed as the last level'
            from: a/+         | form: a/+            | has an entry that is not such a rule
            topics:           | topic:               | did you mean 'routes.out.topics'?
            out:              | 'my out:'            | is not
            engines.nats.servers: localhost:4222 | engines.nats.servers: nats://localhost:4222 | engines.nats.servers
            engines.nats.servers: localhost:4222 | log.level: INFO | is not the name of an engine
            engines.nats.servers: localhost:4222 | engines.nats.cert: /x.pem | is needed together with engines.nats.cert
            engines.nats.servers: localhost:4222 | engines.nats.type: kafka | write host:port of a Kafka broker
            engines.nats.servers: localhost:4222 | 'engines.nats: {type: kafka, user: me}' | is needed together with engines.nats.user
            engines.nats.servers: localhost:4222 | 'engines.nats: {type: kafka, credentials: conf/bridge.yaml}' | is for NATS only
            """)
    void shouldExplainEveryProblem(String valid, String invalid, String expected) throws IOException {
        BridgeConfigLoader.Result result = load(ROUTE.replace(valid, invalid), Map.of());
        assertThat(result.config()).isEmpty();
        assertThat(result.report()).contains(expected, "The bridge was not started");
    }

    @Test
    void shouldHideTheSecretsAmongTheOptionsOfAnEngine() throws IOException {
        BridgeConfig config = load("""
                engines.kafka:
                  type: kafka
                  servers: localhost:9092
                  options:
                    sasl.jaas.config: Module required username="u" password="hunter2";
                    sasl.oauthbearer.client.credentials.client.secret: hunter2
                    ssl.key.password: hunter2
                    compression.type: zstd
                engines.nats: {servers: "localhost:4222", options: {io.nats.client.token: hunter2}}
                """, Map.of()).config().orElseThrow();
        BridgeConfig before = load(ROUTE, Map.of()).config().orElseThrow();

        assertThat(List.of(
                        config.listing(),
                        config.entries().toString(),
                        config.changesFrom(before).toString()))
                .allSatisfy(shown -> assertThat(shown).contains("zstd").doesNotContain("hunter2"));
        assertThat(config.settings().engines().get("kafka").options()).containsEntry("ssl.key.password", "hunter2");
    }

    @Test
    void shouldWarnOfCredentialFilesThatCannotBeUsed() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "two words");
        BridgeConfigLoader.Result result = load(
                "daemon.token-file: " + token + "\nengines.nats: {ca: missing.pem, user: u, password-file: hunter2}",
                Map.of());

        assertThat(result.warnings().toString())
                .contains(
                        "must contain one token",
                        "engines.nats.ca: 'missing.pem' cannot be read",
                        "password-file names no file")
                .doesNotContain("hunter2");
        assertThat(result.config().orElseThrow().listing()).doesNotContain("hunter2");
    }
}
