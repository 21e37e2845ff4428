package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.lab.Flood;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.TestDaemon;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Measures start times and throughput of pods with the limits of the manifests. Has the same requirements as the lab tests. */
public final class PodMeasurements {
    private static final int PER_SECOND = 10_000;
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private PodMeasurements() {}

    /** Starts three pods several times. The times of each start are printed, and the last line is added to the report. */
    public static void starts(PrintStream report, int rounds) {
        for (int round = 0; round < rounds; round++) {
            try (Cluster cluster = Cluster.withPods(3)) {
                report.printf(
                        "three pods: full mesh %d ms after the last container started%n",
                        start(cluster).toMillis());
            }
        }
    }

    /** Publishes 10,000 messages per second from one pod to another for this time. */
    public static void load(PrintStream report, int seconds) {
        try (Cluster cluster = Cluster.withPods(2)) {
            cluster.apply(Manifests.render(KustomizationTest.BASE));
            cluster.scale(2);
            List<Pod> pods = cluster.awaitReady(2, PATIENCE);
            MeshState.awaitFull(PATIENCE, cluster.daemons());
            ForeignSubscription subscription = pods.get(1)
                    .daemon()
                    .client()
                    .subscribe(SubscribeRequest.newBuilder()
                            .addTopics("load")
                            .setAcceptBatches(true)
                            .build())
                    .counting();
            MeshState.awaitInterest(pods.get(0).daemon(), "load", 1, PATIENCE);
            int count = PER_SECOND * seconds;
            long startedNs = System.nanoTime();
            Flood.start(pods.get(0).daemon().client(), "load", count, PER_SECOND)
                    .awaitEnd(PATIENCE);
            report.printf(
                    "two pods, %d messages offered at %d/s: accepted in %.1f s, %d received by then, peak memory %d and %d MiB%n",
                    count,
                    PER_SECOND,
                    (System.nanoTime() - startedNs) / 1e9,
                    subscription.received(),
                    pods.get(0).files().peakBytes() >> 20,
                    pods.get(1).files().peakBytes() >> 20);
        }
    }

    /** Returns the manifests, without resource limits if these are turned off. */
    private static Manifests manifests() {
        Manifests manifests = Manifests.render(KustomizationTest.BASE);
        return "off".equals(System.getProperty("nexusd.pod-limits"))
                ? manifests.replacing(List.of(withoutLimits(manifests.the(StatefulSet.class))))
                : manifests;
    }

    private static StatefulSet withoutLimits(StatefulSet set) {
        StatefulSet copy = new StatefulSetBuilder(set).build();
        copy.getSpec().getTemplate().getSpec().getContainers().forEach(container -> container.setResources(null));
        return copy;
    }

    /** Returns the time at which an application on the pod receives its own messages. */
    private static String servesAlone(Pod pod) {
        TestDaemon daemon = pod.daemon().awaitServing();
        try (ForeignSubscription own = daemon.client().subscribe("own")) {
            assertThat(daemon.client().publish("own", "x").getSubscriberCount()).isPositive();
            own.awaitMessages(1);
        }
        long servedMs = sinceStartMs(pod, System.nanoTime());
        daemon.awaitReady();
        return "%s: applications served after %d ms, ready after %d ms"
                .formatted(pod.name(), servedMs, sinceStartMs(pod, System.nanoTime()));
    }

    private static long sinceStartMs(Pod pod, long atNs) {
        return (atNs - pod.startedAtNs()) / 1_000_000;
    }

    private static long meshedAtNs(Cluster cluster) {
        cluster.daemons().forEach(TestDaemon::awaitServing);
        MeshState.awaitFull(PATIENCE, cluster.daemons());
        return System.nanoTime();
    }

    /**
     * Starts three pods, each of which serves applications before the mesh is complete. Prints the times for {@code
     * scripts/nexusd-measure}.
     */
    private static Duration start(Cluster cluster) {
        cluster.apply(manifests());
        cluster.awaitPods(3, PATIENCE, pod -> pod.daemon() != null);
        CompletableFuture<Long> meshedAtNs = CompletableFuture.supplyAsync(() -> meshedAtNs(cluster));
        List<CompletableFuture<String>> starts = cluster.pods().stream()
                .map(pod -> CompletableFuture.supplyAsync(() -> servesAlone(pod)))
                .toList();
        starts.forEach(start -> System.out.println(start.join()));
        long startedAtNs =
                cluster.pods().stream().mapToLong(Pod::startedAtNs).max().orElseThrow();
        Duration took = Duration.ofNanos(meshedAtNs.join() - startedAtNs);
        System.out.printf(
                "%d pods: full mesh %d ms after the last container started, limits enforced: %s%n",
                cluster.pods().size(),
                took.toMillis(),
                cluster.pods().get(0).files().isLimited());
        return took;
    }
}
