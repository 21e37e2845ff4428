package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBuf;
import io.nexusd.codec.HeaderDecoder;
import java.util.stream.IntStream;

/**
 * The rules of the standard that Netty's decoder does not check: which properties a packet may have and how often, and reserved bits. They
 * are applied to the bytes of a complete packet, before it is decoded.
 */
final class PacketRules {
    static final int CONNECT = 1;
    static final int PUBLISH = 3;
    static final int SUBSCRIBE = 8;

    private static final int PUBACK = 4;
    private static final int PUBCOMP = 7;
    private static final int UNSUBSCRIBE = 10;
    private static final int PINGREQ = 12;
    private static final int DISCONNECT = 14;
    private static final int WILL_FLAG = 0x04;
    private static final int USER_PROPERTY = 0x26;

    private static final long OF_CONNECT = bits(0x11, 0x15, 0x16, 0x17, 0x19, 0x21, 0x22, 0x27);
    private static final long OF_WILL = bits(0x01, 0x02, 0x03, 0x08, 0x09, 0x18);
    private static final long OF_PUBLISH = bits(0x01, 0x02, 0x03, 0x08, 0x09, 0x23);
    private static final long OF_ANSWER = bits(0x1F);
    private static final long OF_SUBSCRIBE = bits(0x0B);
    private static final long OF_DISCONNECT = bits(0x11, 0x1C, 0x1F);

    private PacketRules() {}

    private static long bits(int... ids) {
        return IntStream.of(ids).mapToLong(id -> 1L << id).sum();
    }

    /**
     * Checks a packet of a client, and consumes the buffer.
     *
     * @param header its first byte
     * @param body what follows its length
     */
    static void check(int header, ByteBuf body, boolean isV5) {
        int type = header >> 4;
        try {
            if (type == CONNECT) {
                checkConnect(body, isV5);
            } else if (type == PUBLISH) {
                checkPublish((header >> 1) & 3, body, isV5);
            } else if (type == SUBSCRIBE || type == UNSUBSCRIBE) {
                checkFilters(type == SUBSCRIBE, body, isV5);
            } else if (type >= PUBACK && type <= PUBCOMP) {
                checkReason(body.skipBytes(2), OF_ANSWER, isV5);
            } else if (type == DISCONNECT) {
                checkReason(body, OF_DISCONNECT, isV5);
            } else if (type != PINGREQ) {
                throw new Violation(
                        type == 0 ? Reason.MALFORMED : Reason.PROTOCOL_ERROR,
                        "a client may not send a packet of type " + type + " here");
            }
        } catch (IndexOutOfBoundsException e) {
            throw malformed("a field of a packet of type " + type + " is longer than the packet");
        }
    }

    private static void checkConnect(ByteBuf body, boolean isV5) {
        skipText(body);
        int flags = body.skipBytes(1).readUnsignedByte();
        boolean hasWill = (flags & WILL_FLAG) != 0;
        if (hasWill ? (flags & 0x18) == 0x18 : (flags & 0x38) != 0) {
            throw malformed("the QoS of a will must be 0 to 2, and its flags 0 without a will");
        }
        if (!isV5 && (flags & 0xC0) == 0x40) {
            throw malformed("version 3 allows no password without a user name; send any user name");
        }
        checkProperties(body.skipBytes(2), OF_CONNECT, isV5);
        skipText(body);
        checkProperties(body, OF_WILL, isV5 && hasWill);
    }

    private static void checkPublish(int qos, ByteBuf body, boolean isV5) {
        for (int left = body.readUnsignedShort(); left > 0; left--) {
            byte next = body.readByte();
            if (next == '+' || next == '#') {
                throw new Violation(
                        Reason.INVALID_TOPIC, "a topic has a wildcard; publish to one topic without + and #");
            }
        }
        checkProperties(body.skipBytes(qos == 0 ? 0 : 2), OF_PUBLISH, isV5);
    }

    private static void checkFilters(boolean hasOptions, ByteBuf body, boolean isV5) {
        checkProperties(body.skipBytes(2), hasOptions ? OF_SUBSCRIBE : 0, isV5);
        if (!body.isReadable()) {
            throw new Violation(Reason.PROTOCOL_ERROR, "the packet has no topic filter; it needs at least one");
        }
        while (body.isReadable()) {
            skipText(body);
            if (hasOptions && (body.readUnsignedByte() & (isV5 ? 0xC0 : 0xFC)) != 0) {
                throw malformed("the reserved bits in the options of a filter must be 0");
            }
        }
    }

    private static void checkReason(ByteBuf body, long allowed, boolean isV5) {
        if (!isV5 && body.isReadable()) {
            throw malformed("version 3 has no reason codes");
        }
        if (body.readableBytes() > 1) {
            checkProperties(body.skipBytes(1), allowed, true);
        }
    }

    private static void checkProperties(ByteBuf body, long allowed, boolean arePresent) {
        int length = arePresent ? readLength(body) : 0;
        if (length == 0) {
            return;
        }
        ByteBuf properties = body.readSlice(length);
        long seen = 0;
        int users = 0;
        while (properties.isReadable()) {
            int id = properties.readUnsignedByte();
            long bit = id < Long.SIZE ? 1L << id : 0;
            if (id == USER_PROPERTY) {
                skipText(properties);
                if (++users > HeaderDecoder.MAX_HEADERS) {
                    throw new Violation(
                            Reason.TOO_LARGE,
                            "a packet has more than " + HeaderDecoder.MAX_HEADERS + " user properties; send fewer");
                }
            } else if ((allowed & ~seen & bit) == 0) {
                throw new Violation(
                        (seen & bit) != 0 || id == 0x0B ? Reason.PROTOCOL_ERROR : Reason.MALFORMED,
                        "the property " + id + " is repeated, or does not belong in this packet");
            }
            seen |= bit;
            skipValue(id, properties);
        }
    }

    private static void skipValue(int id, ByteBuf properties) {
        switch (id) {
            case 0x01, 0x17, 0x19 -> requireValue(id, properties.readUnsignedByte() <= 1, "0 or 1");
            case 0x21 -> requireValue(id, properties.readShort() != 0, "above 0");
            case 0x27 -> requireValue(id, properties.readInt() != 0, "above 0");
            case 0x0B -> requireValue(id, readLength(properties) != 0, "above 0");
            case 0x22, 0x23 -> properties.skipBytes(2);
            case 0x02, 0x11, 0x18 -> properties.skipBytes(4);
            default -> skipText(properties);
        }
    }

    private static void requireValue(int id, boolean isValid, String rule) {
        if (!isValid) {
            throw new Violation(Reason.PROTOCOL_ERROR, "the property " + id + " must be " + rule);
        }
    }

    private static void skipText(ByteBuf bytes) {
        bytes.skipBytes(bytes.readUnsignedShort());
    }

    private static int readLength(ByteBuf bytes) {
        int length = 0;
        for (int shift = 0; shift < 28; shift += 7) {
            int digit = bytes.readByte();
            length |= (digit & 0x7F) << shift;
            if (digit >= 0) {
                return length;
            }
        }
        throw malformed("a length has more than four bytes");
    }

    private static Violation malformed(String text) {
        return new Violation(Reason.MALFORMED, text);
    }
}
