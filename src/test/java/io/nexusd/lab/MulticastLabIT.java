package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.proto.discovery.Beacon;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Discovery on a LAN without any configuration but a cluster id. */
@ExtendWith(ShowLogs.class)
@LongRun
class MulticastLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String HEARD = "nexusd_discovery_beacons_received_total";
    private static final int LAST = 5;

    /** A script that sends each line of its input, decoded from base64, as a datagram to the beacon group. */
    private static final String SENDER = """
            import base64, socket, sys, time
            s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            s.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(sys.argv[1]))
            for line in sys.stdin:
                s.sendto(base64.b64decode(line), ("239.255.42.1", 5670))
                time.sleep(0.002)  # a burst would overflow the receivers' buffers instead of being looked at
            """;

    @Test
    void shouldDiscoverDespiteHostileDatagrams() {
        long seed = System.nanoTime();
        try (Lab lab = Lab.withPlainHosts(3)) {
            List<TestDaemon> daemons =
                    lab.hosts().stream().map(Host::startUnconfigured).toList();
            daemons.forEach(TestDaemon::awaitServing);
            MeshState.awaitFull(SOON, daemons);
            MeshState.assertMessagesCross(daemons);

            TestDaemon first = daemons.get(0);
            Set<String> before = MeshState.uuids(first);
            send(lab.host(1), hostile(new Random(seed), lab, before));

            // A busy machine may drop datagrams, so the last ones are repeated.
            await("last hostile datagram received").atMost(SOON).until(() -> {
                send(lab.host(1), List.of(last(lab)));
                return first.metric(HEARD, "malformed") > 0 && first.metric(HEARD, "other_cluster") >= LAST;
            });
            // After further heartbeats the effects of a forged beacon, such as a dial, would be visible.
            double sentBefore = first.metric("nexusd_discovery_beacons_sent_total");
            await("three more heartbeats")
                    .atMost(SOON)
                    .until(() -> first.metric("nexusd_discovery_beacons_sent_total") >= sentBefore + 3);
            for (TestDaemon daemon : daemons) {
                assertThat(MeshState.alive(daemon)).as("seed %d", seed).hasSize(2);
            }
            assertThat(MeshState.uuids(first)).as("seed %d", seed).isEqualTo(before);
            MeshState.assertMessagesCross(daemons);
        }
    }

    @Test
    void shouldDiscoverOnOneHost() {
        try (Lab lab = Lab.withHosts(2)) {
            List<TestDaemon> daemons = List.of(
                    lab.host(0).start(),
                    lab.host(0).startBeside("--mesh-port", "6671"),
                    lab.host(1).start());
            daemons.forEach(TestDaemon::awaitServing);
            MeshState.awaitFull(SOON, daemons);
            MeshState.assertMessagesCross(daemons);
        }
    }

    @Test
    void shouldNotBecomePrivateInSilence(@TempDir Path dir) {
        try (Lab lab = Lab.withHosts(2)) {
            String kept = dir.resolve("0").toString();
            List<TestDaemon> daemons = List.of(
                    lab.host(0).startByDefault("--data-dir", kept),
                    lab.host(1).startByDefault("--data-dir", dir.resolve("1").toString()));
            daemons.forEach(TestDaemon::awaitReady);
            MeshState.awaitFull(SOON, daemons);
            daemons.get(0).terminate();
            daemons.get(0).exitCode(SOON);

            TestDaemon unnamed = lab.host(0).startUnnamed("--data-dir", kept);
            assertThat(unnamed.exitCode(SOON)).isOne();
            unnamed.awaitLogged("knows servers on other hosts", "--cluster default");

            TestDaemon alone = lab.host(0).startUnnamed().awaitReady();
            alone.awaitLogged("this node is private");
            await().atMost(SOON).until(() -> alone.metric(HEARD, "self") >= 3);
            assertThat(alone.metric(HEARD, "accepted")).isZero();
            assertThat(MeshState.alive(alone)).isEmpty();
        }
    }

    @Test
    void shouldJoinPrivateNodesOfOneHostAndNoNeighbour() {
        try (Lab lab = Lab.withHosts(2)) {
            TestDaemon neighbour = lab.host(1).startUnnamed().awaitReady();
            List<TestDaemon> laptop =
                    List.of(lab.host(0).startUnnamed(), lab.host(0).startUnnamedBeside());
            laptop.forEach(TestDaemon::awaitReady);

            MeshState.awaitFull(SOON, laptop);
            MeshState.assertMessagesCross(laptop);
            assertThat(neighbour.metric(HEARD, "accepted")).isZero();
            assertThat(MeshState.alive(neighbour)).isEmpty();
        }
    }

    @Test
    void shouldKeepTwoClustersOnOneLanSeparate() {
        try (Lab lab = Lab.withHosts(4)) {
            List<TestDaemon> red =
                    List.of(lab.host(0).start("--cluster", "red"), lab.host(1).start("--cluster", "red"));
            List<TestDaemon> blue =
                    List.of(lab.host(2).start("--cluster", "blue"), lab.host(3).start("--cluster", "blue"));
            red.forEach(TestDaemon::awaitReady);
            blue.forEach(TestDaemon::awaitReady);
            MeshState.awaitPeers(1, SOON, red);
            MeshState.awaitPeers(1, SOON, blue);
            assertThat(MeshState.alive(red.get(0))).containsExactly(lab.host(1).endpoint());
            assertThat(MeshState.alive(blue.get(0))).containsExactly(lab.host(3).endpoint());
            MeshState.assertMessagesCross(red);
        }
    }

    @Test
    @ReleaseRun
    void shouldFollowChangesOfTheInterface() {
        try (Lab lab = Lab.withHosts(2)) {
            Host changing = lab.host(1);
            Host.Options unadvertised = Host.Options.of().with("NEXUSD_NODE_ADVERTISE", "");
            changing.switchCard(false);
            TestDaemon stays = lab.host(0).start(unadvertised).awaitServing();
            TestDaemon changes = changing.start(unadvertised).awaitServing();
            List<TestDaemon> daemons = List.of(stays, changes);
            assertThat(changes.client().peers()).isEmpty();

            changing.switchCard(true);
            awaitBothHear(lab, daemons);
            changing.readdress(99);
            awaitBothHear(lab, daemons);
            changing.replaceCard();
            awaitBothHear(lab, daemons);
            changing.switchCard(false);
            changing.switchCard(true);
            awaitBothHear(lab, daemons);
            MeshState.assertMessagesCross(daemons);
        }
    }

    /** Waits until both nodes receive beacons and know each other's current address. */
    private static void awaitBothHear(Lab lab, List<TestDaemon> daemons) {
        for (TestDaemon daemon : daemons) {
            double heard = daemon.metric(HEARD, "accepted");
            await(daemon + " hearing beacons")
                    .atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> daemon.metric(HEARD, "accepted") >= heard + 3);
        }
        for (int i = 0; i < 2; i++) {
            TestDaemon daemon = daemons.get(i);
            String other = lab.host(1 - i).endpoint();
            await(daemon + " knowing " + other)
                    .atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> MeshState.alive(daemon), Set.of(other)::equals);
        }
    }

    private static List<byte[]> hostile(Random random, Lab lab, Set<String> live) {
        Beacon valid = beacon(lab);
        List<byte[]> datagrams = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            byte[] noise = new byte[random.nextInt(600)];
            random.nextBytes(noise);
            datagrams.add(noise);
            byte[] whole = valid.toByteArray();
            datagrams.add(java.util.Arrays.copyOf(whole, random.nextInt(whole.length)));
        }
        datagrams.add(new byte[60_000]);
        datagrams.add(new byte[0]);
        datagrams.add(valid.toBuilder().setRpcPort(-5).build().toByteArray());
        // No node has this address.
        datagrams.add(valid.toByteArray());
        for (String uuid : live) {
            // Live nodes with a wrong address, wrong interest or a false departure.
            datagrams.add(valid.toBuilder()
                    .setInstanceUuid(uuid)
                    .setTopicStateHash(7)
                    .build()
                    .toByteArray());
            datagrams.add(valid.toBuilder()
                    .setInstanceUuid(uuid)
                    .setLeaving(true)
                    .build()
                    .toByteArray());
        }
        // These are sent last: once they are counted, the others have been processed.
        datagrams.addAll(Collections.nCopies(LAST, last(lab)));
        return datagrams;
    }

    private static Beacon beacon(Lab lab) {
        return Beacon.newBuilder()
                .setInstanceUuid(UUID.randomUUID().toString())
                .setClusterId("default")
                .setRpcIp(lab.meshAddress(200))
                .setRpcPort(5671)
                .setProtocolVersion(2)
                .build();
    }

    private static byte[] last(Lab lab) {
        return beacon(lab).toBuilder().setClusterId("elsewhere").build().toByteArray();
    }

    private static void send(Host from, List<byte[]> datagrams) {
        StringBuilder lines = new StringBuilder();
        datagrams.forEach(
                bytes -> lines.append(Base64.getEncoder().encodeToString(bytes)).append('\n'));
        List<String> command = new ArrayList<>(from.inside());
        command.addAll(List.of("python3", "-c", SENDER, from.address()));
        ShellCommand.runWithInput(lines.toString(), command);
    }
}
