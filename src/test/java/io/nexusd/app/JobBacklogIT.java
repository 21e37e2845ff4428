package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.StreamObserver;
import io.nexusd.client.Collector;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.Figures;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The backlog of jobs in real daemons with the heap of a pod: its size, its second copy, and its limit. */
@Tag("load")
@ExtendWith(ShowLogs.class)
@LongRun
class JobBacklogIT {
    private static final int JOBS = 100_000;

    private final Set<Integer> done = ConcurrentHashMap.newKeySet();
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void shouldDoEveryJobWhileWorkersAndNodesAreKilled() throws Exception {
        long seed = Long.getLong("nexusd.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<Worker> workers = new ArrayList<>();
        try (LoopbackMesh mesh = new LoopbackMesh(
                "backlog",
                node -> node.quickWith("-XX:MaxRAM=512m", "-XX:MaxRAMPercentage=50", "-XX:NewRatio=5")
                        .environment("NEXUSD_JOBS_GROUPS", "workers/jobs"))) {
            mesh.complete();
            awaitCopies(mesh);
            try (NexusdClient publisher = NexusdClient.connect(mesh.at(0))) {
                for (int first = 0; first < JOBS; first += 1000) {
                    IntStream.range(first, first + 1000)
                            .mapToObj(job -> publisher
                                    .publishAsync(Message.of(
                                            "jobs",
                                            ByteBuffer.allocate(256).putInt(job).array()))
                                    .toCompletableFuture())
                            .toList()
                            .forEach(CompletableFuture::join);
                }
            }
            mesh.node(0).kill();
            mesh.complete();
            for (int round = 1; round <= 3; round++) {
                while (workers.size() < 3) {
                    workers.add(new Worker(mesh.node(random.nextInt(3))));
                }
                int enough = round * JOBS / 4;
                await().atMost(LoopbackMesh.LIMIT).until(() -> done.size() > enough);
                workers.remove(random.nextInt(3)).client.close();
                awaitCopies(mesh);
                mesh.node(random.nextInt(3)).kill();
                workers.forEach(worker -> worker.client.close());
                workers.clear();
                mesh.complete();
            }
            workers.add(new Worker(mesh.node(0)));
            await().atMost(LoopbackMesh.LIMIT)
                    .untilAsserted(() -> assertThat(done.size()).isEqualTo(JOBS));
            mesh.nodes().forEach(LedgerCheck::awaitBalance);
            Figures.note("runs " + runs);
        } finally {
            workers.forEach(worker -> worker.client.close());
        }
    }

    @Test
    void shouldRefuseAJobOfADeclaredGroupThatIsFull() {
        try (TestDaemon node = TestDaemon.onLoopback("full")
                        .environment("NEXUSD_JOBS_GROUPS", "workers/jobs")
                        .environment("NEXUSD_JOBS_BACKLOG_BYTES", "12000")
                        .start()
                        .awaitReady();
                ForeignSubscription other = node.client().subscribe("jobs");
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + node.appPort())) {
            String large = "x".repeat(5000);
            assertThat(node.client().publish("jobs", large).getSubscribersWaiting())
                    .isEqualTo(1);
            client.publish("jobs", large);
            assertThatThrownBy(() -> node.client().publish("jobs", large))
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "'workers'", "12000", "jobs.backlog-bytes");
            assertThatThrownBy(() -> client.publish("jobs", large)).hasMessageContaining("start more workers");
            client.subscribe(Subscribe.to("jobs").group("workers").acknowledged(), job -> runs.incrementAndGet());
            await().until(() -> runs.get() == 2);
            client.publish("jobs", "next");
            assertThat(other.awaitMessages(3).payloads()).containsExactly(large, large, "next");
            assertThat(node.metric("nexusd_jobs_copies")).isEqualTo(1);
            LedgerCheck.awaitBalance(node);
        }
    }

    private static void awaitCopies(LoopbackMesh mesh) {
        await().atMost(LoopbackMesh.LIMIT)
                .until(() -> mesh.nodes().stream().allMatch(node -> node.metric("nexusd_jobs_copies") == 2));
    }

    /** A worker whose connection can vanish. One job in a hundred takes up to three seconds. */
    private final class Worker {
        private final ForeignClient client;
        private final StreamObserver<AckRequest> reports;
        private final ForeignSubscription jobs;

        Worker(TestDaemon node) {
            client = new ForeignClient("127.0.0.1", node.appPort());
            reports = client.acknowledgeStream(new Collector<>());
            jobs = client.subscribePaused(SubscribeRequest.newBuilder()
                            .addTopics("jobs")
                            .setGroup("workers")
                            .setAckMode(AckMode.ACK_EXPLICIT)
                            .setConcurrency(64)
                            .build())
                    .toEach(message -> {
                        int job = message.getPayload().asReadOnlyByteBuffer().getInt();
                        CompletableFuture.delayedExecutor(
                                        job % 100 == 0 ? job % 3001 : 0, TimeUnit.MILLISECONDS, Runnable::run)
                                .execute(() -> finish(job, message.getDeliveryId()));
                    });
            jobs.resume();
        }

        private synchronized void finish(int job, long delivery) {
            if (!client.channel().isShutdown()) {
                runs.incrementAndGet();
                done.add(job);
                reports.onNext(AckRequest.newBuilder()
                        .setSubscriptionId(jobs.id())
                        .addDeliveryIds(delivery)
                        .build());
            }
        }
    }
}
