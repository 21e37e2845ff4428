package io.nexusd.launch;

import io.nexusd.bus.Bus;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;

/**
 * A verticle whose event loop is watched: it responds to the liveness check on that event loop, so that a blocked one is detected.
 *
 * @param component the name under which it responds
 */
record WatchedVerticle(Bus bus, String component, Deployable verticle) implements Deployable {
    /** Wraps a verticle, whose component is the last element of its package. */
    static WatchedVerticle of(Bus bus, Deployable verticle) {
        String name = verticle.getClass().getPackageName();
        String component = name.substring(name.lastIndexOf('.') + 1);
        // Operators know mesh.link as "meshapi" from the answers of the liveness check.
        return new WatchedVerticle(bus, component.equals("link") ? "meshapi" : component, verticle);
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
