package io.nexusd.client;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** As {@link JsonCodec}, for applications that have only Jackson 3. */
final class Jackson3Codec {
    private Jackson3Codec() {}

    static <T> Codec<T> of(Class<T> type) {
        // Jackson 2 accepts a missing number too.
        JsonMapper mapper = JsonMapper.builder()
                .findAndAddModules()
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .build();
        return Codec.of("application/json", mapper::writeValueAsBytes, payload -> mapper.readValue(payload, type));
    }
}
