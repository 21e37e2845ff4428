package io.nexusd.mesh.gossip;

import io.nexusd.bus.Gossip;
import io.nexusd.model.Crc64;
import io.nexusd.model.NodeId;
import java.util.List;

/** The hashes of a member on which all nodes agree. They are part of the protocol; mesh.proto defines them. */
final class Fingerprint {
    /** The revision of an interest that is not known. */
    static final long NO_REVISION = -1;

    private Fingerprint() {}

    /** The hash of an id, from which the other hashes follow. */
    static long key(NodeId id) {
        return mix(Crc64.ofLines(List.of(id.value())));
    }

    static long of(long key, long incarnation, long revision) {
        return mix(mix(key + incarnation) + revision);
    }

    static int bucket(long key) {
        return (int) (key & (Gossip.BUCKETS - 1));
    }

    /** The place of a member on a ring, as an unsigned number. */
    static long place(long key, int ring) {
        return mix(key + ring);
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
