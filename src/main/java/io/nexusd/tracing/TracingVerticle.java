package io.nexusd.tracing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches tracing on and off with the configuration. Owns the exporter while tracing is on, and sets it in {@link Bus#spans()}. No class of
 * OpenTelemetry is loaded while tracing is off.
 */
public final class TracingVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(TracingVerticle.class);

    private final Bus bus;
    private final NodeId self;
    private final String version;
    private Settings settings;
    private OtlpSpans open;
    /** Completes when the last switch is done; the next one waits for it. */
    private Future<Void> switched = Future.succeededFuture();

    public TracingVerticle(Bus bus, Settings settings, NodeId self, String version) {
        this.bus = bus;
        this.settings = settings;
        this.self = self;
        this.version = version;
    }

    @Override
    public Future<?> start() {
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> {
            boolean same = settings.tracing().equals(changed.after().tracing())
                    && settings.node().name().equals(changed.after().node().name());
            settings = changed.after();
            if (!same) {
                apply();
            }
        });
        if (settings.tracing().enabled()) {
            apply();
        }
        return switched;
    }

    @Override
    public Future<?> stop() {
        return close(open);
    }

    private void apply() {
        switched = switched.compose(
                before -> open(settings.tracing(), settings.node().name()));
    }

    private Future<Void> open(Settings.Tracing tracing, String nodeName) {
        OtlpSpans old = open;
        if (!tracing.enabled()) {
            return close(old);
        }
        OtelEnvironment environment = new OtelEnvironment(System.getenv());
        String endpoint = environment.endpoint(tracing.endpoint());
        return vertx.executeBlocking(() -> new OtlpSpans(endpoint, self.value(), nodeName, version, environment))
                .compose(opened -> {
                    environment.warnings().forEach(warning -> LOG.warn("tracing environment {}", warning));
                    open = opened;
                    bus.spans().use(opened);
                    LOG.info("tracing on endpoint={}", OtelEnvironment.withoutUser(endpoint));
                    return close(old);
                })
                .onFailure(e ->
                        LOG.error("switching tracing on failed endpoint={}", OtelEnvironment.withoutUser(endpoint), e))
                .otherwiseEmpty();
    }

    private Future<Void> close(OtlpSpans old) {
        if (old == null) {
            return Future.succeededFuture();
        }
        if (old == open) {
            open = null;
            bus.spans().use(null);
            LOG.info("tracing off");
        }
        // Exports the ended spans first.
        return vertx.executeBlocking(() -> {
            old.close();
            return null;
        });
    }
}
