package io.nexusd.core.jobs.segment;

/**
 * The segments in which one process admits the jobs of one group. Ordered jobs have a series of their own, because they all need one owner.
 *
 * @param name differs for each process, so a disk that goes back in time cannot cause a segment to be begun twice
 */
public record Series(String group, String name) {
    private static final String ORDERED = "o";
    private static final String PLAIN = "p";

    public static Series of(String group, long process, boolean isOrdered) {
        return new Series(group, (isOrdered ? ORDERED : PLAIN) + Long.toUnsignedString(process, Character.MAX_RADIX));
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
        return name.startsWith(ORDERED);
    }
}
