package io.nexusd.codec;

import io.nexusd.model.Bytes;
import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire;
import java.util.ArrayList;
import java.util.List;

/** Messages in notes. Their lifetimes are relative to the writing of the note, so it is sent and read at once. */
public final class PackedCodec {
    private PackedCodec() {}

    public static List<Wire.Packed> encode(List<Packed> messages, long nowNs) {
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

    public static List<Packed> decode(List<Wire.Packed> messages, long nowNs) {
        List<Packed> out = new ArrayList<>(messages.size());
        String source = "";
        String topic = "";
        for (Wire.Packed in : messages) {
            source = in.getSource().isEmpty() && !out.isEmpty()
                    ? source
                    : NoteRules.node(in.getSource()).intern();
            topic = in.getTopic().isEmpty() && !out.isEmpty() ? topic : NoteRules.topic(in.getTopic());
            Packed packed =
                    new Packed(source, topic, Bytes.wrap(in.getRecords().toByteArray()), nowNs - in.getSourceClockNs());
            if (!packed.isWellFormed()) {
                throw new NoteRules.Invalid("the records of messages are malformed");
            }
            out.add(packed);
        }
        return out;
    }
}
