package io.nexusd.bridge.route;

import static io.nexusd.bridge.route.ScriptedDaemon.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.bridge.route.RouteStatus.Phase;
import io.nexusd.proto.sidecar.ListDurablesResponse;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes whose subscriptions a scripted daemon refuses or ends. */
class RouteSubscriptionsTest {
    private static final String REFUSAL = "this node has no room for a subscription";

    private final ScriptedDaemon daemon = new ScriptedDaemon(this::serve);
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final AtomicInteger sinks = new AtomicInteger();
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger lists = new AtomicInteger();
    private volatile GrpcStatus listStatus = GrpcStatus.OK;
    private volatile boolean refuses;
    private volatile boolean hasEngine = true;
    private volatile HttpServerResponse subscriber;
    private Route route;

    @TempDir
    Path directory;

    private final Engine engine = new Engine() {
        @Override
        public Sink openSink(RouteSettings settings) throws EngineException {
            if (!hasEngine) {
                throw new EngineException("connection refused");
            }
            sinks.incrementAndGet();
            return new FakeEngine().openSink(settings);
        }

        @Override
        public Source openSource(RouteSettings settings, SourceGroups groups) {
            throw new AssertionError("these routes have no source");
        }

        @Override
        public Table openTable(RouteSettings settings) {
            return new Table() {
                @Override
                public List<InboundRecord> poll() {
                    return List.of();
                }

                @Override
                public boolean isLoaded() {
                    return true;
                }

                @Override
                public Optional<String> hazard() {
                    return Optional.empty();
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public String placement(OutboundRecord record) {
            return "";
        }
    };

    @AfterEach
    void stop() {
        daemon.close();
    }

    @Test
    void shouldNotRunWithoutASubscriptionWhenTheEngineReturns() throws IOException {
        refuses = true;
        hasEngine = false;
        start("sink");
        until(() -> refusals.get() > 0);
        hasEngine = true;
        until(() -> sinks.get() > 0);
        until(() -> route.status().problem().contains(REFUSAL));
        assertThat(route.status().phase()).isEqualTo(Phase.BLOCKED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sink", "retained"})
    void shouldSubscribeWhenTheDaemonStopsRefusing(String direction) throws IOException {
        refuses = true;
        start(direction);
        until(() -> refusals.get() > 0);
        refuses = false;
        until(() -> subscriptions.get() > 0 && route.status().phase() == Phase.RUNNING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sink", "retained"})
    void shouldSubscribeAgainWhenTheDaemonEndsTheSubscription(String direction) throws IOException {
        start(direction);
        until(() -> route.status().phase() == Phase.RUNNING);
        int before = subscriptions.get();
        end(subscriber, GrpcStatus.PERMISSION_DENIED, "the access rules have changed");
        until(() -> subscriptions.get() > before && route.status().phase() == Phase.RUNNING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"INTERNAL", "RESOURCE_EXHAUSTED", "PERMISSION_DENIED"})
    void shouldNotBeginASubscriptionWhileTheExistingOnesAreUnknown(GrpcStatus status) throws IOException {
        listStatus = status;
        start("sink");
        until(() -> lists.get() > 1 || subscriptions.get() > 0);
        assertThat(subscriptions).hasValue(0);
        listStatus = GrpcStatus.OK;
        until(() -> route.status().phase() == Phase.RUNNING);
    }

    private void start(String direction) throws IOException {
        route = daemon.startRoute(direction, engine, directory);
    }

    private void serve(HttpServerRequest call) {
        HttpServerResponse out = call.response().putHeader("content-type", "application/grpc");
        if (call.path().endsWith("/AcknowledgeStream")) {
            call.endHandler(_ -> end(out, GrpcStatus.OK, ""));
        } else if (call.path().endsWith("/ListDurables")) {
            GrpcStatus status = listStatus;
            if (status == GrpcStatus.OK) {
                out.write(GrpcFrames.frame(ListDurablesResponse.getDefaultInstance()));
            }
            end(out, status, "as scripted");
            lists.incrementAndGet();
        } else if (!call.path().endsWith("/Subscribe")) {
            end(out, GrpcStatus.UNIMPLEMENTED, "not scripted");
        } else if (refuses) {
            end(out, GrpcStatus.RESOURCE_EXHAUSTED, REFUSAL);
            refusals.incrementAndGet();
        } else {
            subscriber = out;
            subscriptions.incrementAndGet();
            ScriptedDaemon.confirmSubscription(out);
        }
    }

    private static void end(HttpServerResponse out, GrpcStatus status, String text) {
        out.putTrailer("grpc-status", String.valueOf(status.code))
                .putTrailer("grpc-message", text)
                .end();
    }
}
