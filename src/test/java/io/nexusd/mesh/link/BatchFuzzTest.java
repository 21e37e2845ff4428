package io.nexusd.mesh.link;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.TransitTime;
import io.nexusd.fuzz.ProtobufTarget;
import io.nexusd.model.Topic;
import io.nexusd.proto.mesh.EnvelopeBatch;
import io.nexusd.proto.mesh.LinkFrame;
import java.util.List;

class BatchFuzzTest extends ProtobufTarget<EnvelopeBatch> {
    @Override
    protected EnvelopeBatch type() {
        return EnvelopeBatch.getDefaultInstance();
    }

    @Override
    protected Object expected(EnvelopeBatch message) {
        return List.of(
                message.getFirstSequence(),
                message.getEnvelopesList().stream()
                        .filter(one -> Topic.problemWithTopic(one.getTopic()).isEmpty())
                        .map(one -> MeshProtoMapper.toProto(MeshProtoMapper.fromProto(one, 0)))
                        .toList());
    }

    @Override
    protected Object decoded(MessageSlice bytes) {
        ByteString batch = ByteString.copyFrom(bytes.array(), bytes.from(), bytes.size());
        MessageSlice frame = MessageSlice.of(UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(LinkFrame.BATCH_FIELD_NUMBER, batch)
                .build()
                .toByteArray());
        BatchReader reader = new BatchReader(new TransitTime(), () -> Integer.MAX_VALUE, refused -> {});
        if (!reader.read(frame)) {
            reader.readIrregular(frame);
        }
        return List.of(
                reader.firstSequence(),
                reader.messages(0, 0).stream()
                        .map(one -> MeshProtoMapper.toProto(one.envelope()))
                        .toList());
    }
}
