package io.nexusd.frontend.admin.inspect;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.PlatformManagedObject;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The processor time that this process has used lately. A first look cannot measure it, because it would measure mostly itself, so earlier
 * readings are kept. Not thread-safe.
 */
final class ProcessorUse {
    private static final int READINGS = 5;
    private static final PlatformManagedObject SYSTEM = ManagementFactory.getOperatingSystemMXBean();

    private record Reading(long atNs, long usedNs) {
        static Reading now() {
            return new Reading(
                    System.nanoTime(), SYSTEM instanceof OperatingSystemMXBean system ? system.getProcessCpuTime() : 0);
        }
    }

    private final Deque<Reading> readings = new ArrayDeque<>();

    /** Takes a reading, which is one system call. */
    void note() {
        if (readings.size() == READINGS) {
            readings.remove();
        }
        readings.add(Reading.now());
    }

    /** The percentage of one processor since the oldest reading, or since the start before the first one. */
    int percent() {
        Reading now = Reading.now();
        Reading oldest = readings.isEmpty()
                ? new Reading(now.atNs() - ManagementFactory.getRuntimeMXBean().getUptime() * 1_000_000, 0)
                : readings.element();
        return (int) Math.round(
                100.0 * Math.max(0, now.usedNs() - oldest.usedNs()) / Math.max(1, now.atNs() - oldest.atNs()));
    }
}
