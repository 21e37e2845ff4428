package io.nexusd.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;

/**
 * Counts the elements of a repeated field before they are parsed: an empty element takes two bytes, but many times as much memory once it
 * is parsed.
 */
public final class ElementCount {
    /** The elements of all lists and maps of one request. Parsed, they take up to about 15 MB. */
    public static final int MAX_IN_REQUEST = 100_000;

    /** The same for what another node sends, which may list the groups or jobs of many clients. */
    public static final int MAX_FROM_NODE = 500_000;

    /** So many packed numbers take the memory of one message. */
    private static final int NUMBERS_PER_ELEMENT = 8;

    /** The parser refuses what is nested more deeply. */
    private static final int MAX_DEPTH = 100;

    private ElementCount() {}

    /** Refuses a message of a type if its lists and maps have more than {@code max} elements at all depths together. */
    static void requireFew(MessageSlice message, Descriptor type, int max) {
        int elements;
        try {
            elements = countAll(
                    CodedInputStream.newInstance(message.array(), message.from(), message.size()), type, 0, max);
        } catch (IOException e) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT, "the message is not valid protobuf of its type: " + e.getMessage());
        }
        if (elements > max) {
            throw new GrpcStatusException(
                    GrpcStatus.RESOURCE_EXHAUSTED,
                    "the lists and maps of this " + type.getName() + " have more than " + max
                            + " elements, the maximum; divide it into several requests");
        }
    }

    private static int countAll(CodedInputStream in, Descriptor type, int depth, int max) throws IOException {
        int elements = 0;
        for (int tag = in.readTag(); tag != 0; tag = elements > max ? 0 : in.readTag()) {
            int start = in.getTotalBytesRead();
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean hasLength = field != null && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (hasLength && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth < MAX_DEPTH) {
                int limit = in.pushLimit(in.readRawVarint32());
                elements += 1 + countAll(in, field.getMessageType(), depth + 1, max);
                in.popLimit(limit);
            } else if (hasLength && field.isPackable()) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                elements += 1 + length / NUMBERS_PER_ELEMENT;
            } else if (in.skipField(tag)) {
                // A parser may keep unknown fields, and a group can hold one in every two bytes.
                boolean isGroup = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP;
                boolean isSingle = field != null
                        && !field.isRepeated()
                        && WireFormat.getTagWireType(tag) == field.getLiteType().getWireType();
                elements += isGroup ? 1 + (in.getTotalBytesRead() - start) / 2 : isSingle ? 0 : 1;
            } else {
                break;
            }
        }
        return elements;
    }

    /**
     * The number of elements of the field at the end of a path, summed over all messages along the path.
     *
     * @param path field numbers; all but the last one are of message fields
     * @throws GrpcStatusException INVALID_ARGUMENT when the bytes are not valid protobuf
     */
    public static int of(MessageSlice message, int... path) {
        try {
            return count(CodedInputStream.newInstance(message.array(), message.from(), message.size()), path, 0);
        } catch (IOException e) {
            throw new GrpcStatusException(
                    GrpcStatus.INVALID_ARGUMENT, "the message is not valid protobuf of its type: " + e.getMessage());
        }
    }

    private static int count(CodedInputStream in, int[] path, int depth) throws IOException {
        int wanted = path[depth] << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
        int elements = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag != wanted || depth == path.length - 1) {
                elements += tag == wanted ? 1 : 0;
                if (!in.skipField(tag)) {
                    return elements;
                }
            } else {
                int limit = in.pushLimit(in.readRawVarint32());
                elements += count(in, path, depth + 1);
                in.popLimit(limit);
            }
        }
        return elements;
    }
}
