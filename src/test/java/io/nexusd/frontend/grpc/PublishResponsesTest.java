package io.nexusd.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublishResponsesTest {
    @Test
    void shouldFindTheRequestOfAMessageBehindRefusedRequests() throws InvalidProtocolBufferException {
        PublishResponses responses = new PublishResponses(true);
        responses.addRefused(3, "ungültig");
        responses.addAccepted("a");
        responses.addAccepted("b");
        responses.endFrame();
        responses.addRefused(8, "large");
        responses.addAccepted("c");
        responses.addAccepted("d");
        responses.endFrame();

        responses.refuse(1, 14, "no server");
        responses.repeat(1, "ignored", true);
        responses.remarks(2).add(new OverflowCount(2, 1, 2, 3));
        responses.repeat(3, "earlier", true);
        responses.setReceivers(0, List.of(200, 0));
        responses.setReceivers(2, List.of(7, 0));

        List<byte[]> frames = split(responses.frames());
        assertThat(frames).hasSize(2);
        assertThat(PublishBatchResponse.parseFrom(frames.get(0)).getResponsesList())
                .containsExactly(refused(3, "ungültig"), accepted("a", 200).build(), refused(14, "no server"));
        assertThat(PublishBatchResponse.parseFrom(frames.get(1)).getResponsesList())
                .containsExactly(
                        refused(8, "large"),
                        accepted("c", 4)
                                .setSubscribersDropped(1)
                                .setSubscribersBlocked(2)
                                .setSubscribersWaiting(3)
                                .build(),
                        accepted("earlier", 0).setDuplicate(true).build());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 1000})
    void shouldAnswerEachSingleRequestInAFrame(int requests) throws InvalidProtocolBufferException {
        PublishResponses responses = new PublishResponses(false);
        for (int i = 0; i < requests; i++) {
            responses.addAccepted("id" + i);
            responses.endFrame();
            responses.setReceivers(i, List.of(i));
        }

        List<byte[]> frames = split(responses.frames());
        assertThat(frames).hasSize(requests);
        for (int i = 0; i < requests; i++) {
            assertThat(PublishResponse.parseFrom(frames.get(i)))
                    .isEqualTo(accepted("id" + i, i).build());
        }
    }

    private static PublishResponse.Builder accepted(String id, int subscribers) {
        return PublishResponse.newBuilder().setSuccess(true).setMessageId(id).setSubscriberCount(subscribers);
    }

    private static PublishResponse refused(int code, String reason) {
        return PublishResponse.newBuilder()
                .setErrorCode(code)
                .setErrorMessage(reason)
                .build();
    }

    private static List<byte[]> split(Buffer frames) {
        List<byte[]> messages = new ArrayList<>();
        int at = 0;
        while (at < frames.length()) {
            int start = at + GrpcFrames.PREFIX_BYTES;
            at = start + frames.getInt(at + 1);
            messages.add(frames.getBytes(start, at));
        }
        return messages;
    }
}
