package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.lab.Host.Options;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The command line client on a network with daemons that do not accept all of its calls. */
@ExtendWith(ShowLogs.class)
@ReleaseRun
class CliLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);

    private static List<JsonObject> cli(Host host, String... arguments) {
        List<String> command = new ArrayList<>(Program.ofJar(List.of("cli")));
        command.addAll(List.of(arguments));
        return host.output(command).lines().map(JsonObject::new).toList();
    }

    @Test
    void shouldDiscoverDaemonsWithTheAccessibleDetails() {
        try (Lab lab = Lab.withHosts(3)) {
            // The first daemon is on the client's host, the second accepts calls from other hosts, the third does not.
            TestDaemon own = lab.host(0).start();
            TestDaemon open = lab.host(1).start(Options.of().with("NEXUSD_ADMIN_REMOTE", "true"));
            TestDaemon closed = lab.host(2).start(Options.of().with("NEXUSD_APP_BIND", "127.0.0.1"));
            own.awaitReady();
            open.awaitReady();
            MeshState.awaitPeers(2, SOON, List.of(own, open));
            List<JsonObject> found = cli(lab.host(0), "--json", "LS", "--wait", "15000");
            assertThat(found)
                    .extracting(node -> node.getString("mesh"))
                    .containsExactlyInAnyOrder(
                            lab.host(0).endpoint(),
                            lab.host(1).endpoint(),
                            lab.host(2).endpoint());
            for (JsonObject node : found) {
                boolean isClosed = node.getString("mesh").equals(lab.host(2).endpoint());
                assertThat(node.getString("cluster")).isEqualTo("default");
                assertThat(node.getInteger("peers")).isEqualTo(isClosed ? null : Integer.valueOf(2));
                assertThat(node.getString("name") == null).as(node.encode()).isEqualTo(isClosed);
            }
            assertThat(closed.isAlive()).isTrue();
            JsonObject here = found.stream()
                    .filter(node -> node.getString("mesh").equals(lab.host(0).endpoint()))
                    .findFirst()
                    .orElseThrow();
            // The client listens for beacons for about two seconds, which a busy machine may exceed.
            String index = String.valueOf(here.getInteger("index"));
            await().atMost(SOON)
                    .ignoreException(IllegalStateException.class)
                    .until(
                            () ->
                                    cli(lab.host(0), "--timeout", "30000", "-n", index, "--json", "INFO", "SERVER")
                                            .stream()
                                            .map(node -> node.getString("name"))
                                            .toList(),
                            List.of("n0")::equals);
            assertThat(denied(own).err()).contains("admin.remote");
            assertThat(CliRun.start(open.address(), open.appPort(), "", "--json", "INFO", "SERVER")
                            .ends(0)
                            .objects())
                    .extracting(node -> node.getString("name"))
                    .containsExactly("n1");
            // Calls that are open to every application work for the client too.
            CliRun peers = CliRun.start(own.address(), own.appPort(), "", "--json", "MESH", "PEERS")
                    .ends(0);
            assertThat(peers.objects())
                    .hasSize(2)
                    .allMatch(peer -> peer.getString("state").equals("alive"));
            assertThat(peers.err()).contains("admin.remote");
            CliRun.start(own.address(), own.appPort(), "", "PUBSUB", "TOPICS").ends(0);
            CliRun.start(own.address(), own.appPort(), "", "PUB", "a/b", "x").ends(0);
        }
    }

    private static CliRun denied(TestDaemon daemon) {
        CliRun.start(daemon.address(), daemon.appPort(), "", "MONITOR").ends(4);
        return CliRun.start(daemon.address(), daemon.appPort(), "", "INFO").ends(4);
    }
}
