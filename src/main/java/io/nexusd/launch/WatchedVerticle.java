package io.nexusd.launch;

import io.nexusd.bus.Bus;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import java.util.Map;

/**
 * A verticle whose event loop is watched: it responds to the liveness check on that event loop, so that a blocked one is detected.
 *
 * @param component the name under which it responds
 */
record WatchedVerticle(Bus bus, String component, Deployable verticle) implements Deployable {
    /** The names that operators know from the answers of the liveness check, where they differ from the package. */
    private static final Map<String, String> KNOWN_AS = Map.of("link", "meshapi", "sidecar", "grpc");

    /** Wraps a verticle, whose component is the last element of its package. */
    static WatchedVerticle of(Bus bus, Deployable verticle) {
        String name = verticle.getClass().getPackageName();
        String component = name.substring(name.lastIndexOf('.') + 1);
        return new WatchedVerticle(bus, KNOWN_AS.getOrDefault(component, component), verticle);
    }

    @Override
    public Future<?> deploy(Context context) throws Exception {
        bus.answerPings(component);
        return verticle.deploy(context);
    }

    @Override
    public Future<?> undeploy(Context context) throws Exception {
        return verticle.undeploy(context);
    }
}
