package io.nexusd.mesh.gossip;

import io.nexusd.bus.Gossip;
import io.nexusd.model.NodeId;
import io.nexusd.proto.mesh.GossipFrame.Buckets;
import io.nexusd.proto.mesh.GossipFrame.Digest;
import io.nexusd.proto.mesh.GossipFrame.Fingerprints;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares the state of this node with that of another, from one hash down to single members, and sends what the other lacks. It repairs
 * lost rumours, gives a new node all state, and merges the sides of a split. Equal states cost one hash. Not thread-safe.
 */
final class Repair {
    private final OwnState own;
    private final Members members;
    private final RumourQueue queue;

    Repair(OwnState own, Members members, RumourQueue queue) {
        this.own = own;
        this.members = members;
        this.queue = queue;
    }

    void begin(NodeId with) {
        queue.tell(with, Rumour.newBuilder().setDigest(digest()).build());
    }

    Digest digest() {
        long hash = 0;
        for (int bucket = 0; bucket < Gossip.BUCKETS; bucket++) {
            hash += sum(bucket);
        }
        return Digest.newBuilder().setHash(hash).build();
    }

    void on(NodeId from, Rumour rumour) {
        if (rumour.hasDigest()) {
            onDigest(from, rumour.getDigest());
        } else if (rumour.hasBuckets()) {
            for (int bucket = 0; bucket < Gossip.BUCKETS; bucket++) {
                if (rumour.getBuckets().getHashesList().get(bucket) != sum(bucket)) {
                    queue.tell(from, Rumours.fingerprints(bucket, fingerprints(bucket), false));
                }
            }
        } else if (rumour.hasFingerprints()) {
            onFingerprints(from, rumour.getFingerprints());
        }
    }

    private void onDigest(NodeId from, Digest theirs) {
        Digest ours = digest();
        if (theirs.getHash() != ours.getHash()) {
            List<Long> sums = new ArrayList<>(Gossip.BUCKETS);
            for (int bucket = 0; bucket < Gossip.BUCKETS; bucket++) {
                sums.add(sum(bucket));
            }
            Buckets.Builder buckets = Buckets.newBuilder().addAllHashes(sums);
            queue.tell(from, Rumour.newBuilder().setBuckets(buckets).build());
        }
    }

    private void onFingerprints(NodeId from, Fingerprints theirs) {
        Set<Long> unmatched = new HashSet<>(theirs.getHashesList());
        if (isOwn(theirs.getBucket()) && !unmatched.remove(own.fingerprint())) {
            own.introduction().forEach(rumour -> queue.tell(from, rumour));
        }
        for (RemoteMember member : members.buckets().members(theirs.getBucket())) {
            if (!unmatched.remove(member.fingerprint())) {
                member.introduction().forEach(rumour -> queue.tell(from, rumour));
            }
        }
        if (!unmatched.isEmpty() && !theirs.getIsAnswer()) {
            queue.tell(from, Rumours.fingerprints(theirs.getBucket(), fingerprints(theirs.getBucket()), true));
        }
    }

    private List<Long> fingerprints(int bucket) {
        List<Long> hashes = new ArrayList<>();
        members.buckets().members(bucket).forEach(member -> hashes.add(member.fingerprint()));
        if (isOwn(bucket)) {
            hashes.add(own.fingerprint());
        }
        return hashes;
    }

    private long sum(int bucket) {
        return members.buckets().sum(bucket) + (isOwn(bucket) ? own.fingerprint() : 0);
    }

    private boolean isOwn(int bucket) {
        return Fingerprint.bucket(own.key()) == bucket;
    }
}
