package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.proto.sidecar.ChangeKind;
import io.nexusd.proto.sidecar.WatchRetainedResponse;
import org.junit.jupiter.api.Test;

/** A map whose watch moves to a node that lags. */
class RetainedValuesTest {
    private static final long HOUR_MS = 3_600_000;

    private final RetainedValues map = new RetainedValues(change -> {});
    private final long nowMs = System.currentTimeMillis();

    private String apply(ChangeKind kind, String text, long timestampMs) {
        WatchRetainedResponse.Builder response =
                WatchRetainedResponse.newBuilder().setCaughtUp(kind == ChangeKind.CHANGE_CURRENT);
        response.addChangesBuilder()
                .setKind(kind)
                .getMessageBuilder()
                .setTopic("t")
                .setPayload(ByteString.copyFromUtf8(text))
                .setTimestampMs(timestampMs);
        map.apply(response.build());
        return map.values().get("t").text();
    }

    @Test
    void shouldNotGoBackWhileItsNewNodeCatchesUp() {
        apply(ChangeKind.CHANGE_CURRENT, "third", nowMs - HOUR_MS);
        map.reload();
        assertThat(apply(ChangeKind.CHANGE_CURRENT, "first", nowMs - 3 * HOUR_MS))
                .isEqualTo("third");
        assertThat(apply(ChangeKind.CHANGE_SET, "second", nowMs - 2 * HOUR_MS)).isEqualTo("third");
    }

    @Test
    void shouldFollowANewValueIfTheLostOneWasAheadOfTheClock() {
        apply(ChangeKind.CHANGE_CURRENT, "ahead", nowMs + 2 * HOUR_MS);
        map.reload();
        assertThat(apply(ChangeKind.CHANGE_SET, "new", nowMs + HOUR_MS)).isEqualTo("new");
    }
}
