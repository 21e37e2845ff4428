package io.nexusd.scale;

import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.launch.Node;
import io.vertx.core.transport.Transport;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs several daemons in this process, each with its own event loops and sockets. They join the mesh through the address of a
 * seed, which can be one of them. Prints a line with the application port of each started daemon and runs until it is killed.
 */
public final class FleetHost {
    /** The prefix of a line with the port of a daemon. */
    static final String LISTENING = "app ";

    private FleetHost() {}

    /**
     * Arguments: name of the first daemon, number of daemons, admin and mesh port of the first, mesh port of the seed, beacon
     * interval in ms.
     */
    public static void main(String[] args) throws Exception {
        String name = args[0];
        int count = Integer.parseInt(args[1]);
        for (int i = 0; i < count; i++) {
            List<String> flags = new ArrayList<>(List.of(
                    "--name",
                    name + "-" + i,
                    "--bind",
                    "127.0.0.1",
                    "--advertise",
                    "127.0.0.1",
                    "--app-port",
                    "0",
                    "--mesh-port",
                    i == 0 ? args[3] : "0",
                    "--admin-port",
                    i == 0 ? args[2] : "0"));
            if (i > 0 || !args[3].equals(args[4])) {
                flags.addAll(List.of("--peers", "127.0.0.1:" + args[4]));
            }
            Node node = InProcess.start(flags, Fleet.limited(Integer.parseInt(args[5]), Fleet.NO_LIMIT), Transport.NIO);
            System.out.println(
                    LISTENING + node.listeners().get(ListenerRole.APP).port() + " mesh "
                            + node.listeners().get(ListenerRole.MESH).port());
        }
        Thread.currentThread().join();
    }
}
