package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Version;
import io.nexusd.core.retained.RetainedStore.OfferResult;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.Sender;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetainedStoreTest {
    private final RetainedStore store = new RetainedStore(100, 1_000_000);

    private static Envelope retained(String topic, String payload, long timestampMs) {
        return Envelopes.of("id-" + topic + timestampMs, topic, payload, timestampMs, Envelope.NEVER);
    }

    private static List<String> payloads(List<Envelope> envelopes) {
        return envelopes.stream().map(e -> e.payload().toUtf8String()).toList();
    }

    @Test
    void shouldKeepTheNewestMessageOfATopic() {
        assertThat(store.offer(retained("a", "1", 10), 0)).isEqualTo(OfferResult.FIRST);
        assertThat(store.offer(retained("a", "2", 20), 0)).isEqualTo(OfferResult.NEWER);
        assertThat(store.offer(retained("a", "2", 20), 0)).isEqualTo(OfferResult.SAME);
        assertThat(store.offer(retained("a", "1", 10), 0)).isEqualTo(OfferResult.OLDER);
        assertThat(payloads(store.all(0))).containsExactly("2");
    }

    @Test
    void shouldMakeALocalPublishTheNewestWhateverTheClock() {
        store.offer(retained("a", "from a clock that is ahead", 5_000), 0);
        assertThat(store.timestampFor("a", 1_000)).isEqualTo(5_001);
        assertThat(store.timestampFor("a", 9_000)).isEqualTo(9_000);
        assertThat(store.timestampFor("b", 1_000)).isEqualTo(1_000);
    }

    @Test
    void shouldNotRestoreClearedOrExpiredMessages() {
        store.offer(retained("a", "1", 10), 0);
        assertThat(store.offer(retained("a", "", 20), 0)).isEqualTo(OfferResult.NEWER);
        assertThat(store.all(0)).isEmpty();
        assertThat(store.offer(retained("a", "1", 10), 0)).isEqualTo(OfferResult.OLDER);
        assertThat(store.offer(retained("a", "3", 30), 0)).isEqualTo(OfferResult.FIRST);

        store.offer(Envelopes.of("x2", "x", "brief", 20, 100), 0);
        assertThat(payloads(store.all(99))).contains("brief");
        assertThat(payloads(store.all(100))).doesNotContain("brief");
        assertThat(store.get("x", 100)).isNull();
        assertThat(store.reap(100)).isTrue();
        assertThat(store.reap(100)).isFalse();
        assertThat(store.offer(retained("x", "before it", 10), 0)).isEqualTo(OfferResult.OLDER);
        assertThat(store.size()).isEqualTo(1);
    }

    @Test
    void shouldNoteAMessageBeyondItsCapacityAndEvictNone() {
        RetainedStore small = new RetainedStore(1, 2000);
        small.offer(retained("a", "small", 10), 0);
        small.offer(retained("b", "small", 10), 0);
        Envelope large = retained("b", "x".repeat(3000), 20);
        assertThat(small.offer(large, 0)).isEqualTo(OfferResult.NO_ROOM);
        small.setLimits(1, 1, 1);
        assertThat(small.all(0)).map(Envelope::topic).containsExactly("a");
        assertThat(Stream.of("b", "+", "a").map(small.missing()::mayMatch)).containsExactly(true, true, false);
        assertThat(small.wants(RetainedStore.version(large))).isFalse();
        assertThat(small.offer(retained("b", "older", 15), 0)).isEqualTo(OfferResult.OLDER);
        assertThat(small.offer(retained("a", "tiny", 30), 0)).isEqualTo(OfferResult.NEWER);
        small.offer(retained("b", "", 30), 0);
        assertThat(small.missing().isEmpty()).isTrue();
    }

    /**
     * Two nodes that receive the same messages, directly or by synchronization, in any order, converge to the same state. Messages that the
     * other node has are not sent.
     */
    @Test
    void shouldConvergeOnAllNodesInAnyOrder() {
        for (long seed = 1; seed <= 500; seed++) {
            Random random = new Random(seed);
            List<Envelope> all = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                String topic = "t/" + random.nextInt(10);
                String payload = random.nextInt(4) == 0 ? "" : "p" + i;
                all.add(Envelopes.of("m" + i, topic, payload, random.nextInt(5), Envelope.NEVER));
            }
            RetainedStore left = new RetainedStore(100, 1_000_000);
            RetainedStore right = new RetainedStore(100, 1_000_000);
            all.forEach(envelope -> left.offer(envelope, 0));
            Collections.shuffle(all, random);
            all.subList(0, random.nextInt(40)).forEach(envelope -> right.offer(envelope, 0));
            bring(left, right, seed);
            bring(right, left, seed);
            assertThat(right.hash()).as("seed %d", seed).isEqualTo(left.hash());
            assertThat(right.bucketHashes()).as("seed %d", seed).isEqualTo(left.bucketHashes());
            assertThat(payloads(right.all(0))).as("seed %d", seed).isEqualTo(payloads(left.all(0)));
            assertThat(left.digest(right.bucketHashes())).as("seed %d", seed).isEmpty();
        }
    }

    /** The pages together have the same content as one complete response, for any size of the pages. */
    @Test
    void shouldReturnVersionsInPagesOfCompleteBuckets() {
        for (int i = 0; i < 90; i++) {
            store.offer(retained("t/" + i, "x", i), 0);
        }
        store.offer(retained("t/7", "", 1_000), 0);
        List<Long> none = Collections.nCopies(Retention.BUCKETS, 0L);
        List<Version> whole = store.digest(none);
        assertThat(whole).hasSize(90);
        for (int size : List.of(1, 7, 50, 1_000)) {
            List<Version> inPages = new ArrayList<>();
            int bucket = 0;
            int pages = 0;
            do {
                Retention.Digest page = store.digest(none, bucket, size);
                assertThat(page.versions()).isNotEmpty();
                inPages.addAll(page.versions());
                bucket = page.nextBucket();
                pages++;
            } while (bucket > 0);
            assertThat(inPages).as("size %d", size).containsExactlyInAnyOrderElementsOf(whole);
            assertThat(pages).as("size %d", size).isGreaterThanOrEqualTo((90 + size - 1) / size / 2);
        }
        assertThat(store.digest(none, Retention.BUCKETS, 10).versions()).isEmpty();
    }

    private static void bring(RetainedStore from, RetainedStore to, long seed) {
        List<String> wanted = new ArrayList<>();
        for (Version version : from.digest(to.bucketHashes())) {
            if (to.wants(version)) {
                if (version.cleared()) {
                    to.offer(RetainedSync.clearing(version), 0);
                } else {
                    wanted.add(version.topic());
                }
            }
        }
        from.some(wanted, 0)
                .forEach(envelope ->
                        assertThat(to.offer(envelope, 0)).as("seed %d", seed).isNotEqualTo(OfferResult.SAME));
    }

    @Test
    void shouldLeaveRoomForOtherPrincipalsAndWills() {
        for (String picture : List.of("x", "x".repeat(10_000))) {
            RetainedStore shared = new RetainedStore(100, 1_000_000);
            assertThat(fill(shared, Sender.named("camera"), picture)).isBetween(90, 100);
            assertThat(fill(shared, Sender.named("valve"), picture)).isBetween(15, 25);
            assertThat(fill(shared, Sender.named("door"), picture)).isPositive();
            assertThat(fill(shared, Sender.UNKNOWN.with(Sender.Retaining.WILL), "offline"))
                    .isEqualTo(200);
        }
    }

    private static int fill(RetainedStore shared, Sender sender, String payload) {
        for (int i = 0; i < 200; i++) {
            Envelope message =
                    retained("t" + sender.principal() + i, payload, 1).sentBy(sender);
            if (shared.room().refusal(shared.growth(message)).isPresent()) {
                return i;
            }
            shared.offer(message, 0);
        }
        return 200;
    }

    @Test
    void shouldLetASenderAtItsLimitOnlyReplaceAndClear() {
        Sender camera = new Sender("camera", new Sender.Allowance(1024, "acl.yaml:1"), Sender.Allowance.UNLIMITED);
        String picture = "x".repeat(2000);
        store.offer(retained("a", picture, 1).sentBy(Sender.named("camera")), 0);
        store.offer(retained("b", picture, 1).sentBy(Sender.named("valve")), 0);
        assertThat(store.exceedsLimit(List.of(retained("a", picture, 2).sentBy(camera))))
                .isFalse();
        assertThat(store.exceedsLimit(List.of(retained("a", "", 2).sentBy(camera))))
                .isFalse();
        assertThat(store.exceedsLimit(List.of(retained("b", "x", 2).sentBy(camera))))
                .isTrue();
        store.offer(retained("a", "", 2).sentBy(camera), 0);
        assertThat(store.exceedsLimit(List.of(retained("b", "x", 2).sentBy(camera))))
                .isFalse();
    }

    @Test
    void shouldFillPagesOfADigestWithWholeBuckets() {
        List<Long> empty = store.bucketHashes();
        List.of("a", "b", "c").forEach(topic -> store.offer(retained(topic, "1", 1), 0));
        assertThat(store.digest(empty, 0, 2).nextBucket()).isEqualTo('c');
        assertThat(store.digest(empty, 0, 0).versions()).hasSize(1);
        assertThat(store.digest(empty, 'c', 2).nextBucket()).isZero();
    }
}
