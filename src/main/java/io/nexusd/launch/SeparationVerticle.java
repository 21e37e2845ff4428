package io.nexusd.launch;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Storage;
import io.nexusd.config.EffectiveConfig;
import io.nexusd.core.jobs.replication.Servers;
import io.nexusd.model.IpAddress;
import io.nexusd.model.Settings;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a server that has been part of a mesh of several hosts from becoming private by default. Deployed between storage and router. */
final class SeparationVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(SeparationVerticle.class);
    private static final int MAX_READ_BYTES = 64 * 1024;

    private final Bus bus;
    private final Settings settings;

    SeparationVerticle(Bus bus, Settings settings) {
        this.bus = bus;
        this.settings = settings;
    }

    static boolean isNeeded(EffectiveConfig config) {
        Settings settings = config.settings();
        return settings.data().hasDirectory()
                && (isPortPrivate(settings) ? config.isMeshBindDefault() : Reach.staysSilent(settings));
    }

    private static boolean isPortPrivate(Settings settings) {
        return IpAddress.isLoopback(settings.mesh().bind());
    }

    @Override
    public Future<?> start() {
        return bus.request(Storage.READ, new Storage.Read(Storage.Table.SERVERS, "", 0, false, MAX_READ_BYTES))
                .map(page -> Reach.separation(
                        settings,
                        Servers.onOtherHosts(page.rows(), settings.node().name())))
                .compose(problem -> {
                    if (problem.isPresent() && isPortPrivate(settings)) {
                        return Future.failedFuture(problem.get());
                    }
                    // The other servers may still dial an open port.
                    problem.ifPresent(LOG::warn);
                    return Future.succeededFuture();
                });
    }
}
