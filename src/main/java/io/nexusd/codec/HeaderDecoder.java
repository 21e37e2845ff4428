package io.nexusd.codec;

import io.vertx.grpc.common.GrpcStatus;
import java.util.LinkedHashMap;
import java.util.Map;

/** The decoder of headers, which are a map field of strings to strings. One instance serves one message after another. Not thread-safe. */
public final class HeaderDecoder {
    /** Maximum number of headers of one message. A decoded header takes many times its encoded bytes. */
    public static final int MAX_HEADERS = 10_000;

    private static final int KEY = 1;
    private static final int VALUE = 2;

    private final ProtoFieldReader fields = new ProtoFieldReader();
    private Map<String, String> headers = Map.of();

    /** Removes all headers, before the next message. */
    public void clear() {
        if (!headers.isEmpty()) {
            headers = Map.of();
        }
    }

    /**
     * Checks the number of headers before the generated parser decodes them.
     *
     * @param field the field number of the headers
     * @throws GrpcStatusException RESOURCE_EXHAUSTED when there are too many
     */
    public static void check(MessageSlice message, int field) {
        if (message.size() > MAX_HEADERS && ElementCount.of(message, field) > MAX_HEADERS) {
            throw tooMany();
        }
    }

    private static GrpcStatusException tooMany() {
        return new GrpcStatusException(
                GrpcStatus.RESOURCE_EXHAUSTED, "a message has more than " + MAX_HEADERS + " headers, the maximum");
    }

    /**
     * Decodes and adds one entry; false when it needs the generated parser.
     *
     * @throws GrpcStatusException RESOURCE_EXHAUSTED when there are too many
     */
    public boolean add(byte[] bytes, int from, int to) {
        String key = "";
        String value = "";
        fields.reset(bytes, from, to);
        while (key != null && value != null && fields.next()) {
            if (fields.is(KEY, ProtoFieldReader.LENGTH_DELIMITED)) {
                key = Utf8StringCache.decode(bytes, fields.start(), fields.end());
            } else if (fields.is(VALUE, ProtoFieldReader.LENGTH_DELIMITED)) {
                value = Utf8StringCache.decode(bytes, fields.start(), fields.end());
            } else {
                return false;
            }
        }
        if (!fields.isWellFormed() || key == null || value == null) {
            return false;
        }
        if (headers.isEmpty()) {
            headers = new LinkedHashMap<>();
        }
        headers.put(key, value);
        if (headers.size() > MAX_HEADERS) {
            throw tooMany();
        }
        return true;
    }

    /** The headers since the last {@link #clear}. */
    public Map<String, String> headers() {
        return headers;
    }
}
