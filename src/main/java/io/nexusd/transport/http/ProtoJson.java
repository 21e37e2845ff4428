package io.nexusd.transport.http;

import static io.nexusd.codec.GrpcStatusException.invalid;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Messages of the SidecarService as JSON: the fields have the names of the proto file, numbers are numbers, and a constant such as {@code
 * ACK_EXPLICIT} is {@code "explicit"}. Bytes are text, or base64 in a field with the suffix {@code _base64}.
 */
public final class ProtoJson {
    public static final String BASE64 = "_base64";

    private ProtoJson() {}

    /**
     * Sets the fields of a message.
     *
     * @throws GrpcStatusException INVALID_ARGUMENT if a field is unknown or has a value of another type
     */
    public static <B extends Message.Builder> B read(JsonObject json, B message) {
        for (Map.Entry<String, Object> entry : json) {
            String name = entry.getKey();
            boolean isBase64 = name.endsWith(BASE64);
            String fieldName = isBase64 ? name.substring(0, name.length() - BASE64.length()) : name;
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(fieldName);
            if (field == null || isBase64 && field.getJavaType() != JavaType.BYTE_STRING) {
                throw invalid("the field '" + SafeText.excerpt(name) + "' is unknown; there are "
                        + message.getDescriptorForType().getFields().stream()
                                .map(FieldDescriptor::getName)
                                .collect(Collectors.joining(", ")));
            }
            Object value = entry.getValue();
            if (value == null) {
                continue;
            }
            if (isBase64 && json.getValue(fieldName) != null && !"".equals(json.getValue(fieldName))) {
                throw invalid("the fields '" + fieldName + "' and '" + name + "' are both given; give one");
            }
            if (field.isMapField()) {
                readMap(message, field, value);
            } else if (field.isRepeated()) {
                if (!(value instanceof JsonArray list)) {
                    throw wrong(name, "an array");
                }
                list.forEach(element -> message.addRepeatedField(field, value(field, name, element)));
            } else {
                message.setField(field, isBase64 ? decoded(name, value) : value(field, name, value));
            }
        }
        return message;
    }

    private static void readMap(Message.Builder message, FieldDescriptor field, Object value) {
        if (!(value instanceof JsonObject entries)) {
            throw wrong(field.getName(), "an object");
        }
        FieldDescriptor valueField = field.getMessageType().findFieldByName("value");
        for (Map.Entry<String, Object> entry : entries) {
            Message.Builder one = message.newBuilderForField(field);
            one.setField(field.getMessageType().findFieldByName("key"), encodable(field.getName(), entry.getKey()));
            one.setField(valueField, value(valueField, field.getName() + "." + entry.getKey(), entry.getValue()));
            message.addRepeatedField(field, one.build());
        }
    }

    private static Object value(FieldDescriptor field, String name, Object value) {
        return switch (field.getJavaType()) {
            case STRING -> text(name, value);
            case BYTE_STRING -> ByteString.copyFromUtf8(text(name, value));
            case BOOLEAN -> {
                if (value instanceof Boolean) {
                    yield value;
                }
                throw wrong(name, "true or false");
            }
            case INT -> (int) integer(name, value, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case LONG -> integer(name, value, Long.MIN_VALUE, Long.MAX_VALUE);
            case ENUM -> constant(field, name, text(name, value));
            default -> throw invalid("the field '" + name + "' cannot be set in JSON");
        };
    }

    private static String text(String name, Object value) {
        if (value instanceof String text) {
            return encodable(name, text);
        }
        throw wrong(name, "a string");
    }

    /** JavaScript divides texts between any two chars, and sends the halves of a character as escape sequences. */
    private static String encodable(String name, String text) {
        // The encoder is ten times as fast with an array.
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(CharBuffer.wrap(text.toCharArray()))) {
            throw invalid("the field '" + SafeText.excerpt(name)
                    + "' has half of a surrogate pair, which no UTF-8 text can have");
        }
        return text;
    }

    private static long integer(String name, Object value, long min, long max) {
        boolean isInteger = value instanceof Integer || value instanceof Long;
        long number = isInteger ? ((Number) value).longValue() : 0;
        if (!isInteger || number < min || number > max) {
            throw wrong(name, "an integer");
        }
        return number;
    }

    private static ByteString decoded(String name, Object value) {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(text(name, value)));
        } catch (IllegalArgumentException e) {
            throw wrong(name, "base64");
        }
    }

    private static EnumValueDescriptor constant(FieldDescriptor field, String name, String text) {
        List<String> words = new ArrayList<>();
        for (EnumValueDescriptor constant : field.getEnumType().getValues()) {
            if (word(constant).equals(text.replace('-', '_'))) {
                return constant;
            }
            words.add(word(constant));
        }
        throw wrong(name, "one of " + String.join(", ", words));
    }

    /** The name of a constant without the word that all constants of its type begin with. */
    private static String word(EnumValueDescriptor constant) {
        return constant.getName().substring(constant.getName().indexOf('_') + 1).toLowerCase(Locale.ROOT);
    }

    private static GrpcStatusException wrong(String name, String expected) {
        return invalid("the field '" + SafeText.excerpt(name) + "' must be " + expected);
    }

    /** Returns a message with all of its fields, except for empty texts, absent messages, the error code of a success, the copies of what is no job, and no missed groups. */
    public static JsonObject write(Message message) {
        JsonObject json = new JsonObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = message.getField(field);
            if (field.isMapField()) {
                JsonObject entries = new JsonObject();
                for (Object entry : (List<?>) value) {
                    Message one = (Message) entry;
                    List<FieldDescriptor> parts = field.getMessageType().getFields();
                    entries.put(String.valueOf(one.getField(parts.get(0))), json(one.getField(parts.get(1))));
                }
                json.put(field.getName(), entries);
            } else if (value instanceof ByteString bytes) {
                boolean isText = bytes.isValidUtf8();
                json.put(
                        field.getName() + (isText ? "" : BASE64),
                        isText ? bytes.toStringUtf8() : Base64.getEncoder().encodeToString(bytes.toByteArray()));
            } else if (field.isRepeated()
                    && !(field.getName().equals("missed_groups") && ((List<?>) value).isEmpty())) {
                JsonArray elements = new JsonArray();
                ((List<?>) value).forEach(element -> elements.add(json(element)));
                json.put(field.getName(), elements);
            } else if (!field.isRepeated() && isStated(message, field)) {
                json.put(field.getName(), isUnsigned(field) ? Long.toUnsignedString((long) value) : json(value));
            }
        }
        return json;
    }

    private static boolean isStated(Message message, FieldDescriptor field) {
        if (field.getFullName().endsWith(".PublishResponse.disks")) {
            return message.hasField(field.getContainingType().findFieldByName("copies"));
        }
        boolean isOptional = field.hasPresence()
                || field.getName().equals("error_code")
                || field.getFullName().endsWith(".PublishResponse.unconfirmed")
                || field.getName().equals("copies")
                || field.getName().equals("duplicate");
        return isOptional ? message.hasField(field) : !"".equals(message.getField(field));
    }

    /** Such a number is a hash, which JavaScript could not represent. */
    private static boolean isUnsigned(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.UINT64;
    }

    private static Object json(Object value) {
        if (value instanceof Message message) {
            return write(message);
        }
        return value instanceof EnumValueDescriptor constant ? word(constant) : value;
    }
}
