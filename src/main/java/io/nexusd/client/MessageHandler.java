package io.nexusd.client;

/** The code of an application that processes the messages of a subscription, by default one after the other. */
@FunctionalInterface
public interface MessageHandler {
    /**
     * Processes a message. It may block: only its own subscription waits. In an acknowledged subscription, the return acknowledges the
     * message, and an exception lets it be delivered again. Otherwise, an exception is logged and the next message follows.
     */
    void onMessage(ReceivedMessage message) throws Exception;
}
