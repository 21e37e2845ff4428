package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rumour;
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
        queue.tell(with, digest());
    }

    Rumour.Digest digest() {
        long hash = 0;
        for (int bucket = 0; bucket < Rumour.Buckets.COUNT; bucket++) {
            hash += sum(bucket);
        }
        long othersHash = 0;
        for (RemoteMember other : members.others()) {
            othersHash += other.key();
        }
        return new Rumour.Digest(hash, othersHash);
    }

    void on(NodeId from, Rumour.OfRepair rumour) {
        if (rumour instanceof Rumour.Digest digest) {
            onDigest(from, digest);
        } else if (rumour instanceof Rumour.Buckets buckets) {
            for (int bucket = 0; bucket < Rumour.Buckets.COUNT; bucket++) {
                if (buckets.hashes().get(bucket) != sum(bucket)) {
                    queue.tell(from, new Rumour.Fingerprints(bucket, fingerprints(bucket), false));
                }
            }
        } else if (rumour instanceof Rumour.Fingerprints fingerprints) {
            onFingerprints(from, fingerprints);
        }
    }

    private void onDigest(NodeId from, Rumour.Digest theirs) {
        Rumour.Digest ours = digest();
        if (theirs.hash() != ours.hash()) {
            List<Long> sums = new ArrayList<>(Rumour.Buckets.COUNT);
            for (int bucket = 0; bucket < Rumour.Buckets.COUNT; bucket++) {
                sums.add(sum(bucket));
            }
            queue.tell(from, new Rumour.Buckets(sums));
        }
        if (theirs.othersHash() != ours.othersHash()) {
            for (RemoteMember other : members.others()) {
                KnownMember known = other.description();
                queue.tell(from, new Rumour.Named(known.id(), known.name(), known.mesh(), known.observed()));
            }
        }
    }

    private void onFingerprints(NodeId from, Rumour.Fingerprints theirs) {
        Set<Long> unmatched = new HashSet<>(theirs.hashes());
        if (isOwn(theirs.bucket()) && !unmatched.remove(own.fingerprint())) {
            own.introduction().forEach(rumour -> queue.tell(from, rumour));
        }
        for (RemoteMember member : members.buckets().members(theirs.bucket())) {
            if (!unmatched.remove(member.fingerprint())) {
                member.introduction().forEach(rumour -> queue.tell(from, rumour));
            }
        }
        if (!unmatched.isEmpty() && !theirs.isAnswer()) {
            queue.tell(from, new Rumour.Fingerprints(theirs.bucket(), fingerprints(theirs.bucket()), true));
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
