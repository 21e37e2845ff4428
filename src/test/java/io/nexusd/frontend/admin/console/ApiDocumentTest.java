package io.nexusd.frontend.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.security.Audit;
import io.nexusd.security.Requirement;
import io.nexusd.security.SecuritySettings;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The methods of the API, their requirements, and their description in {@code docs/reference/api.md}. */
class ApiDocumentTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldDescribeEveryMethodAndNoOther() throws Exception {
        ApiRoutes routes = routes();
        Set<String> methods = new TreeSet<>();
        routes.paths()
                .forEach(path -> routes.methods(path)
                        .keySet()
                        .forEach(method -> methods.add(method + " " + path.substring(ApiRoutes.PREFIX.length()))));
        List<String> described = Files.readAllLines(Path.of("docs/reference/api.md")).stream()
                .filter(line -> line.matches("## [A-Z]+ /.*"))
                .map(line -> line.substring("## ".length()))
                .toList();
        assertThat(described).containsExactlyInAnyOrderElementsOf(methods);
    }

    @Test
    void shouldRequireARightForEveryMethodButOne() {
        ApiRoutes routes = routes();
        assertThat(routes.paths())
                .filteredOn(path -> routes.methods(path).values().stream()
                        .anyMatch(route -> route.requirement() != Requirement.INSPECT
                                && route.requirement() != Requirement.ADMINISTER))
                .containsExactly("/api/v1/caller", "/api/v1/groups/load");
        assertThat(routes.methods("/api/v1/groups/load").get("GET").requirement())
                .isEqualTo(Requirement.VIEW);
    }

    private ApiRoutes routes() {
        Meters meters = new Meters(new SimpleMeterRegistry());
        Bus bus = new Bus(vertx);
        Inspector inspector = new Inspector(vertx, bus, meters, () -> new ReadinessChanged(true, List.of()));
        TestSettings settings = new TestSettings();
        return new ConsoleFrontend(
                        vertx,
                        bus,
                        inspector,
                        settings::build,
                        () -> SecuritySettings.NONE,
                        new Audit(meters.security()))
                .routes();
    }
}
