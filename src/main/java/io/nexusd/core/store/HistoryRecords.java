package io.nexusd.core.store;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Packed;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes and reads the records of the history. One that the log has is shared with it. Any other ends with its source, as int32 length and
 * UTF-8, and then with its id if a packed record cannot hold that. Not thread-safe.
 */
final class HistoryRecords {
    private static final int MAX_PACKED_ID = 255;

    private final Store store;
    private final Records records;
    private String lastSource = "";
    private byte[] lastSuffix = suffix("", "");

    HistoryRecords(Store store) {
        this.store = store;
        records = store.records;
    }

    /** Returns the address of a record with this message. */
    long write(StoredTopic topic, Envelope message) {
        long shared =
                message.source().equals(store.origin) ? store.logged.share(topic, message.number()) : Records.NONE;
        if (shared != Records.NONE) {
            return shared;
        }
        store.tidyUnlogged();
        byte[] tail = Packed.tail(message);
        if (!isPackable(message.messageId())) {
            return store.unlogged.append(
                    topic.slot, message.withId(""), tail, suffix(message.source(), message.messageId()));
        }
        if (!message.source().equals(lastSource)) {
            lastSource = message.source();
            lastSuffix = suffix(lastSource, "");
        }
        return store.unlogged.append(topic.slot, message, tail, lastSuffix);
    }

    private static boolean isPackable(String id) {
        int bits = 0;
        for (int i = 0; i < id.length(); i++) {
            bits |= id.charAt(i);
        }
        return bits < 0x80 && id.length() <= MAX_PACKED_ID;
    }

    private static byte[] suffix(String source, String id) {
        byte[] sourceBytes = source.getBytes(StandardCharsets.UTF_8);
        byte[] idBytes = id.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Integer.BYTES + sourceBytes.length + idBytes.length)
                .putInt(sourceBytes.length)
                .put(sourceBytes)
                .put(idBytes)
                .array();
    }

    /** Returns a copy of a message of the history. */
    Envelope read(StoredTopic topic, int index) {
        return decode(topic, records.copy(topic.kept(index)));
    }

    /** Returns a message of the history whose payload is valid until the store changes. */
    Envelope peek(StoredTopic topic, int index) {
        return decode(topic, records.view(topic.kept(index)));
    }

    long expiresNs(StoredTopic topic, int index) {
        return new Packed("", topic.name, records.view(topic.kept(index)), 0).expiresNs();
    }

    private Envelope decode(StoredTopic topic, Bytes content) {
        int packedBytes = Packed.lengthAt(content.array(), content.offset());
        if (packedBytes == content.size()) {
            return new Packed(store.origin, topic.name, content, 0).unpack();
        }
        int sourceAt = packedBytes + Integer.BYTES;
        int idAt = sourceAt + ByteBuffer.wrap(content.array()).getInt(content.offset() + packedBytes);
        Envelope message = new Packed(content.slice(sourceAt, idAt).toUtf8String(), topic.name, content, 0).unpack();
        return idAt == content.size()
                ? message
                : message.withId(content.slice(idAt, content.size()).toUtf8String());
    }
}
