package io.nexusd.measure.scale;

import com.sun.management.UnixOperatingSystemMXBean;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.launch.Node;
import io.nexusd.measure.Fleet;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.transport.Transport;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs several daemons in this process, each with its own event loops and sockets. The first has the ports of the environment. Prints a
 * line with the ports of each started daemon and runs until it is killed.
 */
public final class FleetHost {
    private static final String LISTENING = "ports ";

    /** File descriptors of each daemon in a process besides two for each link, for event loops and listeners. */
    private static final int DESCRIPTORS_PER_DAEMON = 10;

    private static final int DESCRIPTORS_PER_PROCESS = 200;

    private FleetHost() {}

    /** Starts a full mesh in as few processes as the limit of open files allows, and waits until all accept applications. */
    static Fleet start(int daemons, int beaconIntervalMs) {
        Fleet fleet = new Fleet();
        int processes = processesFor(daemons);
        for (int i = 0; i < processes; i++) {
            int share = daemons / processes + (i < daemons % processes ? 1 : 0);
            TestDaemon host = fleet.start(fleet.nextDaemon("fleet")
                    .environment(Beacons.inFullMesh(beaconIntervalMs))
                    .command(Launch.program(FleetHost.class, "-Xmx6g", String.valueOf(share))));
            Waiting.until(
                    "the start of " + share + " daemons", () -> listening(host).size() == share);
            listening(host).stream()
                    .skip(1)
                    .map(line -> line.split(" ", -1))
                    .forEach(words -> fleet.add(Integer.parseInt(words[1]), Integer.parseInt(words[2])));
        }
        return fleet;
    }

    /** Both ends of a link are in these processes, and each is a file descriptor. */
    private static int processesFor(int daemons) {
        long limit = ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class)
                .getMaxFileDescriptorCount();
        long perDaemon = 2L * (daemons - 1) + DESCRIPTORS_PER_DAEMON;
        return (int) Math.ceil((double) daemons * perDaemon / (limit - DESCRIPTORS_PER_PROCESS));
    }

    /** Returns the lines with ports; others can be log output. */
    private static List<String> listening(TestDaemon host) {
        if (!host.isAlive()) {
            throw new IllegalStateException("the daemons ended; their log: " + host.log());
        }
        return host.outputLines().stream()
                .filter(line -> line.startsWith(LISTENING))
                .toList();
    }

    /** The argument is the number of daemons. */
    public static void main(String[] args) throws InterruptedException {
        Map<String, String> environment = new HashMap<>(System.getenv());
        String name = environment.get("NEXUSD_NODE_NAME");
        for (int i = 0; i < Integer.parseInt(args[0]); i++) {
            Node node = InProcess.start(List.of("--name", name + "-" + i), environment, Transport.NIO);
            int meshPort = node.listeners().get(ListenerRole.MESH).port();
            System.out.println(
                    LISTENING + node.listeners().get(ListenerRole.APP).port() + " " + meshPort);
            environment.putIfAbsent("NEXUSD_PEERS", Fleet.HOST + ":" + meshPort);
            environment.putAll(Map.of("NEXUSD_APP_PORT", "0", "NEXUSD_MESH_PORT", "0", "NEXUSD_ADMIN_PORT", "0"));
        }
        Thread.currentThread().join();
    }
}
