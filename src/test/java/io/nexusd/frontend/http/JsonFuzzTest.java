package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.fuzz.FuzzTarget;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.util.List;

/** A JSON object is refused with a status, or becomes a request that protobuf carries unchanged. */
class JsonFuzzTest extends FuzzTarget {
    @Override
    protected List<byte[]> seeds() {
        return utf8(
                "{\"topic\":\"a/b\",\"payload_base64\":\"AP8=\",\"retain\":true,\"ttl_ms\":5000000000}",
                "{\"payload\":\"\\ud83d\\ude00\",\"headers\":{\"k\":\"v\"},\"wait_for\":\"delivered\",\"correlation_id\":null}",
                "{\"topics\":[\"a\",\"b/#\"],\"ack_mode\":\"explicit\"}",
                "{\"subscription_id\":\"s\",\"delivery_ids\":[1,2]}");
    }

    @Override
    protected void check(byte[] input) throws IOException {
        for (Message.Builder builder : List.<Message.Builder>of(
                PublishRequest.newBuilder(), SubscribeRequest.newBuilder(), AckRequest.newBuilder())) {
            try {
                Message request = ProtoJson.read(Buffer.buffer(input).toJsonObject(), builder)
                        .build();
                assertThat(request.getParserForType().parseFrom(request.toByteArray()))
                        .isEqualTo(request);
            } catch (GrpcStatusException e) {
                assertThat(e.status()).isEqualTo(GrpcStatus.INVALID_ARGUMENT);
            } catch (DecodeException | ClassCastException noObject) {
                return;
            }
        }
    }
}
