package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A subscription that waits for the other nodes misses nothing that is published on them after its first event. */
@ExtendWith(ShowLogs.class)
@LongRun
class AwaitInterestIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int SUBSCRIBERS = 4;
    private static final int ROUNDS = 500;
    private static TestDaemon here;
    private static TestDaemon there;

    @BeforeAll
    static void start() {
        int port = FreePort.tcp();
        here = daemon("here", port)
                .environment("NEXUSD_MESH_PORT", String.valueOf(port))
                .start();
        there = daemon("there", port).start();
        MeshState.awaitFull(SOON, List.of(here.awaitReady(), there.awaitReady()));
    }

    /** A stopped node remains a member for longer than any test takes. */
    private static TestDaemon.Builder daemon(String name, int peer) {
        return TestDaemon.onLoopback(name)
                .environment("NEXUSD_CLUSTER_ID", "await-interest")
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + peer)
                .environment("NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "600000");
    }

    @AfterAll
    static void stop() {
        here.close();
        there.close();
    }

    private static SubscribeRequest.Builder request(String topic, int awaitInterestMs) {
        return SubscribeRequest.newBuilder().addTopics(topic).setAwaitInterestMs(awaitInterestMs);
    }

    private static <Q> Iterator<MessageEvent> open(MethodDescriptor<Q, MessageEvent> method, Q request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(SOON.toSeconds(), TimeUnit.SECONDS);
        return ClientCalls.blockingServerStreamingCall(here.client().calls(), method, options, request);
    }

    private static SubscriptionInfo firstOf(Iterator<MessageEvent> events) {
        SubscriptionInfo info = events.next().getSubscriptionInfo();
        assertThat(info.getMembersTotal()).isEqualTo(1);
        assertThat(info.getMembersInformed()).isEqualTo(1);
        return info;
    }

    /** Subscribes here, publishes there as soon as the first event has come, and expects the message. */
    private static void exchange(String topic) {
        Iterator<MessageEvent> events =
                open(ForeignClient.SUBSCRIBE, request(topic, 60_000).build());
        SubscriptionInfo info = firstOf(events);
        there.client().publish(topic, "at once");
        assertThat(events.next().getMessage().getTopic()).isEqualTo(topic);
        here.client().unsubscribe(info.getSubscriptionId());
        assertThat(events.hasNext()).isFalse();
    }

    @Test
    void shouldReceiveWhatIsPublishedOnAnotherNodeAtOnce() throws Exception {
        ExecutorService subscribers = Executors.newFixedThreadPool(SUBSCRIBERS);
        List<Future<?>> runs = new ArrayList<>();
        for (int i = 0; i < SUBSCRIBERS; i++) {
            String subscriber = "at-once/" + i;
            runs.add(subscribers.submit(() -> {
                for (int round = 0; round < ROUNDS; round++) {
                    // A known topic now and then: the interest returns to what it was.
                    exchange(round % 3 == 0 ? subscriber : subscriber + "/" + round);
                }
            }));
        }
        for (Future<?> run : runs) {
            run.get();
        }
        subscribers.shutdown();
    }

    @Test
    void shouldWaitWhenASubscriptionIsResumed() {
        ForeignSubscription first = here.client().subscribe("resumed");
        here.client().pause(first.id());
        Iterator<MessageEvent> events = open(
                ForeignClient.RESUME,
                ResumeSubscribeRequest.newBuilder()
                        .setSubscriptionId(first.id())
                        .setOptions(SubscribeRequest.newBuilder().setAwaitInterestMs(60_000))
                        .build());
        firstOf(events);
        there.client().publish("resumed", "at once");
        assertThat(events.next().getMessage().getTopic()).isEqualTo("resumed");
        here.client().unsubscribe(first.id());
    }

    @Test
    void shouldReportANodeThatDoesNotConfirmInTime() {
        there.freeze();
        try (ForeignSubscription subscription =
                here.client().subscribe(request("stopped", 100).build())) {
            assertThat(subscription.info().getMembersTotal()).isEqualTo(1);
            assertThat(subscription.info().getMembersInformed()).isZero();
        } finally {
            there.thaw();
        }
        exchange("stopped");
    }

    @Test
    void shouldNotCountNodesForASubscriptionThatDoesNotWait() {
        try (ForeignSubscription subscription = here.client().subscribe("unaware")) {
            assertThat(subscription.info().getMembersTotal()).isZero();
        }
    }
}
