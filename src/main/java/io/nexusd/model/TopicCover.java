package io.nexusd.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A bounded set of filters that covers any number of topics, with the highest number noted for each. Topics are kept exactly while there
 * is room, then by their first level, and at last all together. So an answer may be too high, but is never too low. Not thread-safe.
 */
public final class TopicCover {
    private static final String ALL = "#";

    private final int limit;
    private final Map<String, Long> exact = new HashMap<>();
    private final Map<String, Long> coarse = new HashMap<>();

    public TopicCover(int limit) {
        this.limit = limit;
    }

    /** Notes a topic, or a filter of another cover. Returns the filter that was added for it, or null if it was covered. */
    public String add(String topic, long number) {
        boolean isExact = keepsExactly(topic);
        String filter = isExact ? topic : coarse(topic);
        Map<String, Long> numbers = isExact ? exact : coarse;
        int before = numbers.size();
        numbers.merge(filter, number, Math::max);
        return numbers.size() > before ? filter : null;
    }

    /** Whether a topic would be noted without effect on the answers for others. */
    public boolean keepsExactly(String topic) {
        return !topic.endsWith(ALL) && (exact.size() < limit || exact.containsKey(topic));
    }

    private String coarse(String topic) {
        int slash = topic.indexOf('/');
        String filter = (slash < 0 ? topic : topic.substring(0, slash)) + "/#";
        boolean fits = coarse.containsKey(filter)
                || (coarse.size() < limit && Topic.problemWithFilter(filter).isEmpty());
        return fits ? filter : ALL;
    }

    /** The highest number of the topics that these filters may match, 0 for none. */
    public long highest(List<String> filters) {
        long highest = 0;
        for (String filter : filters) {
            highest = Math.max(
                    highest, Topic.hasWildcard(filter) ? highest(exact, filter) : exact.getOrDefault(filter, 0L));
            highest = Math.max(highest, highest(coarse, filter));
        }
        return highest;
    }

    private static long highest(Map<String, Long> numbers, String filter) {
        long highest = 0;
        for (Map.Entry<String, Long> entry : numbers.entrySet()) {
            if (entry.getValue() > highest && overlaps(entry.getKey(), filter)) {
                highest = entry.getValue();
            }
        }
        return highest;
    }

    public Map<String, Long> numbers() {
        Map<String, Long> all = new HashMap<>(exact);
        all.putAll(coarse);
        return all;
    }

    /** The wide ones come first, since one of them settles most comparisons with a large fleet. */
    public List<String> filters() {
        return Stream.concat(coarse.keySet().stream(), exact.keySet().stream()).toList();
    }

    public boolean isEmpty() {
        return exact.isEmpty() && coarse.isEmpty();
    }

    /** Whether a filter of a subscription may match a topic that the filters of a cover stand for. */
    public static boolean overlaps(List<String> cover, List<String> filters) {
        // Without streams, since each interruption asks for each subscription.
        for (String filter : filters) {
            boolean isTopic = !Topic.hasWildcard(filter);
            for (String element : cover) {
                if ((isTopic && !element.endsWith(ALL)) ? element.equals(filter) : overlaps(element, filter)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean overlaps(String element, String filter) {
        if (!element.endsWith(ALL)) {
            return hasSameStart(element, filter) && Topic.matches(filter, element);
        }
        int level = element.length() - 2;
        return element.equals(ALL)
                || filter.startsWith("+")
                || filter.equals(ALL)
                || (filter.regionMatches(0, element, 0, level)
                        && (filter.length() == level || filter.charAt(level) == '/'));
    }

    /** Rules out most topics without splitting them, since every subscription is compared with every element of a cover. */
    private static boolean hasSameStart(String topic, String filter) {
        for (int i = 0; i < Math.min(topic.length(), filter.length()); i++) {
            if (topic.charAt(i) != filter.charAt(i)) {
                return filter.charAt(i) == '+' || filter.charAt(i) == '#';
            }
        }
        return true;
    }
}
