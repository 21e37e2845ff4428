package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Nodes that advertise addresses which other nodes cannot use. */
@ExtendWith(ShowLogs.class)
@ReleaseRun
class AddressesLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String BRIDGE = "172.17.0.1";

    private static List<TestDaemon> startAroundTheFirst(Lab lab, String advertise) {
        Host.Options alone = Host.Options.of("--multicast", "false").with("NEXUSD_NODE_ADVERTISE", advertise);
        Host.Options others =
                Host.Options.of("--peers", lab.host(0).endpoint()).with("NEXUSD_NODE_ADVERTISE", advertise);
        List<TestDaemon> daemons = List.of(
                lab.host(0).start(alone), lab.host(1).start(others), lab.host(2).start(others));
        daemons.forEach(TestDaemon::awaitServing);
        return daemons;
    }

    private static List<String> warnings(TestDaemon daemon, String text) {
        return daemon.logLines().stream()
                .filter(line -> line.contains("WARN") && line.contains(text))
                .toList();
    }

    private static void awaitLinks(List<TestDaemon> daemons) {
        for (TestDaemon daemon : daemons) {
            await(daemon + " having a link to each other node")
                    .atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> daemon.body("/peerz").split("\"linked\" ?: ?true", -1).length == daemons.size());
        }
    }

    @Test
    void shouldAdvertiseTheNetworkOfThePeersRatherThanABridge() {
        try (Lab lab = Lab.withContainerHosts(3)) {
            List<TestDaemon> daemons = startAroundTheFirst(lab, "");
            MeshState.awaitFull(SOON, daemons);
            awaitLinks(daemons);
            MeshState.assertMessagesCross(daemons);
            assertThat(MeshState.alive(daemons.get(2)))
                    .containsExactlyInAnyOrder(
                            lab.host(0).endpoint(), lab.host(1).endpoint());
        }
    }

    @Test
    void shouldLinkNodesThatAdvertiseTheSameAddressAndWarn() {
        try (Lab lab = Lab.withContainerHosts(3)) {
            List<TestDaemon> daemons = startAroundTheFirst(lab, BRIDGE);
            awaitLinks(daemons);
            MeshState.assertMessagesCross(daemons);
            for (TestDaemon daemon : daemons) {
                await(daemon + " warning of each of the others")
                        .atMost(SOON)
                        .until(() -> warnings(daemon, "this node itself answers"), lines -> lines.size() == 2);
                assertThat(warnings(daemon, "this node itself answers"))
                        .allMatch(line -> line.contains(BRIDGE + ":5671") && line.contains("node.advertise"));
            }
            assertThat(warnings(daemons.get(0), "this node itself answers"))
                    .anyMatch(line -> line.contains("name=n1"))
                    .anyMatch(line -> line.contains("name=n2"));
        }
    }

    @Test
    void shouldKeepTwoNodesWithTheSameNameAndAddress() {
        try (Lab lab = Lab.withHosts(3)) {
            Host.Options copy = Host.Options.of("--peers", lab.host(0).endpoint())
                    .with("NEXUSD_NODE_NAME", "copy")
                    .with("NEXUSD_NODE_ADVERTISE", lab.host(1).address());
            TestDaemon first = lab.host(0).start("--multicast", "false").awaitServing();
            List<TestDaemon> daemons =
                    List.of(first, lab.host(1).start(copy), lab.host(2).start(copy));
            daemons.forEach(TestDaemon::awaitServing);
            await("warning about the conflict")
                    .atMost(SOON)
                    .until(() -> !warnings(first, "same name and address").isEmpty());
            awaitLinks(daemons);
            MeshState.assertMessagesCross(daemons);
            double before = first.metric("nexusd_discovery_sync_operations_total");
            MeshState.assertMessagesCross(daemons);
            assertThat(first.metric("nexusd_discovery_sync_operations_total")).isGreaterThan(before);
            assertThat(warnings(first, "same name and address")).hasSize(1);
            assertThat(first.metric("nexusd_mesh_peers_gone_total", "replaced")).isLessThanOrEqualTo(2);

            // A restart of one of them still replaces its old instance only.
            daemons.get(2).kill();
            TestDaemon restarted = lab.host(2).start(copy).awaitServing();
            List<TestDaemon> now = List.of(first, daemons.get(1), restarted);
            awaitLinks(now);
            MeshState.assertMessagesCross(now);
            assertThat(first.metric("nexusd_mesh_peers_gone_total", "replaced")).isLessThanOrEqualTo(4);
        }
    }

    @Test
    void shouldFollowChangesOfHostsFileAndNameServers() {
        try (Lab lab = Lab.withHosts(3)) {
            DnsServer dns = lab.dns();
            dns.record("second.svc", lab.host(2).address());
            Host dialing = lab.host(0);
            dialing.writeEtc("hosts", "127.0.0.1 localhost\n" + lab.meshAddress(201) + " first\n");
            dialing.writeEtc("resolv.conf", "nameserver " + lab.meshAddress(202) + "\n");
            TestDaemon daemon = dialing.start(
                            "--peers",
                            "first:5671,second.svc:5671",
                            "--peer-retry-interval",
                            "500",
                            "--peer-retry-max-interval",
                            "1000")
                    .awaitServing();
            TestDaemon first = lab.host(1).start("--multicast", "false").awaitServing();
            TestDaemon second = lab.host(2).start("--multicast", "false").awaitServing();
            await("neither name resolved")
                    .atMost(SOON)
                    .until(() -> daemon.logLines().stream()
                            .anyMatch(line -> line.contains("dial failed") && line.contains("second.svc")));
            assertThat(daemon.client().peers()).isEmpty();

            dialing.writeEtc("hosts", "127.0.0.1 localhost\n" + lab.host(1).address() + " first\n");
            MeshState.awaitPeers(1, SOON, List.of(daemon));
            dialing.writeEtc("resolv.conf", "nameserver " + dns.address() + "\n");
            MeshState.awaitFull(SOON, List.of(daemon, first, second));
        }
    }
}
