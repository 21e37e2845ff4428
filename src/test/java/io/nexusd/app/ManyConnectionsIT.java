package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexusd.client.Collector;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.CpuTicks;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Applications with separate connections, which are served on different event loops. */
@ExtendWith(ShowLogs.class)
@LongRun
class ManyConnectionsIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String EVENT_LOOP = "vert.x-eventloo";

    private static TestDaemon daemon;

    private final List<ForeignClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() {
        daemon = start("connections", "drop-oldest");
    }

    @AfterEach
    void disconnect() {
        clients.forEach(ForeignClient::close);
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    void shouldUseAllEventLoopsAndKeepTheOrderOfEachPublisher() {
        int each = 2_000;
        List<Long> before = CpuTicks.ofThreads(daemon.pid(), EVENT_LOOP);
        List<ForeignSubscription> subscriptions = IntStream.range(0, 4)
                .mapToObj(i -> connect().subscribe("hot/#"))
                .toList();
        List<Collector<PublishResponse>> answers = new ArrayList<>();
        List<StreamObserver<PublishRequest>> publishers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            answers.add(new Collector<>());
            publishers.add(connect().publishStream(answers.get(i)));
        }
        for (int n = 0; n < each; n++) {
            for (int i = 0; i < 4; i++) {
                publishers.get(i).onNext(request("hot/" + i, n, 1_000));
            }
        }
        publishers.forEach(StreamObserver::onCompleted);
        answers.forEach(answer -> assertThat(answer.awaitEnd()).isNull());

        for (ForeignSubscription subscription : subscriptions) {
            subscription.awaitMessages(4 * each, LIMIT);
            for (int i = 0; i < 4; i++) {
                String topic = "hot/" + i;
                assertThat(subscription.messages().stream()
                                .filter(m -> m.getTopic().equals(topic)))
                        .extracting(Message::getCorrelationId)
                        .containsExactlyElementsOf(numbers(each));
            }
        }
        LedgerCheck.awaitBalance(daemon);
        List<Long> after = CpuTicks.ofThreads(daemon.pid(), EVENT_LOOP);
        List<Long> used = IntStream.range(0, after.size())
                .mapToObj(i -> after.get(i) - before.get(i))
                .sorted(Comparator.reverseOrder())
                .toList();
        assertThat(daemon.body("/livez")).contains("grpc", "connections-1");
        assertThat(used).hasSizeGreaterThan(1);
        assertThat(used.get(1)).as("CPU time of the loops %s", used).isGreaterThan(used.get(0) / 10);
    }

    @Test
    void shouldReportDropsOfSubscribersOnOtherConnections() {
        ForeignSubscription slow = connect()
                .subscribe(SubscribeRequest.newBuilder()
                        .addTopics("slow")
                        .setMaxBufferSize(10)
                        .build());
        slow.pause();
        for (ForeignClient publisher : List.of(connect(), connect())) {
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> publisher.publish(request("slow", 0, 20_000)).getSubscribersDropped() == 1);
        }
        slow.cancel();
        LedgerCheck.awaitBalance(daemon);
    }

    @Test
    void shouldHoldBackPublishersForASubscriberOnAnotherConnection() {
        try (TestDaemon blocking = start("connections-block", "block")) {
            int each = 250;
            int bufferSize = 10;
            ForeignSubscription slow = connect(blocking)
                    .subscribe(SubscribeRequest.newBuilder()
                            .addTopics("wait/#")
                            .setMaxBufferSize(bufferSize)
                            .build());
            slow.pause();
            List<Collector<PublishResponse>> answers = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                Collector<PublishResponse> answer = new Collector<>();
                StreamObserver<PublishRequest> requests = connect(blocking).publishStream(answer);
                for (int n = 0; n < each; n++) {
                    requests.onNext(request("wait/" + i, n, 20_000));
                }
                requests.onCompleted();
                answers.add(answer);
            }
            // More than one publisher has sent and the buffers hold, so that messages of both are waiting.
            await().atMost(LIMIT)
                    .until(() -> blocking.metric("nexusd_subscriber_queue_depth_max", "") > each + bufferSize);
            slow.resume();
            for (int i = 0; i < 2; i++) {
                assertThat(answers.get(i).awaitEnd()).isNull();
                assertThat(answers.get(i).values())
                        .hasSize(each)
                        .allSatisfy(answer ->
                                assertThat(answer.getSubscribersDropped()).isZero())
                        .anySatisfy(answer ->
                                assertThat(answer.getSubscribersBlocked()).isEqualTo(1));
            }
            slow.awaitMessages(2 * each, LIMIT);
            for (int i = 0; i < 2; i++) {
                String topic = "wait/" + i;
                assertThat(slow.messages().stream().filter(m -> m.getTopic().equals(topic)))
                        .extracting(Message::getCorrelationId)
                        .containsExactlyElementsOf(numbers(each));
            }
            LedgerCheck.awaitBalance(blocking);
        }
    }

    @Test
    void shouldResumeOnAnotherConnection() {
        ForeignClient first = connect();
        ForeignClient second = connect();
        ForeignSubscription before = first.subscribe(SubscribeRequest.newBuilder()
                .addTopics("moving")
                .setAcceptPositions(true)
                .build());
        second.publish("moving", "1");
        before.awaitMessages(1);

        ForeignSubscription after = second.resume(afterFirstMessage(before));
        assertThat(before.awaitEnd().getCode()).isEqualTo(Status.Code.ABORTED);
        first.publish("moving", "2");
        assertThat(after.awaitMessages(1).payloads()).containsExactly("2");

        after.cancel();
        await().atMost(LIMIT).until(() -> daemon.metric("nexusd_active_subscriptions", "") == 0);
        second.publish("moving", "3");
        ForeignSubscription back = first.resume(afterFirstMessage(after));
        await().atMost(LIMIT).untilAsserted(() -> assertThat(back.replayed()).containsExactly("3"));
        second.publish("moving", "4");
        assertThat(back.awaitMessages(1).payloads()).containsExactly("4");

        assertThat(second.unsubscribe(before.id()).getSuccess()).isTrue();
        assertThat(back.awaitEnd().isOk()).isTrue();
        LedgerCheck.awaitBalance(daemon);
    }

    private static TestDaemon start(String name, String policy) {
        return TestDaemon.onLoopback(name)
                .environment("NEXUSD_DELIVERY_BACKPRESSURE_POLICY", policy)
                .environment("NEXUSD_DELIVERY_BLOCK_TIMEOUT_MS", "60000")
                // The share of the small heap of a test would stop a publisher after 2 MB.
                .environment("NEXUSD_CONNECTIONS_MAX_REQUEST_BYTES", "50000000")
                .start()
                .awaitReady();
    }

    /** Returns a client with its own connection. */
    private ForeignClient connect() {
        return connect(daemon);
    }

    private ForeignClient connect(TestDaemon to) {
        ForeignClient client = new ForeignClient(to.address(), to.appPort());
        client.topics();
        clients.add(client);
        return client;
    }

    private static ResumeSubscribeRequest afterFirstMessage(ForeignSubscription stream) {
        Message first = stream.messages().get(0);
        return ResumeSubscribeRequest.newBuilder()
                .setSubscriptionId(stream.id())
                .setPosition(stream.info().getPosition())
                .putLastSequencePerSource(first.getSourceNodeId(), first.getSourceSequence())
                .build();
    }

    private static PublishRequest request(String topic, int number, int bytes) {
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .setCorrelationId(Integer.toString(number))
                .setPayload(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }
}
