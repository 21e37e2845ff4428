package io.nexusd.mesh.gossip;

import io.nexusd.bus.Gossip;
import java.util.ArrayList;
import java.util.List;

/** The members that gossip, in buckets with the sums of their fingerprints. A change costs the same at every size. Not thread-safe. */
final class MemberBuckets {
    private final List<List<RemoteMember>> members = new ArrayList<>();
    private final long[] sums = new long[Gossip.BUCKETS];

    MemberBuckets() {
        for (int i = 0; i < Gossip.BUCKETS; i++) {
            members.add(new ArrayList<>());
        }
    }

    void add(RemoteMember member) {
        int bucket = Fingerprint.bucket(member.key());
        members.get(bucket).add(member);
        sums[bucket] += member.renewFingerprint();
    }

    void remove(RemoteMember member) {
        int bucket = Fingerprint.bucket(member.key());
        members.get(bucket).remove(member);
        sums[bucket] -= member.fingerprint();
    }

    void update(RemoteMember member) {
        long before = member.fingerprint();
        sums[Fingerprint.bucket(member.key())] += member.renewFingerprint() - before;
    }

    long sum(int bucket) {
        return sums[bucket];
    }

    /** The members of a bucket, without a copy. */
    List<RemoteMember> members(int bucket) {
        return members.get(bucket);
    }
}
