package io.nexusd.mesh.gossip;

import io.nexusd.model.Utf8Order;
import java.util.ArrayList;
import java.util.List;

/** Operations on lists of distinct filters in ascending byte order, each in one pass. */
final class FilterLists {
    /** The most bytes of one character of a Java string in UTF-8. */
    private static final int BYTES_PER_CHAR = 3;

    /** The tag and the length of a filter in a frame. */
    private static final int BYTES_PER_FILTER = 3;

    private FilterLists() {}

    static List<String> union(List<String> list, List<String> other) {
        List<String> union = new ArrayList<>(list.size() + other.size());
        int at = 0;
        for (String filter : list) {
            while (at < other.size() && Utf8Order.INSTANCE.compare(other.get(at), filter) < 0) {
                union.add(other.get(at++));
            }
            at += at < other.size() && other.get(at).equals(filter) ? 1 : 0;
            union.add(filter);
        }
        union.addAll(other.subList(at, other.size()));
        return List.copyOf(union);
    }

    /** The end of the longest part of a list that begins at a position and has at most that many bytes in a frame. */
    static int endWithin(List<String> filters, int from, int maxBytes) {
        int end = from;
        for (int bytes = 0; end < filters.size(); end++) {
            bytes += bytes(filters.get(end));
            if (bytes > maxBytes) {
                break;
            }
        }
        return end;
    }

    private static int bytes(String filter) {
        int bytes = BYTES_PER_FILTER;
        for (int i = 0; i < filter.length(); i++) {
            bytes += filter.charAt(i) < 0x80 ? 1 : BYTES_PER_CHAR;
        }
        return bytes;
    }
}
