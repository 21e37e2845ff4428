package io.nexusd.core.jobs.segment;

/**
 * The segments in which one process admits one kind of the jobs of one group.
 *
 * <p>A process numbers the segments of all its series together, in blocks. The finished segments of a block need only one record, however many
 * groups there are.
 *
 * @param name the kind, the class of delays and the block. A block is unique to its process, so a disk that goes back in time cannot cause a
 *     segment to be begun twice. A series of release 0.6 names no block, and numbers its segments by itself
 */
public record Series(String group, String name) {
    private static final char BLOCK = '_';

    /** Stands in the record of a block, because a note must name a valid group. */
    private static final String ANY_GROUP = "$share/any/#";

    /** The first letter of a name. */
    public enum Kind {
        PLAIN('p'),
        /** These jobs all need one owner. */
        ORDERED('o'),
        /** These jobs have no order key, and another server may have admitted them before. */
        REPEATED('r'),
        /** These are the outcomes of tracked jobs. Each is due when its lifetime ends, and no worker gets it. */
        OUTCOME('t');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }
    }

    public static Series of(String group, long process, Kind kind) {
        return new Series(group, kind.letter + Long.toUnsignedString(process, Character.MAX_RADIX));
    }

    public static Series inBlock(String group, long block, Kind kind, int delays) {
        return new Series(group, "" + kind.letter + delays + BLOCK + Long.toUnsignedString(block, Character.MAX_RADIX));
    }

    /** Stands for all series whose segments are numbered together with those of this one. */
    Series numbering() {
        int block = name.indexOf(BLOCK);
        return block < 0 ? this : new Series(ANY_GROUP, name.substring(block));
    }

    /** Reads the key of a row. */
    static Series ofKey(String key) {
        int space = key.indexOf(' ');
        return new Series(key.substring(space + 1).intern(), key.substring(0, space));
    }

    String key() {
        return name + " " + group;
    }

    public boolean isOrdered() {
        return is(Kind.ORDERED);
    }

    public boolean hasOutcomes() {
        return is(Kind.OUTCOME);
    }

    public Kind kind() {
        if (hasOutcomes()) {
            return Kind.OUTCOME;
        }
        return isOrdered() ? Kind.ORDERED : is(Kind.REPEATED) ? Kind.REPEATED : Kind.PLAIN;
    }

    private boolean is(Kind kind) {
        return name.indexOf(kind.letter) == 0;
    }
}
