package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.LoadResult.Loaded;
import io.nexusd.config.LoadResult.ShowAndExit;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import io.nexusd.proto.admin.ConfigEntry;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Valid values other than the defaults, and helpers to load a configuration. */
final class Samples {
    private static final Map<String, String[]> TEXTS = Map.ofEntries(
            Map.entry("cluster.id", new String[] {"blue", "green"}),
            Map.entry("node.name", new String[] {"n1", "n2"}),
            Map.entry("node.advertise", new String[] {"10.1.1.1", "host.example"}),
            Map.entry("mesh.bind", new String[] {"127.0.0.3", "::1"}),
            Map.entry("app.bind", new String[] {"127.0.0.5", "localhost"}),
            Map.entry("mqtt.bind", new String[] {"127.0.0.9", "::1"}),
            Map.entry("admin.bind", new String[] {"127.0.0.7", "fe80::1%eth0"}),
            Map.entry("admin.remote", new String[] {"true", "true"}),
            Map.entry("admin.host-names", new String[] {"console.a.example,nexusd-lb", "console.b.example"}),
            Map.entry("connections.max-request-bytes", new String[] {"100000000", "200000000"}),
            Map.entry("discovery.multicast.enabled", new String[] {"true", "false"}),
            Map.entry("discovery.multicast.group", new String[] {"239.1.2.3", "ff02::99"}),
            Map.entry("discovery.multicast.interface", new String[] {"eth0", "lo"}),
            Map.entry("peers.static", new String[] {"a:1,b:2", "[::1]:9"}),
            Map.entry("peers.dns", new String[] {"mesh.example:5671", "x.y:1,z:2"}),
            Map.entry("delivery.backpressure-policy", new String[] {"block", "drop-newest"}),
            Map.entry("delivery.slow-subscriber-share", new String[] {"30", "100"}),
            Map.entry("mesh.tls.mode", new String[] {"optional", "required"}),
            Map.entry("mesh.tls.sidecars", new String[] {"spiffe://a/ns/*/sa/*", "*.c.example"}),
            Map.entry("mesh.tls.peers", new String[] {"*.a.example,spiffe://a/node/*", "*.b.example"}),
            Map.entry("app.http.enabled", new String[] {"false", "false"}),
            Map.entry("app.http.host-names", new String[] {"a.example,b.example", "c.example"}),
            Map.entry("app.http.cors-origins", new String[] {"https://a.example,http://localhost:3000", "*"}),
            Map.entry("app.socket", new String[] {"/tmp/1.sock", "/tmp/2.sock"}),
            Map.entry("app.socket-mode", new String[] {"0600", "0666"}),
            Map.entry("app.tls.mode", new String[] {"optional", "required"}),
            Map.entry("app.tls.client-ca", SampleFiles.of("ca.crt")),
            Map.entry("app.tls.cert", SampleFiles.of("listener.crt")),
            Map.entry("app.tls.key", SampleFiles.of("listener.key")),
            Map.entry("admin.auth", new String[] {"all", "all"}),
            Map.entry("admin.tls.mode", new String[] {"optional", "required"}),
            Map.entry("tls.cert", SampleFiles.of("node.crt")),
            Map.entry("tls.key", SampleFiles.of("node.key")),
            Map.entry("tls.ca", SampleFiles.of("ca.crt")),
            Map.entry("tls.denied", SampleFiles.of("denied")),
            Map.entry("tls.min-version", new String[] {"1.3", "1.3"}),
            Map.entry("tls.engine", new String[] {"jdk", "openssl"}),
            Map.entry("auth.required", new String[] {"true", "true"}),
            Map.entry("auth.tokens", SampleFiles.of("tokens.yaml")),
            Map.entry("auth.passwords", SampleFiles.of("passwords")),
            Map.entry("mqtt.kept-sessions", new String[] {"valve-*", "*"}),
            Map.entry("delivery.stored-when-full", new String[] {"drop", "drop"}),
            Map.entry("mqtt.on-refused-publish", new String[] {"drop", "drop"}),
            Map.entry("auth.tokens-in-clear", new String[] {"never", "always"}),
            Map.entry("auth.jwt.keys", SampleFiles.of("jwks.json")),
            Map.entry("auth.jwt.issuer", new String[] {"urn:issuer:a", "urn:issuer:b"}),
            Map.entry("auth.jwt.ca", SampleFiles.of("ca.crt")),
            Map.entry("auth.jwt.token-file", SampleFiles.of("bearer")),
            Map.entry("auth.jwt.audience", new String[] {"nexusd", "mesh"}),
            Map.entry("auth.jwt.audience-claim", new String[] {"client_id", "azp"}),
            Map.entry("auth.jwt.proxy", new String[] {"http://127.0.0.1:3128", "http://localhost:8080"}),
            Map.entry("auth.jwt.issuers", new String[] {issuers("a"), issuers("b")}),
            Map.entry("auth.jwt.principal", new String[] {"name", "email"}),
            Map.entry("auth.jwt.roles", new String[] {"roles", "groups"}),
            Map.entry("acl.file", SampleFiles.of("acl.yaml")),
            Map.entry("discovery.keys", SampleFiles.of("beacons")),
            Map.entry("discovery.verify", new String[] {"off", "warn"}),
            Map.entry("jobs.standby", new String[] {"false", "false"}),
            Map.entry("jobs.groups", new String[] {"workers/jobs/#,mailers/mail/+", "workers/jobs/1"}),
            Map.entry("jobs.retries", new String[] {"workers attempts=3", "workers backoff-ms=500"}),
            Map.entry("jobs.when-full", new String[] {"block", "drop-newest"}),
            Map.entry("tracing.enabled", new String[] {"true", "true"}),
            Map.entry("tracing.endpoint", new String[] {"http://127.0.0.1:9/v1/traces", "https://collector:4318/x"}),
            Map.entry("log.level", new String[] {"TRACE", "FATAL"}),
            Map.entry("log.format", new String[] {"json", "json"}));

    /** Keys whose samples are valid only with values of other keys. */
    private static final Map<String, List<String>> NEEDED = Map.of(
            "mesh.tls.mode",
            List.of("tls.cert", "tls.key", "tls.ca"),
            "app.tls.mode",
            List.of("tls.cert", "tls.key"),
            "admin.tls.mode",
            List.of("tls.cert", "tls.key"),
            "auth.required",
            List.of("auth.tokens"),
            "jobs.retries",
            List.of("jobs.groups"),
            "auth.jwt.keys",
            List.of("auth.jwt.issuer", "auth.jwt.audience"),
            "discovery.verify",
            List.of("discovery.keys"));

    private Samples() {}

    private static String issuers(String name) {
        return new JsonArray()
                .add(new JsonObject()
                        .put("name", name)
                        .put("issuer", "urn:further:" + name)
                        .put("audience", List.of("nexusd"))
                        .put("audience-claim", "aud")
                        .put("principal", "sub")
                        .put("keys", SampleFiles.of("jwks.json")[0]))
                .encode();
    }

    /** Returns an environment with the values that a key needs, and with further variables as names and values. */
    static Map<String, String> environmentFor(Key<?> key, String... more) {
        Map<String, String> environment = new HashMap<>();
        NEEDED.getOrDefault(key.path(), List.of())
                .forEach(path ->
                        environment.put(Keys.BY_PATH.get(path).environmentName(), first(Keys.BY_PATH.get(path))));
        for (int i = 0; i < more.length; i += 2) {
            environment.put(more[i], more[i + 1]);
        }
        return environment;
    }

    static String first(Key<?> key) {
        return sample(key, 0);
    }

    static String second(Key<?> key) {
        return sample(key, 1);
    }

    private static String sample(Key<?> key, int index) {
        String[] texts = TEXTS.get(key.path());
        if (texts != null) {
            return texts[index];
        }
        List<String> valid = candidates(key).stream()
                .filter(text -> !text.equals(key.defaultText())
                        && key.type().parse(text).value().isPresent())
                .toList();
        assertThat(valid).as("values of " + key.path() + "; add two to Samples").isNotEmpty();
        return valid.get(Math.min(index, valid.size() - 1));
    }

    /** Values for a number, a switch or a choice, so that a new key of these types needs no samples. */
    private static List<String> candidates(Key<?> key) {
        if (key.defaultText().equals("never")) {
            return List.of("100", "200");
        }
        if (key.defaultText().matches("\\d+")) {
            long usual = Long.parseLong(key.defaultText());
            return Stream.of(100, 101, 1, 2, -1, -2)
                    .map(step -> String.valueOf(usual + step))
                    .toList();
        }
        return List.of(key.type().rule().replaceFirst("^one of ", "").split(", | or "));
    }

    static EffectiveConfig load(Path workingDir, Map<String, String> environment, String... args) {
        LoadResult result = ConfigLoader.parse(args, environment, workingDir);
        assertThat(result).as(String.valueOf(result)).isInstanceOf(Loaded.class);
        return ((Loaded) result).config();
    }

    /** Loads an invalid configuration and returns the report. */
    static String report(Path workingDir, Map<String, String> environment, String... args) {
        LoadResult result = ConfigLoader.parse(args, environment, workingDir);
        assertThat(result).isInstanceOf(ShowAndExit.class);
        ShowAndExit exit = (ShowAndExit) result;
        assertThat(exit.exitCode()).as(exit.stdout()).isEqualTo(2);
        assertThat(exit.stdout()).isEmpty();
        assertThat(exit.stderr()).endsWith("\n");
        return exit.stderr();
    }

    static ConfigEntry entry(EffectiveConfig config, String path) {
        return config.entries().stream()
                .filter(entry -> entry.getKey().equals(path))
                .findFirst()
                .orElseThrow();
    }

    static String value(EffectiveConfig config, String path) {
        return entry(config, path).getValue();
    }

    static Path write(Path directory, String name, String text) {
        try {
            Path file = directory.resolve(name);
            Files.createDirectories(file.getParent());
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void deleteRecursively(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    static ConfigEntry entryOf(String key, String value, String source) {
        return ConfigEntry.newBuilder()
                .setKey(key)
                .setValue(value)
                .setSource(source)
                .build();
    }
}
