package io.nexusd.launch;

import com.sun.management.ThreadMXBean;
import java.lang.management.CompilationMXBean;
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

    private final Semaphore collections = new Semaphore(0);
    private Optional<HeapSizer> sizer = Optional.empty();

    private final LongSupplier held;

    private HeapTrimmer(LongSupplier held) {
        this.held = held;
    }

    /** Starts the thread. Options of the JVM that the operator has set are not changed. */
    static void start(LongSupplier heldBytes) {
        Thread thread = new Thread(new HeapTrimmer(heldBytes), "heap-trimmer");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        sizer = HeapSizer.ofThisJvm();
        sizer.ifPresent(found -> found.start(collections::release));
        TrimSchedule schedule = new TrimSchedule(usage());
        try {
            while (true) {
                awaitCheck();
                schedule.check(usage()).forEach(this::take);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private TrimSchedule.Usage usage() {
        // A JVM that only interprets has no such bean.
        CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        return new TrimSchedule.Usage(
                ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes(),
                compilers == null ? 0 : compilers.getTotalCompilationTime(),
                held.getAsLong());
    }

    private void take(TrimSchedule.Step step) {
        switch (step) {
            case SHRINK_HEAP -> sizer.ifPresentOrElse(HeapSizer::shrink, System::gc);
            case COLLECT_PROMOTED -> sizer.ifPresent(HeapSizer::collectPromoted);
            case TRIM_NATIVE_HEAP -> trimNativeHeap();
        }
    }

    /** Waits for the next check, and adjusts the heap after each collection meanwhile. */
    private void awaitCheck() throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TrimSchedule.CHECK_INTERVAL_MS);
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
