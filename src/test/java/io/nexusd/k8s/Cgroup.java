package io.nexusd.k8s;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The resource limits of a container, as a control group of version 1 or 2. If control groups are not available, the JVM gets the
 * limits as options and they are not enforced; see {@link #isEnforced()}.
 */
public final class Cgroup implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    /** The period of Kubernetes. */
    private static final int PERIOD_US = 100_000;

    private final List<Path> groups = new ArrayList<>();
    private final long memoryBytes;
    private final int cpuMillis;

    public Cgroup(String name, long memoryBytes, int cpuMillis) {
        this(name, memoryBytes, cpuMillis, PERIOD_US);
    }

    /** As {@link #Cgroup(String, long, int)}, with the time after which processes that have used their part of a processor continue. */
    public Cgroup(String name, long memoryBytes, int cpuMillis, int periodUs) {
        this.memoryBytes = memoryBytes;
        this.cpuMillis = cpuMillis;
        long quotaUs = (long) periodUs * cpuMillis / 1000;
        try {
            if (Files.exists(ROOT.resolve("memory/memory.limit_in_bytes"))) {
                limit(ROOT.resolve("memory").resolve(name), "memory.limit_in_bytes", String.valueOf(memoryBytes));
                limit(ROOT.resolve("cpu").resolve(name), "cpu.cfs_period_us", String.valueOf(periodUs));
                limit(ROOT.resolve("cpu").resolve(name), "cpu.cfs_quota_us", String.valueOf(quotaUs));
            } else if (Files.exists(ROOT.resolve("cgroup.subtree_control"))) {
                Files.writeString(ROOT.resolve("cgroup.subtree_control"), "+memory +cpu");
                limit(ROOT.resolve(name), "memory.max", String.valueOf(memoryBytes));
                limit(ROOT.resolve(name), "cpu.max", quotaUs + " " + periodUs);
            }
        } catch (IOException e) {
            close();
        }
    }

    private void limit(Path group, String file, String value) throws IOException {
        Files.createDirectories(group);
        if (!groups.contains(group)) {
            groups.add(group);
        }
        Files.writeString(group.resolve(file), value);
    }

    boolean isEnforced() {
        return !groups.isEmpty();
    }

    /** Applies the limits to a running process. */
    public void add(long pid) throws IOException {
        for (Path group : groups) {
            Files.writeString(group.resolve("cgroup.procs"), String.valueOf(pid));
        }
    }

    /** Returns the command line prefix that applies the limits. */
    public List<String> prefix() {
        StringBuilder join = new StringBuilder();
        groups.forEach(group -> join.append("echo $$ > ").append(group).append("/cgroup.procs; "));
        return List.of("sh", "-c", join + "exec \"$@\"", "limited");
    }

    /** Returns the options for a JVM that cannot read the limits. */
    public String javaOptions() {
        return isEnforced()
                ? ""
                : "-XX:MaxRAM=" + memoryBytes + " -XX:ActiveProcessorCount=" + Math.max(1, (cpuMillis + 999) / 1000);
    }

    /** Ends the limits of a running process. */
    public void remove(long pid) throws IOException {
        for (Path group : groups) {
            Files.writeString(group.resolveSibling("cgroup.procs"), String.valueOf(pid));
        }
    }

    @Override
    public void close() {
        // A group can be deleted only after the kernel has noticed the end of its last process.
        for (Path group : groups) {
            for (int i = 0; i < 20 && group.toFile().exists() && !group.toFile().delete(); i++) {
                java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
            }
        }
        groups.clear();
    }
}
