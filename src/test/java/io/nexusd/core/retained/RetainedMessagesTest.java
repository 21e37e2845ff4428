package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Version;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.EventSize;
import io.nexusd.core.cluster.RouterFixture;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Holder;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.Sender;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.RetainedInfo;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.RetainedStored;
import io.nexusd.proto.notes.Wire.StoreRetained;
import io.nexusd.sim.load.Simulated;
import io.nexusd.telemetry.MeterId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The retained messages of one node, against the bus and the store of one peer. */
@Simulated
class RetainedMessagesTest {
    private static final NodeId PEER = new NodeId("peer");
    private static final int SIZE = message("a", 1).memoryBytes();
    private RetainedStore theirs;
    private final List<Routing.RetainedFound> found = new ArrayList<>();
    private final List<Envelope> announced = new ArrayList<>();
    private final List<Long> hashes = new ArrayList<>();
    /** The number of topics in each request to the peer. */
    private final List<Integer> fetches = new ArrayList<>();

    private RetainedStore store;
    private RouterFixture router;
    private RetainedMessages retained;
    private Disk disk;
    private Future<Void> link = Future.succeededFuture();
    private int comparisons;

    @BeforeEach
    void start() {
        router = new RouterFixture();
        disk = router.disk(true);
        router.add("peer", Rank.SERVER);
        Bus bus = router.bus;
        router.run(() -> {
            theirs = new RetainedStore(10_000, 1 << 30);
            store = new RetainedStore(10_000, 1 << 30);
            retained = new RetainedMessages(
                    router.vertx,
                    bus,
                    router.meters,
                    topic -> topic.startsWith("s") ? List.of(1L, 2L) : List.of(),
                    () -> List.of(PEER),
                    router.notes,
                    disk,
                    store,
                    500_000,
                    announced::add);
            router.notes.listen(List.of(retained));
            bus.on(Routing.RETAINED_FOUND, found::add);
            bus.on(Retention.LOCAL_RETAINED, local -> hashes.add(local.hash()));
            bus.answer(Retention.FETCH_DIGEST, fetch -> {
                comparisons += fetch.fromBucket() == 0 ? 1 : 0;
                return link.map(up -> theirs.digest(fetch.bucketHashes(), fetch.fromBucket(), 2));
            });
            bus.answer(Retention.FETCH_MESSAGES, fetch -> {
                fetches.add(fetch.topics().size());
                return link.map(up -> new Retention.Messages(theirs.some(fetch.topics(), 0)));
            });
        });
    }

    private static Envelope message(String topic, long timestampMs, int bytes) {
        return Envelopes.unencoded(
                Envelopes.of(topic + timestampMs, topic, "x".repeat(bytes), timestampMs, Envelope.NEVER));
    }

    private static Envelope message(String topic, long timestampMs) {
        return message(topic, timestampMs, 10);
    }

    private static Wire.Retained versions(Envelope... messages) {
        return Wire.Retained.newBuilder()
                .addAllChanges(Stream.of(messages).map(RetainedRelay::change).toList())
                .build();
    }

    private List<String> held() {
        return router.call(() -> retained.matching(List.of("#"), () -> true).result()).stream()
                .map(Envelope::messageId)
                .toList();
    }

    private void arrive(Envelope... messages) {
        router.run(() -> Stream.of(messages).forEach(message -> retained.onPeerMessage(message, List.of())));
    }

    private void storeAtPeer(Envelope... messages) {
        Stream.of(messages).forEach(message -> theirs.offer(message, 0));
    }

    private void heartbeat() {
        router.pass(100);
        router.run(() -> retained.onPeerDiffers(new Retention.PeerRetained(PEER, theirs.hash())));
    }

    private void receive(NodeId from, Note.Builder note) {
        router.run(() -> {
            retained.onNote(from, note.build());
            router.notes.wake();
        });
    }

    private void relay(Envelope... messages) {
        storeAtPeer(messages);
        receive(PEER, Note.newBuilder().setRetained(versions(messages)));
        router.pass(100);
    }

    private void askToKeep(Envelope... messages) {
        receive(
                PEER,
                Note.newBuilder().setStoreRetained(StoreRetained.newBuilder().setVersions(versions(messages))));
    }

    private List<String> refusals() {
        return router.sentTo(PEER).stream()
                .map(note -> note.getRetainedStored().getRefusal())
                .toList();
    }

    private void load(Envelope... stored) {
        Stream.of(stored)
                .forEach(message -> router.rows.add(
                        new Row(Table.RETAINED, message.topic(), 0, Bytes.EMPTY, Optional.of(message))));
        assertThat(router.call(() -> retained.load(disk, Future::succeededFuture))
                        .succeeded())
                .isTrue();
    }

    private void fillDisk() {
        disk.onRoom(new Storage.Room(Optional.of("full"), false, Map.of()));
    }

    private long memory(Holder holder) {
        return router.bus.memory().held(holder);
    }

    private void reapAfter(Duration time) {
        router.run(() -> retained.reap(System.nanoTime() + time.toNanos()));
    }

    @Test
    void shouldCountChangesAndAnnounceOneHashForThem() {
        arrive(message("a", 1));
        router.run(() -> retained.onPublish(message("b", 1)));
        router.pass(60);
        arrive(message("a", 1));
        router.pass(60);
        assertThat(hashes).containsExactly(store.hash());
        assertThat(router.metric(MeterId.RETAINED_MESSAGES)).isEqualTo(2);
        assertThat(router.metric(MeterId.RETAINED_BYTES)).isEqualTo(2.0 * SIZE);
        assertThat(memory(Holder.RETAINED)).isEqualTo(2L * (SIZE + 120));
        assertThat(retained.matching(List.of("a", "c"), () -> true).result()).hasSize(1);
        assertThat(router.log("WARN")).isEmpty();
    }

    @Test
    void shouldDeliverAFetchedMessageOnceToThoseThatWantIt() {
        retained.onSubscribe(1);
        router.run(() -> Stream.of(
                        message("s", 1), message("s", 2), message("s", 1), message("s/never", 1, 0), message("a", 1))
                .forEach(retained::onFetched));
        assertThat(found)
                .map(Routing.RetainedFound::subscriptions, Routing.RetainedFound::first)
                .containsExactly(tuple(List.of(1L), true), tuple(List.of(1L), false));
        assertThat(announced).hasSize(2);
        assertThat(router.metric(MeterId.RETAINED_MESSAGES)).isEqualTo(2);
        assertThat(router.call(() -> retained.onPeerMessage(message("s", 2), List.of(1L, 2L))))
                .containsExactly(2L);
        assertThat(router.call(() -> retained.onPeerMessage(message("s", 3), List.of(1L, 2L))))
                .containsExactly(1L, 2L);
    }

    @Test
    void shouldFetchAllPagesOfADifference() {
        arrive(message("a", 1), message("b", 5));
        storeAtPeer(
                message("a", 2, 0),
                message("b", 1),
                message("c", 1),
                message("d", 1),
                message("e", 1),
                Envelopes.expiring("gone", "f", 0));
        heartbeat();
        assertThat(held()).containsExactly("b5", "c1", "d1", "e1");
        assertThat(comparisons).isOne();
        assertThat(router.log("fetched")).singleElement().asString().endsWith("messages=3");
        assertThat(router.metric(MeterId.MESH_FETCHES, "result", "success")).isOne();
    }

    @Test
    void shouldCompareAgainOnlyAtRestOrEveryTenSeconds() {
        heartbeat();
        arrive(message("a", 1));
        comparisons = 0;
        retained.onPeerRemoved(PEER);
        heartbeat();
        heartbeat();
        assertThat(comparisons).isOne();
        arrive(message("a", 2));
        heartbeat();
        assertThat(comparisons).isOne();
        heartbeat();
        assertThat(comparisons).isEqualTo(2);
        arrive(message("a", 3));
        router.pass(10_000);
        heartbeat();
        retained.compareAgain();
        heartbeat();
        retained.onPeerRemoved(PEER);
        heartbeat();
        assertThat(comparisons).isEqualTo(5);
        assertThat(router.log("fetched")).isEmpty();
    }

    @Test
    void shouldBackOffAfterFailedComparisons() {
        storeAtPeer(message("a", 1));
        link = Future.failedFuture("down");
        IntStream.range(0, 20).forEach(i -> heartbeat());
        assertThat(comparisons).isBetween(1, 10);
        link = Future.succeededFuture();
        router.pass(60_000);
        heartbeat();
        assertThat(held()).containsExactly("a1");
    }

    @Test
    void shouldIgnoreOversizedMessagesUntilTheLimitRises() {
        router.run(() -> retained.setLimits(9, 1 << 20, 1000));
        storeAtPeer(message("a", 1, 2000), message("b", 1, 2000));
        heartbeat();
        router.run(() -> retained.setLimits(9, 1 << 20, 1000));
        retained.onPeerRemoved(PEER);
        heartbeat();
        assertThat(router.metric(MeterId.MESH_MESSAGES_REFUSED)).isEqualTo(2);
        assertThat(router.log("larger than 1000")).hasSize(1);
        router.run(() -> retained.setLimits(9, 1 << 20, EventSize.of(message("a", 1, 2000))));
        heartbeat();
        assertThat(held()).hasSize(2);
    }

    @Test
    void shouldWarnOnceAtHalfOfItsRoom() {
        router.run(() -> retained.setLimits(4, 1 << 20, 1000));
        arrive(message("a", 1));
        assertThat(router.log("half of their room")).isEmpty();
        arrive(message("b", 1), message("c", 1));
        assertThat(router.log("half of their room")).hasSize(1);
        assertThat(router.metric(MeterId.RETAINED_FILL_RATIO)).isEqualTo(0.75);
    }

    @Test
    void shouldRestoreOnlyNewerMessagesWithinTheLimitOfTheirSender() {
        Sender shop = new Sender("shop", new Sender.Allowance(SIZE, "rule"), Sender.Allowance.UNLIMITED);
        Function<String, Retention.Restored> restore = topic -> router.call(() -> router.bus.request(
                        Retention.RESTORE,
                        new Retention.Restore(List.of(
                                message("a", 1).sentBy(shop), message(topic, 1).sentBy(shop)))))
                .result();
        arrive(message("a", 5));
        assertThat(restore.apply("b").versions())
                .map(Version::messageId, Version::cleared)
                .containsExactly(tuple("a5", false), tuple("b1", false));
        assertThat(restore.apply("c").refusal()).isPresent();
        assertThat(retained.refusal(message("c", 1).sentBy(shop))).isPresent();
        assertThat(retained.refusal(message("b", 2).sentBy(shop))).isEmpty();
        assertThat(memory(Holder.RETAINED)).isEqualTo(2L * (SIZE + 120 + 240) + 64 + 4);
    }

    @Test
    void shouldShowMessagesUntilTheyExpire() {
        arrive(
                router.call(() -> Envelopes.of("id", "a", "payload", 1, System.nanoTime() + 5_000_000_000L)
                        .with("h", "1")),
                message("b", 1));
        IntFunction<GetRetainedResponse> page = limit -> router.call(() -> router.bus.request(
                        Inspection.RETAINED,
                        GetRetainedRequest.newBuilder()
                                .setFilter("#")
                                .setLimit(limit)
                                .setMaxPayloadBytes(3)
                                .build()))
                .result();
        assertThat(page.apply(1).getMore()).isTrue();
        assertThat(page.apply(2).getMore()).isFalse();
        assertThat(page.apply(1).getMessages(0).getPayload().toStringUtf8()).isEqualTo("pay");
        RetainedInfo info = router.call(() -> new RetainedView(store).of("a")).orElseThrow();
        assertThat(info.getRemainingMs()).isBetween(4990L, 5000L);
        assertThat(info.getHeadersMap()).containsKey("h");
        reapAfter(Duration.ofSeconds(5));
        assertThat(router.metric(MeterId.RETAINED_MESSAGES)).isOne();
    }

    @Test
    void shouldLoadRowsThatExceedTheLimitsOnceThereIsRoom() {
        router.run(() -> retained.setLimits(2, 3000, 9000));
        load(message("a", 1), message("b", 2), message("c", 3), message("d", 4, 6000));
        assertThat(held()).containsExactly("a1", "b2", "c3");
        assertThat(router.metric(MeterId.RETAINED_MISSING)).isOne();
        router.run(() -> retained.setLimits(2, 9000, 9000));
        reapAfter(Duration.ofSeconds(5));
        assertThat(held()).hasSize(4);
        assertThat(router.metric(MeterId.RETAINED_MISSING)).isZero();
    }

    @Test
    void shouldKeepStoredTombstonesForThirtyDays() {
        long nowMs = System.currentTimeMillis();
        load(message("a", nowMs, 0), message("b", nowMs - Duration.ofDays(20).toMillis(), 0));
        assertThat(router.log("retained messages")).isEmpty();
        assertThat(memory(Holder.RETAINED)).isEqualTo(2 * (RetainedTombstones.BYTES + 1));
        reapAfter(Duration.ofDays(11));
        assertThat(router.rows).map(Row::key).containsExactly("a");
        assertThat(memory(Holder.RETAINED)).isEqualTo(RetainedTombstones.BYTES + 1);
    }

    @Test
    void shouldLimitLongLivedTombstonesByMemory() {
        load();
        arrive(IntStream.range(1000, 4000).mapToObj(i -> message("t" + i, 1, 0)).toArray(Envelope[]::new));
        reapAfter(Duration.ofHours(2));
        assertThat(router.rows).hasSize(RouterFixture.MEMORY_BYTES / 5 / (RetainedTombstones.BYTES + "t1000".length()));
    }

    @Test
    void shouldCompareLoadedMessagesBeforeItDeliversThem() {
        storeAtPeer(message("a", 2, 0));
        load(message("a", 1));
        router.pass(20);
        assertThat(retained.checked().succeeded()).isTrue();
        assertThat(held()).isEmpty();
    }

    @Test
    void shouldWaitThreeSecondsForThatComparison() {
        link = Promise.<Void>promise().future();
        load(message("a", 1));
        router.pass(2900);
        assertThat(retained.checked().isComplete()).isFalse();
        router.pass(200);
        assertThat(retained.checked().succeeded()).isTrue();
    }

    @Test
    void shouldOnlyClearOnAFullDisk() {
        load();
        fillDisk();
        assertThat(retained.refusal(message("a", 1))).contains("full");
        assertThat(retained.refusal(message("a", 1, 0))).isEmpty();
        arrive(message("a", 1, 0));
        askToKeep(message("a", 1, 0));
        askToKeep(message("b", 1));
        assertThat(refusals()).containsExactly("", "full");
    }

    @Test
    void shouldFetchRelayedVersionsInPages() {
        arrive(message("a", 1));
        relay(message("a", 2, 0), message("b", 1, 200_000), message("c", 1, 200_000));
        assertThat(held()).containsExactly("b1", "c1");
        relay(IntStream.range(0, 1001).mapToObj(i -> message("t" + i, 1, 1)).toArray(Envelope[]::new));
        assertThat(fetches).startsWith(2, 1, 1000);
        assertThat(store.size()).isEqualTo(1003);
    }

    @Test
    void shouldWaitASecondForTheDirectCopyIfThereAreSubscribers() {
        relay(message("s", 1), message("s/direct", 1));
        relay(message("s", 2));
        arrive(message("s", 1), message("s/direct", 1));
        router.pass(700);
        assertThat(fetches).isEmpty();
        router.pass(200);
        assertThat(held()).contains("s2");
        assertThat(fetches).containsExactly(1);
        relay(message("s", 3));
        router.pass(1000);
        assertThat(held()).contains("s3");
    }

    @Test
    void shouldRelayTheLatestVersionInASparseMesh() {
        TestPeers.setNeighbours(router.peers, PEER);
        arrive(message("a", 1), message("a", 3), message("a", 2));
        router.pass(30);
        assertThat(router.sentTo(PEER)).map(Note::getRetained).containsExactly(versions(message("a", 3)));
    }

    @Test
    void shouldConfirmAsAKeeperOnceAllMessagesHaveArrived() {
        askToKeep(message("a", 1), message("b", 1));
        arrive(message("a", 1));
        assertThat(refusals()).isEmpty();
        assertThat(memory(Holder.REQUESTS)).isBetween(600L, 700L);
        arrive(message("b", 1));
        assertThat(refusals()).containsExactly("");
        assertThat(memory(Holder.REQUESTS)).isZero();
    }

    @Test
    void shouldFetchAMessageThatDoesNotFollowAndGiveUpAfterTenSeconds() {
        storeAtPeer(message("a", 1));
        askToKeep(message("a", 1));
        askToKeep(message("b", 1));
        router.pass(200);
        assertThat(fetches).isEmpty();
        router.pass(200);
        assertThat(refusals()).containsExactly("");
        router.pass(9000);
        assertThat(memory(Holder.REQUESTS)).isPositive();
        router.pass(1000);
        assertThat(memory(Holder.REQUESTS)).isZero();
    }

    @Test
    void shouldBoundTheRequestsThatWait() {
        askToKeep(Collections.nCopies(8000, message("a", 1)).toArray(Envelope[]::new));
        askToKeep(message("b", 1));
        assertThat(refusals()).singleElement().asString().contains("further retained publishes");
    }

    @Test
    void shouldConfirmAPublishAfterItsKeeper() {
        NodeId keeper = router.add("disk", Rank.SERVER_WITH_DISK);
        router.run(() -> retained.onPublish(message("a", 1)));
        assertThat(retained.keepers()).containsExactly(keeper);
        Future<Void> committed = router.call(retained::committed);
        retained.onReset(keeper);
        router.pass(30);
        assertThat(router.sentTo(keeper)).hasSize(2);
        assertThat(committed.isComplete()).isFalse();
        receive(
                keeper,
                Note.newBuilder().setRetainedStored(RetainedStored.newBuilder().setSerial(1)));
        assertThat(committed.succeeded()).isTrue();
        assertThat(router.call(retained::advance)).isFalse();
    }

    @Test
    void shouldRepeatItsHashForGossipWhichStartsLater() {
        router.run(() -> retained.onPublish(message("a", 1)));
        router.pass(60);
        hashes.clear();
        router.run(() -> router.bus.publish(Lifecycle.STARTED));
        assertThat(hashes).containsExactly(store.hash());
    }

    @Test
    void shouldKeepAStoredTombstoneBeneathAPresentValueAndItsDeparture() {
        long nowMs = System.currentTimeMillis();
        load();
        arrive(message("a", nowMs - 2, 0), TestValues.present("peer", "client", "a", "here", nowMs));
        assertThat(store.has("a")).isTrue();
        arrive(TestValues.present("peer", "client", "a", "", nowMs + 1));
        assertThat(store.has("a")).isFalse();
        reapAfter(Duration.ofHours(2));

        arrive(message("a", nowMs - 3));

        assertThat(held()).isEmpty();
        assertThat(router.rows)
                .map(row -> row.message().orElseThrow().messageId())
                .containsExactly("a" + (nowMs - 2));
    }

    @Test
    void shouldNotStoreAPresentValueWhenTheTombstoneBeneathItEnds() {
        long nowMs = System.currentTimeMillis();
        load();
        arrive(message("a", nowMs - 2, 0), TestValues.present("peer", "client", "a", "here", nowMs));

        reapAfter(Duration.ofDays(31));

        assertThat(store.has("a")).isTrue();
        assertThat(router.rows).isEmpty();
    }
}
