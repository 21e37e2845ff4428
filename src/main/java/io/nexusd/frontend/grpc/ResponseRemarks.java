package io.nexusd.frontend.grpc;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.codec.ProtoFieldWriter;
import io.nexusd.model.Copies;
import io.nexusd.proto.sidecar.PublishResponse;
import java.nio.charset.StandardCharsets;

/** The fields of a PublishResponse that the response to a plain, delivered message lacks. Not thread-safe. */
final class ResponseRemarks {
    private static final byte[] NONE = new byte[0];

    private byte[] error = NONE;

    /** The gRPC status of a refusal; 0 for an accepted request. */
    private int errorCode;

    private int dropped;
    private int blocked;
    private int waiting;
    private int copies;
    private int disks;
    private int duplicate;

    /** The encoded fields with the receipts and the missed groups. */
    private byte[] appended = NONE;

    void refuse(int code, String reason) {
        errorCode = code;
        error = reason.getBytes(StandardCharsets.UTF_8);
    }

    boolean isRefused() {
        return errorCode != 0;
    }

    void setDuplicate(boolean isDuplicate) {
        duplicate = isDuplicate ? 1 : 0;
    }

    void setCopies(Copies stated) {
        copies = stated.nodes();
        disks = stated.disks();
    }

    /** Counts receivers whose queue was full, and those without a stream. */
    void add(OverflowCount overflow) {
        waiting += overflow.waiting();
        dropped += overflow.dropped();
        blocked += overflow.blocked();
    }

    /** The number of receivers that do not get the message at once. */
    int waiting() {
        return waiting;
    }

    void append(PublishResponse.Builder fields) {
        appended = ByteString.copyFrom(appended)
                .concat(fields.build().toByteString())
                .toByteArray();
    }

    int size() {
        return (error.length == 0 ? 0 : ProtoFieldWriter.delimitedBytes(error.length))
                + numberBytes(dropped)
                + numberBytes(blocked)
                + numberBytes(waiting)
                + numberBytes(errorCode)
                + numberBytes(copies)
                + numberBytes(disks)
                + numberBytes(duplicate)
                + appended.length;
    }

    /** Writes the fields, and returns the offset after them. */
    int writeTo(byte[] target, int offset) {
        int at = offset;
        if (error.length > 0) {
            at = ProtoFieldWriter.bytes(target, at, PublishResponse.ERROR_MESSAGE_FIELD_NUMBER, error);
        }
        at = number(target, at, PublishResponse.SUBSCRIBERS_DROPPED_FIELD_NUMBER, dropped);
        at = number(target, at, PublishResponse.SUBSCRIBERS_BLOCKED_FIELD_NUMBER, blocked);
        System.arraycopy(appended, 0, target, at, appended.length);
        at += appended.length;
        at = number(target, at, PublishResponse.SUBSCRIBERS_WAITING_FIELD_NUMBER, waiting);
        at = number(target, at, PublishResponse.ERROR_CODE_FIELD_NUMBER, errorCode);
        at = number(target, at, PublishResponse.COPIES_FIELD_NUMBER, copies);
        at = number(target, at, PublishResponse.DISKS_FIELD_NUMBER, disks);
        return number(target, at, PublishResponse.DUPLICATE_FIELD_NUMBER, duplicate);
    }

    /** The size of a numeric field, which is left out if it is 0. */
    static int numberBytes(int value) {
        return value == 0 ? 0 : 1 + ProtoFieldWriter.varintBytes(value);
    }

    /** Writes a numeric field unless it is 0. */
    static int number(byte[] target, int offset, int field, int value) {
        return value == 0 ? offset : ProtoFieldWriter.number(target, offset, field, value);
    }
}
