package io.nexusd.client;

import java.util.AbstractList;
import java.util.List;

/**
 * An immutable list with a value beside its elements, which equality ignores. It carries the later properties of public records: a further
 * component would break the record patterns of applications.
 */
final class TaggedList<E> extends AbstractList<E> {
    private final List<E> elements;
    private final Object tag;

    TaggedList(List<E> elements, Object tag) {
        this.elements = List.copyOf(elements);
        this.tag = tag;
    }

    /** As {@link List#copyOf}, and keeps the tag. */
    static <E> List<E> copyOf(List<E> list) {
        return list instanceof TaggedList ? list : List.copyOf(list);
    }

    static <T> T tagOf(List<?> list, Class<T> type, T otherwise) {
        return list instanceof TaggedList<?> tagged && type.isInstance(tagged.tag) ? type.cast(tagged.tag) : otherwise;
    }

    @Override
    public E get(int index) {
        return elements.get(index);
    }

    @Override
    public int size() {
        return elements.size();
    }
}
