package io.nexusd.launch;

import java.util.EnumSet;
import java.util.Set;

/**
 * Decides at each check of {@link HeapTrimmer} which memory to return. It judges the load by what the process allocates. CPU time
 * would make a quiet node on a slow processor busy, and a loaded node on a host with many processors idle.
 */
final class TrimSchedule {
    static final long CHECK_INTERVAL_MS = 10_000;

    /** A process that allocates less between two checks is idle. That is about 300 single messages a second. */
    private static final long IDLE_BYTES = 16 << 20;

    /** A process that allocates this much between two checks is busy. */
    private static final long BUSY_BYTES = 40 << 20;

    /** The number of idle checks before the heap shrinks. A shorter pause would let the next burst start with a small heap. */
    private static final int IDLE_CHECKS = 3;

    /** The number of checks after which garbage is collected again, since even an idle process allocates a little all the time. */
    private static final int REPEAT_AFTER_CHECKS = 30;

    /** The heap of an idle process shrinks again when its budget has released this much, as when its log has aged. */
    private static final long RELEASED_BYTES = 8 << 20;

    /** A compilation of this length can take megabytes of the C library. */
    private static final long LONG_COMPILATION_MS = 50;

    /**
     * @param allocatedBytes on the heap, since the JVM has started
     * @param compiledMs the time of the compilers, since the JVM has started
     * @param heldBytes what the memory budget holds now
     */
    record Usage(long allocatedBytes, long compiledMs, long heldBytes) {}

    enum Step {
        SHRINK_HEAP,
        COLLECT_PROMOTED,
        TRIM_NATIVE_HEAP
    }

    private Usage last;
    private boolean hasGrown = true;
    private boolean wasCompiling;
    private int idleChecks;
    private int checksSinceShrink;
    private long heldAtShrink;

    TrimSchedule(Usage first) {
        last = first;
    }

    /** The steps that are due, in the order in which to take them. */
    Set<Step> check(Usage now) {
        long allocatedBytes = now.allocatedBytes() - last.allocatedBytes();
        boolean isBusy = allocatedBytes >= BUSY_BYTES;
        boolean isCompiling = now.compiledMs() - last.compiledMs() >= LONG_COMPILATION_MS;
        last = now;
        checksSinceShrink++;
        idleChecks = allocatedBytes < IDLE_BYTES ? idleChecks + 1 : 0;
        hasGrown |=
                isBusy || now.heldBytes() < heldAtShrink - RELEASED_BYTES || checksSinceShrink >= REPEAT_AFTER_CHECKS;
        Set<Step> steps = EnumSet.noneOf(Step.class);
        if (hasGrown && idleChecks >= IDLE_CHECKS) {
            steps.add(Step.SHRINK_HEAP);
            steps.add(Step.TRIM_NATIVE_HEAP);
            hasGrown = false;
            heldAtShrink = now.heldBytes();
            checksSinceShrink = 0;
        } else if (checksSinceShrink % REPEAT_AFTER_CHECKS == 0) {
            steps.add(Step.COLLECT_PROMOTED);
        }
        // The JVM keeps the memory of a compilation for some seconds, so the check after it may come too early.
        if (isBusy || isCompiling || wasCompiling) {
            steps.add(Step.TRIM_NATIVE_HEAP);
        }
        wasCompiling = isCompiling;
        return steps;
    }
}
