package io.nexusd.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A decoder that must refuse what protobuf-java refuses, and otherwise find the same values.
 *
 * @param <M> the generated class
 */
public abstract class ProtobufTarget<M extends Message> extends FuzzTarget {
    private static final String REFUSED = "refused";
    private static final Pattern OVERLONG_VARINT = Pattern.compile("[\\x80-\\xff]{10}");

    /** Returns a message of the type. */
    protected abstract M type();

    /** Returns the values that the decoder must find. */
    protected abstract Object expected(M message);

    /** Returns the values that the decoder finds, or throws a {@link GrpcStatusException}. */
    protected abstract Object decoded(MessageSlice bytes);

    /** A message with all fields, and one for each field alone, so that new fields are covered too. */
    @Override
    protected List<byte[]> seeds() {
        List<byte[]> seeds =
                new ArrayList<>(List.of(filled(type().newBuilderForType()).toByteArray()));
        for (FieldDescriptor field : type().getDescriptorForType().getFields()) {
            seeds.add(with(type().newBuilderForType(), field).build().toByteArray());
        }
        return seeds;
    }

    @Override
    @SuppressWarnings("unchecked") // A parser returns messages of its own type.
    protected void check(byte[] input) {
        // Within a larger array, as in a frame.
        byte[] array = new byte[input.length + 6];
        System.arraycopy(input, 0, array, 3, input.length);
        MessageSlice bytes = new MessageSlice(array, 3, 3 + input.length);

        Object found;
        try {
            found = decoded(bytes);
        } catch (GrpcStatusException e) {
            // A varint of more than ten bytes is invalid, but protobuf-java accepts some.
            if (e.getMessage().contains("malformed varint")
                    && OVERLONG_VARINT
                            .matcher(new String(input, StandardCharsets.ISO_8859_1))
                            .find()) {
                return;
            }
            found = REFUSED;
        }
        assertThat(found).isEqualTo(outcome(() -> expected((M) bytes.parsed(type().getParserForType()))));
    }

    private static Object outcome(Supplier<Object> decoding) {
        try {
            return decoding.get();
        } catch (GrpcStatusException e) {
            return REFUSED;
        }
    }

    private static Message filled(Message.Builder message) {
        message.getDescriptorForType().getFields().forEach(field -> with(message, field));
        return message.build();
    }

    private static Message.Builder with(Message.Builder message, FieldDescriptor field) {
        Object value =
                switch (field.getJavaType()) {
                    case INT -> 1;
                    case LONG -> 300L + field.getNumber();
                    case FLOAT -> 1f;
                    case DOUBLE -> 1d;
                    case BOOLEAN -> true;
                    case STRING -> "ü/" + field.getNumber();
                    case BYTE_STRING -> ByteString.copyFromUtf8("bytes");
                    case ENUM ->
                        field.getEnumType()
                                .getValues()
                                .get(field.getEnumType().getValues().size() - 1);
                    case MESSAGE -> filled(message.newBuilderForField(field));
                };
        return field.isRepeated()
                ? message.addRepeatedField(field, value).addRepeatedField(field, value)
                : message.setField(field, value);
    }
}
