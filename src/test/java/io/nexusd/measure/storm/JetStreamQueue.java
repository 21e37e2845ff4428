package io.nexusd.measure.storm;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.PublishAck;
import io.nats.client.api.Replica;
import io.nats.client.api.StorageType;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Waiting;
import io.nexusd.measure.WorkQueueStream;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** A JetStream work queue with three replicas on files. The servers have their defaults, and the clients are set up for a quick failover. */
final class JetStreamQueue implements ReplicatedQueue {
    private static final int REPLICAS = 3;

    /** Two unanswered pings end a connection, which is sooner than the servers elect a leader. */
    private static final Duration PING_INTERVAL = Duration.ofSeconds(1);

    private static final Duration RECONNECT_WAIT = Duration.ofMillis(100);
    private static final int ATTEMPT_TIMEOUT_MS = 500;

    /** Waits as long as the Go client of NATS does between two attempts. */
    private static final Executor AFTER_BACKOFF = CompletableFuture.delayedExecutor(250, MILLISECONDS);

    /** The default timeout of a publish in the client of NexusD. */
    private static final int PUBLISH_TIMEOUT_S = 30;

    /** The least that the client accepts. The worker replaces a pull request that a failed leader has lost after about this time. */
    private static final int PULL_EXPIRY_MS = 1000;

    private final Path directory = Launch.directory("pauses");
    private final List<NatsServer> servers = NatsServer.ofOtherVersion(directory, REPLICAS);
    private final Connection publisher = connect();
    private final Connection worker = connect();
    private final JetStream stream = publisher.jetStream();

    JetStreamQueue() throws IOException, InterruptedException, JetStreamApiException {
        WorkQueueStream.create(publisher, Site.TOPIC, StorageType.File, REPLICAS);
    }

    private Connection connect() throws IOException, InterruptedException {
        return Nats.connect(new Options.Builder()
                .servers(servers.stream().map(NatsServer::address).toArray(String[]::new))
                .pingInterval(PING_INTERVAL)
                .connectionTimeout(PING_INTERVAL)
                .reconnectWait(RECONNECT_WAIT)
                .maxReconnects(-1)
                .errorListener(new ErrorListener() {})
                .build());
    }

    @Override
    public CompletionStage<?> publish(int job, byte[] payload) {
        return attempt(payload, PublishOptions.builder().messageId("job-" + job).build(), System.nanoTime());
    }

    /** The message id makes the stream drop the repetition of a job that it already has. */
    private CompletionStage<PublishAck> attempt(byte[] payload, PublishOptions withId, long startedNs) {
        return stream.publishAsync(Site.TOPIC, payload, withId)
                .orTimeout(ATTEMPT_TIMEOUT_MS, MILLISECONDS)
                .exceptionallyComposeAsync(
                        failure -> Waiting.secondsSince(startedNs) < PUBLISH_TIMEOUT_S
                                ? attempt(payload, withId, startedNs)
                                : CompletableFuture.failedStage(failure),
                        AFTER_BACKOFF);
    }

    @Override
    public void work(Handler handler) throws IOException, JetStreamApiException {
        ConsumeOptions pulls = ConsumeOptions.builder()
                .batchSize(HELD_JOBS)
                .expiresIn(PULL_EXPIRY_MS)
                .build();
        worker.getConsumerContext(Site.TOPIC, WorkQueueStream.CONSUMER).consume(pulls, job -> {
            handler.handle(job.getData());
            job.ack();
        });
    }

    @Override
    public String suffer(Disturbance fault) throws InterruptedException {
        List<String> leaders = awaitLeaders();
        // A server is named by its index.
        NatsServer leader = servers.get(Integer.parseInt(leaders.get(0)));
        switch (fault) {
            case ROLLOUT -> servers.forEach(this::restartInLameDuckMode);
            case KILL -> {
                leader.kill();
                TimeUnit.SECONDS.sleep(Disturbance.ABSENCE_S);
                leader.start();
            }
            case FREEZE -> {
                signal(leader, "STOP");
                TimeUnit.SECONDS.sleep(Disturbance.ABSENCE_S);
                signal(leader, "CONT");
            }
            default -> throw new IllegalArgumentException(fault + " is not among the faults for JetStream");
        }
        awaitLeaders();
        return leaders.get(0).equals(leaders.get(1)) ? "leader of stream and consumer" : "leader of stream";
    }

    private void restartInLameDuckMode(NatsServer server) {
        ProcessHandle process = ProcessHandle.of(server.pid()).orElseThrow();
        signal(server, "USR2");
        Waiting.until("the end of lame duck mode", () -> !process.isAlive());
        server.start();
        awaitLeaders();
    }

    private static void signal(NatsServer server, String name) {
        ShellCommand.run("kill", "-" + name, String.valueOf(server.pid()));
    }

    /** Waits until all replicas are current, and returns the names of the leaders of the stream and of the consumer. */
    private List<String> awaitLeaders() {
        return await()
                .atMost(Waiting.LIMIT)
                .ignoreExceptions()
                .until(this::raftGroups, groups -> groups.stream().allMatch(JetStreamQueue::isWhole))
                .stream()
                .map(ClusterInfo::getLeader)
                .toList();
    }

    private List<ClusterInfo> raftGroups() throws IOException, JetStreamApiException {
        return List.of(
                publisher.jetStreamManagement().getStreamInfo(Site.TOPIC).getClusterInfo(),
                publisher
                        .jetStreamManagement()
                        .getConsumerInfo(Site.TOPIC, WorkQueueStream.CONSUMER)
                        .getClusterInfo());
    }

    private static boolean isWhole(ClusterInfo group) {
        return group.getLeader() != null
                && group.getReplicas().stream().filter(Replica::isCurrent).count() == REPLICAS - 1;
    }

    @Override
    public void close() {
        try {
            publisher.close();
            worker.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        servers.forEach(NatsServer::close);
        ShellCommand.run("rm", "-rf", directory.toString());
    }
}
