package io.nexusd.core.jobs.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.JobStatus;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SegmentIndexTest {
    private static final long SECOND_NS = 1_000_000_000L;

    private final SegmentIndex index = new SegmentIndex();

    @Test
    void shouldHashKeysAsEarlierProcessesHaveStoredThem() {
        // The test vectors of the 64-bit FNV-1a.
        assertThat(SegmentIndex.hash("a")).isEqualTo(Long.hashCode(0xaf63_dc4c_8601_ec8cL));
        assertThat(SegmentIndex.hash("foobar")).isEqualTo(Long.hashCode(0x8594_4171_f739_67e8L));
    }

    @Test
    void shouldKnowTheRangesOfNumbersAndOrders() {
        LongStream.of(5, 3, 9, 7).forEach(number -> {
            index.add(number);
            index.addOrdered((int) number, 1, 10 * number);
        });
        assertThat(List.of(index.firstNumber(), index.lastNumber(), index.firstOrder(), index.lastOrder()))
                .containsExactly(3L, 9L, 30L, 90L);
    }

    @Test
    void shouldTakeTwelveBytesForEachOrderedSlot() {
        index.addOrdered(3, 77, 5);
        assertThat(index.bytes()).isEqualTo(2 * 36 + 32 * 12);
        assertThat(index.keyHash(4)).isZero();
        assertThat(index.order(4)).isZero();
        index.addOrdered(4, 88, 6);
        assertThat(index.bytes()).isEqualTo(2 * 36 + 32 * 12);
        assertThat(List.of(index.keyHash(3), index.keyHash(4))).containsExactly(77, 88);
        assertThat(List.of(index.order(3), index.order(4))).containsExactly(5L, 6L);
    }

    @Test
    void shouldRuleOutKeysByTheLowestTenBitsOfTheirHashes() {
        index.addOrdered(0, 3 * 1024 + 5, 1);
        assertThat(SegmentIndex.keyBit(-1)).isEqualTo(1023);
        assertThat(index.mayHaveKeys(BitSet.valueOf(new long[] {1 << 5}))).isTrue();
        assertThat(index.mayHaveKeys(BitSet.valueOf(new long[] {~(1L << 5)}))).isFalse();
    }

    @Test
    void shouldTakeFourBytesForEachDelayedSlot() {
        index.setStatus(3, JobStatus.due(0, 2999, "", 0));
        index.setStatus(4, JobStatus.due(0, 1, "", -SECOND_NS));
        assertThat(List.of(index.dueSecond(3), index.dueSecond(4))).containsExactly(2, -1);
        assertThat(index.bytes()).isEqualTo(36 + 32 * 4);
        index.setStatus(3, JobStatus.NEW);
        assertThat(index.dueSecond(3)).isEqualTo(Integer.MIN_VALUE);
    }

    @Test
    void shouldTakeNeitherALeaseNorAFailureForADelay() {
        index.setStatus(0, JobStatus.leased(1, new JobStatus.Lease(1, 5000), "", 0));
        index.setStatus(1, JobStatus.failed(1, 0, "", 0));
        assertThat(List.of(index.dueSecond(0), index.dueSecond(1))).containsOnly(Integer.MIN_VALUE);
        assertThat(List.of(index.isFailed(0), index.isFailed(1))).containsExactly(false, true);
        assertThat(index.bytes()).isZero();
    }
}
