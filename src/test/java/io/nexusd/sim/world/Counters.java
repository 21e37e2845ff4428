package io.nexusd.sim.world;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The static counters from which Vert.x and Netty take ids. Ids decide the order in which verticles and channels are closed. */
final class Counters {
    private static final Map<String, String> FIELDS = Map.of(
            "io.vertx.core.impl.deployment.DefaultDeploymentManager", "nextId",
            "io.vertx.core.http.impl.http2.DefaultHttp2ClientStream", "id_seq",
            "io.netty.channel.DefaultChannelId", "nextSequence",
            "io.netty.channel.group.DefaultChannelGroup", "nextId",
            "io.netty.util.concurrent.DefaultThreadFactory", "poolId");

    private Counters() {}

    static void restart() {
        FIELDS.forEach(Counters::restart);
    }

    private static void restart(String type, String name) {
        try {
            Field field = Class.forName(type).getDeclaredField(name);
            field.setAccessible(true);
            if (field.get(null) instanceof AtomicLong counter) {
                counter.set(0);
            } else {
                // Streams count down, and Vert.x asserts that their ids are negative.
                ((AtomicInteger) field.get(null)).set(name.equals("id_seq") ? -1 : 0);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + " has no counter " + name + " in this version; adapt the list", e);
        }
    }
}
