package io.nexusd.soak;

import io.nexusd.testkit.Median;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Judges evenly spaced samples of memory: the last quarter against the second, since caches and logs fill in the first. */
final class MemoryTrend {
    static final int MIN_SAMPLES = 8;

    private static final double TOLERATED_GROWTH = 1.1;

    private final String name;
    private final List<Double> samplesMb = new ArrayList<>();

    MemoryTrend(String name) {
        this.name = name;
    }

    void add(double mb) {
        samplesMb.add(mb);
    }

    boolean isFlat() {
        return samplesMb.size() >= MIN_SAMPLES && quarter(3) <= TOLERATED_GROWTH * quarter(1);
    }

    String row() {
        return String.format(
                Locale.ROOT,
                "| %s | %.1f | %.1f | %.1f | %.1f |",
                name,
                quarter(0),
                quarter(1),
                quarter(2),
                quarter(3));
    }

    private double quarter(int index) {
        int size = samplesMb.size();
        return Median.of(samplesMb.subList(index * size / 4, (index + 1) * size / 4), Double::doubleValue);
    }
}
