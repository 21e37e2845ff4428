package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** DNS names that appear, change and disappear, like those of pods. */
@ExtendWith(ShowLogs.class)
@LongRun
class DnsLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);

    private static Host.Options statefulSet(int replicas) {
        return new Host.Options(
                List.of(),
                Map.of(
                        "REPLICA_COUNT", String.valueOf(replicas),
                        "SERVICE_NAME", "svc",
                        "POD_NAME", "n-0",
                        "NEXUSD_PEERS_RETRY_INTERVAL_MS", "500",
                        "NEXUSD_PEERS_RETRY_MAX_INTERVAL_MS", "2000"));
    }

    @Test
    @ReleaseRun
    void shouldFormAMeshWhileNamesAppearOneByOne() {
        try (Lab lab = Lab.withHosts(3)) {
            DnsServer dns = lab.dns();
            TestDaemon first = lab.host(0).start(statefulSet(3)).awaitServing();
            try (ForeignSubscription local = first.client().subscribe("local")) {
                assertThat(first.client().publish("local", "alone").getSubscriberCount())
                        .isEqualTo(1);
                local.awaitMessages(1);
            }
            first.awaitReady();

            List<TestDaemon> daemons = new ArrayList<>(List.of(first));
            for (int i = 1; i < 3; i++) {
                daemons.add(lab.host(i).start(statefulSet(3)).awaitServing());
            }
            assertThat(first.client().peers()).isEmpty();
            for (int i = 0; i < 3; i++) {
                dns.record("n-" + i + ".svc", lab.host(i).address());
            }
            MeshState.awaitFull(SOON, daemons);
            MeshState.assertMessagesCross(daemons);

            // A pod is killed and restarted with another address, which its name follows.
            daemons.get(2).kill();
            lab.host(2).readdress(77);
            dns.record("n-2.svc");
            TestDaemon returned = lab.host(2).start(statefulSet(3)).awaitServing();
            dns.record("n-2.svc", lab.host(2).address());
            daemons.set(2, returned);
            for (TestDaemon survivor : daemons.subList(0, 2)) {
                await(survivor + " finding the returned node")
                        .atMost(SOON)
                        .until(
                                () -> MeshState.alive(survivor),
                                alive -> alive.contains(lab.host(2).endpoint()));
            }
            MeshState.awaitFull(SOON, daemons);
            MeshState.assertMessagesCross(daemons);
            assertThat(first.isAlive()).isTrue();
        }
    }

    @Test
    void shouldDialEveryHostOfAnSrvRecord() {
        try (Lab lab = Lab.withHosts(3)) {
            DnsServer dns = lab.dns();
            Host.Options service =
                    Host.Options.of("--peers-dns", DnsServer.SERVICE).with("NEXUSD_PEERS_DNS_REFRESH_MS", "500");
            List<TestDaemon> daemons = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                // One by one. At first no host of the service has an address.
                daemons.add(lab.host(i).start(service).awaitServing());
                dns.record("n-" + i + ".svc", lab.host(i).address());
            }
            MeshState.awaitFull(SOON, daemons);
            MeshState.assertMessagesCross(daemons);
        }
    }

    @Test
    void shouldFollowAHeadlessServiceFromThreeAddressesToFive() {
        try (Lab lab = Lab.withHosts(5)) {
            DnsServer dns = lab.dns();
            Host.Options headless = Host.Options.of("--peers-dns", "nexusd-headless.svc:5671")
                    .with("NEXUSD_PEERS_DNS_REFRESH_MS", "1000");
            List<TestDaemon> daemons = new ArrayList<>();
            List<String> addresses = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                if (i == 3) {
                    daemons.forEach(TestDaemon::awaitServing);
                    MeshState.awaitFull(SOON, daemons);
                }
                addresses.add(lab.host(i).address());
                dns.record("nexusd-headless.svc", addresses.toArray(String[]::new));
                daemons.add(lab.host(i).start(headless));
            }
            daemons.forEach(TestDaemon::awaitServing);
            MeshState.awaitFull(SOON, daemons);
            MeshState.assertMessagesCross(daemons);
        }
    }
}
