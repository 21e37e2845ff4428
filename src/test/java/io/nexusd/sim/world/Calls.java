package io.nexusd.sim.world;

/** Reports the calls of a few methods of the daemons to the checker. The rewriter names these methods, and inserts the reports. */
public final class Calls {
    /** Gets each call before its first instruction. It must not change the arguments. */
    public interface Observer {
        /** The method is named as in {@code JobStore.lease}, and only its first two arguments are passed. */
        void onCall(Host process, String method, Object first, Object second);
    }

    private Calls() {}

    public static void report(String method, Object first, Object second) {
        World world = World.current;
        world.observer.onCall(world.running.host, method, first, second);
    }
}
