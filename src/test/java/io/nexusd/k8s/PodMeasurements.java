package io.nexusd.k8s;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.lab.Flood;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.MeshState;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Measures start times and throughput of pods with the limits of the manifests. Has the same requirements as {@link PodSet}. */
public final class PodMeasurements {
    private static final int PER_SECOND = 10_000;
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private PodMeasurements() {}

    /** Starts three pods several times. */
    public static void starts(PrintStream report, int rounds) {
        for (int round = 0; round < rounds; round++) {
            try (PodSet cluster = new PodSet()) {
                report.printf(
                        "three pods: ready and meshed %d ms after the last container started%n",
                        start(cluster).toMillis());
            }
        }
    }

    /** Publishes 10,000 messages per second from one pod to another for this time. */
    public static void load(PrintStream report, int seconds) {
        try (PodSet cluster = new PodSet()) {
            cluster.apply(Manifests.render(KustomizationTest.BASE));
            cluster.scale(2);
            List<RunningPod> pods = cluster.awaitReady(2);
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
                    pods.get(0).peakBytes() >> 20,
                    pods.get(1).peakBytes() >> 20);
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

    /** The time includes the wait for the probes. */
    private static Duration start(PodSet cluster) {
        cluster.apply(manifests());
        Instant last = cluster.awaitReady(3).stream()
                .map(RunningPod::startedAt)
                .max(Instant::compareTo)
                .orElseThrow();
        MeshState.awaitFull(PATIENCE, cluster.daemons());
        return Duration.between(last, Instant.now());
    }
}
