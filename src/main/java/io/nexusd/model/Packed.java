package io.nexusd.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Messages of one source on one topic, as consecutive records. Logs and job backlogs hold this form, which takes half the memory of an
 * {@link Envelope}, and nodes exchange it unchanged. A record is, with numbers in little-endian order and texts in UTF-8 after their int32 length:
 *
 * <pre>
 * int32 length of the record, int64 number, int64 timestamp in ms, int8 length of the id, id, int32 length of the payload, payload
 * unless all are empty: int64 expiry in ns, int64 lifetime in ms, int8 retain, content type, correlation id, names and values of headers
 * </pre>
 *
 * @param shiftNs converts an expiry, which is on the monotonic clock of the source, to that of this process
 */
public record Packed(String source, String topic, Bytes records, long shiftNs) {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int NUMBER_AT = 4;
    private static final int TIMESTAMP_AT = 12;
    private static final int ID_AT = 21;
    private static final int FIXED_BYTES = ID_AT + Integer.BYTES;
    private static final int FIXED_TAIL_BYTES = 2 * Long.BYTES + 1;
    private static final byte[] NO_TAIL = new byte[0];

    /** Packs one message that was published on this node. */
    public static Packed of(Envelope message) {
        byte[] tail = tail(message);
        byte[] record = new byte[length(message, tail)];
        write(message, tail, record, 0);
        return new Packed(message.source(), message.topic(), Bytes.wrap(record), 0);
    }

    /** Encodes the optional part of a record. */
    public static byte[] tail(Envelope message) {
        boolean isPlain = message.ttlMs() == 0
                && message.expiresNs() == Envelope.NEVER
                && !message.retain()
                && message.contentType().isEmpty()
                && message.correlationId().isEmpty()
                && message.headers().isEmpty();
        return isPlain ? NO_TAIL : fullTail(message);
    }

    private static byte[] fullTail(Envelope message) {
        byte[][] texts = new byte[2 + 2 * message.headers().size()][];
        int count = 0;
        texts[count++] = message.contentType().getBytes(StandardCharsets.UTF_8);
        texts[count++] = message.correlationId().getBytes(StandardCharsets.UTF_8);
        for (Map.Entry<String, String> header : message.headers().entrySet()) {
            texts[count++] = header.getKey().getBytes(StandardCharsets.UTF_8);
            texts[count++] = header.getValue().getBytes(StandardCharsets.UTF_8);
        }
        int size = FIXED_TAIL_BYTES;
        for (byte[] text : texts) {
            size += Integer.BYTES + text.length;
        }
        byte[] tail = new byte[size];
        ByteBuffer out = ByteBuffer.wrap(tail).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(message.expiresNs()).putLong(message.ttlMs()).put((byte) (message.retain() ? 1 : 0));
        for (byte[] text : texts) {
            out.putInt(text.length).put(text);
        }
        return tail;
    }

    /** The length of the record of a message. */
    public static int length(Envelope message, byte[] tail) {
        return FIXED_BYTES + message.messageId().length() + message.payload().size() + tail.length;
    }

    /** Writes the record of a message that was published on this node, so that its id is a UUID. */
    public static void write(Envelope message, byte[] tail, byte[] target, int at) {
        int payloadAt = writeHead(message, tail, target, at);
        message.payload().copyTo(target, payloadAt);
        if (tail.length > 0) {
            System.arraycopy(tail, 0, target, payloadAt + message.payload().size(), tail.length);
        }
    }

    /** The part of that record before its payload. */
    public static Bytes head(Envelope message, byte[] tail) {
        byte[] head = new byte[FIXED_BYTES + message.messageId().length()];
        writeHead(message, tail, head, 0);
        return Bytes.wrap(head);
    }

    /** Returns the offset of the payload. */
    @SuppressWarnings("deprecation") // The method that only copies ASCII.
    private static int writeHead(Envelope message, byte[] tail, byte[] target, int at) {
        int idLength = message.messageId().length();
        INT.set(target, at, length(message, tail));
        LONG.set(target, at + NUMBER_AT, message.number());
        LONG.set(target, at + TIMESTAMP_AT, message.timestampMs());
        target[at + ID_AT - 1] = (byte) idLength;
        message.messageId().getBytes(0, idLength, target, at + ID_AT);
        INT.set(target, at + ID_AT + idLength, message.payload().size());
        return at + FIXED_BYTES + idLength;
    }

    /** The length of the record that begins at an offset. */
    public static int lengthAt(byte[] array, int at) {
        return (int) INT.get(array, at);
    }

    /** The number of the record that begins at an offset. */
    public static long numberAt(byte[] array, int at) {
        return (long) LONG.get(array, at + NUMBER_AT);
    }

    private static int payloadAt(byte[] array, int at) {
        return at + FIXED_BYTES + Byte.toUnsignedInt(array[at + ID_AT - 1]);
    }

    private static int tailAt(byte[] array, int at) {
        int payloadAt = payloadAt(array, at);
        return payloadAt + lengthAt(array, payloadAt - Integer.BYTES);
    }

    /** Each message on its own. The bytes are not copied. */
    public List<Packed> split() {
        List<Packed> messages = new ArrayList<>();
        int at = 0;
        while (at < records.size()) {
            int end = at + lengthAt(records.array(), records.offset() + at);
            messages.add(new Packed(source, topic, records.slice(at, end), shiftNs));
            at = end;
        }
        return messages;
    }

    /** The number of the first message. */
    public long number() {
        return numberAt(records.array(), records.offset());
    }

    /** The id of the first message. */
    public String messageId() {
        int at = records.offset();
        return new String(
                records.array(),
                at + ID_AT,
                payloadAt(records.array(), at) - at - FIXED_BYTES,
                StandardCharsets.US_ASCII);
    }

    /** The end of the lifetime of the first message, or {@link Envelope#NEVER}. */
    public long expiresNs() {
        byte[] array = records.array();
        int at = records.offset();
        int tailAt = tailAt(array, at);
        long stated = tailAt == at + lengthAt(array, at) ? Envelope.NEVER : (long) LONG.get(array, tailAt);
        return stated == Envelope.NEVER ? stated : stated + shiftNs;
    }

    /** The value of a header of the first message; empty if it has none. */
    public String header(Bytes name) {
        byte[] array = records.array();
        int end = records.offset() + lengthAt(array, records.offset());
        int next = tailAt(array, records.offset()) + FIXED_TAIL_BYTES;
        // The first two texts are the content type and the correlation id.
        for (boolean isHeader = false; next < end; isHeader = true) {
            int valueAt = afterText(array, next, end);
            if (isHeader
                    && Arrays.equals(
                            array,
                            next + Integer.BYTES,
                            valueAt,
                            name.array(),
                            name.offset(),
                            name.offset() + name.size())) {
                return new String(array, valueAt + Integer.BYTES, lengthAt(array, valueAt), StandardCharsets.UTF_8);
            }
            next = afterText(array, valueAt, end);
        }
        return "";
    }

    /** Decodes the first message. Its payload is not copied. */
    public Envelope unpack() {
        byte[] array = records.array();
        int at = records.offset();
        int end = at + lengthAt(array, at);
        int payloadAt = payloadAt(array, at);
        int tailAt = tailAt(array, at);
        boolean hasTail = tailAt < end;
        List<String> texts = hasTail ? new ArrayList<>() : List.of("", "");
        for (int next = tailAt + FIXED_TAIL_BYTES; next < end; next += Integer.BYTES + lengthAt(array, next)) {
            texts.add(new String(array, next + Integer.BYTES, lengthAt(array, next), StandardCharsets.UTF_8));
        }
        Map<String, String> headers = new HashMap<>();
        for (int i = 2; i < texts.size(); i += 2) {
            headers.put(texts.get(i), texts.get(i + 1));
        }
        return new Envelope(
                messageId(),
                topic,
                Bytes.wrap(array, payloadAt, tailAt - payloadAt),
                texts.get(0),
                (long) LONG.get(array, at + TIMESTAMP_AT),
                source,
                hasTail && array[tailAt + 2 * Long.BYTES] != 0,
                texts.get(1),
                hasTail ? (long) LONG.get(array, tailAt + Long.BYTES) : 0,
                headers,
                expiresNs(),
                Envelope.UNKNOWN,
                EncodedForm.NONE,
                number(),
                Sender.UNKNOWN);
    }

    /** Whether there is at least one record, all lengths agree, and the numbers ascend. The other methods rely on this. */
    public boolean isWellFormed() {
        byte[] array = records.array();
        int end = records.offset() + records.size();
        long last = 0;
        for (int at = records.offset(); at < end; at += lengthAt(array, at)) {
            if (end - at < FIXED_BYTES
                    || lengthAt(array, at) < FIXED_BYTES
                    || lengthAt(array, at) > end - at
                    || numberAt(array, at) <= last
                    || !isRecord(array, at, at + lengthAt(array, at))) {
                return false;
            }
            last = numberAt(array, at);
        }
        return last > 0;
    }

    private static boolean isRecord(byte[] array, int at, int end) {
        int next = afterText(array, payloadAt(array, at) - Integer.BYTES, end);
        if (next < 0 || next == end) {
            return next == end;
        }
        int texts = 0;
        for (next += FIXED_TAIL_BYTES; next >= 0 && next != end; texts++) {
            next = afterText(array, next, end);
        }
        return next == end && texts >= 2 && texts % 2 == 0;
    }

    /** The offset after a length and its bytes; -1 if they exceed the end. */
    private static int afterText(byte[] array, int at, int end) {
        int room = end - at - Integer.BYTES;
        return room < 0 || lengthAt(array, at) < 0 || lengthAt(array, at) > room
                ? -1
                : at + Integer.BYTES + lengthAt(array, at);
    }
}
