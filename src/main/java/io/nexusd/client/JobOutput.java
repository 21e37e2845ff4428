package io.nexusd.client;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The result or the progress of a tracked job: bytes with a media type. Immutable. */
public final class JobOutput {
    /** The largest result. */
    public static final int MAX_RESULT_BYTES = 64 * 1024;

    /** The largest progress. */
    public static final int MAX_PROGRESS_BYTES = 1024;

    static final int MAX_CONTENT_TYPE_CHARS = 256;

    private final ByteString payload;
    private final String contentType;

    private JobOutput(ByteString payload, String contentType) {
        this.payload = payload;
        this.contentType = Objects.requireNonNull(contentType, "contentType");
    }

    /** Copies bytes without a media type. */
    public static JobOutput of(byte[] payload) {
        return of(payload, "");
    }

    /** Copies bytes of a media type. */
    public static JobOutput of(byte[] payload, String contentType) {
        return new JobOutput(ByteString.copyFrom(payload), contentType);
    }

    /** Encodes a text in UTF-8. */
    public static JobOutput of(String text) {
        return new JobOutput(ByteString.copyFromUtf8(text), "text/plain; charset=utf-8");
    }

    /**
     * Encodes an object.
     *
     * @throws Exception the failure of the codec
     */
    public static <T> JobOutput encode(T value, Codec<T> codec) throws Exception {
        return of(codec.encode(value), codec.contentType());
    }

    static JobOutput fromWire(io.nexusd.proto.sidecar.JobOutput output) {
        return new JobOutput(output.getPayload(), output.getContentType());
    }

    io.nexusd.proto.sidecar.JobOutput toWire(long deliveryId) {
        return io.nexusd.proto.sidecar.JobOutput.newBuilder()
                .setDeliveryId(deliveryId)
                .setPayload(payload)
                .setContentType(contentType)
                .build();
    }

    /** A copy of the payload. */
    public byte[] payload() {
        return payload.toByteArray();
    }

    /** The payload as UTF-8. */
    public String text() {
        return payload.toString(StandardCharsets.UTF_8);
    }

    /**
     * The payload as an object.
     *
     * @throws Exception the failure of the codec
     */
    public <T> T decode(Codec<T> codec) throws Exception {
        return codec.decode(payload());
    }

    /** The media type; empty for none. */
    public String contentType() {
        return contentType;
    }

    int size() {
        return payload.size();
    }

    /** Why the daemon would not keep this output; empty if it would. */
    String problem(String kind, int maxBytes) {
        if (size() > maxBytes) {
            return "the " + kind + " has " + size() + " bytes, and at most " + maxBytes
                    + " are allowed; store the data elsewhere, and state its address";
        }
        return contentType.length() <= MAX_CONTENT_TYPE_CHARS
                ? ""
                : "the " + kind + " has a content type of " + contentType.length() + " characters, and at most "
                        + MAX_CONTENT_TYPE_CHARS + " are allowed; shorten it";
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JobOutput output
                && payload.equals(output.payload)
                && contentType.equals(output.contentType);
    }

    @Override
    public int hashCode() {
        return Objects.hash(payload, contentType);
    }

    /** The size. The payload may be a secret. */
    @Override
    public String toString() {
        return "JobOutput[" + size() + " bytes]";
    }
}
