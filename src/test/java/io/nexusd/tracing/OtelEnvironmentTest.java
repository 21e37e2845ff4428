package io.nexusd.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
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
