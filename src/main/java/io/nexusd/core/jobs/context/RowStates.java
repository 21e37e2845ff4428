package io.nexusd.core.jobs.context;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.nexusd.bus.Storage.Row;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import java.nio.ByteBuffer;

/** The states of rows. A number is nothing for 0, otherwise eight bytes in big-endian order. */
public final class RowStates {
    private RowStates() {}

    public static Bytes encode(long number) {
        return number == 0
                ? Bytes.EMPTY
                : Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    public static long decode(Bytes state) {
        return state.isEmpty()
                ? 0
                : ByteBuffer.wrap(state.array(), state.offset(), state.size()).getLong();
    }

    public static <T> T parse(Row row, Parser<T> parser) {
        try {
            return parser.parseFrom(
                    row.state().array(), row.state().offset(), row.state().size());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "the row '" + row.key() + "' of " + row.table() + " is damaged; restore a backup", e);
        }
    }

    /** The job with the message of a row. Its texts are interned, because each row would keep a copy. */
    public static JobCopy job(String group, Envelope message, JobStatus status) {
        Packed packed = Packed.of(message);
        return new JobCopy(
                group.intern(),
                new Packed(packed.source().intern(), packed.topic().intern(), packed.records(), 0),
                status,
                message.sender().principal().intern());
    }
}
