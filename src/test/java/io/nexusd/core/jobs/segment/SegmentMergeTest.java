package io.nexusd.core.jobs.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.FakeDisk;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.Restarted;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.FinishedSeries;
import io.nexusd.sim.Seeds;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Copies that have changed independently merge to one result, in any order and grouping, and any number of times. */
class SegmentMergeTest extends JobFixture {
    private static final int SLOTS = 12;
    private static final SegmentId ID = new SegmentId(Series.of(GROUP, 1, Series.Kind.PLAIN), 3);

    private final List<JobCopy> jobs = Stream.generate(this::job).limit(SLOTS).toList();

    /** All that a copy knows. */
    private record Contents(Head head, List<List<Object>> jobs) {}

    private final class Copy {
        private final NodeId node;
        private final FakeDisk own = new FakeDisk(disk::wallMs);
        private final SegmentTable table;
        private final Segment segment;

        Copy(String name) {
            node = new NodeId(name);
            table = new SegmentTable(node, clock, own);
            segment = table.obtain(ID, Assignment.UNKNOWN);
        }

        Copy change(Random random) {
            for (int steps = random.nextInt(40); steps > 0; steps--) {
                int slot = random.nextInt(SLOTS);
                switch (random.nextInt(8)) {
                    case 0 -> table.end(segment, slot);
                    case 1 -> table.offer(segment, slot);
                    case 2 -> table.assign(segment, segment.assignment().next(node, Optional.empty()));
                    case 3, 4 -> table.update(segment, slot, table.nextRevision(segment, slot), status(random));
                    default -> table.merge(segment, new Item(slot, 0, jobs.get(slot)), random.nextBoolean());
                }
            }
            return this;
        }

        private JobStatus status(Random random) {
            return random.nextBoolean()
                    ? JobStatus.due(random.nextInt(1, 9), random.nextInt(3) * MINUTE, node.value(), nowNs)
                    : JobStatus.failed(random.nextInt(1, 9), 0, node.value(), nowNs);
        }

        List<Item> items(BitSet slots) {
            List<Item> items = new ArrayList<>();
            new SegmentReader(table, own, null).read(segment, slots, found -> items.addAll(found.orElseThrow()));
            own.answer();
            return items;
        }

        /** Takes what its digest lacks of another copy, and returns whether that was anything. */
        boolean take(Copy other) {
            Digest digest =
                    SegmentCodec.decode(SegmentCodec.encode(segment.digest()).build());
            boolean isAhead = other.segment.isAheadOf(digest.head());
            boolean isNew = table.merge(
                    segment,
                    SegmentCodec.decode(
                            SegmentCodec.encode(other.segment.head()).build()));
            assertThat(isNew).isEqualTo(isAhead);
            for (Item item : other.items(other.segment.missingFrom(digest))) {
                assertThat(table.merge(segment, item, true)).isTrue();
                isNew = true;
            }
            return isNew;
        }

        Contents contents() {
            return contentsOf(segment, items(segment.bodies()));
        }
    }

    private Contents contentsOf(Segment segment, List<Item> items) {
        return new Contents(
                segment.head(),
                items.stream()
                        .map(item -> List.<Object>of(
                                item.slot(),
                                item.job().id(),
                                SegmentCodec.encode(item.revision(), item.job().status(), 0, nowNs)
                                        .build()))
                        .toList());
    }

    private List<Copy> copies(long seed) {
        Random random = Seeds.random(seed);
        return Stream.of("a", "b", "c")
                .map(name -> new Copy(name).change(random))
                .toList();
    }

    private Copy merged(Copy... copies) {
        Copy result = new Copy("merged");
        Stream.of(copies).forEach(result::take);
        return result;
    }

    static LongStream seeds() {
        return Seeds.of(100);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldBeCommutativeAssociativeAndIdempotent(long seed) {
        List<Copy> all = copies(seed);
        Copy a = all.get(0);
        Copy b = all.get(1);
        Copy c = all.get(2);
        assertThat(merged(a, b).contents()).isEqualTo(merged(b, a).contents());
        assertThat(merged(merged(a, b), c).contents())
                .isEqualTo(merged(a, merged(b, c)).contents());
        assertThat(merged(a, a).contents()).isEqualTo(a.contents());
        Copy result = merged(a, b, c);
        assertThat(all).noneMatch(result::take);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepEachEndEachOpenJobAndTheLatestOfAllElse(long seed) {
        List<Copy> copies = copies(seed);
        List<Segment> all = copies.stream().map(copy -> copy.segment).toList();
        Segment result = merged(copies.toArray(Copy[]::new)).segment;
        assertThat(result.assignment())
                .isEqualTo(Collections.max(all.stream().map(Segment::assignment).toList()));
        assertThat(result.size())
                .isEqualTo(all.stream().mapToInt(Segment::size).max().orElseThrow());
        IntStream.range(0, SLOTS).forEach(slot -> {
            boolean isOpen = all.stream().noneMatch(each -> each.hasEnded(slot));
            assertThat(result.hasEnded(slot)).isEqualTo(!isOpen);
            assertThat(result.has(slot)).isEqualTo(isOpen && all.stream().anyMatch(each -> each.has(slot)));
            assertThat(result.wasOffered(slot))
                    .isEqualTo(isOpen && all.stream().anyMatch(each -> each.wasOffered(slot)));
            assertThat(result.revision(slot))
                    .isEqualTo(
                            isOpen
                                    ? all.stream()
                                            .mapToLong(each -> each.revision(slot))
                                            .max()
                                            .orElseThrow()
                                    : 0);
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldStoreTheSameResultFromPartsThatAreShuffledAndRepeated(long seed) {
        List<Copy> all = copies(seed);
        Copy result = new Copy("result");
        List<Runnable> parts = new ArrayList<>();
        for (Copy copy : all) {
            parts.add(() -> result.table.merge(result.segment, copy.segment.head()));
            copy.items(copy.segment.bodies())
                    .forEach(item -> parts.add(() -> result.table.merge(result.segment, item, true)));
            parts.add(result.table::flush);
        }
        parts.addAll(List.copyOf(parts));
        Collections.shuffle(parts, Seeds.random(seed));
        parts.forEach(Runnable::run);
        result.table.flush();

        Contents expected = merged(all.toArray(Copy[]::new)).contents();
        assertThat(result.contents()).isEqualTo(expected);
        assertThat(result.own.bodies()).hasSameSizeAs(expected.jobs());
        assertThat(result.table.bodyBytes()).isZero();
        Restarted next = new Restarted(clock, result.own);
        next.scan();
        assertThat(contentsOf(next.table.get(ID), next.read(next.table.get(ID))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldMergeFinishedRangesToTheirUnion(long seed) {
        Random random = Seeds.random(seed);
        List<SegmentId> ids = IntStream.range(0, 40)
                .mapToObj(i -> new SegmentId(Series.of(GROUP, i % 2, Series.Kind.PLAIN), i / 2))
                .toList();
        Set<SegmentId> expected = new HashSet<>();
        List<FinishedSeries> notes = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            FinishedSegments copy = new FinishedSegments(new FakeDisk(disk::wallMs), clock);
            ids.stream().filter(id -> random.nextInt(4) == 0).forEach(id -> {
                copy.add(id);
                expected.add(id);
            });
            notes.addAll(copy.changedWithin(0));
        }
        Collections.shuffle(notes, random);
        int cut = random.nextInt(notes.size());
        FinishedSegments relay = new FinishedSegments(new FakeDisk(disk::wallMs), clock);
        notes.subList(0, cut).forEach(relay::merge);
        FinishedSegments result = new FinishedSegments(disk, clock);
        notes.subList(cut, notes.size()).forEach(result::merge);
        relay.changedWithin(0).forEach(result::merge);

        assertThat(notes).allMatch(note -> result.merge(note).isEmpty());
        for (FinishedSegments copy : List.of(result, new Restarted(clock, disk).table.finished())) {
            assertThat(ids).filteredOn(copy::contains).containsExactlyInAnyOrderElementsOf(expected);
        }
    }
}
