package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Retention.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetainedTombstonesTest {
    private static final long NOW = TimeUnit.DAYS.toNanos(100);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    private final RetainedTombstones tombstones = new RetainedTombstones();

    private void add(String topic) {
        tombstones.add(new Version(topic, 1, "n", "id", false), NOW);
    }

    private List<String> topics() {
        return tombstones.versions().stream().map(Version::topic).toList();
    }

    @Test
    void shouldKeepTombstonesForAnHourWithoutADisk() {
        add("cleared");
        tombstones.reap(NOW + HOUR);
        assertThat(topics()).containsExactly("cleared");
        tombstones.reap(NOW + HOUR + 1);
        assertThat(topics()).isEmpty();
    }

    @Test
    void shouldKeepTombstonesForThirtyDaysWithADiskAndDeparturesForAnHour() {
        add("cleared");
        tombstones.add(RetainedStore.version(TestValues.present("host", "client", "left", "", 1)), NOW);
        tombstones.keepLong();
        tombstones.reap(NOW + HOUR);
        assertThat(topics()).containsExactly("cleared", "left");
        tombstones.reap(NOW + HOUR + 1);
        assertThat(topics()).containsExactly("cleared");
        tombstones.reap(NOW + 720 * HOUR);
        assertThat(topics()).containsExactly("cleared");
        tombstones.reap(NOW + 720 * HOUR + 1);
        assertThat(topics()).isEmpty();
        assertThat(tombstones.bytes()).isZero();
    }

    @Test
    void shouldDropTheOldestBeyondItsMemory() {
        tombstones.limit(3 * (RetainedTombstones.BYTES + 1));
        List.of("a", "b", "c", "b").forEach(this::add);
        assertThat(topics()).containsExactly("a", "c", "b");
        add("longer");
        assertThat(topics()).containsExactly("b", "longer");
    }

    @Test
    void shouldDropTheOldestBeyondItsLimit() {
        IntStream.range(0, RetainedTombstones.MAX_TOMBSTONES).forEach(i -> add(Integer.toString(i)));
        assertThat(tombstones.get("0").cleared()).isTrue();
        List<String> changed = new ArrayList<>();
        tombstones.watch(changed::add);
        add("further");
        assertThat(tombstones.get("0")).isNull();
        assertThat(changed).containsExactly("further", "0");
    }

    @Test
    void shouldDoubtAPresentValueAboveATombstoneWhenItsDepartureIsForgotten() {
        RetainedStore store = new RetainedStore(10, 1 << 20);
        store.tombstones().keepLong();
        store.offer(TestValues.withPayload("a", 2, 0), NOW);
        store.offer(TestValues.present("host", "client", "a", "", 4), NOW);
        store.reap(NOW + 2 * HOUR);

        assertThat(store.mayHaveDeparted(TestValues.present("host", "client", "a", "here", 3)))
                .isTrue();
    }
}
