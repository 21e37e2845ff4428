package io.nexusd.mesh.gossip;

import static io.nexusd.testkit.Messages.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.bus.Gossip;
import io.nexusd.codec.RumourCodec;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.GossipFrame.Buckets;
import io.nexusd.proto.mesh.GossipFrame.Confirmed;
import io.nexusd.proto.mesh.GossipFrame.Digest;
import io.nexusd.proto.mesh.GossipFrame.InterestChange;
import io.nexusd.proto.mesh.GossipFrame.InterestPage;
import io.nexusd.proto.mesh.GossipFrame.InterestRequest;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RumourCodecTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final Endpoint MESH = new Endpoint("10.0.0.1", 5671);
    private static final List<Endpoint> OBSERVED = List.of(new Endpoint("fd00::1", 5671));
    private static final List<Rumour> ALL_KINDS = List.of(
            Rumours.alive(new NodeIdentity(A, "c", "n", MESH, 5672, 2, "1.0", 17), 3, -4, OBSERVED),
            Rumours.suspect(A, 3, B),
            Rumours.dead(A, 3),
            Rumours.left(A, 17),
            Rumour.newBuilder().setProbe(A.value()).build(),
            Rumours.probeResult(A, true),
            Rumour.newBuilder().setPing(true).build(),
            Rumour.newBuilder()
                    .setInterestChange(InterestChange.newBuilder()
                            .setInstanceUuid(A.value())
                            .setFromRevision(1)
                            .setRevision(2)
                            .setHash(-5)
                            .addAllAdded(List.of("$share/g/a", "b/#"))
                            .addAllRemoved(List.of("c")))
                    .build(),
            Rumours.interestOffer(A, 2),
            Rumour.newBuilder()
                    .setInterestRequest(InterestRequest.newBuilder()
                            .setInstanceUuid(A.value())
                            .setFrom(100))
                    .build(),
            Rumour.newBuilder()
                    .setInterestPage(InterestPage.newBuilder()
                            .setInstanceUuid(A.value())
                            .setRevision(2)
                            .setHash(-5)
                            .setFrom(100)
                            .setNext(102)
                            .addAllFilters(List.of("x", "ü")))
                    .build(),
            Rumours.await(A, 9, 2, true),
            Rumour.newBuilder()
                    .setConfirmed(Confirmed.newBuilder()
                            .setOrigin(A.value())
                            .setRevision(2)
                            .addAllMembers(NodeId.values(List.of(B))))
                    .build(),
            Rumour.newBuilder().setDigest(Digest.newBuilder().setHash(-1)).build(),
            Rumour.newBuilder()
                    .setBuckets(Buckets.newBuilder().addAllHashes(Collections.nCopies(Gossip.BUCKETS, -7L)))
                    .build(),
            Rumours.fingerprints(63, List.of(1L, -2L), true));

    private static List<Rumour> roundTrip(List<Rumour> rumours) {
        return RumourCodec.encode(rumours).stream()
                .flatMap(frame -> RumourCodec.decode(frame).stream())
                .toList();
    }

    @Test
    void shouldKeepEveryKindOfRumour() {
        assertThat(roundTrip(ALL_KINDS)).isEqualTo(ALL_KINDS);
    }

    @Test
    void shouldSplitRumoursIntoFramesWithinTheLimit() {
        List<Rumour> many = IntStream.range(0, 20_000)
                .<Rumour>mapToObj(i -> Rumours.dead(A, i))
                .toList();
        assertThat(RumourCodec.encode(many))
                .hasSizeBetween(3, 5)
                .allMatch(frame -> frame.size() <= Gossip.MAX_FRAME_BYTES);
        assertThat(roundTrip(many)).isEqualTo(many);
    }

    @Test
    void shouldSkipRumoursOfALaterVersionAndInvalidFilters() {
        // One rumour with the unknown field 100.
        assertThat(RumourCodec.decode(Bytes.wrap(new byte[] {0x0A, 3, (byte) 0xA0, 6, 1})))
                .isEmpty();
        assertThat(roundTrip(List.of(Rumour.newBuilder()
                        .setInterestPage(InterestPage.newBuilder()
                                .setInstanceUuid(A.value())
                                .setRevision(1)
                                .addAllFilters(List.of("#/a", "b")))
                        .build())))
                .containsExactly(Rumour.newBuilder()
                        .setInterestPage(InterestPage.newBuilder()
                                .setInstanceUuid(A.value())
                                .setRevision(1)
                                .addAllFilters(List.of("b")))
                        .build());
    }

    @Test
    void shouldRefuseWhatNoNodeSends() {
        for (Rumour invalid : List.of(
                Rumours.dead(A, -1),
                Rumours.suspect(A, Long.MAX_VALUE, B),
                parse(Rumour.class, "interest_request { instance_uuid: 'a' from: 4294967295 }"),
                parse(Rumour.class, "interest_page { instance_uuid: 'a' filters: ['b', 'a'] }"),
                parse(Rumour.class, "buckets { hashes: 1 }"),
                Rumours.fingerprints(Gossip.BUCKETS, List.of(), false))) {
            assertThatThrownBy(() -> roundTrip(List.of(invalid)), "%s", invalid)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void shouldFailInOneWayOnDamagedFrames() {
        Bytes intact = RumourCodec.encode(ALL_KINDS).get(0);
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 3_000; i++) {
            byte[] damaged = intact.array().clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                RumourCodec.decode(Bytes.wrap(damaged));
            } catch (IllegalArgumentException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }
}
