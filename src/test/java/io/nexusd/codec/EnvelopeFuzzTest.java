package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.fuzz.ProtobufTarget;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.proto.mesh.MessageEnvelope;
import io.nexusd.proto.sidecar.Message;
import java.util.List;

class EnvelopeFuzzTest extends ProtobufTarget<MessageEnvelope> {
    @Override
    protected MessageEnvelope type() {
        return MessageEnvelope.getDefaultInstance();
    }

    @Override
    protected Object expected(MessageEnvelope message) {
        return values(MeshProtoMapper.fromProto(message, 0));
    }

    @Override
    protected Object decoded(MessageSlice bytes) {
        EnvelopeDecoder decoder = new EnvelopeDecoder(new Utf8StringCache());
        decoder.read(bytes.array(), bytes.from(), bytes.to());
        return values(decoder.envelope(0));
    }

    /** The decoder passes some bytes on to subscribers as they came. */
    private static Object values(Envelope envelope) {
        try {
            return List.of(
                    Envelopes.unencoded(envelope),
                    Message.parseFrom(EnvelopeEncoder.forApplications(envelope).toByteArray()));
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("subscribers cannot read the message", e);
        }
    }
}
