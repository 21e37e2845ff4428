package io.nexusd.transport.grpc;

/** The incomplete message of a request, as its {@link RequestAccount} sees it. */
interface PartialMessage {
    /** Whether the bytes so far end within a message. */
    boolean midMessage();

    /** The memory of the incomplete message, in bytes. */
    int held();

    /** Discards the incomplete message. Nothing can be read afterwards. */
    void forget();
}
