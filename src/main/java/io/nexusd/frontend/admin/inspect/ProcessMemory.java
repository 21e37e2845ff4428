package io.nexusd.frontend.admin.inspect;

import io.nexusd.proto.admin.GetMemoryResponse;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The memory of the process, and its garbage collections. */
public final class ProcessMemory {
    /** Source: proc(5), sizes in KiB. */
    private static final Path STATUS = Path.of("/proc/self/status");

    private ProcessMemory() {}

    /** Reads the current values. Blocks on a file. */
    public static GetMemoryResponse read() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        MemoryUsage heap = memory.getHeapMemoryUsage();
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        return GetMemoryResponse.newBuilder()
                .setHeapUsed(heap.getUsed())
                .setHeapCommitted(heap.getCommitted())
                .setHeapMax(Math.max(0, heap.getMax()))
                .setNonHeapUsed(memory.getNonHeapMemoryUsage().getUsed())
                .setDirectBuffers(ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum())
                .setResident(residentBytes())
                .setCollectionsCount(collectors.stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                        .sum())
                .setCollectionsDurationMs(collectors.stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                        .sum())
                .build();
    }

    private static long residentBytes() {
        try {
            return Files.readAllLines(STATUS).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
                    .findFirst()
                    .orElse(0);
        } catch (IOException | NumberFormatException e) {
            // Not Linux.
            return 0;
        }
    }
}
