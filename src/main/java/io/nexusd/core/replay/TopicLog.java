package io.nexusd.core.replay;

import io.nexusd.model.Bytes;
import io.nexusd.model.Packed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/** The records of one topic in an {@link OriginLog}, in blocks, the oldest first. It has at least one. */
final class TopicLog {
    /** Consecutive records in one array. */
    static final class Block {
        final byte[] array;
        final long shiftNs;
        int size;
        long last;

        Block(byte[] array, long shiftNs) {
            this.array = array;
            this.shiftNs = shiftNs;
        }
    }

    /** The records after a number, in order. Valid until the log changes. */
    final class Reader {
        private final Iterator<Block> rest = blocks.iterator();
        private Block block = rest.next();
        private int at;

        /** The topic must have a record after this number. */
        Reader(long after) {
            while (block.last <= after) {
                block = rest.next();
            }
            while (number() <= after) {
                at += length();
            }
        }

        long number() {
            return Packed.numberAt(block.array, at);
        }

        int length() {
            return Packed.lengthAt(block.array, at);
        }

        Packed copy(String origin) {
            return new Packed(origin, topic, Bytes.copyOf(block.array, at, at + length()), block.shiftNs);
        }

        /** Moves to the next record; false if there is none. */
        boolean advance() {
            at += length();
            if (at == block.size && rest.hasNext()) {
                block = rest.next();
                at = 0;
            }
            return at < block.size;
        }
    }

    final String topic;
    final Deque<Block> blocks = new ArrayDeque<>(2);
    long bytes;

    TopicLog(String topic) {
        this.topic = topic;
    }
}
