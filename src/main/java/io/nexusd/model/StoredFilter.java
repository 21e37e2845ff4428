package io.nexusd.model;

import java.util.List;

/**
 * Marks a filter of a stored session in the interest of a node, as the further element {@code $stored/filter}. That form is a valid filter which
 * matches no topic that can be published to, so a node that does not know the mark routes nothing by it.
 */
public final class StoredFilter {
    private static final String PREFIX = "$stored/";

    private StoredFilter() {}

    /** The mark of a valid filter. One that would be too long for a filter covers the first levels and all below them. */
    public static String markOf(String filter) {
        String mark = PREFIX + filter;
        for (int end = filter.length(); Topic.problemWithFilter(mark).isPresent(); ) {
            end = filter.lastIndexOf('/', end - 1);
            mark = PREFIX + filter.substring(0, end + 1) + "#";
        }
        return mark;
    }

    public static List<String> marksOf(List<String> filters) {
        return filters.stream().map(StoredFilter::markOf).toList();
    }

    /** The filter that a mark stands for. */
    public static String markedBy(String mark) {
        return mark.substring(PREFIX.length());
    }

    public static boolean isMark(String interest) {
        return interest.startsWith(PREFIX) && interest.length() > PREFIX.length();
    }

    /** The filters that an interest marks. */
    public static List<String> markedIn(List<String> interest) {
        return interest.stream()
                .filter(StoredFilter::isMark)
                .map(StoredFilter::markedBy)
                .toList();
    }
}
