package io.nexusd.frontend.http;

import io.nexusd.core.publish.PlainPublication;

/**
 * A request to publish, from a route or a WebSocket.
 *
 * @param waitTimeoutMs as stated, not validated; 0 for the default
 */
record HttpPublish(PlainPublication message, boolean awaitsReceipts, int waitTimeoutMs) {
    /** The same request for a retained message. */
    HttpPublish retained() {
        return new HttpPublish(
                new PlainPublication(
                        message.topic(),
                        message.payload(),
                        message.contentType(),
                        true,
                        message.correlationId(),
                        message.ttlMs(),
                        message.headers()),
                awaitsReceipts,
                waitTimeoutMs);
    }
}
