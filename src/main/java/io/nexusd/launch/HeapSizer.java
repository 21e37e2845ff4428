package io.nexusd.launch;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.management.NotificationEmitter;

/**
 * Changes the size of the heap of the running JVM, which offers one way to do so: a full collection with other limits for the free part.
 * Under load, the serial collector would keep the heap so small that it copies messages in flight again and again, and G1 would grow it to
 * a gigabyte. See docs/internals/tuning.md. Used by one thread.
 */
final class HeapSizer {
    /** The heap of a loaded daemon with a full origin log. The young generation of the serial collector gets a third. */
    private static final long LOADED_BYTES = 176L << 20;

    /** The same for G1, which needs further memory of its own and divides the heap as the load requires. */
    private static final long LOADED_G1_BYTES = 136L << 20;

    /** From this number of further collections within {@link #COUNTED_NS} on, the serial collector gets the heap of a loaded daemon. */
    private static final int FREQUENT_COLLECTIONS = 3;

    private static final long COUNTED_NS = 3_000_000_000L;

    /** About what the origin log holds at the rate from which the heap grows. */
    private static final int TOUCHED_BYTES = 24 << 20;

    /** Less growth of the old generation than this, or than a quarter, is not worth a pause. */
    private static final long MIN_PROMOTED_BYTES = 8L << 20;

    /** With this much in the old generation of a loaded daemon, the next promotion may enlarge it. */
    private static final long FULL_OLD_BYTES = LOADED_BYTES * 2 / 3 * 7 / 8;

    /** Such a generation is collected for at most one part of the time in this many, unless it has doubled. */
    private static final int COLLECT_TIME_DIVISOR = 50;

    /** G1 is left alone while more is in use, since full collections then take long and gain little. */
    private static final long MAX_KEPT_BYTES = 128L << 20;

    /** G1 is shrunk for at most one part of the time in this many. */
    private static final int SHRINK_TIME_DIVISOR = 12;

    /** With {@code ShrinkHeapInSteps}, the serial collector returns 0, 10, 40 and 100% of what it could in successive full collections. */
    private static final int SHRINK_STEPS = 4;

    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    /** The free part of the heap in percent; the defaults are 40 and 70. */
    private static final int USUAL_MIN_FREE = 20;

    private static final int USUAL_MAX_FREE = 40;

    private final HotSpotDiagnosticMXBean vm;
    private final Runtime runtime = Runtime.getRuntime();
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    private final List<MemoryPoolMXBean> oldGeneration = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool ->
                    pool.getName().equals("Tenured Gen") || pool.getName().equals("G1 Old Gen"))
            .toList();
    private final boolean isSerial;
    private final boolean isUnconfiguredG1;
    private boolean isGrown;

    /** A count begins at a collection, also the first count: what that collection removes was allocated earlier, by the start. */
    private long countedNs = System.nanoTime() - COUNTED_NS;

    private long counted;
    private long nextShrinkNs = countedNs;
    /** What was in use after the last collection of garbage or excess, or less if the old generation has had less since. */
    private long keptBytes;

    private HeapSizer(HotSpotDiagnosticMXBean vm) {
        this.vm = vm;
        isSerial = isOn("UseSerialGC");
        isUnconfiguredG1 = isOn("UseG1GC")
                && Stream.of("UseG1GC", "MaxHeapSize", "InitialHeapSize", "MaxRAMPercentage", "InitialRAMPercentage")
                        .noneMatch(this::isSetByOperator);
    }

    /** Returns nothing if the JVM lacks the options, or if the operator has set them. */
    static Optional<HeapSizer> ofThisJvm() {
        try {
            return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
                    .map(HeapSizer::new)
                    .filter(sizer ->
                            Stream.of(MIN_FREE, MAX_FREE, "DisableExplicitGC").noneMatch(sizer::isSetByOperator));
        } catch (IllegalArgumentException unknownOption) {
            return Optional.empty();
        }
    }

    /** Sets the usual limits, and has the listener called on a thread of the JVM after each collection. */
    void start(Runnable onCollection) {
        limitFree(USUAL_MIN_FREE, USUAL_MAX_FREE);
        for (GarbageCollectorMXBean collector : collectors) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((notification, context) -> onCollection.run(), null, null);
            }
        }
    }

    /** Brings the heap to the size of a loaded daemon if the collector has missed or exceeded that. To be called after collections. */
    void adjust() {
        if (isSerial && !isGrown && areCollectionsFrequent()) {
            growSerial();
        } else if (isSerial) {
            limitSerial();
        } else if (isUnconfiguredG1) {
            limitG1();
        }
    }

    /** Collects, and returns what an idle daemon does not need. */
    void shrink() {
        limitFree(USUAL_MIN_FREE, USUAL_MAX_FREE);
        System.gc();
        for (int step = 1; isSerial && step < SHRINK_STEPS && runtime.totalMemory() > 3 * oldBytes(); step++) {
            System.gc();
        }
        isGrown = false;
        onCollected();
    }

    /**
     * Collects if the old generation of the serial collector has grown. In Java 25 that collector would first fill the maximum heap, so the
     * garbage of a light load would take as much memory as a flood.
     */
    void collectPromoted() {
        long usedBytes = oldBytes();
        keptBytes = Math.min(keptBytes, usedBytes);
        if (isSerial && usedBytes - keptBytes >= Math.max(MIN_PROMOTED_BYTES, keptBytes / 4)) {
            System.gc();
            onCollected();
        }
    }

    /** As {@link #collectPromoted}, for a flood, which fills the heap within seconds. */
    private void limitSerial() {
        long startNs = System.nanoTime();
        long usedBytes = oldBytes();
        keptBytes = Math.min(keptBytes, usedBytes);
        long limitBytes = startNs - nextShrinkNs > 0
                ? Math.max(FULL_OLD_BYTES, keptBytes * 4 / 3)
                : Math.max(FULL_OLD_BYTES, keptBytes) * 2;
        if (usedBytes >= limitBytes) {
            System.gc();
            onCollected();
            nextShrinkNs = startNs + (System.nanoTime() - startNs) * COLLECT_TIME_DIVISOR;
        }
    }

    private void onCollected() {
        keptBytes = oldBytes();
        counted = collections();
    }

    private boolean areCollectionsFrequent() {
        long nowNs = System.nanoTime();
        if (nowNs - countedNs > COUNTED_NS) {
            countedNs = nowNs;
            counted = collections();
        }
        return collections() - counted >= FREQUENT_COLLECTIONS;
    }

    /** The limits apply to the old generation, and the young one follows with half of its size. */
    private void growSerial() {
        isGrown = true;
        if (runtime.totalMemory() < Math.min(LOADED_BYTES, runtime.maxMemory())) {
            limitFree(USUAL_MIN_FREE, 100);
            touchOldGeneration();
            System.gc();
            limitFree(freePercent(oldBytes(), LOADED_BYTES * 2 / 3), 100);
            System.gc();
            limitFree(USUAL_MIN_FREE, 100);
            onCollected();
        }
    }

    /** An array that exceeds the young generation is allocated in the old one. Collections would otherwise pause for those page faults. */
    private void touchOldGeneration() {
        if (runtime.maxMemory() - runtime.totalMemory() > 4L * TOUCHED_BYTES) {
            var _ = new byte[TOUCHED_BYTES];
        }
    }

    private void limitG1() {
        long startNs = System.nanoTime();
        keptBytes = Math.min(keptBytes, oldBytes());
        if (runtime.totalMemory() > LOADED_G1_BYTES * 5 / 4
                && keptBytes <= MAX_KEPT_BYTES
                && startNs - nextShrinkNs > 0) {
            limitFree(USUAL_MIN_FREE, freePercent(Math.max(keptBytes, LOADED_G1_BYTES / 4), LOADED_G1_BYTES));
            System.gc();
            keptBytes = oldBytes();
            nextShrinkNs = startNs + (System.nanoTime() - startNs) * SHRINK_TIME_DIVISOR;
        }
    }

    private static int freePercent(long usedBytes, long wantedBytes) {
        return (int) Math.max(USUAL_MIN_FREE, Math.min(99, 100 - Math.ceil(100.0 * usedBytes / wantedBytes)));
    }

    /** The minimum must never exceed the maximum, not even between two calls. */
    private void limitFree(int minPercent, int maxPercent) {
        vm.setVMOption(MAX_FREE, "100");
        vm.setVMOption(MIN_FREE, String.valueOf(minPercent));
        vm.setVMOption(MAX_FREE, String.valueOf(maxPercent));
    }

    /** After a full collection, this is what is in use, without what other threads have allocated since. */
    private long oldBytes() {
        return oldGeneration.stream()
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
    }

    private long collections() {
        return collectors.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    private boolean isOn(String option) {
        return Boolean.parseBoolean(vm.getVMOption(option).getValue());
    }

    private boolean isSetByOperator(String option) {
        VMOption.Origin origin = vm.getVMOption(option).getOrigin();
        return origin != VMOption.Origin.DEFAULT && origin != VMOption.Origin.ERGONOMIC;
    }
}
