package io.nexusd.core.publish;

import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.model.Envelope;
import java.util.Map;
import java.util.Optional;

/** A request to publish, in the form in which its frontend has it. A decoder implements this interface so that the payload is copied once. */
public interface Publication {
    /** The topic, not validated. */
    String topic();

    /** The rule that the topic breaks; empty if it is valid. */
    Optional<String> topicProblem();

    int payloadBytes();

    /** The size of the largest event in which a subscriber can get the message. */
    long eventBytes();

    /** An upper bound of {@link #eventBytes} that may be cheaper to compute. */
    long roughEventBytes();

    boolean retain();

    /** The lifetime, 0 for the default of the node. */
    long ttlMs();

    Map<String, String> headers();

    /**
     * Creates the message.
     *
     * @param newHeaders the headers of the request, and those that the daemon adds
     * @param lifetimeMs 0 for none
     */
    Envelope envelope(
            String messageId,
            long nowMs,
            long nowNs,
            Utf8String source,
            Map<String, String> newHeaders,
            long lifetimeMs);
}
