package io.nexusd.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class FrameArraysTest {
    private final FrameArrays arrays = new FrameArrays(100);

    @Test
    void shouldUseAnArrayAgainOnlyAfterAllItsWritesHaveSucceeded() {
        Buffer first = frames(1);
        Promise<Void> slow = Promise.promise();
        arrays.onWrite(first, slow.future());
        arrays.onWrite(first, Future.succeededFuture());
        frames(2);
        assertThat(first.getBytes()).hasSize(60).containsOnly(1);

        slow.complete();
        frames(3);
        assertThat(first.getBytes()).containsOnly(3);
    }

    @Test
    void shouldLeaveTheArraysOfFailedStalledAndUnwrittenFramesAlone() {
        Buffer failed = frames(1);
        arrays.onWrite(failed, Future.failedFuture("reset"));
        Buffer stalled = frames(2);
        arrays.onWrite(stalled, Promise.promise().future());
        Buffer unwritten = frames(3);
        for (int i = 0; i < 50; i++) {
            arrays.onWrite(
                    frames(4),
                    i % 2 == 0 ? Future.succeededFuture() : Promise.promise().future());
        }
        assertThat(failed.getBytes()).containsOnly(1);
        assertThat(stalled.getBytes()).containsOnly(2);
        assertThat(unwritten.getBytes()).containsOnly(3);
    }

    private Buffer frames(int value) {
        byte[] content = new byte[60];
        Arrays.fill(content, (byte) value);
        FrameBuilder builder = new FrameBuilder(content.length, 0, arrays);
        builder.bytes(content);
        return builder.toBuffer();
    }
}
