package io.nexusd.spring;

import io.nexusd.client.Codec;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Receipt;
import io.nexusd.client.SubmittedJob;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Publishes objects: a {@code String} or {@code byte[]} as it is, and anything else as JSON. Thread-safe. */
public final class NexusdTemplate {
    private final NexusdClient client;
    private final Payloads payloads;

    NexusdTemplate(NexusdClient client, Payloads payloads) {
        this.client = client;
        this.payloads = payloads;
    }

    /** Waits until the daemon has accepted the message. */
    public Receipt publish(String topic, Object payload) {
        return client.publish(message(topic, payload));
    }

    /** As {@link #publish}, and fails unless the message becomes a job; see {@link Message#requireJob}. */
    public Receipt publishJob(String topic, Object payload) {
        return client.publish(message(topic, payload).requireJob());
    }

    /** Publishes a job with options, such as {@code job -> job.dedupId(id).orderKey(customer)}. */
    public Receipt publishJob(String topic, Object payload, UnaryOperator<Message> options) {
        return client.publish(options.apply(message(topic, payload)).requireJob());
    }

    /** Submits a tracked job, whose outcome is kept for a day; see {@link NexusdClient#submit(Message)}. */
    public SubmittedJob submit(String topic, Object payload) {
        return client.submit(message(topic, payload));
    }

    /** Submits a tracked job with options, such as {@code job -> job.keep(Duration.ofHours(1))}. */
    public SubmittedJob submit(String topic, Object payload, UnaryOperator<Message> options) {
        return client.submit(options.apply(message(topic, payload)));
    }

    /** Publishes as {@link NexusdClient#publishAsync} does. */
    public CompletionStage<Receipt> publishAsync(String topic, Object payload) {
        return client.publishAsync(message(topic, payload));
    }

    /** Returns a message for the client, to which headers and options can be added. */
    public Message message(String topic, Object payload) {
        Codec<Object> codec =
                payloads.codec(Objects.requireNonNull(payload, "payload").getClass());
        byte[] bytes;
        try {
            bytes = codec.encode(payload);
        } catch (Exception e) {
            throw new IllegalArgumentException(payload.getClass() + " cannot be written as JSON: " + e.getMessage(), e);
        }
        return Message.of(topic, bytes).contentType(codec.contentType());
    }
}
