package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RumourRightsTest {
    private static final NodeIdentity SIDECAR =
            new NodeIdentity(new NodeId("own"), "c", "n", new Endpoint("h", 1), 0, 2, "", 0);

    private static boolean mayState(String rumour, String node) throws TextFormat.ParseException {
        return RumourRights.mayState(SIDECAR, TextFormat.parse(rumour.replace("NODE", "'" + node + "'"), Rumour.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "left {instance_uuid: NODE}",
                "interest_change {instance_uuid: NODE}",
                "interest_offer {instance_uuid: NODE}",
                "interest_page {instance_uuid: NODE}",
                "await {origin: NODE}",
                "confirmed {members: 'own' members: NODE}"
            })
    void shouldBelieveItOnlyAboutItself(String rumour) throws TextFormat.ParseException {
        assertThat(mayState(rumour, "own")).isTrue();
        assertThat(mayState(rumour, "other")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "suspect {instance_uuid: NODE}",
                "dead {instance_uuid: NODE}",
                "probe_result {instance_uuid: NODE}",
                "alive {identity {instance_uuid: NODE rpc_host: 'h' rpc_port: 1 role: SERVER}}"
            })
    void shouldNeverBelieveIt(String rumour) throws TextFormat.ParseException {
        assertThat(mayState(rumour, "own")).isFalse();
        assertThat(mayState(rumour, "other")).isFalse();
    }
}
