package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;

/** Reads and measures the properties of packets. */
final class Properties {
    /** The longest text or binary value of MQTT. */
    static final int MAX_VALUE_BYTES = 65_535;

    private Properties() {}

    /** The value of a number, without a sign. */
    static long number(MqttProperties properties, int id, long absent) {
        return properties.getProperty(id) instanceof IntegerProperty found
                ? Integer.toUnsignedLong(found.value())
                : absent;
    }

    /** Null if the property is absent. */
    static String text(MqttProperties properties, int id) {
        return properties.getProperty(id) instanceof StringProperty found ? found.value() : null;
    }

    /** The encoded size of the properties of a PUBLISH, with their length. */
    static int bytes(MqttProperties properties) {
        int bytes = 0;
        for (MqttProperties.MqttProperty<?> property : properties.listAll()) {
            if (property instanceof MqttProperties.UserProperties users) {
                for (StringPair pair : users.value()) {
                    bytes += 1 + bytes(pair.key) + bytes(pair.value);
                }
            } else if (property instanceof StringProperty text) {
                bytes += 1 + bytes(text.value());
            } else if (property instanceof BinaryProperty binary) {
                bytes += 1 + Short.BYTES + binary.value().length;
            } else if (property instanceof IntegerProperty number) {
                bytes += 1 + bytes(number);
            }
        }
        return lengthBytes(bytes) + bytes;
    }

    private static int bytes(IntegerProperty number) {
        return switch (number.propertyId()) {
            case MqttProperties.PAYLOAD_FORMAT_INDICATOR -> 1;
            case MqttProperties.TOPIC_ALIAS -> Short.BYTES;
            case MqttProperties.SUBSCRIPTION_IDENTIFIER -> lengthBytes(number.value());
            default -> Integer.BYTES;
        };
    }

    /** The encoded size of a text, with its length. */
    static int bytes(String text) {
        return Short.BYTES + ByteBufUtil.utf8Bytes(text);
    }

    /** The size of a variable byte integer. */
    static int lengthBytes(int value) {
        return value < 1 << 7 ? 1 : value < 1 << 14 ? 2 : value < 1 << 21 ? 3 : 4;
    }

    /** Whether MQTT can carry a text. A client may disconnect for a control character or a noncharacter, and libmosquitto does. */
    static boolean isValid(String text) {
        return bytes(text) - Short.BYTES <= MAX_VALUE_BYTES && text.codePoints().noneMatch(Properties::isDisallowed);
    }

    /** Runs for the topic of each delivery, and most topics have no character from the surrogates on. */
    static boolean hasNoncharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= Character.MIN_SURROGATE && isNoncharacter(text.codePointAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isDisallowed(int character) {
        return Character.isISOControl(character) || isNoncharacter(character);
    }

    private static boolean isNoncharacter(int character) {
        return (character >= 0xFDD0 && character <= 0xFDEF) || (character & 0xFFFE) == 0xFFFE;
    }
}
