package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.fuzz.FuzzTarget;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/** A query is refused with a status, or has an event id that means the same when it is written again. */
class EventIdFuzzTest extends FuzzTarget {
    @Override
    protected List<byte[]> seeds() {
        return utf8("id=billing", "id=billing/k3x9.42/0193-ab%252F&id=a/+/%C3%BC");
    }

    @Override
    protected void check(byte[] input) {
        try {
            for (String text : UrlText.parameters(new String(input, StandardCharsets.ISO_8859_1), Set.of("id"))
                    .getOrDefault("id", List.of())) {
                EventId id = EventId.parse(text);
                assertThat(EventId.parse(id.toString())).isEqualTo(id);
            }
        } catch (GrpcStatusException e) {
            assertThat(e.status()).isEqualTo(GrpcStatus.INVALID_ARGUMENT);
        }
    }
}
