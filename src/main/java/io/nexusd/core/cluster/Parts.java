package io.nexusd.core.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/** Divides what is too large for one note. */
public final class Parts {
    private Parts() {}

    /** Views of consecutive elements, each within the limit or with a single element. */
    public static <T> List<List<T>> of(List<T> elements, ToIntFunction<T> bytes, int maxBytes) {
        List<List<T>> parts = new ArrayList<>();
        for (int from = 0, to; from < elements.size(); from = to) {
            long size = bytes.applyAsInt(elements.get(from));
            for (to = from + 1; to < elements.size(); to++) {
                size += bytes.applyAsInt(elements.get(to));
                if (size > maxBytes) {
                    break;
                }
            }
            parts.add(elements.subList(from, to));
        }
        return parts;
    }
}
