package io.nexusd.frontend.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.core.memory.Heap;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules;
import io.nexusd.security.BeaconKeys;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.TlsSettings;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.EventStreamReader;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.TestSettings;
import io.nexusd.transport.listen.ConnectionLimits;
import io.nexusd.transport.listen.GuardedTransport;
import io.vertx.core.Vertx;
import io.vertx.core.transport.Transport;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The ends and limits of event streams of the console, on an admin port without other components. */
class EventStreamsTest {
    private static final int MAX_STREAMS = 16;
    private static final long LIMIT_NS = TimeUnit.MINUTES.toNanos(5);
    private static final ConnectionLimits.Port PORT = new ConnectionLimits.Port(LIMIT_NS, 100, 100);

    private final Vertx vertx = Vertx.builder()
            .withTransport(new GuardedTransport(
                    Transport.NIO,
                    new ConnectionLimits(LIMIT_NS, LIMIT_NS, LIMIT_NS, LIMIT_NS, 100, 100, 1 << 20, PORT, PORT, PORT),
                    new MemoryBudget(Heap.capacity()),
                    new Meters(new SimpleMeterRegistry())))
            .build();
    private final Bus bus = new Bus(vertx);
    private final TestSettings settings = new TestSettings();
    private final List<EventStreamReader> streams = new ArrayList<>();

    @BeforeEach
    void deploy() throws Exception {
        settings.adminPort = FreePort.tcp();
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        vertx.deployVerticle(new AdminVerticle(
                        bus, settings.build(), SecuritySettings.NONE, false, new Meters(registry), registry))
                .toCompletionStage()
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void close() throws Exception {
        streams.forEach(EventStreamReader::close);
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldSayWhyAStreamEndsWhenTheNodeStops() {
        EventStreamReader live = open("/live", "history");
        EventStreamReader messages = open("/messages", "open");
        bus.publish(Lifecycle.DRAINING, new Lifecycle.Draining(1000));
        assertThat(reason(live)).contains("draining");
        assertThat(reason(messages)).contains("draining");
    }

    @Test
    void shouldEndTheStreamOfACallerWhoHasLostTheRight() {
        EventStreamReader live = open("/live", "history");
        Settings current = settings.build();
        AccessRules rules = AccessRules.parse("rules: [{who: [anonymous], allow: [publish], topics: [a]}]", "acl.yaml")
                .rules()
                .orElseThrow();
        Access denying = Access.of(
                new Access.Credentials(
                        false, Optional.empty(), Optional.empty(), Settings.TokensInClear.LOOPBACK, Set.of()),
                Optional.of(rules),
                Settings.AdminAuth.VIEWS,
                false);
        bus.publish(
                Lifecycle.CONFIG_CHANGED,
                new Lifecycle.ConfigChanged(
                        current, current, new SecuritySettings(TlsSettings.OFF, denying, BeaconKeys.NONE)));
        assertThat(reason(live)).contains("'anonymous' may not administer this node");
    }

    @Test
    void shouldLimitTheNumberOfStreams() {
        for (int i = 0; i < MAX_STREAMS; i++) {
            open("/live", "history");
        }
        assertThatThrownBy(() -> open("/live", "history"))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("503");
        open("/messages", "open");
    }

    private EventStreamReader open(String path, String firstEvent) {
        EventStreamReader stream =
                EventStreamReader.open(URI.create("http://127.0.0.1:" + settings.adminPort + "/api/v1" + path), "");
        streams.add(stream);
        stream.next(firstEvent, event -> true);
        return stream;
    }

    private static String reason(EventStreamReader stream) {
        return stream.next("end", event -> true).getString("reason");
    }
}
