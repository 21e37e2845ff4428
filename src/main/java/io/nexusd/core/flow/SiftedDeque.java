package io.nexusd.core.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A deque from which the oldest element of a kind can be removed in constant time on average: the elements before it are set aside in their
 * order, and are not examined again. Not thread-safe.
 */
final class SiftedDeque<E> {
    private final CompactDeque<E> rest = new CompactDeque<>();

    /** The elements that precede the rest; null instead of empty. */
    private CompactDeque<E> passed;

    void add(E element) {
        rest.add(element);
    }

    /** Null when empty. */
    E peek() {
        return (passed == null ? rest : passed).view().peek();
    }

    /** Null when empty. */
    E poll() {
        if (passed == null) {
            return rest.view().poll();
        }
        E first = passed.view().remove();
        forgetEmpty();
        return first;
    }

    /** Removes the oldest element of a kind, which must be the same in all calls; null if there is none. */
    E pollOldest(Predicate<E> kind) {
        E next = rest.view().poll();
        for (; next != null && !kind.test(next); next = rest.view().poll()) {
            passed = passed == null ? new CompactDeque<>() : passed;
            passed.add(next);
        }
        return next;
    }

    /** Null when empty. */
    E pollLast() {
        E last =
                (passed != null && rest.view().isEmpty() ? passed : rest).view().pollLast();
        forgetEmpty();
        return last;
    }

    /** Tests the elements in order. */
    void removeIf(Predicate<E> condition) {
        if (passed != null) {
            passed.view().removeIf(condition);
            forgetEmpty();
        }
        rest.view().removeIf(condition);
    }

    /** Removes and returns all elements in order. */
    List<E> drain() {
        List<E> elements = new ArrayList<>(size());
        removeIf(elements::add);
        compact();
        return elements;
    }

    private void forgetEmpty() {
        passed = passed == null || passed.view().isEmpty() ? null : passed;
    }

    boolean isEmpty() {
        return passed == null && rest.view().isEmpty();
    }

    int size() {
        return rest.view().size() + (passed == null ? 0 : passed.view().size());
    }

    long arrayBytes() {
        return rest.arrayBytes() + (passed == null ? 0 : passed.arrayBytes());
    }

    void compact() {
        rest.compact();
        if (passed != null) {
            passed.compact();
        }
    }
}
