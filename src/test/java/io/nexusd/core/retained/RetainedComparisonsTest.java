package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Digest;
import io.nexusd.bus.Retention.PeerRetained;
import io.nexusd.bus.Retention.Version;
import io.nexusd.core.cluster.RouterFixture;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.sim.load.Simulated;
import io.nexusd.telemetry.FetchLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a {@link RetainedSync} compares, and which comparisons count. The test answers each request of the sync. */
@Simulated
class RetainedComparisonsTest {
    private static final NodeId PEER = new NodeId("peer");
    private static final NodeId OTHER = new NodeId("other");
    private static final long SECOND_NS = 1_000_000_000L;

    private record Request(NodeId peer, int fromBucket, Promise<Digest> reply) {}

    private final Deque<Request> open = new ArrayDeque<>();
    private final List<List<String>> fetched = new ArrayList<>();
    private Consumer<Envelope> onMessage = message -> {};
    private RouterFixture router;
    private RetainedSync sync;
    private long startNs;

    @BeforeEach
    void start() {
        router = new RouterFixture();
        router.run(() -> {
            startNs = System.nanoTime();
            sync = new RetainedSync(
                    router.bus,
                    new RetainedStore(100, 1 << 20),
                    new FetchLog(router.meters),
                    message -> onMessage.accept(message));
            router.bus.answer(Retention.FETCH_DIGEST, fetch -> {
                open.add(new Request(fetch.id(), fetch.fromBucket(), Promise.promise()));
                return open.getLast().reply().future();
            });
            router.bus.answer(Retention.FETCH_MESSAGES, fetch -> {
                fetched.add(fetch.topics());
                return Future.succeededFuture(new Retention.Messages(List.of()));
            });
        });
    }

    /** Returns whether a comparison is running afterwards. */
    private boolean heartbeat(long peerHash, long ownHash, long afterNs) {
        router.run(() -> sync.onPeerDiffers(new PeerRetained(PEER, peerHash), ownHash, startNs + afterNs));
        return !open.isEmpty();
    }

    private void answer(int nextBucket, Version... versions) {
        router.run(() -> open.remove().reply().complete(new Digest(List.of(versions), nextBucket)));
    }

    private void breakLink() {
        router.run(() -> open.remove().reply().fail("the link broke"));
    }

    private void compareWithAny(NodeId... candidates) {
        router.run(() -> sync.compareWithAny(List.of(candidates), 0, System.nanoTime()));
    }

    private boolean compareOnce() {
        return router.call(() -> sync.compareOnce(List.of(PEER, OTHER), 0, startNs));
    }

    @Test
    void shouldDeferAComparisonForTenSecondsWhileTheHashesChange() {
        assertThat(heartbeat(1, 1, 0)).isFalse();
        assertThat(heartbeat(1, 0, SECOND_NS)).isTrue();
        answer(0);
        assertThat(heartbeat(2, 0, 2 * SECOND_NS)).isFalse();
        assertThat(heartbeat(2, 5, 11 * SECOND_NS)).isFalse();
        assertThat(heartbeat(3, 5, 11 * SECOND_NS + 1)).isTrue();
        answer(0);
        assertThat(heartbeat(3, 5, 60 * SECOND_NS))
                .as("with the hashes of the last comparison")
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"peer, false", "other, true"})
    void shouldNotCountAComparisonDuringWhichMessagesOfItsPeerWereLost(String reset, boolean counts) {
        compareWithAny(PEER);
        sync.onReset(new NodeId(reset));
        answer(0);
        assertThat(sync.isCompared(PEER)).isEqualTo(counts);
        sync.onReset(PEER);
        assertThat(sync.isCompared(PEER)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"peer, false", "other, true"})
    void shouldNotCountAComparisonWithARemovedPeer(String removed, boolean counts) {
        compareWithAny(PEER);
        sync.forget(new NodeId(removed));
        answer(0);
        assertThat(sync.isCompared(PEER)).isEqualTo(counts);
    }

    @Test
    void shouldTurnToAnotherPeerAfterTheSecondFailure() {
        compareWithAny(PEER, OTHER);
        compareWithAny(OTHER);
        assertThat(open).hasSize(1);
        breakLink();
        assertThat(sync.keepsFailing(PEER)).isFalse();
        compareWithAny(PEER, OTHER);
        breakLink();
        assertThat(List.of(sync.keepsFailing(PEER), sync.keepsFailing(OTHER))).containsExactly(true, false);
        assertThat(router.log("failed again")).singleElement().asString().contains("missing=unknown");
        compareWithAny(PEER, OTHER);
        assertThat(open).map(Request::peer).containsExactly(OTHER);
        answer(0);
        router.pass(2000);
        compareWithAny(PEER);
        answer(0);
        assertThat(sync.keepsFailing(PEER)).isFalse();
        assertThat(router.log("works again")).hasSize(1);
        assertThat(router.log("messages fetched")).isEmpty();
    }

    @Test
    void shouldTryEachPeerOnce() {
        assertThat(compareOnce()).isFalse();
        breakLink();
        assertThat(compareOnce()).isFalse();
        assertThat(compareOnce()).isFalse();
        assertThat(open).map(Request::peer).containsExactly(OTHER);
        answer(0);
        assertThat(compareOnce()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"7, false", "8, true", "255, true", "256, false"})
    void shouldAskForAFurtherPageOnlyIfItAdvancesWithinTheBuckets(int nextBucket, boolean continues) {
        compareWithAny(PEER);
        answer(7);
        answer(nextBucket);
        assertThat(open).map(Request::fromBucket).isEqualTo(continues ? List.of(nextBucket) : List.of());
        assertThat(sync.isCompared(PEER)).isEqualTo(!continues);
    }

    @Test
    void shouldCompareAgainAfterAResponseThatCouldNotBeTaken() {
        onMessage = message -> {
            throw new IllegalStateException("not taken");
        };
        compareWithAny(PEER);
        answer(0, new Version("t", 1, "n", "id", true));
        assertThat(sync.isCompared(PEER)).isFalse();
        compareWithAny(PEER);
        assertThat(open).hasSize(1);
    }

    @Test
    void shouldLeaveOutRejectedMessagesUntilTheyAreWantedAgain() {
        Version[] versions = {new Version("a", 1, "n", "large", false), new Version("b", 1, "n", "", false)};
        sync.ignore("large");
        sync.ignore("");
        compareWithAny(PEER);
        answer(0, versions);
        sync.clearIgnored();
        assertThat(sync.isCompared(PEER)).isFalse();
        compareWithAny(PEER);
        answer(0, versions);
        assertThat(fetched).containsExactly(List.of("b"), List.of("a", "b"));
    }
}
