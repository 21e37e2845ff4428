package io.nexusd.mesh.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.fuzz.FuzzTarget;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BeaconVerification;
import io.nexusd.security.BeaconKeys;
import java.util.List;
import java.util.stream.Stream;

/** Any datagram is classified, an accepted one can be sent on unchanged, and none gets past a key that has not signed it. */
class BeaconFuzzTest extends FuzzTarget {
    private static final BeaconKeys OWN = BeaconKeys.parse("A".repeat(44), BeaconVerification.REQUIRED);
    private static final BeaconKeys FOREIGN = BeaconKeys.parse("B".repeat(44), BeaconVerification.REQUIRED);

    @Override
    protected List<byte[]> seeds() {
        return Stream.of("10.0.0.1", "fd00::1", "node.example")
                .map(host -> MeshProtoMapper.beaconBytes(
                        new Heartbeat(new NodeId("other"), "mine", new Endpoint(host, 5671), 5672, 7, 0, 1, 2, false)))
                .flatMap(beacon -> Stream.of(beacon, FOREIGN.sign(beacon)))
                .toList();
    }

    @Override
    protected void check(byte[] input) {
        BeaconFilter filter = new BeaconFilter(new NodeId("self"), "mine");
        Heartbeat accepted = filter.classify(input).heartbeat();
        if (accepted != null) {
            assertThat(MeshProtoMapper.heartbeatOf(MeshProtoMapper.beaconBytes(accepted)))
                    .isEqualTo(accepted);
        }
        assertThat(OWN.verify(input)).isNotEqualTo(BeaconKeys.Result.VALID);
    }
}
