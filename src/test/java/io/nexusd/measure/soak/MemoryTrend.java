package io.nexusd.measure.soak;

import io.nexusd.measure.Median;
import io.nexusd.measure.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

    Object[] row() {
        return Stream.concat(
                        Stream.of(name), IntStream.range(0, 4).mapToObj(index -> Table.format("%.1f", quarter(index))))
                .toArray();
    }

    private double quarter(int index) {
        int size = samplesMb.size();
        return Median.of(samplesMb.subList(index * size / 4, (index + 1) * size / 4), Double::doubleValue);
    }
}
