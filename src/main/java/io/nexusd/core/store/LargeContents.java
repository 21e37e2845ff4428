package io.nexusd.core.store;

import io.nexusd.model.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The contents that are too large for a block. Each lies in pages of one size and a shorter rest, so the pages of an evicted message suit
 * any later one. An array for each message would outlive the young generation, and fill the old one at the rate of the traffic. Not
 * thread-safe.
 */
final class LargeContents {
    private static final int PAGE_BYTES = 4096;

    /** The header of an array, and the reference to it. */
    private static final int ARRAY_OVERHEAD_BYTES = 24;

    /** A full log frees pages just before it needs them, so those of one message of the default maximum size suffice. */
    private static final int MAX_SPARE_PAGES = 256;

    private final Slots<byte[][]> contents = new Slots<>();
    private final Deque<byte[]> spare = new ArrayDeque<>();

    /** The memory of content of this size. */
    static long memory(int contentBytes) {
        return contentBytes + (contentBytes / PAGE_BYTES + 2L) * ARRAY_OVERHEAD_BYTES;
    }

    /** Copies the parts of one content, which has this size, and returns its slot. */
    int add(int contentBytes, Bytes... parts) {
        byte[][] pages = new byte[contentBytes / PAGE_BYTES + 1][];
        for (int page = 0; page < pages.length - 1; page++) {
            pages[page] = spare.isEmpty() ? new byte[PAGE_BYTES] : spare.pop();
        }
        pages[pages.length - 1] = new byte[contentBytes % PAGE_BYTES];
        int at = 0;
        for (Bytes part : parts) {
            for (int from = 0; from < part.size(); ) {
                int count = Math.min(part.size() - from, PAGE_BYTES - at % PAGE_BYTES);
                System.arraycopy(part.array(), part.offset() + from, pages[at / PAGE_BYTES], at % PAGE_BYTES, count);
                from += count;
                at += count;
            }
        }
        return contents.add(pages);
    }

    int size(int slot) {
        byte[][] pages = contents.get(slot);
        return (pages.length - 1) * PAGE_BYTES + pages[pages.length - 1].length;
    }

    Bytes copy(int slot) {
        byte[] content = new byte[size(slot)];
        int at = 0;
        for (byte[] page : contents.get(slot)) {
            System.arraycopy(page, 0, content, at, page.length);
            at += page.length;
        }
        return Bytes.wrap(content);
    }

    void remove(int slot) {
        for (byte[] page : contents.get(slot)) {
            if (page.length == PAGE_BYTES && spare.size() < MAX_SPARE_PAGES) {
                spare.push(page);
            }
        }
        contents.remove(slot);
    }

    /** Leaves the pages of removed contents to the garbage collector. */
    void dropSparePages() {
        spare.clear();
    }
}
