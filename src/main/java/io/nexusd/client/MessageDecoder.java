package io.nexusd.client;

import com.google.protobuf.WireFormat;
import io.nexusd.client.ReceivedMessage.Kind;
import io.nexusd.codec.HeaderDecoder;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.ProtoFieldReader;
import io.nexusd.codec.Utf8StringCache;
import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageBatch;
import io.nexusd.proto.sidecar.MessageEvent;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The decoder of the events of subscriptions. It decodes messages by hand and everything else by the generated parser,
 * which also refuses malformed bytes and rewrites unusual ones. Lives on the event
 * loop of its client, and decodes one event after another.
 */
final class MessageDecoder {
    /** The receiver of the decoded events. */
    interface Receiver {
        void onMessage(ReceivedMessage message);

        void onEvent(MessageEvent event);
    }

    private static final VarHandle FIXED64 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The wire types of the fields of a message, by their numbers. A field of another type counts as unknown. */
    private static final int[] WIRE_TYPES = wireTypes();

    private static final int CACHED_TEXTS = 4096;

    private final Utf8StringCache texts = new Utf8StringCache(CACHED_TEXTS);
    private final ProtoFieldReader event = new ProtoFieldReader();
    private final ProtoFieldReader batch = new ProtoFieldReader();
    private final ProtoFieldReader fields = new ProtoFieldReader();
    private final HeaderDecoder headers = new HeaderDecoder();

    /** Decodes a MessageEvent: either one or more messages, or another event. */
    void decode(MessageSlice bytes, Acknowledger acknowledger, Receiver receiver) {
        byte[] array = bytes.array();
        event.reset(array, bytes.from(), bytes.to());
        boolean isUsual = event.next()
                && event.wireType() == ProtoFieldReader.LENGTH_DELIMITED
                && event.end() == bytes.to()
                && (event.number() != MessageEvent.MESSAGE_BATCH_FIELD_NUMBER || isUsualBatch(array));
        if (!isUsual) {
            array = bytes.parsed(MessageEvent.parser()).toByteArray();
            event.reset(array, 0, array.length);
        } else {
            event.reset(array, bytes.from(), bytes.to());
        }
        while (event.next()) {
            switch (event.number()) {
                case MessageEvent.MESSAGE_BATCH_FIELD_NUMBER -> {
                    batch.reset(array, event.start(), event.end());
                    while (batch.next()) {
                        if (batch.is(MessageBatch.MESSAGES_FIELD_NUMBER, ProtoFieldReader.LENGTH_DELIMITED)) {
                            receiver.onMessage(message(Kind.LIVE, array, batch.start(), batch.end(), acknowledger));
                        }
                    }
                }
                case MessageEvent.MESSAGE_FIELD_NUMBER ->
                    receiver.onMessage(message(Kind.LIVE, array, event.start(), event.end(), acknowledger));
                case MessageEvent.RETAINED_MESSAGE_FIELD_NUMBER ->
                    receiver.onMessage(message(Kind.RETAINED, array, event.start(), event.end(), acknowledger));
                case MessageEvent.REPLAY_MESSAGE_FIELD_NUMBER ->
                    receiver.onMessage(message(Kind.REPLAYED, array, event.start(), event.end(), acknowledger));
                default -> receiver.onEvent(bytes.parsed(MessageEvent.parser()));
            }
        }
    }

    private boolean isUsualBatch(byte[] array) {
        return batch.reset(array, event.start(), event.end()).skipAll();
    }

    private static int[] wireTypes() {
        int[] types = new int[Message.SOURCE_SEQUENCE_FIELD_NUMBER + 1];
        Arrays.fill(types, ProtoFieldReader.LENGTH_DELIMITED);
        IntStream.of(
                        Message.TIMESTAMP_MS_FIELD_NUMBER,
                        Message.DELIVERY_ID_FIELD_NUMBER,
                        Message.DELIVERY_COUNT_FIELD_NUMBER,
                        Message.RETAINED_FIELD_NUMBER,
                        Message.TTL_MS_FIELD_NUMBER)
                .forEach(number -> types[number] = ProtoFieldReader.VARINT);
        types[Message.SOURCE_SEQUENCE_FIELD_NUMBER] = WireFormat.WIRETYPE_FIXED64;
        return types;
    }

    private ReceivedMessage message(Kind kind, byte[] bytes, int from, int to, Acknowledger acknowledger) {
        String id = "";
        Utf8String topic = Utf8String.EMPTY;
        byte[] payload = Utf8String.EMPTY.utf8();
        Utf8String contentType = Utf8String.EMPTY;
        long timestampMs = 0;
        Utf8String source = Utf8String.EMPTY;
        String correlationId = "";

        long deliveryId = 0;
        int deliveryCount = 0;
        boolean retained = false;
        long ttlMs = 0;
        long sourceSequence = 0;
        headers.clear();
        fields.reset(bytes, from, to);
        boolean isUsual = true;
        while (isUsual && fields.next()) {
            if (fields.number() < WIRE_TYPES.length && fields.wireType() != WIRE_TYPES[fields.number()]) {
                continue;
            }
            int start = fields.start();
            int end = fields.end();
            switch (fields.number()) {
                case Message.MESSAGE_ID_FIELD_NUMBER -> id = Utf8StringCache.decode(bytes, start, end);
                case Message.TOPIC_FIELD_NUMBER -> topic = texts.get(bytes, start, end);
                case Message.PAYLOAD_FIELD_NUMBER -> payload = Arrays.copyOfRange(bytes, start, end);
                case Message.CONTENT_TYPE_FIELD_NUMBER -> contentType = texts.get(bytes, start, end);
                case Message.TIMESTAMP_MS_FIELD_NUMBER -> timestampMs = fields.value();
                case Message.SOURCE_NODE_ID_FIELD_NUMBER -> source = texts.get(bytes, start, end);
                case Message.CORRELATION_ID_FIELD_NUMBER -> correlationId = Utf8StringCache.decode(bytes, start, end);
                case Message.HEADERS_FIELD_NUMBER -> isUsual = headers.add(bytes, start, end);
                case Message.DELIVERY_ID_FIELD_NUMBER -> deliveryId = fields.value();
                case Message.DELIVERY_COUNT_FIELD_NUMBER -> deliveryCount = (int) fields.value();
                case Message.RETAINED_FIELD_NUMBER -> retained = fields.value() != 0;
                case Message.TTL_MS_FIELD_NUMBER -> ttlMs = fields.value();
                case Message.SOURCE_SEQUENCE_FIELD_NUMBER -> sourceSequence = (long) FIXED64.get(bytes, start);
                default -> {
                    // A field of a later version.
                }
            }
            isUsual &= id != null && topic != null && contentType != null && source != null && correlationId != null;
        }
        if (!isUsual || !fields.isWellFormed()) {
            byte[] usual =
                    new MessageSlice(bytes, from, to).parsed(Message.parser()).toByteArray();
            return message(kind, usual, 0, usual.length, acknowledger);
        }
        return new ReceivedMessage(
                kind,
                new MessageFields(
                        id,
                        topic.string(),
                        payload,
                        contentType.string(),
                        timestampMs,
                        source.string(),
                        correlationId,
                        headers.headers().isEmpty() ? Map.of() : Map.copyOf(headers.headers()),
                        deliveryId,
                        deliveryCount,
                        retained,
                        ttlMs,
                        sourceSequence),
                acknowledger);
    }
}
