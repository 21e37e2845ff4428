package io.nexusd.k8s;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Tells a process that the machine holds up from one that hangs. The limits of the pods of parallel tests add up to more processors than
 * there are. A process that is stopped or sleeps is not starved, nor is one that has had the processor time of its limit.
 *
 * @param cpuMillis the limit of the process, in thousandths of a processor
 */
record Starvation(long pid, int cpuMillis) {
    /** Returns whether the process waits for a processor or the disk, and from now on has had less than its limit allows in this time. */
    BooleanSupplier watch(Duration time) {
        Duration owed = used().plus(time.multipliedBy(cpuMillis).dividedBy(1000));
        return () -> used().compareTo(owed) < 0 && isWaiting();
    }

    private Duration used() {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .orElse(Duration.ZERO);
    }

    private boolean isWaiting() {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            return threads.anyMatch(Starvation::isWaiting);
        } catch (IOException | UncheckedIOException ended) {
            return false;
        }
    }

    private static boolean isWaiting(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            // The state follows the name, which may contain any character.
            char state = stat.charAt(stat.lastIndexOf(')') + 2);
            return state == 'R' || state == 'D';
        } catch (IOException ended) {
            return false;
        }
    }
}
