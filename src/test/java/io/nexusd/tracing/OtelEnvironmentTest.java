package io.nexusd.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.nexusd.config.keys.Keys;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class OtelEnvironmentTest {
    @Test
    void shouldExportAsTheVariablesSay() throws Exception {
        CompletableFuture<String> request = new CompletableFuture<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/otlp/v1/traces", exchange -> {
            request.complete(exchange.getRequestHeaders().entrySet()
                    + new String(
                            new GZIPInputStream(exchange.getRequestBody()).readAllBytes(),
                            StandardCharsets.ISO_8859_1));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        OtelEnvironment environment = new OtelEnvironment(Map.of(
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                "http://127.0.0.1:" + collector.getAddress().getPort() + "/otlp/",
                "OTEL_EXPORTER_OTLP_HEADERS",
                "Authorization=Basic%20a+b==, team = 5%",
                "OTEL_EXPORTER_OTLP_TRACES_COMPRESSION",
                "gzip",
                "OTEL_EXPORTER_OTLP_TIMEOUT",
                "60000",
                "OTEL_RESOURCE_ATTRIBUTES",
                "service.name=replaced,region=north",
                "OTEL_SERVICE_NAME",
                "checkout"));
        try (OtlpSpans spans =
                new OtlpSpans(environment.endpoint(OtelEnvironment.DEFAULT_ENDPOINT), "id", "node", "1", environment)) {
            spans.beginPublish("a", "m", Map.of("traceparent", "00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-01"))
                    .end();

            assertThat(request.get(2, TimeUnit.MINUTES))
                    .contains("[Basic a+b==]", "[5%]", "checkout", "north")
                    .doesNotContain("replaced");
            assertThat(environment.warnings()).isEmpty();
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void shouldNotUseAnEndpointWhosePasswordTheLogWouldShow() {
        for (String password : List.of("se/cret", "se?cret", "se%cret", "se[cret", "12/cret")) {
            OtelEnvironment environment = new OtelEnvironment(
                    Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "https://user:" + password + "@collector.example"));

            assertThat(environment.endpoint(OtelEnvironment.DEFAULT_ENDPOINT))
                    .isEqualTo(OtelEnvironment.DEFAULT_ENDPOINT);
            assertThat(environment.warnings().toString()).contains("%2F").doesNotContain("cret");
        }
        for (String url : List.of("https://user:se%2Fcret=@[::1]:4318/a?b=c", "http://otel_collector:4318")) {
            OtelEnvironment environment = new OtelEnvironment(Map.of("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", url));

            assertThat(environment.endpoint(OtelEnvironment.DEFAULT_ENDPOINT)).isEqualTo(url);
        }
    }

    @Test
    void shouldSendTheUserOfTheEndpointAndNeverShowThePassword() throws Exception {
        CompletableFuture<String> authorization = new CompletableFuture<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", exchange -> {
            authorization.complete(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        String endpoint = "http://u:hunter2@127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces";
        try (OtlpSpans spans = new OtlpSpans(endpoint, "id", "node", "1", new OtelEnvironment(Map.of()))) {
            spans.beginPublish("a", "m", Map.of("traceparent", "00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-01"))
                    .end();

            assertThat(authorization.get(2, TimeUnit.MINUTES)).isEqualTo("Basic dTpodW50ZXIy");
        } finally {
            collector.stop(0);
        }
        assertThat(OtelEnvironment.withoutUser(endpoint)).startsWith("http://127.0.0.1:");
        assertThat(Keys.TRACING_ENDPOINT.shown(endpoint)).startsWith("http://u:(hidden)@127.0.0.1:");
    }

    @Test
    void shouldNameWhatHasNoEffectWithoutItsValue() {
        OtelEnvironment environment = new OtelEnvironment(Map.of(
                "OTEL_EXPORTER_OTLP_HEADERS",
                "secret,Key: secret=",
                "OTEL_EXPORTER_OTLP_PROTOCOL",
                "grpc",
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                "http://collector.example:4317"));

        assertThat(environment.endpoint(OtelEnvironment.DEFAULT_ENDPOINT)).isEqualTo(OtelEnvironment.DEFAULT_ENDPOINT);
        assertThat(environment.headers()).isEmpty();
        assertThat(environment.warnings().toString())
                .contains("_HEADERS", "_PROTOCOL", "_ENDPOINT")
                .doesNotContain("secret");
    }
}
