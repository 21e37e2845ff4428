package io.nexusd.lab;

import com.google.protobuf.ByteString;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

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

    private static void publishLong(TestDaemon daemon, String topic) {
        daemon.client()
                .publish(PublishRequest.newBuilder()
                        .setTopic(topic)
                        .setPayload(ByteString.copyFrom(new byte[LONG_BYTES]))
                        .build());
    }
}
