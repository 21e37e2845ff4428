package io.nexusd.launch;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns unused memory to the operating system: that of the C library, which the compilers have used, and after a period of load that of
 * the heap. Under load it lets {@link HeapSizer} adjust the heap. Runs on its own thread; docs/internals/tuning.md explains why
 * options of the JVM do not suffice.
 */
final class HeapTrimmer implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(HeapTrimmer.class);

    private static final long CHECK_INTERVAL_MS = 10_000;

    /** The share of all processors below which the process is idle. */
    private static final double IDLE_LOAD = 0.02;

    /** The share of all processors from which on the process is busy. */
    private static final double BUSY_LOAD = 0.05;

    /** The number of idle checks before a trim. A pause between two bursts does not count as idle, since the next one would start with a small heap. */
    private static final int IDLE_CHECKS = 3;

    /** The number of checks after which garbage is collected again, since even an idle process allocates a little all the time. */
    private static final int REPEAT_AFTER_CHECKS = 30;

    /** An idle process is trimmed again when its budget has released this much, as when its log has aged. */
    private static final long RELEASED_BYTES = 8 << 20;

    private final OperatingSystemMXBean process = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    private final Semaphore collections = new Semaphore(0);
    private Optional<HeapSizer> sizer = Optional.empty();

    private final LongSupplier held;

    private HeapTrimmer(LongSupplier held) {
        this.held = held;
    }

    /** Starts the thread. Options of the JVM that the operator has set are not changed. */
    static void start(LongSupplier heldBytes) {
        if (ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class) == null) {
            return;
        }
        Thread thread = new Thread(new HeapTrimmer(heldBytes), "heap-trimmer");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        sizer = HeapSizer.ofThisJvm();
        sizer.ifPresent(found -> found.start(collections::release));
        boolean wasBusy = true;
        int idleChecks = 0;
        long heldAtTrim = 0;
        int checksSinceTrim = 0;
        long cpuNs = process.getProcessCpuTime();
        long checkedNs = System.nanoTime();
        try {
            while (true) {
                awaitCheck();
                long nowCpuNs = process.getProcessCpuTime();
                long nowNs = System.nanoTime();
                double load = (double) (nowCpuNs - cpuNs) / (nowNs - checkedNs) / process.getAvailableProcessors();
                cpuNs = nowCpuNs;
                checkedNs = nowNs;
                checksSinceTrim++;
                idleChecks = load < IDLE_LOAD ? idleChecks + 1 : 0;
                wasBusy |= held.getAsLong() < heldAtTrim - RELEASED_BYTES
                        || load >= BUSY_LOAD
                        || checksSinceTrim >= REPEAT_AFTER_CHECKS;
                if (wasBusy && idleChecks >= IDLE_CHECKS) {
                    sizer.ifPresentOrElse(HeapSizer::shrink, System::gc);
                    trimNativeHeap();
                    wasBusy = false;
                    heldAtTrim = held.getAsLong();
                    checksSinceTrim = 0;
                } else {
                    if (checksSinceTrim % REPEAT_AFTER_CHECKS == 0) {
                        sizer.ifPresent(HeapSizer::collectPromoted);
                    }
                    if (load >= BUSY_LOAD) {
                        trimNativeHeap();
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the next check, and adjusts the heap after each collection meanwhile. */
    private void awaitCheck() throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CHECK_INTERVAL_MS);
        for (long leftNs = endNs - System.nanoTime(); leftNs > 0; leftNs = endNs - System.nanoTime()) {
            if (collections.tryAcquire(leftNs, TimeUnit.NANOSECONDS)) {
                collections.drainPermits();
                sizer.ifPresent(HeapSizer::adjust);
            }
        }
    }

    /** The management server that {@link #trimNativeHeap} needs takes memory, and its start stalls a pod with a CPU limit. */
    private static boolean isTrimmedByJvm() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(option -> option.startsWith("-XX:TrimNativeHeapInterval="));
    }

    private static void trimNativeHeap() {
        if (isTrimmedByJvm()) {
            return;
        }
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "systemTrimNativeHeap",
                            null,
                            null);
        } catch (JMException e) {
            // Not supported by this C library or version of the JVM.
            LOG.debug("native heap cannot be trimmed error={}", e.getMessage());
        }
    }
}
