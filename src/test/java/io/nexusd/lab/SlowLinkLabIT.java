package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.nexusd.client.V1Node;
import io.nexusd.proto.mesh.MessageEnvelope;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Links of 4 Mbit/s with the default configuration: a message whose transmission takes longer than the peer timeout still arrives,
 * once.
 */
@ExtendWith(ShowLogs.class)
@LongRun
@Tag("load")
class SlowLinkLabIT {
    private static final String RATE = "4mbit";
    /** Takes eight seconds at that rate. */
    private static final int LONG_BYTES = 4_000_000;

    private static final int RETAINED_BYTES = 100_000;
    private static final Duration PATIENCE = Duration.ofSeconds(180);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeliverALongMessageToAV1PeerOnce(boolean hasStream) {
        try (Lab lab = Lab.withPlainHosts(1);
                V1Node v1Node = new V1Node(lab.testAddress(), hasStream, "long", "short")) {
            // Part of the node state, whose transmission takes longer than the time limit of a dial.
            for (int i = 0; i < 30; i++) {
                v1Node.retain(MessageEnvelope.newBuilder()
                        .setMessageId(UUID.randomUUID().toString())
                        .setTopic("kept/" + i)
                        .setRetain(true)
                        .setTimestampMs(System.currentTimeMillis())
                        .setPayload(ByteString.copyFrom(new byte[RETAINED_BYTES]))
                        .build());
            }
            Host host = lab.host(0);
            lab.limitRate(host, RATE);
            TestDaemon daemon = host.startUnconfigured().awaitServing();
            MeshState.awaitInterest(daemon, "long", 1, PATIENCE);
            await("retained messages of the protocol-1 peer")
                    .atMost(PATIENCE)
                    .until(() -> daemon.metric("nexusd_retained_messages") == 30);
            publishLong(daemon, "long");
            daemon.client().publish("short", "x");
            await("both messages")
                    .atMost(PATIENCE)
                    .until(() -> v1Node.received().size() >= 2);
            assertThat(v1Node.received()).extracting(MessageEnvelope::getTopic).containsExactly("long", "short");
            assertThat(daemon.metric("nexusd_mesh_reconnects_total")).isZero();
        }
    }

    private static void publishLong(TestDaemon daemon, String topic) {
        daemon.client()
                .publish(PublishRequest.newBuilder()
                        .setTopic(topic)
                        .setPayload(ByteString.copyFrom(new byte[LONG_BYTES]))
                        .build());
    }
}
