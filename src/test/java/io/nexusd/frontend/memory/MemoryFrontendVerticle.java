package io.nexusd.frontend.memory;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.core.session.FlushListener;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.security.SecureRandom;
import java.util.function.Function;

/** A minimal frontend, for subscribers in the same process. */
final class MemoryFrontendVerticle extends VerticleBase {
    private final Bus bus;
    private final Settings settings;
    private final Meters meters;
    private Sessions sessions;
    /** To be changed within {@link #call}. */
    Access access = Access.OPEN;

    MemoryFrontendVerticle(Bus bus, Settings settings, Meters meters) {
        this.bus = bus;
        this.settings = settings;
        this.meters = meters;
    }

    @Override
    public Future<?> start() {
        SessionRules rules = new SessionRules(() -> settings, () -> access, new Audit(meters.security()));
        sessions = new Sessions(vertx, bus, new NodeId("n"), meters, rules, new SecureRandom(), FlushListener.NONE);
        sessions.start();
        return Future.succeededFuture();
    }

    /** Calls the sessions on their event loop. Completes when the router has replied to their requests. */
    <T> Future<T> call(Function<Sessions, T> operation) {
        Promise<T> done = Promise.promise();
        context.runOnContext(v -> {
            T result;
            try {
                result = operation.apply(sessions);
            } catch (RuntimeException e) {
                done.fail(e);
                return;
            }
            // Replies of one verticle arrive in order.
            bus.request(Interests.TOPICS).<T>map(topics -> result).onComplete(done);
        });
        return done.future();
    }
}
