package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Topic;
import io.nexusd.model.note.CallNote;
import io.nexusd.model.note.JobNote;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.ReplayNote;
import io.nexusd.model.note.RoamingNote;
import io.nexusd.proto.notes.Wire;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The codec of the notes between nodes. */
public final class NoteCodec {
    private NoteCodec() {}

    public static Bytes encode(Note note, long nowNs) {
        return Bytes.wrap(toWire(note, nowNs).toByteArray());
    }

    static Wire.Note toWire(Note note, long nowNs) {
        Wire.Note.Builder out = Wire.Note.newBuilder();
        if (note instanceof ReplayNote replay) {
            ReplayNoteCodec.encode(replay, out, nowNs);
        } else if (note instanceof JobNote job) {
            JobNoteCodec.encode(job, out, nowNs);
        } else if (note instanceof RoamingNote roaming) {
            RoamingNoteCodec.encode(roaming, out, nowNs);
        } else if (note instanceof CallNote call) {
            CallNoteCodec.encode(call, out);
        } else if (note instanceof Note.Hello hello) {
            out.setHello(hello.isNeighbour());
        } else {
            RelayedNoteCodec.encode(note, out, nowNs);
        }
        return out.build();
    }

    /**
     * Decodes a note; empty for one of a later version.
     *
     * @throws IllegalArgumentException for bytes that no valid node sends
     */
    public static Optional<Note> decode(Bytes bytes, long nowNs) {
        try {
            return fromWire(Wire.Note.parser().parseFrom(bytes.array(), bytes.offset(), bytes.size()), nowNs);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static Optional<Note> fromWire(Wire.Note in, long nowNs) {
        return in.hasHello()
                ? Optional.of(new Note.Hello(in.getHello()))
                : Optional.<Note>ofNullable(ReplayNoteCodec.decode(in, nowNs))
                        .or(() -> Optional.ofNullable(JobNoteCodec.decode(in, nowNs)))
                        .or(() -> Optional.ofNullable(RoamingNoteCodec.decode(in, nowNs)))
                        .or(() -> CallNoteCodec.decode(in))
                        .or(() -> RelayedNoteCodec.decode(in, nowNs));
    }

    static List<Wire.Packed> toWire(List<Packed> messages, long nowNs) {
        List<Wire.Packed> out = new ArrayList<>(messages.size());
        String source = "";
        String topic = "";
        for (Packed packed : messages) {
            out.add(Wire.Packed.newBuilder()
                    .setSource(packed.source().equals(source) ? "" : packed.source())
                    .setTopic(packed.topic().equals(topic) ? "" : packed.topic())
                    .setRecords(EnvelopeEncoder.toProto(packed.records()))
                    .setSourceClockNs(nowNs - packed.shiftNs())
                    .build());
            source = packed.source();
            topic = packed.topic();
        }
        return out;
    }

    static List<Packed> fromWire(List<Wire.Packed> messages, long nowNs) {
        List<Packed> out = new ArrayList<>(messages.size());
        String source = "";
        String topic = "";
        for (Wire.Packed in : messages) {
            source = in.getSource().isEmpty() && !out.isEmpty() ? source : origin(in.getSource());
            topic = in.getTopic().isEmpty() && !out.isEmpty() ? topic : topic(in.getTopic());
            Packed packed =
                    new Packed(source, topic, Bytes.wrap(in.getRecords().toByteArray()), nowNs - in.getSourceClockNs());
            if (!packed.isWellFormed()) {
                throw new IllegalArgumentException("the records of messages are malformed");
            }
            out.add(packed);
        }
        return out;
    }

    static String origin(String id) {
        return new NodeId(id).value().intern();
    }

    static String topic(String topic) {
        Topic.problemWithTopic(topic).ifPresent(NoteCodec::refuse);
        return topic;
    }

    static List<String> filters(Collection<String> filters) {
        filters.forEach(filter -> Topic.problemWithFilter(filter).ifPresent(NoteCodec::refuse));
        return List.copyOf(filters);
    }

    private static void refuse(String problem) {
        throw new IllegalArgumentException(problem);
    }
}
