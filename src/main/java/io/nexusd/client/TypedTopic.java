package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import java.util.concurrent.CompletionStage;

/** A topic, or a filter for several, whose messages are objects of one class. Immutable and thread-safe. */
public final class TypedTopic<T> {
    /** The code of an application that processes the objects of a subscription, as {@link MessageHandler}. */
    @FunctionalInterface
    public interface Handler<T> {
        /** Processes an object. The message has its topic, headers and ids. */
        void onValue(T value, ReceivedMessage message) throws Exception;
    }

    private final NexusdClient client;
    private final String topic;
    private final Codec<T> codec;

    TypedTopic(NexusdClient client, String topic, Codec<T> codec) {
        this.client = client;
        this.topic = topic;
        this.codec = codec;
    }

    /** Publishes an object and waits for the receipt. */
    public Receipt publish(T value) {
        return client.publish(message(value));
    }

    /** Publishes an object. */
    public CompletionStage<Receipt> publishAsync(T value) {
        return client.publishAsync(message(value));
    }

    /** Returns the message for an object, for more options. */
    public Message message(T value) {
        try {
            return Message.of(topic, codec.encode(value)).contentType(codec.contentType());
        } catch (Exception e) {
            throw new NexusdException(
                    Reason.REJECTED,
                    "the object cannot be encoded as " + codec.contentType() + ": " + e.getMessage(),
                    e);
        }
    }

    /** Subscribes to the topic. */
    public Subscription subscribe(Handler<T> handler) {
        return subscribe(Subscribe.to(topic), handler);
    }

    /** Subscribes with options. A payload that cannot be decoded counts as a failure of the handler; malformed JSON is given up at once. */
    public Subscription subscribe(Subscribe options, Handler<T> handler) {
        return client.subscribe(options, message -> handler.onValue(message.decode(codec), message));
    }
}
