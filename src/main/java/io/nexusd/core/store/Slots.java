package io.nexusd.core.store;

import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** Objects under small numbers, so that a record can refer to them. The number of a removed object is used again. Not thread-safe. */
final class Slots<T> {
    private static final int FIRST_CAPACITY = 4;

    private Object[] objects = new Object[FIRST_CAPACITY];
    private int[] free = new int[FIRST_CAPACITY];
    private int freeCount;
    private int end;

    /** The number that the next object gets. */
    int next() {
        return freeCount > 0 ? free[freeCount - 1] : end;
    }

    int add(T object) {
        int slot = freeCount > 0 ? free[--freeCount] : end++;
        if (slot == objects.length) {
            objects = Arrays.copyOf(objects, 2 * slot);
        }
        objects[slot] = object;
        return slot;
    }

    /** Null for a free slot. */
    @SuppressWarnings("unchecked") // Only objects of this type are added.
    T get(int slot) {
        return (T) objects[slot];
    }

    void remove(int slot) {
        objects[slot] = null;
        if (freeCount == free.length) {
            free = Arrays.copyOf(free, 2 * freeCount);
        }
        free[freeCount++] = slot;
    }

    /** A view of the objects, in the order of their numbers. */
    Collection<T> all() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<T> iterator() {
                return new Iterator<>() {
                    private int slot;

                    @Override
                    public boolean hasNext() {
                        while (slot < end && objects[slot] == null) {
                            slot++;
                        }
                        return slot < end;
                    }

                    @Override
                    public T next() {
                        if (!hasNext()) {
                            throw new NoSuchElementException();
                        }
                        return get(slot++);
                    }
                };
            }

            @Override
            public int size() {
                return end - freeCount;
            }
        };
    }

    /** A number above those of all objects. */
    int end() {
        return end;
    }
}
