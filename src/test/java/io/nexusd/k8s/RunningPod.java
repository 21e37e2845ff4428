package io.nexusd.k8s;

import io.nexusd.k8s.cluster.Kube;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.TestDaemon;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A pod of a {@link PodSet}, with the process, the files and the network that its node sees. */
final class RunningPod {
    private static final String CONTAINER = ".status.containerStatuses[0]";
    private static final String READY = ".status.conditions[?(@.type==\"Ready\")]";

    private final Kube kube;
    private final String name;
    private final String readySince;
    private ProcessHandle process;
    private TestDaemon daemon;

    RunningPod(Kube kube, String name) {
        this.kube = kube;
        this.name = name;
        readySince = get(READY + ".lastTransitionTime");
    }

    /** Finds the present container. It fails on another machine, where the address of the pod may belong to somebody else. */
    void attach() {
        if (process != null && process.isAlive()) {
            return;
        }
        detach();
        String container = get(CONTAINER + ".containerID").replaceFirst(".*/", "");
        process = ProcessHandle.allProcesses()
                .filter(any -> !container.isEmpty()
                        && read(any, "cgroup").contains(container)
                        && read(any, "comm").strip().equals("java"))
                .findFirst()
                .filter(found -> found.parent()
                        .map(runtime -> read(runtime, "net/route"))
                        .orElse("")
                        .equals(read(ProcessHandle.current(), "net/route")))
                .orElseThrow(() -> new IllegalStateException("this test must run as root on the node of " + name
                        + "; see docs/internals/deployment-tests.md"));
        daemon = TestDaemon.builder(name)
                .command(kube.command(
                        "exec kubectl --context \"$context\" --namespace $namespace logs --follow " + name + " >&2"))
                .reachedAt(get(".status.podIP"), 5672, 9090)
                .start();
    }

    void detach() {
        if (daemon != null) {
            daemon.close();
        }
    }

    String name() {
        return name;
    }

    /** Its ports and its log. Signals need {@link #signal}. */
    TestDaemon daemon() {
        return daemon;
    }

    String address() {
        return daemon.address();
    }

    Instant startedAt() {
        return process.info().startInstant().orElseThrow();
    }

    int restarts() {
        return Integer.parseInt(get(CONTAINER + ".restartCount"));
    }

    boolean hasStayedReady() {
        return get(READY + ".lastTransitionTime").equals(readySince);
    }

    void signal(String signal) {
        ShellCommand.run("kill", "-" + signal, String.valueOf(process.pid()));
    }

    /** Applies rules of nft to its network. */
    void filter(String rules) {
        ShellCommand.runWithInput(
                rules, List.of("nsenter", "--net", "--target", String.valueOf(process.pid()), "nft", "-f", "-"));
    }

    /** Whether a connection to one of its ports succeeds from the network of a process. */
    boolean isReachedFrom(ProcessHandle origin, int port) {
        return ShellCommand.attempt(
                                "",
                                List.of(
                                        "nsenter",
                                        "--net",
                                        "--target",
                                        String.valueOf(origin.pid()),
                                        "timeout",
                                        "2",
                                        "bash",
                                        "-c",
                                        ": </dev/tcp/" + address() + "/" + port))
                        .exitCode()
                == 0;
    }

    ProcessHandle process() {
        return process;
    }

    boolean hasFiles(Map<String, byte[]> files) {
        String directory = "root/etc/nexusd/..data/";
        String[] names = new File("/proc/" + process.pid(), directory).list();
        return names != null
                && Set.of(names).equals(files.keySet())
                && files.entrySet().stream()
                        .allMatch(file -> read(process, directory + file.getKey())
                                .equals(new String(file.getValue(), StandardCharsets.ISO_8859_1)));
    }

    long peakBytes() {
        return memory("memory/memory.max_usage_in_bytes", "memory.peak");
    }

    long memoryLimitBytes() {
        return memory("memory/memory.limit_in_bytes", "memory.max");
    }

    private long memory(String ofVersion1, String ofVersion2) {
        return Long.parseLong(
                (read(process, "root/sys/fs/cgroup/" + ofVersion1) + read(process, "root/sys/fs/cgroup/" + ofVersion2))
                        .strip());
    }

    private String get(String path) {
        return kube.run("kubectl get pod " + name + " -o jsonpath='{" + path + "}'")
                .strip();
    }

    /** Empty if the file or the process does not exist. */
    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid(), file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
