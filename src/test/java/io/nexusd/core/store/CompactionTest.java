package io.nexusd.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CompactionTest {
    private static final int MAX_BLOCKS = 4;

    @Test
    void shouldPreferTwoHalfEmptyBlocksToAnEmptierOneBetweenFullOnes() {
        assertThat(startAmong(100, 10, 100, 100, 100, 45, 45, 100)).isEqualTo(5);
    }

    @Test
    void shouldChooseTheRunWithTheFewestMoves() {
        assertThat(startAmong(60, 60, 60, 100, 30, 30, 100, 45, 45, 100)).isEqualTo(4);
    }

    @Test
    void shouldChooseTheEmptiestBlockWhereNoRunFreesOne() {
        assertThat(startAmong(90, 90, 80, 90, 90, 90, 1)).isEqualTo(2);
    }

    @Test
    void shouldNotMoveRecordsThatLeaveInOrderAfterLargerOnes() {
        AtomicInteger moves = new AtomicInteger();
        Chain chain = new Chain(new Records(), (from, to, count) -> moves.addAndGet(count));
        Queue<Long> addresses = new ArrayDeque<>();

        for (int i = 0; i < 20_000; i++) {
            if (i >= 1000) {
                chain.release(addresses.remove());
            }
            chain.compact(4);
            addresses.add(chain.append(0, Bytes.wrap(new byte[4097], 1, i < 2000 ? 4096 : 340)));
        }

        assertThat(moves).hasValue(0);
    }

    /** The index of the chosen block among blocks that are full to these percentages. */
    private static int startAmong(int... livePercents) {
        List<ChainBlock> blocks = new ArrayList<>();
        for (int percent : livePercents) {
            ChainBlock block = new ChainBlock(blocks.size(), new byte[1000]);
            block.size = block.array.length;
            block.liveBytes = 10 * percent;
            if (!blocks.isEmpty()) {
                block.previous = blocks.get(blocks.size() - 1);
                block.previous.next = block;
            }
            blocks.add(block);
        }
        return Compaction.start(blocks.get(0), blocks.get(blocks.size() - 1), MAX_BLOCKS).slot;
    }
}
