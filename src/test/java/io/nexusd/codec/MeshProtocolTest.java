package io.nexusd.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.proto.mesh.LinkHello;
import io.nexusd.proto.mesh.NodeState;
import org.junit.jupiter.api.Test;

class MeshProtocolTest {
    private final LinkHello.Builder hello =
            MemberCodec.hello(new NodeIdentity(new NodeId("a"), "c", "n", new Endpoint("h", 5671), 0, 2, "0.5.0", 1)
                    .withRole(Settings.Role.SERVER, true));

    @Test
    void shouldAcceptTheLastReleaseAndLaterOnes() {
        assertThat(hello.getCapabilities())
                .as("the 22 flags that the last release tests")
                .isEqualTo(0x213DDFFFL);
        assertThat(MeshProtocol.problemWith(hello.build())).isEmpty();
        assertThat(MeshProtocol.problemWith(
                        hello.setProtocolVersion(3).setCapabilities(-1).build()))
                .isEmpty();
    }

    @Test
    void shouldTellHowToUpgradeANodeWithoutSegments() {
        assertThat(MeshProtocol.problemWith(hello.setCapabilities(MeshProtocol.FLAGS & ~0x80L)
                                .build())
                        .orElseThrow())
                .contains("'n' is too old (version 0.5.0)", "Upgrade all nodes to 0.6 first");
    }

    @Test
    void shouldRefuseANodeWithoutARoleOrWithoutLinks() {
        assertThat(MeshProtocol.problemWith(hello.clearRole().build())).isPresent();
        assertThat(MeshProtocol.problemWith(NodeState.getDefaultInstance())).isPresent();
    }
}
