package io.nexusd.testkit;

import io.nexusd.bench.ProcessUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** User and system time of processes and threads in hundredths of a second. */
public final class CpuTicks {
    private CpuTicks() {}

    /** Returns the time of a process. */
    public static long of(long pid) {
        return of(process(pid));
    }

    /** Returns the time of each thread whose name has the given prefix, in a fixed order. */
    public static List<Long> ofThreads(long pid, String name) {
        return byThread(pid).entrySet().stream()
                .filter(thread ->
                        thread.getKey().startsWith(name, thread.getKey().indexOf(' ') + 1))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the time of each thread by its number and name. */
    public static Map<String, Long> byThread(long pid) {
        Map<String, Long> ticks = new TreeMap<>();
        try (Stream<Path> threads = Files.list(process(pid).resolve("task"))) {
            threads.forEach(thread -> ticks.put(
                    thread.getFileName() + " " + read(thread.resolve("comm")).strip(), of(thread)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ticks;
    }

    private static Path process(long pid) {
        return Path.of("/proc/" + pid);
    }

    private static long of(Path directory) {
        try {
            return ProcessUse.cpuTicks(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
