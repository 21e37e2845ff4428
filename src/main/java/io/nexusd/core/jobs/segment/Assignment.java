package io.nexusd.core.jobs.segment;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The stores that are to keep a segment. Only the owner grants its jobs. Of two assignments, the higher one holds. */
public record Assignment(long epoch, StoreId owner, List<StoreId> replicas) implements Comparable<Assignment> {
    /** The replicas break ties, because a store whose disk has gone back in time may use an epoch again. */
    private static final Comparator<Assignment> ORDER = Comparator.comparingLong(Assignment::epoch)
            .thenComparing(Assignment::owner)
            .thenComparing(assignment -> assignment.replicas.toArray(StoreId[]::new), Arrays::compare);

    public Assignment {
        replicas = replicas.stream().distinct().sorted().toList();
        if (replicas.contains(owner)) {
            throw new IllegalArgumentException(
                    "the owner " + owner + " is among the replicas " + replicas + "; a replica must be another store");
        }
    }

    /** Returns an assignment that replaces this one. */
    public Assignment next(StoreId nextOwner, List<StoreId> nextReplicas) {
        return new Assignment(epoch + 1, nextOwner, nextReplicas);
    }

    /** The owner, and then the replicas. */
    public List<StoreId> stores() {
        return Stream.concat(Stream.of(owner), replicas.stream()).toList();
    }

    public boolean names(StoreId store) {
        return owner.equals(store) || replicas.contains(store);
    }

    @Override
    public int compareTo(Assignment other) {
        return ORDER.compare(this, other);
    }
}
