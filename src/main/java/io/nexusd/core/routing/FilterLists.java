package io.nexusd.core.routing;

import io.nexusd.model.Utf8Order;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Compares the lists of filters that a node announces one after the other. They may be long. */
final class FilterLists {

    private FilterLists() {}

    /** Passes on the filters that have gone and those that have come, and returns both. The lists are {@link #ordered}. */
    static List<String> compare(
            List<String> before, List<String> after, Consumer<String> removed, Consumer<String> added) {
        List<String> changed = new ArrayList<>();
        Utf8Order.without(before, after).forEach(removed.andThen(changed::add));
        Utf8Order.without(after, before).forEach(added.andThen(changed::add));
        return changed;
    }

    /** The distinct filters in byte order. Nodes send them so, in which case the list is returned unchanged. */
    static List<String> ordered(List<String> filters) {
        for (int i = 1; i < filters.size(); i++) {
            if (Utf8Order.INSTANCE.compare(filters.get(i - 1), filters.get(i)) >= 0) {
                return filters.stream().distinct().sorted(Utf8Order.INSTANCE).toList();
            }
        }
        return filters;
    }
}
