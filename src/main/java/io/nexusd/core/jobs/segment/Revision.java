package io.nexusd.core.jobs.segment;

import java.util.Comparator;

/**
 * Orders the statuses of one job. No two statuses have the same revision.
 *
 * @param count one more than the highest count that the writer knew
 * @param writer a random number of the process that wrote the status, since two owners may reach the same count
 */
public record Revision(long count, long writer) implements Comparable<Revision> {
    /** Below the revision of every status. */
    public static final Revision NONE = new Revision(0, 0);

    private static final Comparator<Revision> ORDER =
            Comparator.comparingLong(Revision::count).thenComparingLong(Revision::writer);

    public Revision next(long nextWriter) {
        return new Revision(count + 1, nextWriter);
    }

    public boolean isAbove(Revision other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Revision other) {
        return ORDER.compare(this, other);
    }
}
