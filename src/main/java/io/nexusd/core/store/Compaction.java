package io.nexusd.core.store;

/**
 * Chooses where a {@link Chain} moves records together. The emptiest block alone is a poor guide: its room would travel through the full
 * blocks after it, and all their records would move.
 */
final class Compaction {
    /** Records do not fill the end of a block. This part of a block is allowed for that. */
    private static final int MARGIN_DIVISOR = 32;

    private Compaction() {}

    /**
     * The first block of the run that frees its last block with the fewest moves for that block's size. Without such a run, the emptiest
     * block, whose room then gathers more on its way.
     *
     * @param last still gets records, and belongs to no run
     */
    static ChainBlock start(ChainBlock first, ChainBlock last, int maxBlocks) {
        ChainBlock emptiest = first;
        ChainBlock cheapest = null;
        double lowestCost = Double.MAX_VALUE;
        for (ChainBlock freed = first; freed != last; freed = freed.next) {
            emptiest = freed.spareBytes() > emptiest.spareBytes() ? freed : emptiest;
            long needed = (long) freed.liveBytes + freed.array.length / MARGIN_DIVISOR;
            double limit = lowestCost * freed.array.length;
            long moved = freed.liveBytes;
            ChainBlock start = freed;
            for (int count = 1; needed > 0 && moved < limit && count < maxBlocks && start != first; count++) {
                start = start.previous;
                needed -= start.spareBytes();
                moved += start.liveBytes;
            }
            if (needed <= 0 && moved < limit) {
                cheapest = start;
                lowestCost = (double) moved / freed.array.length;
            }
        }
        return cheapest == null ? emptiest : cheapest;
    }
}
