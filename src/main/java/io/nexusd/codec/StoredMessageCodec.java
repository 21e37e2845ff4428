package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.storage.OnDisk.StoredMessage;
import io.nexusd.proto.storage.OnDisk.StoredRun;
import java.util.List;

/** The form of a message on disk. Its lifetime is on the wall clock there, because the monotonic one ends with the process. */
public final class StoredMessageCodec {
    private StoredMessageCodec() {}

    public static byte[] encode(Envelope message, long nowNs, long nowMs) {
        return toProto(message, nowNs, nowMs).toByteArray();
    }

    /** Encodes messages that share a row. */
    public static Bytes encodeRun(List<Envelope> messages, long nowNs, long nowMs) {
        StoredRun.Builder run = StoredRun.newBuilder();
        messages.forEach(message -> run.addMessages(toProto(message, nowNs, nowMs)));
        return Bytes.wrap(run.build().toByteArray());
    }

    private static StoredMessage toProto(Envelope message, long nowNs, long nowMs) {
        return StoredMessage.newBuilder()
                .setEnvelope(MeshProtoMapper.toProto(message))
                .setNumber(message.number())
                .setExpiresAtMs(
                        message.expiresNs() == Envelope.NEVER ? 0 : nowMs + (message.expiresNs() - nowNs) / 1_000_000)
                .build();
    }

    /**
     * Decodes a message, which may have expired.
     *
     * @throws IllegalArgumentException for bytes that are no message
     */
    public static Envelope decode(byte[] bytes, long nowNs, long nowMs) {
        try {
            return fromProto(StoredMessage.parseFrom(bytes), nowNs, nowMs);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** As {@link #decode}, for the result of {@link #encodeRun}. */
    public static List<Envelope> decodeRun(Bytes run, long nowNs, long nowMs) {
        try {
            return StoredRun.parser().parseFrom(run.array(), run.offset(), run.size()).getMessagesList().stream()
                    .map(stored -> fromProto(stored, nowNs, nowMs))
                    .toList();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Envelope fromProto(StoredMessage stored, long nowNs, long nowMs) {
        long expiresNs =
                stored.getExpiresAtMs() == 0 ? Envelope.NEVER : nowNs + (stored.getExpiresAtMs() - nowMs) * 1_000_000;
        return MeshProtoMapper.read(stored.getEnvelope(), expiresNs, Envelope.UNKNOWN)
                .numbered(stored.getNumber());
    }
}
