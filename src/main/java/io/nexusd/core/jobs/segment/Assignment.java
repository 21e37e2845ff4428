package io.nexusd.core.jobs.segment;

import io.nexusd.model.NodeId;
import java.util.Comparator;
import java.util.Optional;

/** The processes that are to keep a segment. Only the owner grants its jobs. Of two assignments, the higher one holds. */
public record Assignment(long epoch, NodeId owner, Optional<NodeId> replica) implements Comparable<Assignment> {
    /** That of a segment whose head is lost. It is below all others. */
    public static final Assignment UNKNOWN = new Assignment(0, new NodeId("unknown"), Optional.empty());

    private static final Comparator<Assignment> ORDER = Comparator.comparingLong(Assignment::epoch)
            .thenComparing(Assignment::owner)
            .thenComparing(assignment -> assignment.replica.map(NodeId::value).orElse(""));

    public Assignment {
        if (replica.filter(owner::equals).isPresent()) {
            throw new IllegalArgumentException(
                    "the owner " + owner + " is also the replica; a replica must be another node");
        }
    }

    /** Returns an assignment that replaces this one. */
    public Assignment next(NodeId nextOwner, Optional<NodeId> nextReplica) {
        return new Assignment(epoch + 1, nextOwner, nextReplica);
    }

    public boolean names(NodeId node) {
        return owner.equals(node) || node.equals(replica.orElse(null));
    }

    @Override
    public int compareTo(Assignment other) {
        return ORDER.compare(this, other);
    }
}
