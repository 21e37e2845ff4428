package io.nexusd.measure;

import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** The median of measurements; of an even number, the mean of the two in the middle. */
public final class Median {
    private Median() {}

    public static double of(double... values) {
        double[] sorted = DoubleStream.of(values).sorted().toArray();
        int half = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
    }

    /** The median with the lowest and the highest value, in Markdown. */
    public static String withRange(double... values) {
        DoubleSummaryStatistics range = DoubleStream.of(values).summaryStatistics();
        return String.format(Locale.ROOT, "**%.2f** (%.2f to %.2f)", of(values), range.getMin(), range.getMax());
    }

    public static <T> double of(Collection<T> results, ToDoubleFunction<T> figure) {
        return of(results.stream().mapToDouble(figure).toArray());
    }
}
