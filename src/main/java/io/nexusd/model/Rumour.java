package io.nexusd.model;

import java.util.List;

/**
 * One item of a gossip frame. An incarnation is a number that only the member itself raises, to refute what was said about an earlier
 * one; 0 stands for a member that is known by its hello alone. Lists of filters are distinct and in ascending byte order.
 */
public sealed interface Rumour {
    /** A rumour about the state of a member. */
    sealed interface OfMember extends Rumour {}

    /** A rumour about the interest of a member. */
    sealed interface OfInterest extends Rumour {}

    /** A step in the comparison of the states of two nodes. It is not relayed. */
    sealed interface OfRepair extends Rumour {}

    /**
     * A member is alive.
     *
     * @param configHash hash of its configuration, where it should be the same on all nodes; 0 where it is not stated
     * @param observed further endpoints at which members have seen it
     */
    record Alive(NodeIdentity identity, long incarnation, long configHash, List<Endpoint> observed)
            implements OfMember {
        public Alive {
            observed = List.copyOf(observed);
        }
    }

    /** The accuser has not heard its neighbour, and neither have those that it asked. */
    record Suspect(NodeId id, long incarnation, NodeId accuser) implements OfMember {}

    /** A node has removed the member, which has not refuted this incarnation. */
    record Dead(NodeId id, long incarnation) implements OfMember {}

    /** The member that started at this time, by its own clock, has announced its departure. */
    record Left(NodeId id, long startedAtMs) implements OfMember {}

    /** A member of the sender that takes no part in gossip, and therefore has to be dialed. It is not relayed. */
    record Named(NodeId id, String name, Endpoint mesh, List<Endpoint> observed) implements OfMember {
        public Named {
            observed = List.copyOf(observed);
        }
    }

    /** Asks the receiver whether it can hear a member. */
    record Probe(NodeId target) implements Rumour {}

    /** The answer to a {@link Probe}. A negative one shows that the asking node itself is reachable. */
    record ProbeResult(NodeId target, boolean heard) implements Rumour {}

    /** Has no content. It opens a link, on which the receiver is heard. */
    record Ping() implements Rumour {}

    /**
     * The difference between two revisions of the interest of a member.
     *
     * @param hash of the complete interest after the change
     */
    record InterestChange(
            NodeId id, long fromRevision, long revision, long hash, List<String> added, List<String> removed)
            implements OfInterest {
        public InterestChange {
            added = List.copyOf(added);
            removed = List.copyOf(removed);
        }
    }

    /** The sender holds this revision of the interest of a member, and answers requests for it. */
    record InterestOffer(NodeId id, long revision) implements OfInterest {}

    /** Requests a page of the interest of a member. The first one begins at filter 0. */
    record InterestRequest(NodeId id, int from) implements OfInterest {}

    /**
     * A page of the interest of a member.
     *
     * @param next where the next page begins; 0 after the last one
     */
    record InterestPage(NodeId id, long revision, long hash, int from, int next, List<String> filters)
            implements OfInterest {
        public InterestPage {
            filters = List.copyOf(filters);
        }
    }

    /**
     * A subscription of the origin waits until the members route by this revision of its interest.
     *
     * @param round grows with each such question of the origin
     * @param relayed false where the origin asks the receiver alone
     */
    record Await(NodeId origin, long round, long revision, boolean relayed) implements Rumour {}

    /** These members route by this revision of the interest of the origin, or by a later one. */
    record Confirmed(NodeId origin, long revision, List<NodeId> members) implements Rumour {
        public Confirmed {
            members = List.copyOf(members);
        }
    }

    /**
     * The hashes over the state of the sender, whose mesh is sparse.
     *
     * @param hash over the incarnations and the revisions of interest of the members that gossip
     * @param othersHash over the ids of the other members
     */
    record Digest(long hash, long othersHash) implements OfRepair {}

    /** The answer to a {@link Digest} that differs: the hash of each bucket of members. */
    record Buckets(List<Long> hashes) implements OfRepair {
        /** The number of buckets. */
        public static final int COUNT = 64;

        public Buckets {
            hashes = List.copyOf(hashes);
        }
    }

    /**
     * One hash for each member in a bucket. The receiver sends the state of its members that have another one.
     *
     * @param isAnswer false where the sender wants the receiver's hashes too
     */
    record Fingerprints(int bucket, List<Long> hashes, boolean isAnswer) implements OfRepair {
        public Fingerprints {
            hashes = List.copyOf(hashes);
        }
    }
}
