package io.nexusd.security;

import io.nexusd.model.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The relations between filters by the rules of {@link Topic#matches}. Filters must be valid. A topic is a filter without wildcards, so
 * both methods also take topics and then return what {@link Topic#matches} returns.
 *
 * <p>A final {@code #} matches the remaining levels and the parent, so {@code a/#} contains {@code a}. A topic has at least one level, so
 * {@code #} and {@code +/#} match the same topics. Wildcards at the first level do not match topics that begin with {@code $}.
 *
 * <p>The maximum size of a topic is not considered: filters also overlap if only a topic of more than {@value Topic#MAX_BYTES} bytes would
 * match both.
 */
public final class FilterRelations {
    private FilterRelations() {}

    /** Whether the pattern matches every topic that the filter matches. */
    public static boolean contains(String pattern, String filter) {
        if (pattern.startsWith("$") != filter.startsWith("$")) {
            return false;
        }
        String contained = filter.equals("#") ? "+/#" : filter;
        int p = 0;
        int f = 0;
        while (f < contained.length()) {
            if (p >= pattern.length()) {
                return false;
            }
            if (pattern.charAt(p) == '#') {
                return true;
            }
            int patternEnd = endOfLevel(pattern, p);
            int filterEnd = endOfLevel(contained, f);
            boolean any = pattern.charAt(p) == '+' && contained.charAt(f) != '#';
            if (!any && !isSameText(pattern, p, patternEnd, contained, f, filterEnd)) {
                return false;
            }
            p = patternEnd + 1;
            f = filterEnd + 1;
        }
        return isEndOrRest(pattern, p);
    }

    /** Whether there is a topic that both filters match. */
    public static boolean overlap(String one, String other) {
        if (one.startsWith("$") != other.startsWith("$")) {
            return false;
        }
        int i = 0;
        int j = 0;
        while (i < one.length() && j < other.length()) {
            if (one.charAt(i) == '#' || other.charAt(j) == '#') {
                return true;
            }
            int oneEnd = endOfLevel(one, i);
            int otherEnd = endOfLevel(other, j);
            boolean any = one.charAt(i) == '+' || other.charAt(j) == '+';
            if (!any && !isSameText(one, i, oneEnd, other, j, otherEnd)) {
                return false;
            }
            i = oneEnd + 1;
            j = otherEnd + 1;
        }
        return isEndOrRest(one, i) && isEndOrRest(other, j);
    }

    /** The filter that matches exactly the topics that both filters match; empty if there is no such topic. */
    public static Optional<String> intersection(String one, String other) {
        if (!overlap(one, other)) {
            return Optional.empty();
        }
        List<String> first = List.of(one.split("/"));
        List<String> second = List.of(other.split("/"));
        List<String> levels = new ArrayList<>();
        for (int i = 0; i < Math.min(first.size(), second.size()); i++) {
            if (first.get(i).equals("#") || second.get(i).equals("#")) {
                List<String> narrower = first.get(i).equals("#") ? second : first;
                levels.addAll(narrower.subList(i, narrower.size()));
                break;
            }
            levels.add(first.get(i).equals("+") ? second.get(i) : first.get(i));
        }
        return Optional.of(String.join("/", levels));
    }

    /** Whether a filter matches the parent of the level at this position, which is past the end if there is no such level. */
    private static boolean isEndOrRest(String filter, int start) {
        return start >= filter.length() || filter.charAt(start) == '#';
    }

    private static int endOfLevel(String filter, int start) {
        int slash = filter.indexOf('/', start);
        return slash < 0 ? filter.length() : slash;
    }

    private static boolean isSameText(String one, int start, int end, String other, int otherStart, int otherEnd) {
        return end - start == otherEnd - otherStart && one.regionMatches(start, other, otherStart, end - start);
    }
}
