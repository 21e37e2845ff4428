package io.nexusd.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.PublishLimits;
import io.nexusd.frontend.PublishRules;
import io.nexusd.model.Settings;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageBatch;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.TestSettings;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishRulesTest {
    private static final Settings SETTINGS = settings();

    private static Settings settings() {
        TestSettings settings = new TestSettings();
        settings.maxPayloadBytes = 100;
        return settings.build();
    }

    private static Optional<GrpcStatusException> problemWith(PublishRequest request) {
        PublishRequestDecoder fields = new PublishRequestDecoder();
        byte[] bytes = request.toByteArray();
        fields.read(bytes, 0, bytes.length);
        return PublishLimits.problemWith(fields, SETTINGS)
                .map(PublishRules::status)
                .or(() -> PublishRules.problemWithWait(fields.waitFor(), fields.waitTimeoutMs()));
    }

    @Test
    void shouldAcceptAPublishAtTheLimit() {
        assertThat(problemWith(publish("a/b", 100).build())).isEmpty();
    }

    @Test
    void shouldRefuseAPayloadBeyondTheLimitAndNameIt() {
        assertProblem(
                problemWith(publish("a/b", 101).build()),
                GrpcStatus.RESOURCE_EXHAUSTED,
                "101",
                "100",
                "app.max-payload-bytes");
    }

    @Test
    void shouldAcceptOnlyWhatAClientWithDefaultSettingsCanRead() throws Exception {
        PublishRequest.Builder request = PublishRequest.newBuilder()
                .setTopic("t/ü")
                .setContentType("text/plain")
                .setCorrelationId("c-ö")
                .putHeaders("k", "v".repeat(1_000_000))
                .putHeaders("k2", "ü");
        int payload = 3 * 1024 * 1024;
        TestSettings settings = new TestSettings();
        settings.maxPayloadBytes = 4 * 1024 * 1024;
        PublishRequestDecoder fields = new PublishRequestDecoder();
        for (int low = payload, high = 4 * 1024 * 1024; low <= high; payload = (low + high) / 2) {
            byte[] bytes = request.setPayload(ByteString.copyFrom(new byte[payload]))
                    .build()
                    .toByteArray();
            fields.read(bytes, 0, bytes.length);
            Optional<GrpcStatusException> problem =
                    PublishLimits.problemWith(fields, settings.build()).map(PublishRules::status);
            if (problem.isPresent()) {
                high = payload - 1;
                assertProblem(problem, GrpcStatus.RESOURCE_EXHAUSTED, "4194304", "headers", "app.max-payload-bytes");
            } else {
                low = payload + 1;
            }
            int eventBytes = largestEvent(request.build()).getSerializedSize();
            assertThat(fields.eventBytes()).isBetween((long) eventBytes, eventBytes + 256L);
            assertThat(fields.roughEventBytes()).isGreaterThanOrEqualTo(fields.eventBytes());
            assertThat(problem.isPresent()).isEqualTo(fields.eventBytes() > 4194304);
        }
    }

    private static MessageEvent largestEvent(PublishRequest request) {
        return MessageEvent.newBuilder()
                .setMessageBatch(MessageBatch.newBuilder()
                        .addMessages(Message.newBuilder()
                                .setMessageId("i".repeat(36))
                                .setTopic(request.getTopic())
                                .setPayload(request.getPayload())
                                .setContentType(request.getContentType())
                                .setTimestampMs(-1)
                                .setSourceNodeId("n".repeat(36))
                                .setCorrelationId(request.getCorrelationId())
                                .setSourceSequence(-1)
                                .putAllHeaders(request.getHeadersMap())))
                .build();
    }

    @ParameterizedTest
    @CsvSource({"'',empty", "a//b,empty level", "a/+,wildcard", "#,wildcard", "$SYS/x,'$'"})
    void shouldRefuseToPublishToAnInvalidTopic(String topic, String rule) {
        assertProblem(problemWith(publish(topic, 1).build()), GrpcStatus.INVALID_ARGUMENT, rule);
    }

    @Test
    void shouldRefuseANegativeLifetime() {
        assertProblem(problemWith(publish("a", 1).setTtlMs(-5).build()), GrpcStatus.INVALID_ARGUMENT, "ttl_ms", "-5");
    }

    private static void assertProblem(Optional<GrpcStatusException> problem, GrpcStatus status, String... parts) {
        assertThat(problem).isPresent();
        assertThat(problem.get().status()).isEqualTo(status);
        assertThat(problem.get().getMessage()).contains(parts);
    }

    private static PublishRequest.Builder publish(String topic, int payloadBytes) {
        return PublishRequest.newBuilder().setTopic(topic).setPayload(ByteString.copyFrom(new byte[payloadBytes]));
    }
}
