package io.nexusd.mesh.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BeaconVerification;
import io.nexusd.security.BeaconKeys;
import io.nexusd.telemetry.Meters.Beacon;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BeaconFilterTest {
    private static final NodeId SELF = new NodeId("self");

    private final BeaconFilter filter = new BeaconFilter(SELF, "mine");

    private static Heartbeat beacon(String id, String cluster) {
        return new Heartbeat(new NodeId(id), cluster, new Endpoint("10.0.0.1", 5671), 5672, 7, 0, 1, 2, false);
    }

    @Test
    void shouldAcceptOnlyOtherNodesOfTheCluster() {
        Heartbeat other = beacon("other", "mine");
        assertThat(filter.classify(MeshProtoMapper.beaconBytes(other)).heartbeat())
                .isEqualTo(other);
        assertThat(filter.classify(MeshProtoMapper.beaconBytes(beacon("self", "mine")))
                        .result())
                .isEqualTo(Beacon.SELF);
        assertThat(filter.classify(MeshProtoMapper.beaconBytes(beacon("other", "yours")))
                        .result())
                .isEqualTo(Beacon.OTHER_CLUSTER);
    }

    @Test
    void shouldClassifyTruncatedAndRandomDatagrams() {
        byte[] whole = MeshProtoMapper.beaconBytes(beacon("other", "mine"));
        for (int length = 0; length < whole.length; length++) {
            assertThat(filter.classify(Arrays.copyOf(whole, length))).isNotNull();
        }
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int i = 0; i < 50_000; i++) {
            byte[] noise = new byte[random.nextInt(300)];
            random.nextBytes(noise);
            assertThat(filter.classify(noise).result()).as("seed %d", seed).isNotNull();
        }
        assertThat(filter.classify(new byte[60_000]).result()).isEqualTo(Beacon.MALFORMED);
        assertThat(filter.classify(new byte[0]).result()).isEqualTo(Beacon.MALFORMED);
    }

    @Test
    void shouldLimitTheDatagramsPerSecond() {
        for (int i = 0; i < BeaconFilter.MAX_PER_SECOND; i++) {
            assertThat(filter.tryAcquire(10_000)).isTrue();
        }
        assertThat(filter.tryAcquire(10_999)).isFalse();
        assertThat(filter.tryAcquire(11_000)).isTrue();
    }

    @Test
    void shouldAdmitOneNewAddressPerSecondFromUnsignedBeacons() {
        byte[] key = new byte[32];
        Heartbeat first = at("10.0.0.1");
        Heartbeat second = at("10.0.0.2");
        assertThat(filter.isAdmitted(first, 0)).isTrue();
        assertThat(filter.isAdmitted(second, 0)).as("without keys").isTrue();
        filter.setKeys(BeaconKeys.parse(Base64.getEncoder().encodeToString(key), BeaconVerification.WARN));
        assertThat(filter.classify(MeshProtoMapper.beaconBytes(first)).heartbeat())
                .isEqualTo(first);
        assertThat(filter.isAdmitted(first, 0)).isTrue();
        assertThat(filter.isAdmitted(second, 999)).isFalse();
        assertThat(filter.isAdmitted(first, 999)).isTrue();
        assertThat(filter.isAdmitted(second, 1000)).isTrue();
    }

    @Test
    void shouldRefuseUnsignedForgedAndRepeatedBeacons() {
        BeaconKeys keys = keys((byte) 1);
        filter.setKeys(keys);
        long nowMs = System.currentTimeMillis();
        byte[] newest = keys.sign(MeshProtoMapper.beaconBytes(sentAt(nowMs)));
        assertThat(result(newest)).isEqualTo(Beacon.ACCEPTED);
        assertThat(result(newest)).as("that of a leaving node is sent twice").isEqualTo(Beacon.ACCEPTED);
        assertThat(result(keys.sign(MeshProtoMapper.beaconBytes(sentAt(nowMs - 1)))))
                .isEqualTo(Beacon.STALE);
        assertThat(result(keys.sign(MeshProtoMapper.beaconBytes(sentAt(nowMs + 600_000)))))
                .isEqualTo(Beacon.STALE);
        assertThat(result(MeshProtoMapper.beaconBytes(sentAt(nowMs)))).isEqualTo(Beacon.UNSIGNED);
        assertThat(result(keys((byte) 2).sign(MeshProtoMapper.beaconBytes(sentAt(nowMs)))))
                .isEqualTo(Beacon.BAD_TAG);
    }

    private Beacon result(byte[] datagram) {
        BeaconFilter.Classification classified = filter.classify(datagram);
        assertThat(classified.heartbeat() != null).isEqualTo(classified.result() == Beacon.ACCEPTED);
        return classified.result();
    }

    private static BeaconKeys keys(byte value) {
        byte[] key = new byte[32];
        Arrays.fill(key, value);
        return BeaconKeys.parse(Base64.getEncoder().encodeToString(key), BeaconVerification.AUTO);
    }

    private static Heartbeat sentAt(long timestampMs) {
        return new Heartbeat(
                new NodeId("other"), "mine", new Endpoint("10.0.0.1", 5671), 5672, 7, 0, timestampMs, 2, false);
    }

    private static Heartbeat at(String ip) {
        return new Heartbeat(new NodeId(ip), "mine", new Endpoint(ip, 5671), 5672, 7, 0, 1, 2, false);
    }

    @Test
    void shouldReportABoundedNumberOfForeignClusters() {
        assertThat(filter.isNewForeignCluster("a")).isTrue();
        assertThat(filter.isNewForeignCluster("a")).isFalse();
        long reported = 0;
        for (int i = 0; i < 10_000; i++) {
            reported += filter.isNewForeignCluster("c" + i) ? 1 : 0;
        }
        assertThat(reported).isLessThan(100);
    }
}
