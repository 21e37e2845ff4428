package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.model.JobHeaders;
import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a mesh refuses instead of losing or leaking it. */
@Simulated
class DefaultsSimulationTest {
    /** An empty value counts as not set, and a simulated machine has no usual place. */
    private static final String NO_PLACE = "";

    @ParameterizedTest(name = "through a sidecar: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRefuseJobsAndDurablesWhileNoServerHasAPlace(boolean isSidecar) {
        Simulation sim = new Simulation(1, 2).set("data.dir", NO_PLACE).declare("w", "j");
        sim.node(1).set("node.role", isSidecar ? "sidecar" : "server");
        sim.up().run(ofSeconds(2));
        GrpcClient client = sim.node(1).client();

        assertThatThrownBy(() -> client.publish("j", "x")).hasMessageContainingAll("volume", "data.dir to memory");
        assertThatThrownBy(() -> client.subscribe(GrpcClient.awaiting("events").setDurable("audit")))
                .hasMessageContainingAll("volume", "data.dir to memory");
        assertThat(client.publish(GrpcClient.message("flag", "on").setRetain(true))
                        .getSuccess())
                .isTrue();
        assertThat(sim.node(0).view("/api/v1/health").encode()).contains("only in memory");
    }

    @Test
    void shouldPassJobsToAServerWithADisk() {
        Simulation sim = new Simulation(2, 2).set("data.dir", NO_PLACE).declare("w", "j");
        sim.node(0).set("data.dir", "data");
        sim.up().run(ofSeconds(2));

        assertThat(sim.node(1).client().publish("j", "x").getDisks()).isOne();
    }

    @Test
    void shouldNotCountAReplicaInMemoryBesideADisk() {
        Simulation sim = new Simulation(3, 2).set("jobs.min-copies", 2).declare("w", "j");
        sim.node(0).set("data.dir", "data");
        sim.up().run(ofSeconds(2));

        assertThatThrownBy(() -> sim.node(0).client().publish("j", "x")).hasMessageContaining("jobs.min-copies is 2");
    }

    @Test
    void shouldRefuseAJobWithAKeyThatNobodyReceives() {
        Simulation sim = new Simulation(4, 1).up();
        GrpcClient client = sim.node(0).client();

        assertThatThrownBy(() -> client.publish(GrpcClient.message("j", "x").putHeaders(JobHeaders.ORDER_KEY, "k")))
                .hasMessageContainingAll("FAILED_PRECONDITION", "jobs.groups");
        client.subscribe(GrpcClient.awaiting("j"));
        assertThat(client.publish(GrpcClient.message("j", "x").putHeaders(JobHeaders.ORDER_KEY, "k"))
                        .getSuccess())
                .isTrue();
    }

    @Test
    void shouldNotLetAStrangerJoinThroughASidecar() {
        Simulation sim = new Simulation(5, 3);
        sim.node(0).peers();
        sim.node(1).set("node.role", "sidecar").peers(0);
        sim.node(2).peers(1);
        sim.up(0, 1);
        sim.node(0).client().publish(GrpcClient.message("password", "secret").setRetain(true));

        sim.node(2).start();
        sim.run(ofSeconds(30));

        assertThat(sim.node(2).members()).isZero();
        assertThat(sim.node(1).members()).isOne();
        assertThat(sim.node(1).log()).anyMatch(line -> line.contains("that a member of its mesh has named"));
    }
}
