package io.nexusd.measure;

import io.nexusd.bench.ProcessUse;
import io.nexusd.testkit.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;

/** The time, CPU time and memory that processes use from the creation of this object on. */
public final class Usage {
    public static final long OWN_PID = ProcessHandle.current().pid();
    public static final double MB = 1e6;
    public static final double MIB = 1 << 20;

    private static final double STILL_SHRINKING = 0.99;

    private final List<Long> pids;
    private final ProcessUse before;
    private final long startedNs;

    /** What an idle mesh sends in a second, and its CPU time as a share of one core. */
    public record Idle(double kilobytes, double packets, double percentOfACore) {}

    public Usage(List<Long> pids) {
        this.pids = pids;
        before = ProcessUse.of(pids);
        startedNs = System.nanoTime();
    }

    public Usage(long pid) {
        this(List.of(pid));
    }

    public double seconds() {
        return Waiting.secondsSince(startedNs);
    }

    public double cpuSeconds() {
        return ProcessUse.of(pids).since(before).cpuSeconds();
    }

    /** The CPU time from the start of the processes to the creation of this object. */
    public double earlierCpuSeconds() {
        return before.cpuSeconds();
    }

    public long residentBytes() {
        return ProcessUse.of(pids).residentBytes();
    }

    public long residentGrowthBytes() {
        return residentBytes() - before.residentBytes();
    }

    /** Observes processes for a time, with the traffic of the loopback interface of this network namespace, including headers. */
    public static Idle idle(List<Long> pids, int seconds) {
        return idle(pids, seconds, () -> loopback(0), () -> loopback(1));
    }

    /** Observes processes and counters of their traffic for a time. */
    public static Idle idle(List<Long> pids, int seconds, LongSupplier bytes, LongSupplier packets) {
        long bytesBefore = bytes.getAsLong();
        long packetsBefore = packets.getAsLong();
        Usage usage = new Usage(pids);
        Pause.seconds(seconds);
        double cpuS = usage.cpuSeconds();
        double tookS = usage.seconds();
        return new Idle(
                (bytes.getAsLong() - bytesBefore) / 1000.0 / tookS,
                (packets.getAsLong() - packetsBefore) / tookS,
                100 * cpuS / tookS);
    }

    private static long loopback(int column) {
        try {
            return Files.readAllLines(Path.of("/proc/self/net/dev")).stream()
                    .filter(line -> line.strip().startsWith("lo:"))
                    .mapToLong(line -> Long.parseLong(
                            line.substring(line.indexOf(':') + 1).strip().split(" +", -1)[column]))
                    .findFirst()
                    .orElse(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Collects the garbage of this process until the heap no longer shrinks, since one collection may release objects for the next. */
    public static long ownHeapAfterCollection() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        long before;
        long after = Long.MAX_VALUE;
        do {
            before = after;
            System.gc();
            after = memory.getHeapMemoryUsage().getUsed();
        } while (after < before * STILL_SHRINKING);
        return after;
    }
}
