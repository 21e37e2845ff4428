package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SlotArray;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Which jobs of a segment its owner has in memory, and what the others wait for. Not thread-safe. */
final class OwnedSegment {
    final Segment segment;

    /** Orders segments whose first messages have one number. */
    final long serial;

    /** The jobs that are only on the disk, by their state. An ordered job counts as waiting until it has failed. */
    final BitSet waiting = new BitSet(0);

    final BitSet delayed = new BitSet(0);
    final BitSet failed = new BitSet(0);

    /** Those of them that an earlier owner may have granted. */
    final BitSet doubtful = new BitSet(0);

    /** The jobs on the disk that a worker has had, and may yet acknowledge. */
    final BitSet attempted = new BitSet(0);

    /** The jobs that this node has had in memory, so that it knows their leases. */
    final BitSet known = new BitSet(0);

    /** The jobs that are neither in memory nor to be read: they are being replaced, or repeat a job that is in memory. */
    final BitSet reserved = new BitSet(0);

    /** The size of the jobs on disk by publisher, as far as this process has put them there. */
    final PrincipalBytes byPrincipal = new PrincipalBytes();

    /** False once no further job may be granted. */
    boolean isOwned;

    /** Whether it has had a job that has failed, or is delayed after an attempt. */
    boolean hasLastingJobs;

    /** No delayed job on the disk is due before this second. */
    int firstDueSecond = Integer.MAX_VALUE;

    /** No attempted job on the disk has a higher message number. */
    long lastAttempted;

    /** Its place among the segments of its group, which is fixed while it has jobs on disk. */
    long position;

    private final SlotArray<Job> jobs = new SlotArray<>();

    OwnedSegment(Segment segment, long serial) {
        this.segment = segment;
        this.serial = serial;
    }

    /** Null for a job that is not in memory. */
    Job job(int slot) {
        return jobs.get(slot);
    }

    /** Sets a job, or with null removes it. */
    void put(int slot, Job job) {
        jobs.set(slot, job);
    }

    List<Job> loaded() {
        List<Job> loaded = new ArrayList<>();
        jobs.forEach(loaded::add);
        return loaded;
    }

    boolean isInUse() {
        return !jobs.isEmpty() || !reserved.isEmpty();
    }

    boolean isUnloaded(int slot) {
        return waiting.get(slot) || delayed.get(slot) || failed.get(slot);
    }

    boolean hasUnloaded() {
        return !(waiting.isEmpty() && delayed.isEmpty() && failed.isEmpty());
    }

    BitSet unloaded() {
        BitSet all = (BitSet) waiting.clone();
        all.or(delayed);
        all.or(failed);
        return all;
    }
}
