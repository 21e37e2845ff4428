package io.nexusd.k8s;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.nexusd.k8s.ProbeState.Verdict;
import io.nexusd.lab.Host;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A pod and the work of its kubelet, on a separate thread: starts the container, runs the probes, restarts it when it ends or the
 * liveness probe fails, and stops it with SIGTERM, the grace period and SIGKILL. The pod keeps its address for its lifetime; its
 * successor has another one.
 */
final class Pod {
    private static final long TICK_NS = 20_000_000;
    private static final int DEFAULT_GRACE_S = 30;
    private static final long FIRST_BACKOFF_NS = 10_000_000_000L;

    private final String namespace;
    private final String name;
    private final PodSpec spec;
    private final Host host;
    private final String address;
    private final PodFiles files;
    private final Thread thread;
    private volatile TestDaemon daemon;
    private volatile long startedAtNs;
    private volatile long upAtNs;
    private volatile boolean isReady;
    private volatile boolean isDeleting;
    private volatile boolean isGone;
    private final AtomicInteger restarts = new AtomicInteger();
    private final List<String> outages = new CopyOnWriteArrayList<>();
    private volatile Throwable failure;

    Pod(String namespace, String name, PodSpec spec, Host host, PodFiles files) {
        this.namespace = namespace;
        this.name = name;
        this.spec = spec;
        this.host = host;
        address = host.address();
        this.files = files;
        thread = new Thread(this::live, "kubelet of " + name);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Deletes the pod without waiting; see {@link #isGone()}. */
    void delete() {
        isDeleting = true;
    }

    private void live() {
        try {
            while (!isDeleting) {
                runContainer();
                if (!isDeleting) {
                    restarts.incrementAndGet();
                    backOff();
                }
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        } finally {
            isReady = false;
            files.close();
            isGone = true;
        }
    }

    /** Returns the delay of a restart: none for the first, then increasing. */
    private void backOff() {
        int count = restarts.get();
        long untilNs = System.nanoTime() + (count == 1 ? 0 : FIRST_BACKOFF_NS << Math.min(5, count - 2));
        while (!isDeleting && System.nanoTime() < untilNs) {
            LockSupport.parkNanos(TICK_NS);
        }
    }

    private Map<String, String> fields() {
        return Map.of(
                "metadata.name",
                name,
                "metadata.namespace",
                namespace,
                "status.podIP",
                address,
                "spec.nodeName",
                host.name());
    }

    private void runContainer() {
        List<String> command = files.commandLine(container(), fields());
        TestDaemon running = host.startCommand(name, files.limits(), command);
        startedAtNs = System.nanoTime();
        daemon = running;
        Verdict startup = probeUntilEnd(running);
        if (running.isAlive()) {
            stop(running, graceSeconds(startup));
        }
        running.exitCode(Duration.ofSeconds(5));
        running.close();
        files.containerEnded();
    }

    /** Returns FAILURE if a probe requires a restart; otherwise returns when the container has ended or the pod is deleted. */
    private Verdict probeUntilEnd(TestDaemon running) {
        long nowNs = System.nanoTime();
        ProbeState startup = probe(container().getStartupProbe(), running, nowNs);
        ProbeState liveness = null;
        ProbeState readiness = null;
        while (running.isAlive() && !isDeleting) {
            nowNs = System.nanoTime();
            if (startup == null || startup.verdict() == Verdict.SUCCESS) {
                if (upAtNs < startedAtNs) {
                    upAtNs = nowNs;
                    liveness = probe(container().getLivenessProbe(), running, nowNs);
                    readiness = probe(container().getReadinessProbe(), running, nowNs);
                }
                setReady(readiness == null || readiness.tick(nowNs) == Verdict.SUCCESS, readiness);
                if (liveness != null && liveness.tick(nowNs) == Verdict.FAILURE) {
                    setReady(false, liveness);
                    return Verdict.FAILURE;
                }
            } else if (startup.tick(nowNs) == Verdict.FAILURE) {
                return Verdict.FAILURE;
            }
            LockSupport.parkNanos(TICK_NS);
        }
        isReady = false;
        return Verdict.UNKNOWN;
    }

    private void setReady(boolean ready, ProbeState probe) {
        if (isReady && !ready) {
            outages.add(probe.failures().toString());
        }
        isReady = ready;
    }

    private int graceSeconds(Verdict verdict) {
        Probe liveness = container().getLivenessProbe();
        if (verdict == Verdict.FAILURE && liveness != null && liveness.getTerminationGracePeriodSeconds() != null) {
            return liveness.getTerminationGracePeriodSeconds().intValue();
        }
        Long grace = spec.getTerminationGracePeriodSeconds();
        return grace == null ? DEFAULT_GRACE_S : grace.intValue();
    }

    private static void stop(TestDaemon running, int graceSeconds) {
        running.terminate();
        long deadlineNs = System.nanoTime() + graceSeconds * 1_000_000_000L;
        while (running.isAlive() && System.nanoTime() < deadlineNs) {
            LockSupport.parkNanos(TICK_NS);
        }
        if (running.isAlive()) {
            running.kill();
        }
    }

    private ProbeState probe(Probe probe, TestDaemon running, long nowNs) {
        Starvation starvation = new Starvation(running.pid(), PodFiles.cpuMillis(container()));
        return probe == null ? null : new ProbeState(probe, starvation, running.address(), this::port, nowNs);
    }

    /** Returns the number of a port given by name or number. */
    int port(IntOrString port) {
        return port.getStrVal() == null
                ? port.getIntVal()
                : container().getPorts().stream()
                        .filter(each -> each.getName().equals(port.getStrVal()))
                        .findFirst()
                        .orElseThrow()
                        .getContainerPort();
    }

    private Container container() {
        return spec.getContainers().get(0);
    }

    /** The current or last process, null before the first start. */
    TestDaemon daemon() {
        return daemon;
    }

    String name() {
        return name;
    }

    Host host() {
        return host;
    }

    /** The address of the pod. The host gets another address for the next pod. */
    String address() {
        return address;
    }

    PodFiles files() {
        return files;
    }

    boolean isReady() {
        return isReady;
    }

    boolean isDeleting() {
        return isDeleting;
    }

    boolean isGone() {
        return isGone;
    }

    int restarts() {
        return restarts.get();
    }

    /** The failed probes of each time that the pod stopped being ready without being deleted. */
    List<String> outages() {
        return List.copyOf(outages);
    }

    /** The failure of this simulation, if there is one. */
    Throwable failure() {
        return failure;
    }

    /** {@link System#nanoTime()} at which the process was started. */
    long startedAtNs() {
        return startedAtNs;
    }

    long memoryLimitBytes() {
        Quantity limit = container().getResources().getLimits().get("memory");
        return Containers.bytes(limit);
    }
}
