package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Messages;
import io.nexusd.bus.Retention.PeerRetained;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.NodeId;
import io.nexusd.telemetry.FetchLog;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.Timeout;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A peer with 500 messages of 4 KiB, over a link that breaks. */
@ExtendWith(VertxExtension.class)
@Timeout(value = 5, timeUnit = TimeUnit.MINUTES)
class RetainedSyncTest {
    private static final NodeId PEER = new NodeId("peer");
    private static final int COUNT = 500;

    private final RetainedStore theirs = new RetainedStore(10_000, 100_000_000);
    private final RetainedStore ours = new RetainedStore(10_000, 100_000_000);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final List<Integer> asked = new ArrayList<>();
    private int answersUntilBroken = 3;

    @Test
    void shouldKeepReceivedMessagesAndFetchTheRest(Vertx vertx, VertxTestContext context) {
        for (int i = 0; i < COUNT; i++) {
            theirs.offer(Envelopes.of("id" + i, "t/" + i, "x".repeat(4096), 1, Envelope.NEVER), 0);
        }
        vertx.runOnContext(start -> {
            Bus bus = busWithTheirDigest(vertx);
            bus.answer(Retention.FETCH_MESSAGES, fetch -> {
                asked.add(fetch.topics().size());
                if (answersUntilBroken-- == 0) {
                    return Future.failedFuture("the link broke");
                }
                return Future.succeededFuture(new Messages(theirs.some(fetch.topics(), 0)));
            });
            RetainedSync sync = new RetainedSync(
                    bus, ours, new FetchLog(new Meters(registry)), envelope -> ours.offer(envelope, 0));
            int[] kept = {0};
            vertx.setPeriodic(
                    5,
                    heartbeat -> context.verify(() -> {
                        if (kept[0] == 0 && counted("failure") == 1) {
                            kept[0] = ours.size();
                            assertThat(kept[0]).isPositive().isLessThan(COUNT);
                        }
                        if (ours.hash() == theirs.hash()) {
                            int retried =
                                    asked.stream().mapToInt(Integer::intValue).sum();
                            assertThat(kept[0]).isPositive();
                            assertThat(counted("failure")).isEqualTo(1);
                            // The messages that did not fit into a response are requested again, and so is the page
                            // during which the link broke.
                            assertThat(asked.get(4)).isLessThan(COUNT - kept[0] + 1);
                            assertThat(retried).isLessThan(3 * COUNT);
                            vertx.cancelTimer(heartbeat);
                            context.completeNow();
                        } else {
                            sync.onPeerDiffers(new PeerRetained(PEER, theirs.hash()), ours.hash(), System.nanoTime());
                        }
                    }));
        });
    }

    @Test
    void shouldFetchRejectedMessagesAgainAfterTheLimitIsRaised(Vertx vertx, VertxTestContext context) {
        theirs.offer(Envelopes.of("id", "t", "large", 1, Envelope.NEVER), 0);
        vertx.runOnContext(start -> {
            Bus bus = busWithTheirDigest(vertx);
            bus.answer(Retention.FETCH_MESSAGES, fetch -> {
                asked.add(fetch.topics().size());
                return Future.succeededFuture(new Messages(theirs.some(fetch.topics(), 0)));
            });
            RetainedSync[] sync = {null};
            boolean[] taken = {false};
            sync[0] = new RetainedSync(bus, ours, new FetchLog(new Meters(registry)), envelope -> {
                if (taken[0]) {
                    ours.offer(envelope, 0);
                } else {
                    sync[0].ignore(envelope.messageId());
                }
            });
            int[] heartbeats = {0};
            vertx.setPeriodic(
                    5,
                    heartbeat -> context.verify(() -> {
                        if (heartbeats[0]++ == 20) {
                            assertThat(asked).hasSize(1);
                            taken[0] = true;
                            sync[0].clearIgnored();
                        }
                        sync[0].onPeerDiffers(new PeerRetained(PEER, theirs.hash()), ours.hash(), System.nanoTime());
                        if (ours.size() == 1) {
                            assertThat(asked).hasSize(2);
                            vertx.cancelTimer(heartbeat);
                            context.completeNow();
                        }
                    }));
        });
    }

    @Test
    void shouldCompareAMessageThatWasStoredDuringATransfer(Vertx vertx, VertxTestContext context) {
        theirs.offer(Envelopes.of("kept", "a", "x", 1, Envelope.NEVER), 0);
        theirs.offer(Envelopes.of("clearing", "b", "", 2, Envelope.NEVER), 0);
        vertx.runOnContext(start -> {
            Bus bus = busWithTheirDigest(vertx);
            bus.answer(Retention.FETCH_MESSAGES, fetch -> {
                ours.offer(Envelopes.of("outdated", "b", "x", 1, Envelope.NEVER), 0);
                return Future.succeededFuture(new Messages(theirs.some(fetch.topics(), 0)));
            });
            RetainedSync sync = new RetainedSync(
                    bus, ours, new FetchLog(new Meters(registry)), envelope -> ours.offer(envelope, 0));
            int[] heartbeats = {0};
            vertx.setPeriodic(
                    5,
                    heartbeat -> context.verify(() -> {
                        sync.onPeerDiffers(new PeerRetained(PEER, theirs.hash()), ours.hash(), System.nanoTime());
                        if (ours.hash() == theirs.hash() || heartbeats[0]++ == 500) {
                            vertx.cancelTimer(heartbeat);
                            assertThat(ours.all(0))
                                    .extracting(Envelope::messageId)
                                    .containsExactly("kept");
                            context.completeNow();
                        }
                    }));
        });
    }

    private Bus busWithTheirDigest(Vertx vertx) {
        Bus bus = new Bus(vertx);
        bus.answer(
                Retention.FETCH_DIGEST,
                fetch -> Future.succeededFuture(theirs.digest(fetch.bucketHashes(), fetch.fromBucket(), 100)));
        return bus;
    }

    private double counted(String result) {
        return registry.get("nexusd.mesh.fetches")
                .tag("what", "retained")
                .tag("result", result)
                .counter()
                .count();
    }
}
