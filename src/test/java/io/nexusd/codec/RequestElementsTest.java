package io.nexusd.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UnknownFieldSet;
import io.nexusd.model.Bytes;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.RestoreRequest;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requests that are filled with empty elements. */
class RequestElementsTest {
    private static MessageSlice filled(FieldDescriptor field, int elements) {
        Object element = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? DynamicMessage.getDefaultInstance(field.getMessageType())
                : "";
        return MessageSlice.of(DynamicMessage.newBuilder(field.getContainingType())
                .setField(field, Collections.nCopies(elements, element))
                .build()
                .toByteArray());
    }

    @Test
    void shouldBoundEachListAndMapOfEachCall() {
        List<FieldDescriptor> lists = Stream.of(RestoreRequest.getDescriptor(), GetRetainedRequest.getDescriptor())
                .flatMap(type -> type.getFile().getServices().stream())
                .flatMap(service -> service.getMethods().stream())
                .flatMap(method -> method.getInputType().getFields().stream())
                .filter(field ->
                        field.isRepeated() && !field.isPackable() && field.getType() != FieldDescriptor.Type.BYTES)
                .distinct()
                .toList();
        assertThat(lists).isNotEmpty();
        for (FieldDescriptor field : lists) {
            Descriptor type = field.getContainingType();
            ElementCount.requireFew(filled(field, ElementCount.MAX_IN_REQUEST), type, ElementCount.MAX_IN_REQUEST);
            assertThatThrownBy(() -> ElementCount.requireFew(
                            filled(field, ElementCount.MAX_IN_REQUEST + 1), type, ElementCount.MAX_IN_REQUEST))
                    .hasMessageContaining(type.getName());
        }
    }

    @Test
    void shouldCountNestedElementsBeforeItParses() {
        Message message =
                Message.newBuilder().putHeaders("a", "").putHeaders("b", "").build();
        MessageSlice request = MessageSlice.of(RestoreRequest.newBuilder()
                .addAllMessages(Collections.nCopies(40_000, message))
                .build()
                .toByteArray());
        assertThatThrownBy(() -> request.parsedRequest(RestoreRequest.parser()))
                .hasMessageContaining("more than 100000");
    }

    @Test
    void shouldBoundTheValuesOfJson() {
        String largest = "[" + "{},".repeat(ElementCount.MAX_IN_REQUEST - 2) + "0]";
        assertThat(JsonElements.areTooMany(largest)).isFalse();
        assertThatThrownBy(() -> JsonElements.checked(Buffer.buffer("[" + largest + "]")))
                .hasMessageContaining("more than 100000");
    }

    @Test
    void shouldBoundTheElementsOfANoteAlsoInsideAWave() {
        Wire.Outcomes.Builder report = Wire.Outcomes.newBuilder()
                .addAllOutcomes(Collections.nCopies(ElementCount.MAX_FROM_NODE - 1, Wire.Outcome.getDefaultInstance()));
        Note largest = Note.newBuilder().setReport(report).build();
        assertThat(NoteRules.parse(Bytes.wrap(largest.toByteArray()))).isPresent();

        Note wave = Note.newBuilder()
                .setWave(Wire.Wave.newBuilder().setAuthor("a").setContent(largest))
                .build();
        assertThatThrownBy(() -> NoteRules.parse(Bytes.wrap(wave.toByteArray())))
                .isInstanceOf(NoteRules.Invalid.class)
                .hasMessageContaining("more than 500000");
    }

    /** A note keeps its unknown fields, because a wave passes them on. */
    @Test
    void shouldCountTheUnknownFieldsOfANote() {
        UnknownFieldSet.Field.Builder numbers = UnknownFieldSet.Field.newBuilder();
        IntStream.rangeClosed(0, ElementCount.MAX_FROM_NODE).forEach(i -> numbers.addVarint(0));
        UnknownFieldSet flat =
                UnknownFieldSet.newBuilder().addField(9999, numbers.build()).build();
        UnknownFieldSet grouped = UnknownFieldSet.newBuilder()
                .addField(
                        9999, UnknownFieldSet.Field.newBuilder().addGroup(flat).build())
                .build();
        for (UnknownFieldSet fields : List.of(flat, grouped)) {
            assertThatThrownBy(() -> NoteRules.parse(Bytes.wrap(fields.toByteArray())))
                    .hasMessageContaining("more than 500000");
        }
    }
}
