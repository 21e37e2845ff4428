package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.replication.Durability.Kept;

/** Counts the changes that this node has made to one segment or to the ids, and how far another node has answered for them. Not thread-safe. */
final class Progress {
    long changed;

    /** The last change that has added a job or an id. */
    long added;

    long received;
    long answered;

    /** The last changes that were kept nowhere, in memory, and on a disk. */
    private long lastNowhere;

    private long lastInMemory;
    private long lastOnDisk;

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
            switch (kept) {
                case NOWHERE -> lastNowhere = through;
                case IN_MEMORY -> lastInMemory = through;
                case ON_DISK -> lastOnDisk = through;
            }
        }
    }

    /** Nobody is to wait any longer for the changes so far. */
    void giveUp(boolean mayBeCopied) {
        giveUp(changed, mayBeCopied);
    }

    /** The same for the changes up to one. */
    void giveUp(long through, boolean mayBeCopied) {
        unseen = mayBeCopied || answered >= through ? unseen : through;
        onAnswered(through, Kept.NOWHERE);
    }

    /** The worst outcome of the changes after one. */
    Kept keptAfter(long change) {
        return lastNowhere > change ? Kept.NOWHERE : lastInMemory > change ? Kept.IN_MEMORY : Kept.ON_DISK;
    }

    /** Whether another node may have the changes after one. */
    boolean mayBeCopiedAfter(long change) {
        return unseen <= change || lastInMemory > change || lastOnDisk > change;
    }
}
