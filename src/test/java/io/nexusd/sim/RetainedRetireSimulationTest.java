package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.proto.admin.RetireRequest;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The retirement of a server that has the only copies of retained messages. */
@Simulated
@LongRun
class RetainedRetireSimulationTest {
    private static final int VALUES = 600;

    private static RetireResponse retire(Simulation sim) {
        return sim.node(0)
                .client()
                .admin("Retire", RetireRequest.newBuilder().setNode("n0").build(), RetireResponse.parser());
    }

    @ParameterizedTest
    @ValueSource(strings = {"no room", "a failing disk"})
    void shouldWaitWhileTheOtherServerHas(String fault) {
        Simulation sim = new Simulation(1, 3).set("data.dir", "data");
        if (fault.equals("no room")) {
            sim.node(1).set("retained.max-bytes", 20_000);
        }
        sim.up(0, 1).node(1).disk().setFailing(fault.equals("a failing disk"));
        GrpcClient client = sim.node(0).client();
        for (int i = 0; i < VALUES; i++) {
            client.publish(GrpcClient.message("s/" + i, "kept").setRetain(true));
        }

        retire(sim);
        sim.run(ofSeconds(45));

        assertThat(retire(sim).getDone()).isFalse();
        assertThat(retire(sim).getWaitsForList()).anyMatch(what -> what.contains("n1 cannot store"));
        sim.node(2).start();
        sim.await("the end", () -> retire(sim).getDone());
        assertThat(sim.node(2).disk().rows(Table.RETAINED)).isEqualTo(VALUES);
    }

    @Test
    void shouldWaitUntilAnotherDiskHasTheTombstones() {
        Simulation sim = new Simulation(1, 2).set("data.dir", "data").up();
        setAll(sim, "old");
        sim.run(ofSeconds(2));
        sim.node(1).disk().setFailing(true);
        setAll(sim, "");

        retire(sim);
        sim.run(ofSeconds(45));

        assertThat(retire(sim).getDone()).isFalse();
        sim.node(1).kill().disk().setFailing(false);
        sim.node(1).start();
        sim.await("the end", () -> retire(sim).getDone());
        sim.node(0).kill();
        sim.node(1).kill();
        sim.up(1);
        assertThat(sim.node(1).metric("nexusd_retained_messages")).isZero();
    }

    private static void setAll(Simulation sim, String payload) {
        GrpcClient client = sim.node(0).client();
        for (int i = 0; i < VALUES; i++) {
            client.publish(GrpcClient.message("s/" + i, payload).setRetain(true));
        }
    }
}
