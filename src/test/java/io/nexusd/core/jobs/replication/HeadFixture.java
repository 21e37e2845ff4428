package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.ArrivingPeers;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Digest;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.SegmentDigest;
import java.util.BitSet;
import java.util.Optional;
import java.util.stream.IntStream;

/** Builds the heads and digests that other nodes state. */
abstract class HeadFixture extends JobFixture {
    static final Series PLAIN = new Series(GROUP, "p1");
    static final Series ORDERED = new Series(GROUP, "o1");
    static final NodeId GONE = new NodeId("gone");

    static BitSet slots(int... numbers) {
        BitSet slots = new BitSet();
        IntStream.of(numbers).forEach(slots::set);
        return slots;
    }

    /** The replica may be null. */
    static Assignment assignment(long epoch, NodeId owner, NodeId replica) {
        return new Assignment(epoch, owner, Optional.ofNullable(replica));
    }

    static Head head(SegmentId id, Assignment assignment, int size, int... ended) {
        return new Head(id, assignment, size, slots(ended), slots());
    }

    static SegmentDigest.Builder digest(Head head, int... bodies) {
        return SegmentCodec.encode(new Digest(head, slots(bodies), new long[0], true, true));
    }

    NodeId withDisk(String name) {
        return TestPeers.add(peers, name, Rank.SERVER_WITH_DISK);
    }

    /** Adds a server that is a member, but has neither a link nor has greeted. */
    NodeId arriving(String name) {
        NodeId id = server(name);
        NodeIdentity identity = peers.identity(id).orElseThrow();
        TestPeers.remove(peers, id);
        ArrivingPeers.add(peers, identity);
        return id;
    }
}
