package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.proto.admin.DismissNodeRequest;
import io.nexusd.proto.admin.DismissNodeResponse;
import io.nexusd.sim.load.Simulated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Simulated
class RenameSimulationTest {
    @Test
    void shouldRecognizeARenamedServerAfterItsRestart(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("nexusd.yaml"), "node.name: alpha\n");
        Simulation sim = new Simulation(1, 2).set("data.dir", "data");
        SimNode observer = sim.node(0);
        SimNode renamed = sim.node(1).set("node.name", "").set("config", file);
        sim.up();
        Files.writeString(file, "node.name: omega\n");
        sim.await("the new name", () -> observer.log().stream().anyMatch(line -> line.contains("name=omega")));
        renamed.vanish();
        sim.await("its removal", () -> observer.log().stream().anyMatch(line -> line.contains("reason=DEAD")));

        sim.up(1).run(Duration.ofSeconds(2));

        assertThat(observer.view("/api/v1/health").encode()).contains("omega").doesNotContain("alpha");
        DismissNodeRequest former =
                DismissNodeRequest.newBuilder().setName("alpha").build();
        assertThatThrownBy(() -> observer.client().admin("DismissNode", former, DismissNodeResponse.parser()))
                .as("no publish waits for the former name")
                .hasMessageContaining("NOT_FOUND");
    }
}
