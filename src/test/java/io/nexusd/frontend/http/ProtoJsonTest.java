package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.GetTopicsResponse;
import io.nexusd.proto.sidecar.NodeReceipt;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.ReceiptOutcome;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtoJsonTest {
    @Test
    void shouldReadEveryTypeOfField() {
        JsonObject json = new JsonObject("""
                {"topic": "a/b", "payload_base64": "AP8=", "retain": true, "ttl_ms": 5000000000,
                 "headers": {"k": "v"}, "wait_for": "delivered", "wait_timeout_ms": 5, "correlation_id": null}
                """);
        assertThat(ProtoJson.read(json, PublishRequest.newBuilder()).build())
                .isEqualTo(PublishRequest.newBuilder()
                        .setTopic("a/b")
                        .setPayload(ByteString.copyFrom(new byte[] {0, -1}))
                        .setRetain(true)
                        .setTtlMs(5_000_000_000L)
                        .putHeaders("k", "v")
                        .setWaitFor(WaitFor.WAIT_DELIVERED)
                        .setWaitTimeoutMs(5)
                        .build());
        assertThat(ProtoJson.read(
                                new JsonObject("{\"topics\": [\"a\", \"b\"], \"ack_mode\": \"explicit\"}"),
                                SubscribeRequest.newBuilder())
                        .build())
                .isEqualTo(SubscribeRequest.newBuilder()
                        .addTopics("a")
                        .addTopics("b")
                        .setAckMode(AckMode.ACK_EXPLICIT)
                        .build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"topik\": \"a\"} | the field 'topik' is unknown; there are topic, payload",
                "{\"topic\": 1} | the field 'topic' must be a string",
                "{\"topic_base64\": \"a\"} | the field 'topic_base64' is unknown",
                "{\"retain\": \"yes\"} | the field 'retain' must be true or false",
                "{\"ttl_ms\": 1.5} | the field 'ttl_ms' must be an integer",
                "{\"wait_timeout_ms\": 5000000000} | the field 'wait_timeout_ms' must be an integer",
                "{\"payload_base64\": \"?\"} | the field 'payload_base64' must be base64",
                "{\"headers\": []} | the field 'headers' must be an object",
                "{\"headers\": {\"k\": 1}} | the field 'headers.k' must be a string",
                "{\"payload\": \"a\\ud83d\"} | the field 'payload' has half of a surrogate pair",
                "{\"topic\": \"\\ude00\"} | the field 'topic' has half of a surrogate pair",
                "{\"headers\": {\"k\": \"\\ud83d\"}} | the field 'headers.k' has half of a surrogate pair",
                "{\"wait_for\": \"later\"} | the field 'wait_for' must be one of accepted, delivered",
            })
    void shouldNameTheFieldAndTheRule(String json, String text) {
        assertThatThrownBy(() -> ProtoJson.read(new JsonObject(json), PublishRequest.newBuilder()))
                .isInstanceOf(GrpcStatusException.class)
                .hasMessageStartingWith(text);
    }

    @Test
    void shouldRefuseHalfASurrogatePairInTheNameOfAHeader() {
        JsonObject json = JsonObject.of("headers", JsonObject.of("\ud83d", "v"));
        assertThatThrownBy(() -> ProtoJson.read(json, PublishRequest.newBuilder()))
                .isInstanceOf(GrpcStatusException.class)
                .hasMessageStartingWith("the field 'headers' has half of a surrogate pair");
    }

    @Test
    void shouldWriteNumbersAndListsEvenIfTheyAreEmpty() {
        PublishResponse response = PublishResponse.newBuilder()
                .setSuccess(true)
                .setMessageId("m1")
                .addReceipts(NodeReceipt.newBuilder().setNodeName("n1").setOutcome(ReceiptOutcome.RECEIPT_TIMED_OUT))
                .build();
        assertThat(ProtoJson.write(response)).isEqualTo(new JsonObject("""
                        {"success": true, "message_id": "m1", "subscriber_count": 0, "subscribers_dropped": 0,
                         "subscribers_blocked": 0, "subscribers_waiting": 0,
                         "receipts": [{"node_name": "n1", "outcome": "timed_out", "subscribers": 0, "dropped": 0}]}
                        """));
        assertThat(ProtoJson.write(response.toBuilder().setCopies(2).build()).getInteger("copies"))
                .isEqualTo(2);
        assertThat(ProtoJson.write(
                        GetTopicsResponse.newBuilder().putTopics("a/#", 2).build()))
                .isEqualTo(new JsonObject("{\"topics\": {\"a/#\": 2}, \"omitted\": 0}"));
    }
}
