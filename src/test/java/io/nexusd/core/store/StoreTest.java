package io.nexusd.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.store.OriginLog.Page;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.Bequest;
import io.nexusd.proto.notes.Wire.Fetch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The log and the topics of one store, as a node uses them. */
class StoreTest {
    private static final long MIB = 1 << 20;

    private final Store store = new Store("n");
    private final OriginLog log = new OriginLog(store);
    private long number;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldReturnOrReportEveryMessageWhileLimitsAndTrafficChange(long seed) {
        Random random = new Random(seed);
        List<Envelope> published = new ArrayList<>();
        long logBytes = 0;
        int topics = 1;
        for (int step = 0; step < 6000; step++) {
            if (step % 1000 == 0) {
                logBytes = 20_000L << random.nextInt(6);
                topics = 1 << random.nextInt(10);
                log.shrinkTo(logBytes);
                log.removeThrough(number - random.nextInt(3000));
                check(published);
            }
            int topicNumber = random.nextBoolean() ? 0 : random.nextInt(topics);
            String topic = "t/" + topicNumber % 3 + "/" + topicNumber;
            boolean isOwn = random.nextInt(3) > 0;
            long expiresNs = random.nextInt(10) == 0 ? step + random.nextInt(2000) : Envelope.NEVER;
            Envelope message =
                    message(isOwn ? "n" : "peer" + step % 2, topic, random.nextInt(1 << random.nextInt(13)), expiresNs);
            store.prefetch(i -> "t/" + i % 3 + "/" + i, 0, step % 100);
            if (isOwn) {
                log.append(message, logBytes);
                published.add(message);
            }
            if (random.nextInt(4) > 0) {
                store.countReceived(topic);
            }
        }
        check(published);
        assertThat(log.bytes()).isLessThan(logBytes + logBytes / 8);

        log.removeThrough(number);
        check(published);
        assertThat(log.bytes()).isZero();
    }

    private void check(List<Envelope> published) {
        for (String filter : List.of("#", "t/1/#", "t/+/4", "t/0/0")) {
            List<Envelope> found = readAll(log, filter, 3000);
            assertThat(found).isSortedAccordingTo(Comparator.comparingLong(Envelope::number));
            long evicted = read(log, filter, 0, 1).evictedThrough();
            List<Envelope> matching = published.stream()
                    .filter(message -> Topic.matches(filter, message.topic()))
                    .toList();
            Map<Long, Envelope> byNumber = new HashMap<>();
            matching.forEach(message -> byNumber.put(message.number(), message));
            found.forEach(message -> assertThat(message).isEqualTo(byNumber.remove(message.number())));
            assertThat(byNumber.keySet()).allMatch(missing -> missing <= evicted);
        }
    }

    @Test
    void shouldHoldThirtySecondsOnTenThousandTopics() {
        for (int i = 0; i < 150_000; i++) {
            publish("devices/" + i % 10_000 + "/state", 256, 56 * MIB);
        }

        assertThat(log.displacedThrough()).isZero();
    }

    @Test
    void shouldKeepManyQuietTopicsBesideAFlood() {
        for (int i = 0; i < 400_000; i++) {
            publish(i % 40 == 0 ? "quiet/" + i / 40 % 1000 : "flood", 256, 8 * MIB);
        }

        assertThat(readAll(log, "quiet/#", 100_000)).hasSize(10_000);
        assertThat(log.bytes()).isLessThan(8 * MIB + MIB / 8);
    }

    @Test
    void shouldVisitOnlyTheTopicsThatBeginLikeAFilter() {
        for (int i = 0; i < 30_000; i++) {
            publish("cmd/" + i / 2 + "/" + i % 2, 1, 56 * MIB);
        }

        assertThat(store.topics.matching(List.of("cmd/77/#"), 2).orElseThrow())
                .extracting(topic -> topic.name)
                .containsExactly("cmd/77/0", "cmd/77/1");
    }

    @Test
    void shouldBoundTheTopicsOfMessagesThatEachHaveTheirOwn() {
        store.setMaxTopicBytes(MIB);
        for (int i = 0; i < 100_000; i++) {
            Envelope message = message("n", "order/" + i, 10, Envelope.NEVER);
            log.append(message, MIB);
            if (i % 2 == 0) {
                store.countReceived(message.topic());
            }
        }

        assertThat(store.topicBytes()).isLessThan(MIB + MIB / 8);
        assertThat(read(log, "order/1", 0, 1).evictedThrough()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void shouldCountReceivedMessagesBeyondTheAgeOfTheLog() {
        publish("a", 1, MIB);
        publish("a", 1, MIB);
        log.append(message("n", "unwanted", 1, Envelope.NEVER), MIB);

        log.removeThrough(number);

        assertThat(store.received()).isEqualTo(Map.of("a", 2L));
        assertThat(store.has("unwanted")).isFalse();
    }

    @Test
    void shouldHandALogOver() {
        for (int i = 0; i < 5000; i++) {
            publish("t/" + i % 200, 100, MIB / 2);
        }
        List<Envelope> all = readAll(log, "#", 10_000);
        List<Bequest> parts = new ArrayList<>();
        log.parts(10_000, () -> 0).forEachRemaining(parts::add);

        OriginLog heir = new OriginLog(new Store("n"));
        parts.forEach(part -> heir.inherit(part, 0, MIB, 0));

        assertThat(readAll(heir, "#", 10_000)).isEqualTo(all);
        assertThat(read(heir, "t/7", 0, 1).evictedThrough())
                .isPositive()
                .isEqualTo(read(log, "t/7", 0, 1).evictedThrough());
    }

    @Test
    void shouldHandOverWhatEachOfManyTopicsHasLostWhileThereIsRoom() {
        for (int i = 0; i < 6000; i++) {
            publish("t/" + i, 10, 8 * MIB);
        }
        log.removeThrough(number, 0);
        OriginLog heir = new OriginLog(new Store("n"));

        log.parts(10_000, () -> 0).forEachRemaining(part -> heir.inherit(part, 0, 8 * MIB, 0));

        assertThat(read(heir, "t/quiet", 0, 1).evictedThrough()).isZero();
        assertThat(read(heir, "t/5000", 0, 1).evictedThrough()).isEqualTo(5001);
        assertThat(heir.bytes()).isGreaterThan(6000 * 100);
        heir.shrinkTo(0);
        assertThat(heir.bytes()).isZero();
        assertThat(read(heir, "t/5000", 0, 1).evictedThrough()).isGreaterThanOrEqualTo(5001);
    }

    private Envelope publish(String topic, int bytes, long logBytes) {
        Envelope message = message("n", topic, bytes, Envelope.NEVER);
        log.append(message, logBytes);
        store.countReceived(message.topic());
        return message;
    }

    private Envelope message(String source, String topic, int bytes, long expiresNs) {
        byte[] payload = new byte[bytes];
        Arrays.fill(payload, (byte) ++number);
        String id = new UUID(0, number).toString();
        return new Envelope(id, topic, Bytes.wrap(payload), "", 1, source, false, "", 0, Map.of(), expiresNs)
                .numbered(number);
    }

    private List<Envelope> readAll(OriginLog from, String filter, int pageBytes) {
        List<Envelope> all = new ArrayList<>();
        Page page;
        long after = 0;
        do {
            page = read(from, filter, after, pageBytes);
            page.messages().forEach(packed -> all.add(packed.unpack()));
            after = page.through();
        } while (!page.isComplete());
        return all;
    }

    private Page read(OriginLog from, String filter, long after, int pageBytes) {
        return from.read(
                Fetch.newBuilder()
                        .setOrigin("n")
                        .addAllFilters(List.of(filter))
                        .setAfter(after)
                        .setMaxBytes(pageBytes)
                        .build(),
                number,
                true);
    }
}
