package io.nexusd.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;

/**
 * Counts the elements of a repeated field before they are parsed: an empty element takes two bytes, but many times as much memory once it
 * is parsed.
 */
public final class ElementCount {
    private ElementCount() {}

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
