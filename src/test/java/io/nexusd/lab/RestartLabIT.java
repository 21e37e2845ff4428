package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Nodes that leave, with and without notice, and return. */
@ExtendWith(ShowLogs.class)
@LongRun
class RestartLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);

    @Test
    void shouldReplaceARestartedNodeAtOnce() {
        try (Lab lab = Lab.withHosts(2)) {
            // The timeout is so long that only the new instance can cause the removal of the old one.
            Host.Options patient = Host.Options.of(
                            "--peers",
                            lab.host(0).endpoint() + "," + lab.host(1).endpoint())
                    .with("NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "120000")
                    .with("NEXUSD_PEERS_RETRY_INTERVAL_MS", "500");
            TestDaemon stays = lab.host(0).start(patient);
            TestDaemon dies = lab.host(1).start(patient);
            MeshState.awaitFull(SOON, List.of(stays, dies));
            Set<String> before = MeshState.uuids(stays);
            dies.kill();
            TestDaemon returned = lab.host(1).start(patient);
            await("new instance in place of the old one")
                    .atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> MeshState.uuids(stays), now -> now.size() == 1 && !now.equals(before));
            MeshState.awaitFull(SOON, List.of(stays, returned));
            MeshState.assertMessagesCross(List.of(stays, returned));
        }
    }

    @Test
    void shouldAnnounceTheDepartureOfAStoppedNode() {
        try (Lab lab = Lab.withHosts(3)) {
            Host.Options patient = Host.Options.of().with("NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "120000");
            List<TestDaemon> daemons =
                    lab.hosts().stream().map(host -> host.start(patient)).toList();
            MeshState.awaitFull(SOON, daemons);
            TestDaemon leaving = daemons.get(2);
            ForeignSubscription subscription = leaving.client().subscribe("a/#");
            MeshState.awaitInterest(daemons.get(0), "a/#", 1, SOON);
            leaving.terminate();
            // The failure detector would need two minutes.
            MeshState.awaitPeers(1, SOON, daemons.subList(0, 2));
            assertThat(subscription.awaitEnd().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThatThrownBy(() -> leaving.client().publish("a/b", "too late"))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
            assertThat(leaving.exitCode(SOON)).isZero();
            assertThat(daemons.get(0).client().publish("a/b", "x").getSubscriberCount())
                    .isZero();
        }
    }
}
