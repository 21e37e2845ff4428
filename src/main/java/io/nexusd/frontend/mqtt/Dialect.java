package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * The version of MQTT that a client speaks.
 *
 * @param isBridge whether the client is a broker, such as Mosquitto with {@code try_private}. All its filters have No Local and Retain As
 *     Published, which its version cannot ask for
 */
record Dialect(int level, boolean isBridge) {
    static final int V3_1 = 3;
    static final int V3_1_1 = 4;
    static final int V5 = 5;
    /** Assumed until the CONNECT states one. */
    static final Dialect DEFAULT = new Dialect(V3_1_1, false);

    private static final int MAX_NAME_BYTES = 6;
    private static final int BRIDGE_FLAG = 0x80;
    private static final int DUP_FLAG = 0x08;
    private static final int WILL_FLAG = 0x04;
    private static final int WILL_OPTIONS = 0x38;

    /** Whether the first bytes of the body of a CONNECT are enough to tell. */
    static boolean isStated(ByteBuf head) {
        return head.readableBytes() >= Short.BYTES
                && head.readableBytes() > Short.BYTES + Math.min(MAX_NAME_BYTES, head.getUnsignedShort(0));
    }

    /**
     * Reads the beginning of a CONNECT.
     *
     * @throws Violation for another protocol or version
     */
    static Dialect of(ByteBuf head) {
        int nameBytes = head.readableBytes() < Short.BYTES ? 0 : head.getUnsignedShort(0);
        boolean isComplete = Short.BYTES + nameBytes < head.readableBytes();
        String name = isComplete ? head.toString(Short.BYTES, nameBytes, StandardCharsets.US_ASCII) : "";
        int stated = isComplete ? head.getUnsignedByte(Short.BYTES + nameBytes) : 0;
        int level = stated & ~BRIDGE_FLAG;
        if (!(name.equals("MQIsdp") && level == V3_1) && !(name.equals("MQTT") && (level == V3_1_1 || stated == V5))) {
            throw new Violation(
                    Reason.UNSUPPORTED_VERSION, "the client does not speak MQTT 3.1, 3.1.1 or 5; choose one of them");
        }
        return new Dialect(level, stated != level);
    }

    /** Removes from the body of a complete CONNECT what the dialect allows and the decoder does not. */
    void normalizeConnect(ByteBuf body) {
        int levelAt = Short.BYTES + body.getUnsignedShort(0);
        body.setByte(levelAt, level);
        if (level == V3_1 && body.readableBytes() > levelAt + 1 && (body.getByte(levelAt + 1) & WILL_FLAG) == 0) {
            body.setByte(levelAt + 1, body.getByte(levelAt + 1) & ~WILL_OPTIONS);
        }
    }

    /** The first byte of a packet for the decoder. Version 3.1 also marks a repeated PUBREL, SUBSCRIBE or UNSUBSCRIBE as a duplicate. */
    int normalizeHeader(int header) {
        return level == V3_1 && header >> 4 != PacketRules.PUBLISH ? header & ~DUP_FLAG : header;
    }

    /** The version for operators. */
    String text() {
        return (level == V5 ? "5" : level == V3_1_1 ? "3.1.1" : "3.1") + (isBridge ? " bridge" : "");
    }
}
