package io.nexusd.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.nexusd.core.store.OriginLog.Page;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire.Fetch;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OriginLogTest {
    private final Store store = new Store("n");
    private final OriginLog log = new OriginLog(store);
    private long number;

    @Test
    void shouldKeepAQuietTopicBesideAFlood() {
        for (int i = 0; i < 50_000; i++) {
            append(i % 1000 == 0 ? "quiet" : "flood", 256, 1_000_000);
        }
        assertThat(log.bytes()).isBetween(800_000L, 1_000_000L);
        assertThat(read("quiet", 0).messages()).hasSize(50);
        assertThat(read("quiet", 0).evictedThrough()).isZero();
        assertThat(read("flood", 0).evictedThrough())
                .isPositive()
                .isLessThan(read("flood", 0).messages().get(0).number());
    }

    @Test
    void shouldReuseItsBlocksUnderSteadyTraffic() {
        Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int second = 0; second < 100; second++) {
            for (int i = 0; i < 1000; i++) {
                append("steady", 256, 55L << 20);
            }
            log.removeThrough(number - 5000);
            arrays.add(store.logged.oldest().array);
        }
        assertThat(arrays).hasSizeLessThan(20);
    }

    @Test
    void shouldLeaveLittleGarbageUnderAFloodOfLargeMessages() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Random random = new Random(1);
        Bytes bytes = Bytes.wrap(new byte[500_000]);
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();

        for (int i = 0; i < 1000; i++) {
            log.append(message("large", bytes.slice(0, random.nextInt(100_000, bytes.size()))), 10_000_000);
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - beforeBytes).isLessThan(30_000_000);
    }

    @Test
    void shouldKeepWhatItHasReadWhenItsPagesAreUsedAgain() {
        Random random = new Random(1);
        List<Bytes> published = new ArrayList<>();
        List<Packed> found = new ArrayList<>();
        // Some of these end just before, at and after the end of a page.
        for (int size = 49_152 - 80; size < 49_152; size++) {
            byte[] payload = new byte[size];
            random.nextBytes(payload);
            published.add(Bytes.wrap(payload));
            log.append(message("large", published.getLast()), 200_000);
            found.addAll(read("large", number - 1).messages());
        }

        assertThat(found).allMatch(Packed::isWellFormed);
        assertThat(found).map(packed -> packed.unpack().payload()).isEqualTo(published);
    }

    @Test
    void shouldLeaveRoomForABusyTopicWhenQuietOnesFillTheLog() {
        long limit = 55L << 20;
        for (int i = 0; i < 200_000; i++) {
            append("devices/" + i % 100_000, 256, limit);
        }
        long held = log.size();

        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 20_000; i++) {
                append("busy", 256, limit);
            }
            assertThat((long) read("busy", 0).messages().size()).isGreaterThan(held / 20);
        }
        assertThat((long) read("devices/#", 0).messages().size()).isGreaterThan(held * 4 / 5);
    }

    @ParameterizedTest
    @ValueSource(ints = {5000, 20_000})
    void shouldKeepAQuietTopicBesideAFloodAndManyTopicsThatFillTheLog(int topics) {
        long limit = 55L << 20;
        append("quiet", 256, limit);
        for (int i = 0; i < 200_000; i++) {
            append("devices/" + i % topics, 256, limit);
        }

        Random random = new Random(1);
        for (int i = 0; i < 1_000_000; i++) {
            append(i % 20 == 0 ? "devices/" + random.nextInt(topics) : "flood", 256, limit);
        }

        assertThat(read("quiet", 0).messages()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldEvictTheOldestMessagesOfATopicThatTurnsBusy(int seed) {
        Random random = new Random(seed);
        Map<String, List<Long>> published = new HashMap<>();
        for (int phase = 0; phase < 30; phase++) {
            String busy = "t/" + random.nextInt(10);
            for (int i = random.nextInt(5000); i > 0; i--) {
                String topic = random.nextInt(20) == 0 ? "t/" + random.nextInt(10) : busy;
                append(topic, random.nextInt(100) == 0 ? 5000 : 100, 500_000);
                published.computeIfAbsent(topic, any -> new ArrayList<>()).add(number);
            }

            published.forEach((topic, numbers) -> {
                Page page = read(topic, 0);
                assertThat(page.messages().stream().map(Packed::number).toList())
                        .isEqualTo(numbers.stream()
                                .filter(one -> one > page.evictedThrough())
                                .toList());
            });
            assertThat(log.bytes()).isLessThanOrEqualTo(500_000);
        }
    }

    @Test
    void shouldKeepQuietTopicsThatAlternateWithBursts() {
        for (int i = 0; i < 12_000; i++) {
            append("quiet/" + i, 256, 12L << 20);
            for (int burst = i % 800 == 0 ? 20_000 : 0; burst > 0; burst--) {
                append("flood", 256, 12L << 20);
            }
        }

        assertThat(read("quiet/#", 0).messages()).hasSize(12_000);
    }

    @Test
    void shouldEvictLargeMessagesOneByOne() {
        for (int i = 0; i < 300; i++) {
            append("large", 100_000, 10_000_000);
            assertThat(log.size()).isGreaterThan(Math.min(i, 90));
        }
    }

    @Test
    void shouldRemoveAPartOfARunByAge() {
        for (int i = 0; i < 5; i++) {
            append("t", 1, 1_000_000);
        }

        log.removeThrough(2);

        assertThat(log.size()).isEqualTo(3);
        assertThat(read("t", 0).messages()).extracting(Packed::number).containsExactly(3L, 4L, 5L);
        assertThat(read("t", 0).evictedThrough()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void shouldReturnOrReportEachMessageWhileALogThatCameTopicByTopicAges(long agedThrough) {
        Map<String, List<Long>> numbers = Map.of("a", List.of(1L, 4L, 5L), "b", List.of(2L, 3L, 6L));
        for (String topic : List.of("a", "b")) {
            for (long next : numbers.get(topic)) {
                number = next - 1;
                append(topic, 1, 1_000_000);
            }
        }

        log.removeThrough(agedThrough);

        numbers.forEach((topic, all) -> {
            Page page = read(topic, 0);
            assertThat(page.evictedThrough()).isLessThanOrEqualTo(agedThrough);
            assertThat(page.messages().stream().map(Packed::number))
                    .containsExactlyElementsOf(all.stream()
                            .filter(kept -> kept > page.evictedThrough())
                            .toList());
        });
        assertThat(log.size() == 0).as("empty once its newest message has aged").isEqualTo(agedThrough == 6);
    }

    @Test
    void shouldFindAMessageThatArrivesAfterASearch() {
        append("a", 1, 1_000_000);
        assertThat(read("a", 0).messages()).hasSize(1);

        append("b", 1, 1_000_000);

        assertThat(read("b", 0).messages()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 5000})
    void shouldHoldThePromisedMessagesInAPod(int topics) {
        for (int i = 0; i < 150_000; i++) {
            append("sensors/" + i % topics, 256, 55L << 20);
        }
        assertThat(log.displacedThrough()).isZero();
    }

    @Test
    void shouldReturnOrReportEveryMessageWhateverItsSize() {
        Random random = new Random(1);
        Map<Long, Envelope> all = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            Envelope message = append(
                    "t/" + random.nextInt(random.nextBoolean() ? 3 : 9000),
                    random.nextInt(1 << random.nextInt(16)),
                    60_000);
            all.put(message.number(), message);
        }
        List<Packed> kept = read("#", 0).messages();
        assertThat(kept.stream().map(Packed::number).toList()).isNotEmpty().isSorted();
        kept.forEach(packed -> assertThat(packed.unpack()).isEqualTo(all.remove(packed.number())));
        assertThat(all.values())
                .allMatch(message -> read(message.topic(), message.number() - 1).evictedThrough() >= message.number());
        assertThat(read("other/#", 0).evictedThrough()).isZero();
    }

    @Test
    void shouldKeepAllFieldsAndAcceptNoDamagedRecord() {
        Envelope message = new Envelope(
                        "id", "t", Bytes.utf8("payload"), "text/ü", 5, "n", true, "ö", 7, Map.of("k", "", "", "ß"), 99)
                .numbered(3);
        Packed packed = Packed.of(message);
        assertThat(packed.isWellFormed()).isTrue();
        assertThat(packed.unpack()).isEqualTo(message);
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = packed.records().array().clone();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            Packed damaged = new Packed("n", "t", Bytes.wrap(bytes), 0);
            if (damaged.isWellFormed()) {
                assertThat(damaged.unpack().number()).isPositive();
            }
        }
    }

    private Envelope append(String topic, int bytes, long limit) {
        byte[] payload = new byte[bytes];
        Arrays.fill(payload, (byte) (number + 1));
        Envelope message = message(topic, Bytes.wrap(payload));
        log.append(message, limit);
        return message;
    }

    private Envelope message(String topic, Bytes payload) {
        return new Envelope(
                        new UUID(0, ++number).toString(),
                        topic,
                        payload,
                        "",
                        1,
                        "n",
                        false,
                        "",
                        0,
                        Map.of(),
                        Envelope.NEVER)
                .numbered(number);
    }

    private Page read(String filter, long after) {
        return log.read(
                Fetch.newBuilder()
                        .setOrigin("n")
                        .addAllFilters(List.of(filter))
                        .setAfter(after)
                        .setMaxBytes(Integer.MAX_VALUE)
                        .build(),
                number,
                true);
    }
}
