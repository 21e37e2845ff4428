package io.nexusd.bridge.mapping;

import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.mapping.Decision.Forward;
import io.nexusd.bridge.mapping.Decision.Skip;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.client.Message;
import io.nexusd.client.RetainedMessage;
import io.nexusd.client.RetainedVersion;
import io.nexusd.model.Topic;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Turns the records of a table into the retained messages that they were. Records of other programs get the time of the record as their
 * version. Immutable.
 */
public final class TableMapper {
    private static final int MAX_ID_CHARS = 512;

    private final RouteSettings route;

    public TableMapper(RouteSettings route) {
        this.route = route;
    }

    /**
     * Decides about a record.
     *
     * @param nowMs milliseconds since 1970
     */
    public Decision<RetainedMessage> map(InboundRecord record, long nowMs) {
        String topic = record.key();
        boolean isIncluded = Topic.problemWithTopic(topic).isEmpty()
                && !topic.startsWith(MeshIds.TOPICS)
                && route.topics().stream()
                        .filter(rule -> rule.from().match(topic).isPresent())
                        .findFirst()
                        .flatMap(rule -> rule.to())
                        .isPresent();
        if (!isIncluded) {
            return new Skip<>(Skipped.FILTER);
        }
        Map<String, String> headers = new LinkedHashMap<>(record.headers());
        headers.remove(BridgeHeaders.TIME);
        long publishedMs = publishedMs(record);
        long expiresMs = number(headers.remove(BridgeHeaders.EXPIRES), Long.MAX_VALUE);
        if (expiresMs <= Math.max(nowMs, publishedMs)) {
            return new Skip<>(Skipped.EXPIRED);
        }
        String id = headers.remove(BridgeHeaders.ID);
        String source = headers.remove(BridgeHeaders.SOURCE);
        String contentType = RecordHeaders.take(headers, BridgeHeaders.CONTENT_TYPE);
        String correlationId = RecordHeaders.take(headers, BridgeHeaders.CORRELATION_ID);
        headers.remove(BridgeHeaders.TOPIC);
        headers.remove(BridgeHeaders.VIA);
        Message message = Message.of(topic, record.payload())
                .contentType(contentType)
                .correlationId(correlationId)
                .headers(BridgeHeaders.unprotect(headers));
        return new Forward<>(new RetainedMessage(
                expiresMs == Long.MAX_VALUE
                        ? message
                        : message.expiresAfter(Duration.ofMillis(expiresMs - publishedMs)),
                new RetainedVersion(
                        publishedMs,
                        source == null ? "" : source,
                        id == null ? idOf(record) : id,
                        record.payload().length == 0)));
    }

    /** Returns the time of the version of a record. A record without a time is older than all others. */
    public static long publishedMs(InboundRecord record) {
        return Math.max(1, number(record.headers().get(BridgeHeaders.TIME), record.timestampMs()));
    }

    /** The position, without the beginning of a name that is too long for an id. */
    private static String idOf(InboundRecord record) {
        String position = record.position();
        return position.substring(Math.max(0, position.length() - MAX_ID_CHARS));
    }

    private static long number(String text, long otherwise) {
        try {
            return text == null ? otherwise : Long.parseLong(text);
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }
}
