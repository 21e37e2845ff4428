package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.replication.Durability.Kept;

/** Counts the changes that this node has made to one segment or to the ids, and how far another node has answered for them. Not thread-safe. */
final class Progress {
    long changed;

    /** The last change that has added a job or an id. */
    long added;

    long received;
    long answered;

    /** By the ordinal of each outcome, the last change that has had it. */
    private final long[] lastKept = new long[Kept.values().length];

    /** The last change that no other node has seen. */
    private long unseen;

    void onChanged() {
        changed++;
    }

    void onAdded() {
        added = ++changed;
    }

    boolean isOpen() {
        return answered < changed;
    }

    void onAnswered(long through, Kept kept) {
        if (through > answered) {
            answered = through;
            received = Math.max(received, through);
            lastKept[kept.ordinal()] = through;
        }
    }

    /** Nobody is to wait any longer for the changes so far. */
    void giveUp(boolean mayBeCopied) {
        unseen = mayBeCopied || !isOpen() ? unseen : changed;
        onAnswered(changed, Kept.NOWHERE);
    }

    /** The worst outcome of the changes after one. */
    Kept keptAfter(long change) {
        for (Kept kept : Kept.values()) {
            if (lastKept[kept.ordinal()] > change) {
                return kept;
            }
        }
        return Kept.ON_DISK;
    }

    /** Whether another node may have the changes after one. */
    boolean mayBeCopiedAfter(long change) {
        return unseen <= change
                || lastKept[Kept.IN_MEMORY.ordinal()] > change
                || lastKept[Kept.ON_DISK.ordinal()] > change;
    }
}
