package io.nexusd.core.jobs.segment;

import static io.nexusd.core.jobs.segment.SlotArray.PAGE;

import java.util.Arrays;
import java.util.function.IntConsumer;

/** A number for each slot of a segment, in pages like a {@link SlotArray}. A page with only zeros takes no memory. Not thread-safe. */
final class SlotNumbers {
    private static final int[][] NO_PAGES = {};

    /** The ints of one number. */
    private final int width;

    private int[][] pages = NO_PAGES;
    private int usedPages;

    private SlotNumbers(int width) {
        this.width = width;
    }

    static SlotNumbers ofInts() {
        return new SlotNumbers(1);
    }

    static SlotNumbers ofLongs() {
        return new SlotNumbers(2);
    }

    long get(int slot) {
        int[] page = slot / PAGE < pages.length ? pages[slot / PAGE] : null;
        if (page == null) {
            return 0;
        }
        int at = slot % PAGE * width;
        return width == 1 ? page[at] : ((long) page[at + 1] << Integer.SIZE) | Integer.toUnsignedLong(page[at]);
    }

    void set(int slot, long number) {
        int at = slot / PAGE;
        if (number == get(slot)) {
            return;
        }
        pages = at < pages.length ? pages : Arrays.copyOf(pages, at + 1);
        if (pages[at] == null) {
            pages[at] = new int[PAGE * width];
            usedPages++;
        }
        for (int part = 0; part < width; part++) {
            pages[at][slot % PAGE * width + part] = (int) (number >>> (part * Integer.SIZE));
        }
        if (number == 0 && isEmpty(pages[at])) {
            pages[at] = null;
            pages = --usedPages == 0 ? NO_PAGES : pages;
        }
    }

    private static boolean isEmpty(int[] page) {
        int at = page.length - 1;
        while (at >= 0 && page[at] == 0) {
            at--;
        }
        return at < 0;
    }

    /** Passes on the slots that have a number other than 0, among numbers {@link #ofInts}. */
    void forEachInt(int number, IntConsumer action) {
        for (int at = 0; at < pages.length; at++) {
            int[] page = pages[at];
            for (int i = 0; page != null && i < page.length; i++) {
                if (page[i] == number) {
                    action.accept(at * PAGE + i);
                }
            }
        }
    }

    void forEachNonZero(IntConsumer action) {
        for (int at = 0; at < pages.length; at++) {
            for (int slot = at * PAGE; pages[at] != null && slot < (at + 1) * PAGE; slot++) {
                if (get(slot) != 0) {
                    action.accept(slot);
                }
            }
        }
    }

    /** The numbers, without the zeros at the end. */
    long[] toArray() {
        int length = pages.length * PAGE;
        while (length > 0 && get(length - 1) == 0) {
            length--;
        }
        long[] all = new long[length];
        Arrays.setAll(all, this::get);
        return all;
    }

    long bytes() {
        return SlotArray.bytes(pages.length, usedPages, PAGE * width * Integer.BYTES);
    }
}
