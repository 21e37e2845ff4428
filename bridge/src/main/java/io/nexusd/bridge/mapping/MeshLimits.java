package io.nexusd.bridge.mapping;

import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.codec.EventSize;
import io.nexusd.codec.HeaderDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The sizes up to which a daemon accepts a message. A daemon refuses a message that is too large with the same status as one for which it has
 * no room now, so only the size of a record shows whether waiting can help.
 */
public record MeshLimits(int maxPayloadBytes) {
    /** More than the bridge and the daemon add to a record: headers, and with its topic and ids, bytes. */
    private static final int ADDED_HEADERS = 32;

    private static final int ADDED_BYTES = 16 * 1024;

    /** The tags and lengths of one header. */
    private static final int HEADER_BYTES = 16;

    /** Whether the message of a record is within the limits for certain. */
    public boolean admit(InboundRecord record) {
        long bytes = (long) record.payload().length + ADDED_BYTES;
        for (Map.Entry<String, String> header : record.headers().entrySet()) {
            bytes += HEADER_BYTES + (header.getKey() + header.getValue()).getBytes(StandardCharsets.UTF_8).length;
        }
        return record.payload().length <= maxPayloadBytes
                && bytes <= EventSize.limit(maxPayloadBytes)
                && record.headers().size() + ADDED_HEADERS <= HeaderDecoder.MAX_HEADERS;
    }
}
