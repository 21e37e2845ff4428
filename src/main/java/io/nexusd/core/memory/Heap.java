package io.nexusd.core.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Set;

/** What the heap of this JVM can hold for a long time, and what a large array takes of it. */
public final class Heap {
    private static final long MIB = 1 << 20;

    /** The heap of an idle daemon, and the buffers that do not grow with the load. */
    private static final long BASE_BYTES = 12 * MIB;

    /** The memory of a loaded daemon outside of its heap: classes, compiled code, threads and direct buffers. */
    private static final long NATIVE_BYTES = 150 * MIB;

    /** The smallest limit. Below it, a node could not pass on one message of the default maximum size. */
    public static final long MIN_LIMIT_BYTES = 32 * MIB;

    /** The pools of the collectors whose old generation has a fixed maximum. */
    private static final Set<String> OLD_GENERATIONS = Set.of("Tenured Gen", "PS Old Gen");

    /** Half of the smallest region of G1. */
    private static final int HUMONGOUS_BYTES = 512 * 1024;

    private Heap() {}

    /** The largest limit of a budget in this JVM and its container. */
    public static long capacity() {
        return Probed.CAPACITY;
    }

    /** The limit for a value of {@code memory.limit-bytes}, of which 0 is the default. */
    public static long limit(long configuredBytes) {
        return configuredBytes == 0 ? capacity() : Math.min(capacity(), Math.max(MIN_LIMIT_BYTES, configuredBytes));
    }

    /**
     * The largest limit for a heap and a machine or container of these sizes. The rest is room for the garbage collector.
     *
     * @param oldBytes the maximum of the old generation, 0 for a collector that divides the heap as it goes
     */
    static long capacity(long heapBytes, long oldBytes, long machineBytes) {
        long byHeap = (oldBytes > 0 ? oldBytes / 10 * 9 : heapBytes / 4 * 3) - BASE_BYTES;
        long byMachine = (machineBytes - NATIVE_BYTES) / 100 * 55;
        return Math.max(MIN_LIMIT_BYTES, Math.min(byHeap, byMachine));
    }

    /** The memory of an array of this size. G1 gives a large one whole regions. */
    public static long ofArray(long bytes) {
        return bytes < HUMONGOUS_BYTES - 16 ? bytes : Regions.rounded(bytes + 16);
    }

    private static final class Probed {
        static final long CAPACITY = capacity(
                Runtime.getRuntime().maxMemory(),
                ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> OLD_GENERATIONS.contains(pool.getName()))
                        .map(MemoryPoolMXBean::getUsage)
                        .mapToLong(usage -> usage.getMax())
                        .sum(),
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean machine
                        ? machine.getTotalMemorySize()
                        : Long.MAX_VALUE);
    }

    /** Loaded with the first large array, because the options of the JVM take time to load. */
    private static final class Regions {
        /** 0 for other collectors. */
        private static final long BYTES = regionBytes();

        static long rounded(long bytes) {
            return BYTES == 0 || bytes < BYTES / 2 ? bytes : (bytes + BYTES - 1) / BYTES * BYTES;
        }

        private static long regionBytes() {
            try {
                HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
                return vm == null
                                || !Boolean.parseBoolean(
                                        vm.getVMOption("UseG1GC").getValue())
                        ? 0
                        : Long.parseLong(vm.getVMOption("G1HeapRegionSize").getValue());
            } catch (IllegalArgumentException unknownOption) {
                return 0;
            }
        }
    }
}
