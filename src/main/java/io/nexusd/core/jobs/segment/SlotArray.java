package io.nexusd.core.jobs.segment;

import java.util.Arrays;
import java.util.function.Consumer;

/** An object for some slots of a segment. It is kept in pages, so that one job that stays does not keep an array for all. Not thread-safe. */
public final class SlotArray<T> {
    static final int PAGE = 32;
    static final int ARRAY_BYTES = 16;

    private static final int REFERENCE_BYTES = 4;
    private static final Object[][] NO_PAGES = {};

    private Object[][] pages = NO_PAGES;
    private int usedPages;

    /** Null for a slot without an object. */
    @SuppressWarnings("unchecked") // Only objects of that type are set.
    public T get(int slot) {
        Object[] page = slot / PAGE < pages.length ? pages[slot / PAGE] : null;
        return page == null ? null : (T) page[slot % PAGE];
    }

    /** Sets an object, or with null removes it. */
    public void set(int slot, T value) {
        int at = slot / PAGE;
        if (value == null && get(slot) == null) {
            return;
        }
        pages = at < pages.length ? pages : Arrays.copyOf(pages, at + 1);
        if (pages[at] == null) {
            pages[at] = new Object[PAGE];
            usedPages++;
        }
        pages[at][slot % PAGE] = value;
        if (value == null && isEmpty(pages[at])) {
            pages[at] = null;
            pages = --usedPages == 0 ? NO_PAGES : pages;
        }
    }

    /** Most jobs end in the order of their slots, so the search begins at the last one. */
    private static boolean isEmpty(Object[] page) {
        int at = PAGE - 1;
        while (at >= 0 && page[at] == null) {
            at--;
        }
        return at < 0;
    }

    public boolean isEmpty() {
        return usedPages == 0;
    }

    /** Passes on the objects in the order of their slots. */
    public void forEach(Consumer<T> action) {
        for (int at = 0; at < pages.length; at++) {
            for (int slot = at * PAGE; slot < (at + 1) * PAGE && pages[at] != null; slot++) {
                if (get(slot) != null) {
                    action.accept(get(slot));
                }
            }
        }
    }

    long bytes() {
        return bytes(pages.length, usedPages, PAGE * REFERENCE_BYTES);
    }

    static long bytes(int pages, int usedPages, int pageBytes) {
        return pages == 0
                ? 0
                : ARRAY_BYTES + (long) REFERENCE_BYTES * pages + (long) usedPages * (ARRAY_BYTES + pageBytes);
    }
}
