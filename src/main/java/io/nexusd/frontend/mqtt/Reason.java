package io.nexusd.frontend.mqtt;

import io.nexusd.core.publish.PublishRefusal;

/** The reason codes of MQTT 5 that this frontend sends. */
enum Reason {
    SUCCESS(0x00, 0),
    NO_SUBSCRIPTION(0x11),
    UNSPECIFIED(0x80),
    MALFORMED(0x81),
    PROTOCOL_ERROR(0x82),
    UNSUPPORTED_VERSION(0x84, 1),
    INVALID_CLIENT_ID(0x85, 2),
    BAD_PASSWORD(0x86, 4),
    NOT_AUTHORIZED(0x87, 5),
    UNAVAILABLE(0x88, 3),
    BUSY(0x89, 3),
    SHUTTING_DOWN(0x8B),
    BAD_AUTHENTICATION_METHOD(0x8C),
    KEEP_ALIVE_TIMEOUT(0x8D),
    TAKEN_OVER(0x8E),
    INVALID_FILTER(0x8F),
    INVALID_TOPIC(0x90),
    UNKNOWN_PACKET_ID(0x92),
    RECEIVE_MAXIMUM_EXCEEDED(0x93),
    INVALID_TOPIC_ALIAS(0x94),
    TOO_LARGE(0x95),
    QUOTA_EXCEEDED(0x97, 3),
    ADMINISTRATIVE_ACTION(0x98);

    /** Version 3.1.1 has no code for the reason, and closes the connection without a CONNACK. */
    static final int NO_CODE = -1;

    final int code;
    /** The code in a CONNACK of version 3.1.1, or {@link #NO_CODE}. */
    final int olderCode;

    Reason(int code) {
        this(code, NO_CODE);
    }

    Reason(int code, int olderCode) {
        this.code = code;
        this.olderCode = olderCode;
    }

    static Reason of(PublishRefusal refusal) {
        return switch (refusal.reason()) {
            case INVALID -> INVALID_TOPIC;
            case TOO_LARGE, LIMITED, LIMITED_IN_ORDER -> QUOTA_EXCEEDED;
            case DENIED -> NOT_AUTHORIZED;
        };
    }
}
