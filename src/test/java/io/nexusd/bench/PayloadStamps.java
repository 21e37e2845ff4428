package io.nexusd.bench;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageBatch;
import io.nexusd.proto.sidecar.MessageEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Lets grpc-java decode the events of one stream as far as the stamps of their payloads, and skip all other fields. */
final class PayloadStamps {
    /** Receives the halves of a {@link PayloadStamp}. */
    interface Listener {
        void onStamp(long intendedNs, long rest);
    }

    private interface Reader<T> {
        void read(T input) throws IOException;
    }

    private final Listener listener;
    private byte[] buffer = new byte[0];

    PayloadStamps(Listener listener) {
        this.listener = listener;
    }

    /** Returns the method with responses that are not decoded. */
    static <Q> MethodDescriptor<Q, Boolean> withoutResponses(MethodDescriptor<Q, ?> method) {
        return readBy(method, response -> {});
    }

    /** Returns the method with events whose stamps go to the listener. */
    <Q> MethodDescriptor<Q, Boolean> in(MethodDescriptor<Q, MessageEvent> method) {
        return readBy(method, this::readEvent);
    }

    private void readEvent(InputStream stream) throws IOException {
        // The streams of grpc-java know their whole length.
        int length = stream.available();
        if (buffer.length < length) {
            buffer = new byte[2 * length];
        }
        CodedInputStream event = CodedInputStream.newInstance(buffer, 0, stream.readNBytes(buffer, 0, length));
        switch (WireFormat.getTagFieldNumber(event.readTag())) {
            case MessageEvent.MESSAGE_FIELD_NUMBER -> readMessage(event);
            case MessageEvent.MESSAGE_BATCH_FIELD_NUMBER -> {
                event.pushLimit(event.readRawVarint32());
                while (WireFormat.getTagFieldNumber(event.readTag()) == MessageBatch.MESSAGES_FIELD_NUMBER) {
                    readMessage(event);
                }
            }
            default -> {}
        }
    }

    private void readMessage(CodedInputStream input) throws IOException {
        int outer = input.pushLimit(input.readRawVarint32());
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == Message.PAYLOAD_FIELD_NUMBER) {
                input.readRawVarint32();
                int offset = input.getTotalBytesRead();
                listener.onStamp(PayloadStamp.intendedNs(buffer, offset), PayloadStamp.rest(buffer, offset));
                input.skipRawBytes(input.getBytesUntilLimit());
            } else {
                input.skipField(tag);
            }
        }
        input.popLimit(outer);
    }

    private static <Q> MethodDescriptor<Q, Boolean> readBy(MethodDescriptor<Q, ?> method, Reader<InputStream> reader) {
        MethodDescriptor.Marshaller<Boolean> responses = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(Boolean response) {
                throw new UnsupportedOperationException("a client sends no responses");
            }

            @Override
            public Boolean parse(InputStream response) {
                try {
                    reader.read(response);
                    return true;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        return method.toBuilder(method.getRequestMarshaller(), responses).build();
    }
}
