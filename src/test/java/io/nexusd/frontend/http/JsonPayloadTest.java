package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Bytes;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JsonPayloadTest {
    @Test
    void shouldEscapeEveryCharacterAsTheLibraryDoes() {
        StringBuilder text = new StringBuilder("ü€");
        IntStream.range(0, 128).forEach(text::appendCodePoint);

        assertThat(object(Bytes.utf8(text.toString()), true))
                .isEqualTo(new JsonObject().put("payload", text.toString()).encode());
    }

    @Test
    void shouldFallBackToBase64AtEveryLength() {
        byte[] bytes = new byte[30_000];
        new Random(1).nextBytes(bytes);
        for (int size = 24_574; size < 24_580; size++) {
            String encoded = new JsonObject(object(Bytes.wrap(bytes, 7, size), true)).getString("payload_base64");

            assertThat(Base64.getDecoder().decode(encoded)).isEqualTo(Arrays.copyOfRange(bytes, 7, 7 + size));
        }
    }

    private static String object(Bytes payload, boolean wantsText) {
        return "{" + JsonPayload.field(payload, wantsText).toUtf8String() + "}";
    }
}
