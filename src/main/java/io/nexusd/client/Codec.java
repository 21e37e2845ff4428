package io.nexusd.client;

import java.nio.charset.StandardCharsets;

/** The conversion between the objects of an application and payloads. Thread-safe. */
public interface Codec<T> {
    /** The media type of the payloads. */
    String contentType();

    /** Encodes an object. */
    byte[] encode(T value) throws Exception;

    /** Decodes a payload. */
    T decode(byte[] payload) throws Exception;

    /** A part of a codec that is a method of another library. */
    @FunctionalInterface
    interface Conversion<A, B> {
        B apply(A value) throws Exception;
    }

    /** Passes payloads as they are. */
    static Codec<byte[]> bytes() {
        return of("application/octet-stream", bytes -> bytes, bytes -> bytes);
    }

    /** Converts texts, in UTF-8. */
    static Codec<String> text() {
        return of(
                "text/plain; charset=utf-8",
                text -> text.getBytes(StandardCharsets.UTF_8),
                bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    /** Converts objects of a class to JSON. Requires {@code jackson-databind} of Jackson 2 or 3 on the class path. */
    static <T> Codec<T> json(Class<T> type) {
        if (isPresent("com.fasterxml.jackson.databind.ObjectMapper")) {
            return new JsonCodec<>(type);
        }
        if (isPresent("tools.jackson.databind.ObjectMapper")) {
            return Jackson3Codec.of(type);
        }
        throw new IllegalStateException("Codec.json needs Jackson; add jackson-databind, or use Codec.of");
    }

    private static boolean isPresent(String className) {
        try {
            Class.forName(className, false, Codec.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /**
     * Converts messages of Protocol Buffers.
     *
     * @param encoder {@code Order::toByteArray}
     * @param decoder {@code Order::parseFrom}
     */
    static <T> Codec<T> protobuf(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
        return of("application/protobuf", encoder, decoder);
    }

    /** Makes a codec of two functions. */
    static <T> Codec<T> of(String contentType, Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
        return new Codec<>() {
            @Override
            public String contentType() {
                return contentType;
            }

            @Override
            public byte[] encode(T value) throws Exception {
                return encoder.apply(value);
            }

            @Override
            public T decode(byte[] payload) throws Exception {
                return decoder.apply(payload);
            }
        };
    }
}
