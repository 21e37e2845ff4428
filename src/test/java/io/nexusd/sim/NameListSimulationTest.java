package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Roaming;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.security.TokenFile;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An operator lists more durable subscriptions than fit on one page. */
@Simulated
@LongRun
class NameListSimulationTest {
    private static final int STREAMS_PER_CLIENT = 50;

    @Test
    void shouldContinueWithTheNextOwnerOfTheLastName() throws IOException {
        Simulation sim = withPrincipals();
        List<String> names = IntStream.range(1, Roaming.MAX_LISTED)
                .mapToObj(number -> "a" + number)
                .toList();
        for (int first = 0; first < names.size(); first += STREAMS_PER_CLIENT) {
            subscribe(sim, 0, "ann", names.subList(first, Math.min(names.size(), first + STREAMS_PER_CLIENT)));
        }
        subscribe(sim, 0, "cid", List.of("shared"));
        subscribe(sim, 0, "bob", List.of("shared"));
        subscribe(sim, 1, "ann", List.of("shared", "z"));
        sim.run(ofSeconds(3));

        List<String> page = page(sim, "");
        assertThat(page).hasSize(Roaming.MAX_LISTED);
        assertThat(page(sim, "?after=shared&after_principal=ann")).containsExactly("shared bob", "shared cid", "z ann");
        assertThat(page.getLast()).isEqualTo("shared ann");
        assertThat(page(sim, "?after=shared")).containsExactly("z ann");
    }

    private static Simulation withPrincipals() throws IOException {
        List<String> tokens = Stream.of("ann", "bob", "cid")
                .map(name -> name + ": [" + TokenFile.hash("nxd_" + name) + "]")
                .toList();
        Path file = Files.createDirectories(Path.of("target", "simulation")).resolve("name-list-tokens.yaml");
        return new Simulation(1, 2)
                .set("auth.tokens", Files.write(file, tokens).toAbsolutePath())
                .set("auth.tokens-in-clear", "always")
                .up();
    }

    private static void subscribe(Simulation sim, int node, String principal, List<String> names) {
        GrpcClient client = sim.grpc(sim.node(node)).withToken("nxd_" + principal);
        names.forEach(name ->
                client.trySubscribe(SubscribeRequest.newBuilder().addTopics("t").setDurable(name)));
    }

    private static List<String> page(Simulation sim, String query) {
        JsonArray rows = sim.node(0).view("/api/v1/durables" + query).getJsonArray("durables");
        return rows.stream()
                .map(JsonObject.class::cast)
                .map(row -> row.getString("name") + " " + row.getString("principal"))
                .toList();
    }
}
