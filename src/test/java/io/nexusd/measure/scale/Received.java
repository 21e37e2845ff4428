package io.nexusd.measure.scale;

import com.google.protobuf.ByteString;
import io.nexusd.codec.MessageSlice;
import io.nexusd.measure.Arrivals;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishRequest;
import java.util.List;

/** Counts numbered messages of subscriptions, with duplicates and losses. */
final class Received {
    private Arrivals arrivals = new Arrivals();
    private long count;
    private String trouble = "";

    void take(List<MessageSlice> events) {
        for (MessageSlice bytes : events) {
            MessageEvent event = bytes.parsed(MessageEvent.parser());
            switch (event.getEventCase()) {
                case MESSAGE -> take(event.getMessage());
                case MESSAGE_BATCH -> event.getMessageBatch().getMessagesList().forEach(this::take);
                case BACKPRESSURE_WARNING -> trouble = event.toString();
                default -> {
                    // Heartbeats are not counted.
                }
            }
        }
    }

    private void take(Message message) {
        if (message.getPayload().size() < Integer.BYTES) {
            return;
        }
        int number =
                Arrivals.number(message.getPayload().substring(0, Integer.BYTES).toByteArray());
        if (!arrivals.add(number)) {
            trouble = "message " + number + " came twice";
        }
        count++;
    }

    long count() {
        if (!trouble.isEmpty()) {
            throw new IllegalStateException(trouble);
        }
        return count;
    }

    void reset() {
        arrivals = new Arrivals();
        count = 0;
    }

    /** Returns a request whose payload of the given size starts with the number. */
    static PublishRequest request(String topic, int number, int bytes) {
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .setPayload(ByteString.copyFrom(Arrivals.payload(number, bytes)))
                .build();
    }
}
