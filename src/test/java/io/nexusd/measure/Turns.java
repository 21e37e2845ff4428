package io.nexusd.measure;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * The results of candidates that take their turns directly after each other, so that other activity on the machine affects them alike.
 *
 * @param <C> a candidate
 * @param <R> the result of a turn
 */
public final class Turns<C, R> {
    private final Map<C, List<R>> results = new LinkedHashMap<>();

    /** Runs rounds, after some that do not count. */
    public static <C, R> Turns<C, R> take(List<C> candidates, int warmUpRounds, int rounds, Function<C, R> turn) {
        Turns<C, R> warmUp = new Turns<>();
        Turns<C, R> turns = new Turns<>();
        for (int round = 0; round < warmUpRounds; round++) {
            warmUp.round(candidates, turn);
        }
        for (int round = 0; round < rounds; round++) {
            turns.round(candidates, turn);
        }
        return turns;
    }

    /** Gives each candidate a turn. */
    public void round(List<C> candidates, Function<C, R> turn) {
        for (C candidate : candidates) {
            R result = turn.apply(candidate);
            results.computeIfAbsent(candidate, any -> new ArrayList<>()).add(result);
        }
    }

    /** The results of a candidate; empty if it had no turn. */
    public List<R> of(C candidate) {
        return results.getOrDefault(candidate, List.of());
    }

    public double median(C candidate, ToDoubleFunction<R> figure) {
        return Median.of(of(candidate), figure);
    }

    public long sum(C candidate, ToLongFunction<R> figure) {
        return of(candidate).stream().mapToLong(figure).sum();
    }

    /** The median and range of the ratios of all rounds; empty unless there are two candidates with turns. */
    public String ratio(C candidate, C other, ToDoubleFunction<R> figure) {
        if (candidate.equals(other) || of(candidate).isEmpty() || of(other).isEmpty()) {
            return "";
        }
        return Median.withRange(IntStream.range(0, of(candidate).size())
                .mapToDouble(round -> figure.applyAsDouble(of(candidate).get(round))
                        / figure.applyAsDouble(of(other).get(round)))
                .toArray());
    }
}
