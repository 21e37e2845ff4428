package io.nexusd.core.jobs.format1;

import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.StoredVolume;
import io.nexusd.proto.jobs.VolumeHello;

/** Another data directory that a node of release 0.5 has known, or uses. Not thread-safe. */
final class Volume {
    final String id;

    /** The default instance for a volume that the directory of this node has no row about. */
    StoredVolume row;

    /** Null while it is away. */
    NodeId node;

    VolumeHello hello = VolumeHello.getDefaultInstance();
    long awaySinceNs;
    boolean wasMet;
    boolean isReplaced;

    /** Whether a backup with its jobs has replaced it. */
    boolean isSuperseded;

    /** The numbers of the hints for it: the last, the last about its own jobs, and the last that it has applied. */
    long lastHint;

    long lastTakenHint;
    long confirmedHint;
    boolean isSendingHints;

    /** The last of its hints that this node has applied. */
    long appliedHint;

    /** Whether this directory may have replicas of its jobs. */
    boolean hasReplicasHere;

    Volume(String id, StoredVolume row, long nowNs) {
        this.id = id;
        this.row = row;
        awaySinceNs = nowNs;
        isReplaced = row.getReplaced();
    }

    /** Whether it may have run after the last process of this directory. */
    boolean mayBeAhead() {
        return !isReplaced
                && (row.getAhead()
                        || row.getDraining()
                        || (row.hasLast() && row.getLast().getEndedAt() == 0));
    }

    /** Whether this node has learned which of its spilled jobs that volume has taken. */
    boolean isMerged() {
        return hello.getKnowsYou() && appliedHint >= hello.getTakenThrough();
    }
}
