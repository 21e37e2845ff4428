package io.nexusd.core.session;

import io.nexusd.model.Envelope;

/**
 * The encoding of messages for one protocol. An encoded message is kept beside the queued one, so that all sinks of the protocol share
 * it.
 *
 * @param <F> the encoded form
 */
@FunctionalInterface
public interface MessageEncoding<F> {
    /** Encodes a message. */
    F encode(Envelope envelope);
}
