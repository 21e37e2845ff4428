package io.nexusd.storage;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** A clock that stands still while the calling thread waits for a processor or for the garbage collector, so that it times the disk alone. */
final class DiskWait {
    /** On Linux, its second figure is the time in nanoseconds for which the thread was ready and did not run. */
    private static final Path SCHEDULER = Path.of("/proc/thread-self/schedstat");

    private DiskWait() {}

    static long clockMs() {
        // The cycles of a concurrent collector are no pauses.
        long collectingMs = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
        long readyNs = readyNs();
        return (System.nanoTime() - readyNs) / 1_000_000 - collectingMs;
    }

    private static long readyNs() {
        try {
            String[] figures = Files.readString(SCHEDULER).split(" ", -1);
            return figures.length > 2 ? Long.parseLong(figures[1]) : 0;
        } catch (IOException | NumberFormatException e) {
            // Other systems do not report that time.
            return 0;
        }
    }
}
