package io.nexusd.codec;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.vertx.grpc.common.GrpcStatus;

/**
 * A received protobuf message: a range of an array that is no longer changed. It keeps the whole array in memory, so content that
 * outlives the request is copied.
 *
 * @param to the end of the range, exclusive
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record MessageSlice(byte[] array, int from, int to) {
    /** The message without any field. */
    public static final MessageSlice EMPTY = of(new byte[0]);

    /** A message that is a whole array. */
    public static MessageSlice of(byte[] array) {
        return new MessageSlice(array, 0, array.length);
    }

    public int size() {
        return to - from;
    }

    /**
     * Parses the message. Unknown fields are discarded, because they would take much more memory than their bytes.
     *
     * @throws GrpcStatusException INVALID_ARGUMENT when the bytes are not valid protobuf of the type
     */
    public <T extends Message> T parsed(Parser<T> parser) {
        try {
            return DiscardUnknownFieldsParser.wrap(parser).parseFrom(array, from, size());
        } catch (InvalidProtocolBufferException e) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT, "the message is not valid protobuf of its type: " + e.getMessage());
        }
    }

    /**
     * As {@link #parsed}, for a request of a caller who may have filled it with empty elements.
     *
     * @throws GrpcStatusException RESOURCE_EXHAUSTED when it has more than {@link ElementCount#MAX_IN_REQUEST} elements
     */
    public <T extends Message> T parsedRequest(Parser<T> parser) {
        requireFew(parser, ElementCount.MAX_IN_REQUEST);
        return parsed(parser);
    }

    /** The same for a frame or an answer of another node, with the limit {@link ElementCount#MAX_FROM_NODE}. */
    public <T extends Message> T parsedFromNode(Parser<T> parser) {
        requireFew(parser, ElementCount.MAX_FROM_NODE);
        return parsed(parser);
    }

    void requireFew(Parser<? extends Message> parser, int maxElements) {
        if (size() > maxElements) {
            ElementCount.requireFew(this, EMPTY.parsed(parser).getDescriptorForType(), maxElements);
        }
    }
}
