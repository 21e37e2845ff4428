package io.nexusd.frontend.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.security.Audit;
import io.nexusd.security.Requirement;
import io.nexusd.security.SecuritySettings;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.nexusd.transport.http.Router;
import io.nexusd.transport.http.Router.Route;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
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
        Router<ConsoleFrontend.Handler> routes = routes();
        Set<String> methods = new TreeSet<>();
        routes.routes()
                .forEach(
                        route -> methods.add(route.method() + " " + route.path().substring(Operations.API.length())));
        List<String> described = Files.readAllLines(Path.of("docs/reference/api.md")).stream()
                .filter(line -> line.matches("## [A-Z]+ /.*"))
                .map(line -> line.substring("## ".length()))
                .toList();
        assertThat(described).containsExactlyInAnyOrderElementsOf(methods);
    }

    @Test
    void shouldRequireARightForEveryMethodButOne() {
        Router<ConsoleFrontend.Handler> routes = routes();
        assertThat(routes.routes())
                .filteredOn(route ->
                        route.requirement() != Requirement.INSPECT && route.requirement() != Requirement.ADMINISTER)
                .extracting(Route::path)
                .containsExactly("/api/v1/caller", "/api/v1/groups/load");
        assertThat(routes.find(HttpMethod.GET, "/api/v1/groups/load")
                        .orElseThrow()
                        .requirement())
                .isEqualTo(Requirement.VIEW);
    }

    private Router<ConsoleFrontend.Handler> routes() {
        Meters meters = new Meters(new SimpleMeterRegistry());
        Bus bus = new Bus(vertx);
        Inspector inspector = new Inspector(vertx, bus, meters, () -> new ReadinessChanged(true, List.of()));
        TestSettings settings = new TestSettings();
        return new ConsoleFrontend(
                        vertx,
                        bus,
                        inspector,
                        new Operations(inspector, new Audit(meters.security())),
                        settings::build,
                        () -> SecuritySettings.NONE,
                        new Audit(meters.security()))
                .routes();
    }
}
