package io.nexusd.sim;

import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/** The seeds of a test. */
public final class Seeds {
    private Seeds() {}

    /** The first draws of a {@code Random} hardly differ between neighbouring seeds, so the seed is mixed first. */
    public static Random random(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    /** The first seeds, or as many as {@code -Dnexusd.seeds}, or only {@code -Dnexusd.seed}. */
    public static LongStream of(int count) {
        Long only = Long.getLong("nexusd.seed");
        return only == null
                ? LongStream.rangeClosed(1, Integer.getInteger("nexusd.seeds", count))
                : LongStream.of(only);
    }
}
