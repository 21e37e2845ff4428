package io.nexusd.config.schema;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Suggests known names that are similar to an unknown one. */
public final class Suggestion {
    /** Longer names are not compared, since the cost is quadratic in the length. */
    private static final int MAX_LENGTH = 80;

    /** Shorter names are similar to too many others. */
    private static final int MIN_LENGTH = 3;

    private static final int FAR = Integer.MAX_VALUE;

    private Suggestion() {}

    /** Returns {@code "; did you mean 'x'?"}, or an empty text if no known name is similar. */
    public static String near(String unknown, Collection<String> known) {
        String wanted = normal(unknown);
        if (wanted.length() < MIN_LENGTH || wanted.length() > MAX_LENGTH) {
            return "";
        }
        String nearest = "";
        int least = FAR;
        for (String name : known) {
            int distance = distance(wanted, normal(name));
            if (distance < least) {
                least = distance;
                nearest = name;
            }
        }
        return least == FAR ? "" : "; did you mean '" + nearest + "'?";
    }

    /**
     * Does the same as {@link #near}, but if no name is similar returns {@code "; the nearest key is 'x'"}, with the name that has the
     * most words in common, and among these the smallest edit distance.
     */
    public static String nearest(String unknown, Collection<String> known) {
        String near = near(unknown, known);
        if (!near.isEmpty() || unknown.length() > MAX_LENGTH) {
            return near;
        }
        List<String> words = List.of(normal(unknown).split("-"));
        return known.stream()
                .min(Comparator.comparingLong((String name) -> -words.stream()
                                .filter(List.of(normal(name).split("-"))::contains)
                                .count())
                        .thenComparingInt(name -> steps(normal(unknown), normal(name))))
                .map(name -> "; the nearest key is '" + name + "'")
                .orElse("");
    }

    /**
     * Returns the edit distance to the name, or to its last element in case the section is missing or wrong. {@link #FAR} if the names
     * are not similar.
     */
    private static int distance(String wanted, String name) {
        int whole = nearSteps(wanted, name);
        int dot = name.lastIndexOf('.');
        if (dot < 0) {
            return whole;
        }
        int part = nearSteps(wanted.substring(wanted.lastIndexOf('.') + 1), name.substring(dot + 1));
        // Prefer names in the given section.
        return Math.min(whole, part == FAR ? FAR : part + 1);
    }

    private static int nearSteps(String wanted, String name) {
        int steps = steps(wanted, name);
        return steps <= tolerance(wanted.length()) ? steps : FAR;
    }

    /** Returns the maximum edit distance of similar names. Two swapped letters have distance 2, too much for a short word. */
    private static int tolerance(int length) {
        if (length < 5) {
            return 1;
        }
        return length < 16 ? 2 : 3;
    }

    /** Removes the prefixes that all flags or variables share, which would make any two of them similar. */
    private static String normal(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^(--|nexusd-)", "");
    }

    /** Levenshtein distance with two rows. */
    private static int steps(String a, String b) {
        int[] previous = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] current = new int[b.length() + 1];
            current[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replaced, Math.min(previous[j], current[j - 1]) + 1);
            }
            previous = current;
        }
        return previous[b.length()];
    }
}
