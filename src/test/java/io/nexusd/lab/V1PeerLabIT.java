package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.V1Node;
import io.nexusd.proto.mesh.Ack;
import io.nexusd.proto.mesh.MessageEnvelope;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.proto.sidecar.PeerInfo;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node of protocol version 1, which has beacons and three RPCs, in a mesh with a daemon. */
@ExtendWith(ShowLogs.class)
@LongRun
class V1PeerLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int COUNT = 200;
    private static final int MESH_PORT = 5671;

    /** CRC-64/WE of {@code ours/#} and a line feed, computed independently of the daemon. */
    private static final long ONE_FILTER_HASH = 0x9A894266BE44C068L;

    @ParameterizedTest(name = "with PushMessageStream: {0}")
    @ValueSource(booleans = {true, false})
    void shouldForwardByTheInterestOfAV1Peer(boolean hasStream) {
        try (Lab lab = Lab.withPlainHosts(1);
                V1Node v1Node = new V1Node(lab.testAddress(), hasStream, "base/+")) {
            TestDaemon daemon = lab.host(0).startUnconfigured().awaitServing();
            awaitTopics(daemon, v1Node, List.of("base/+"));

            List<String> ids = IntStream.range(0, COUNT)
                    .mapToObj(i -> daemon.client().publish("base/a", Integer.toString(i)))
                    .peek(response -> assertThat(response.getSubscriberCount()).isEqualTo(1))
                    .map(response -> response.getMessageId())
                    .toList();
            assertThat(daemon.client().publish("other/a", "x").getSubscriberCount())
                    .isZero();
            await("all messages at the protocol-1 peer")
                    .atMost(SOON)
                    .until(() -> v1Node.received().size() >= COUNT);
            assertThat(v1Node.received())
                    .extracting(MessageEnvelope::getMessageId)
                    .containsExactlyElementsOf(ids);
            assertThat(v1Node.received())
                    .extracting(envelope -> envelope.getPayload().toStringUtf8())
                    .containsExactlyElementsOf(IntStream.range(0, COUNT)
                            .mapToObj(Integer::toString)
                            .toList());

            v1Node.want("base/+", "more/#");
            awaitTopics(daemon, v1Node, List.of("base/+", "more/#"));
            assertThat(daemon.client().publish("more/b/c", "x").getSubscriberCount())
                    .isEqualTo(1);
            await("the other topic's message")
                    .atMost(SOON)
                    .until(() -> v1Node.received().size() == COUNT + 1);
        }
    }

    @Test
    void shouldAcceptEachMessageOfAV1PeerOnce() {
        try (Lab lab = Lab.withPlainHosts(1);
                V1Node v1Node = new V1Node(lab.testAddress(), true)) {
            Host host = lab.host(0);
            TestDaemon daemon = host.startUnconfigured().awaitServing();
            awaitTopics(daemon, v1Node, List.of());
            try (ForeignSubscription subscription = daemon.client().subscribe("ours/#")) {
                await("interest in the node state")
                        .atMost(SOON)
                        .until(
                                () -> v1Node.stateOf(host.address(), MESH_PORT).getTopicsList(),
                                List.of("ours/#")::equals);
                NodeState state = v1Node.stateOf(host.address(), MESH_PORT);
                assertThat(state.getTopicStateHash()).isEqualTo(ONE_FILTER_HASH);
                assertThat(state.getInstanceUuid()).isNotEmpty().isNotEqualTo(v1Node.uuid());

                MessageEnvelope first = envelope(v1Node, "first");
                Ack ack = v1Node.push(host.address(), MESH_PORT, first);
                assertThat(ack.getSuccess()).isTrue();
                assertThat(ack.getMessageId()).isEqualTo(first.getMessageId());

                List<MessageEnvelope> more = IntStream.range(0, COUNT)
                        .mapToObj(i -> envelope(v1Node, "more " + i))
                        .toList();
                assertThat(v1Node.pushAll(host.address(), MESH_PORT, more))
                        .allMatch(Ack::getSuccess)
                        .extracting(Ack::getMessageId)
                        .containsExactlyElementsOf(
                                more.stream().map(MessageEnvelope::getMessageId).toList());
                // Repeated, as after a broken stream. The last message shows that the duplicates had no effect.
                v1Node.pushAll(host.address(), MESH_PORT, more);
                v1Node.push(host.address(), MESH_PORT, first);
                v1Node.push(host.address(), MESH_PORT, envelope(v1Node, "last"));
                subscription.awaitMessages(COUNT + 2);
                assertThat(subscription.payloads())
                        .hasSize(COUNT + 2)
                        .startsWith("first", "more 0")
                        .endsWith("more " + (COUNT - 1), "last");
                assertThat(subscription.messages())
                        .allMatch(message -> message.getSourceNodeId().equals(v1Node.uuid()));
            }
        }
    }

    @Test
    void shouldRemoveASilentV1Peer() {
        try (Lab lab = Lab.withPlainHosts(1);
                V1Node v1Node = new V1Node(lab.testAddress(), true, "base/#")) {
            TestDaemon daemon = lab.host(0).startUnconfigured().awaitServing();
            awaitTopics(daemon, v1Node, List.of("base/#"));
            long states = v1Node.statesGiven();
            await("beacons without changes")
                    .atMost(SOON)
                    .until(() -> daemon.metric("nexusd_discovery_beacons_sent_total") > 5);
            assertThat(v1Node.statesGiven())
                    .as("state fetched again without a change")
                    .isLessThanOrEqualTo(states + 1);
            v1Node.close();
            await("silent peer removed")
                    .atMost(SOON)
                    .until(() -> daemon.client().peers().isEmpty());
            assertThat(daemon.client().publish("base/a", "x").getSubscriberCount())
                    .isZero();
        }
    }

    private static MessageEnvelope envelope(V1Node v1Node, String payload) {
        return MessageEnvelope.newBuilder()
                .setMessageId(UUID.randomUUID().toString())
                .setTopic("ours/a")
                .setPayload(ByteString.copyFromUtf8(payload))
                .setTimestampMs(System.currentTimeMillis())
                .setSourceNodeId(v1Node.uuid())
                .build();
    }

    private static void awaitTopics(TestDaemon daemon, V1Node v1Node, List<String> topics) {
        await(daemon + " knowing that the protocol-1 peer wants " + topics)
                .atMost(SOON)
                .until(
                        () -> daemon.client().peers().stream()
                                .filter(peer -> peer.getInstanceUuid().equals(v1Node.uuid()))
                                .filter(peer -> peer.getStatus().equals("alive"))
                                .map(PeerInfo::getTopicsList)
                                .map(List::copyOf)
                                .toList(),
                        List.of(topics)::equals);
    }
}
