package io.nexusd.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.bus.Gossip;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rumour;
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
            new Rumour.Alive(new NodeIdentity(A, "c", "n", MESH, 5672, 2, "1.0", 17, 15), 3, -4, OBSERVED),
            new Rumour.Suspect(A, 3, B),
            new Rumour.Dead(A, 3),
            new Rumour.Left(A, 17),
            new Rumour.Named(B, "old", MESH, OBSERVED),
            new Rumour.Probe(A),
            new Rumour.ProbeResult(A, true),
            new Rumour.Ping(),
            new Rumour.InterestChange(A, 1, 2, -5, List.of("$share/g/a", "b/#"), List.of("c")),
            new Rumour.InterestOffer(A, 2),
            new Rumour.InterestRequest(A, 100),
            new Rumour.InterestPage(A, 2, -5, 100, 102, List.of("x", "ü")),
            new Rumour.Await(A, 9, 2, true),
            new Rumour.Confirmed(A, 2, List.of(B)),
            new Rumour.Digest(-1, 2),
            new Rumour.Buckets(Collections.nCopies(Rumour.Buckets.COUNT, -7L)),
            new Rumour.Fingerprints(63, List.of(1L, -2L), true));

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
                .<Rumour>mapToObj(i -> new Rumour.Dead(A, i))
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
        assertThat(roundTrip(List.of(new Rumour.InterestPage(A, 1, 0, 0, 0, List.of("#/a", "b")))))
                .containsExactly(new Rumour.InterestPage(A, 1, 0, 0, 0, List.of("b")));
    }

    @Test
    void shouldRefuseWhatNoNodeSends() {
        for (Rumour invalid : List.of(
                new Rumour.Dead(A, -1),
                new Rumour.Suspect(A, Long.MAX_VALUE, B),
                new Rumour.InterestRequest(A, -1),
                new Rumour.InterestPage(A, 1, 0, 0, 0, List.of("b", "a")),
                new Rumour.Buckets(List.of(1L)),
                new Rumour.Fingerprints(Rumour.Buckets.COUNT, List.of(), false))) {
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
