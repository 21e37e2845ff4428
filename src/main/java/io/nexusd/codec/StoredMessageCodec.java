package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.model.Envelope;
import io.nexusd.proto.storage.OnDisk.StoredMessage;

/** The form of a message on disk. Its lifetime is on the wall clock there, because the monotonic one ends with the process. */
public final class StoredMessageCodec {
    private StoredMessageCodec() {}

    public static byte[] encode(Envelope message, long nowNs, long nowMs) {
        return StoredMessage.newBuilder()
                .setEnvelope(MeshProtoMapper.toProto(message))
                .setNumber(message.number())
                .setExpiresAtMs(
                        message.expiresNs() == Envelope.NEVER ? 0 : nowMs + (message.expiresNs() - nowNs) / 1_000_000)
                .build()
                .toByteArray();
    }

    /**
     * Decodes a message, which may have expired.
     *
     * @throws IllegalArgumentException for bytes that are no message
     */
    public static Envelope decode(byte[] bytes, long nowNs, long nowMs) {
        try {
            StoredMessage stored = StoredMessage.parseFrom(bytes);
            long expiresNs = stored.getExpiresAtMs() == 0
                    ? Envelope.NEVER
                    : nowNs + (stored.getExpiresAtMs() - nowMs) * 1_000_000;
            return MeshProtoMapper.read(stored.getEnvelope(), expiresNs, Envelope.UNKNOWN)
                    .numbered(stored.getNumber());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
