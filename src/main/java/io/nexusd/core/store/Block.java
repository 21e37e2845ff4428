package io.nexusd.core.store;

/** Consecutive {@link Records} in one array. */
abstract class Block {
    final int slot;
    byte[] array;

    /** The end of the last record. */
    int size;

    Block(int slot, byte[] array) {
        this.slot = slot;
        this.array = array;
    }

    final long address(int offset) {
        return (long) slot << Integer.SIZE | offset;
    }
}
