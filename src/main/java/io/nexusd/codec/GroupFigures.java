package io.nexusd.codec;

import io.nexusd.proto.notes.Wire.Figures;

/** Calculates with the figures of a group. */
public final class GroupFigures {
    private GroupFigures() {}

    /** The jobs that a free worker would get now. The field of this name has the delayed ones too. */
    public static long waiting(Figures group) {
        return group.getWaiting() - group.getDelayed();
    }

    public static Figures sum(Figures one, Figures other) {
        Figures.Builder sum = other.toBuilder();
        MessageSums.add(sum, one);
        return sum.setOldestAgeMs(Math.max(one.getOldestAgeMs(), other.getOldestAgeMs()))
                .setPausedMs(Math.max(one.getPausedMs(), other.getPausedMs()))
                .build();
    }
}
