package io.nexusd.frontend.admin.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.nexusd.codec.Shape;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.proto.admin.Admin;
import io.nexusd.proto.views.HistorySample;
import io.nexusd.proto.views.Views;
import io.nexusd.transport.http.ProtoJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds {@code aliases.txt} to the messages, and the types of the console to both. */
class ConsoleTypesTest {
    private static final Path FILE = Path.of("src/main/console/src/api/generated.ts");
    private static final String HEADER =
            "// Generated: mvn -B test -Dtest=ConsoleTypesTest -Dnexusd.types.write=true\n";

    private final Map<String, Descriptor> messages = new HashMap<>();
    private final Map<String, String> interfaces = new TreeMap<>();

    @Test
    void shouldHaveATypeForEveryAnswerOfTheApi() throws IOException {
        for (FileDescriptor file : List.of(Admin.getDescriptor(), Views.getDescriptor())) {
            file.getMessageTypes().forEach(this::index);
        }
        JsonRenderer.SHAPES.forEach(
                (name, shape) -> interfaces.put(name, members(shape, messages.get(shape.message()))));
        plain(HistorySample.getDescriptor());
        for (String method : methodsInTheApi()) {
            plain(Admin.getDescriptor()
                    .getServices()
                    .get(0)
                    .findMethodByName(method)
                    .getOutputType());
        }
        StringBuilder text = new StringBuilder(HEADER);
        interfaces.forEach((name, members) -> text.append("\nexport interface " + name + " {\n" + members + "}\n"));
        if (Boolean.getBoolean("nexusd.types.write")) {
            Files.writeString(FILE, text);
        }

        assertThat(FILE)
                .as("run this test with -Dnexusd.types.write=true to write it")
                .hasContent(text.toString());
    }

    private static List<String> methodsInTheApi() {
        return new Operations(new Inspector(null, null, null, null), null)
                .methods().stream()
                        .flatMap(operation -> operation.nameInApi().stream())
                        .toList();
    }

    private void index(Descriptor message) {
        messages.put(message.getFullName(), message);
        message.getNestedTypes().forEach(this::index);
    }

    private String members(Shape shape, Descriptor message) {
        return shape.members().stream().map(member -> member(member, message)).collect(Collectors.joining());
    }

    /** A field that is a message counts as always set, unless its member has a condition. */
    private String member(Shape.Member member, Descriptor message) {
        if (!member.condition().isEmpty()) {
            field(message, member.condition().replace("!", ""));
        }
        FieldDescriptor field = member.path().equals(Shape.SELF) ? null : field(message, member.path());
        String type = member.shape();
        if (!type.isEmpty()) {
            assertThat(JsonRenderer.SHAPES).containsKey(type);
            String nested = members(
                    JsonRenderer.SHAPES.get(type),
                    field == null ? message : element(field).getMessageType());
            if (member.name().equals(Shape.INLINE)) {
                return nested;
            }
        }
        boolean isOptional = !member.condition().isEmpty();
        if (field != null) {
            String text = member.values().isEmpty()
                    ? "string"
                    : union(Stream.of(member.values().split("\\|")));
            type = collection(field, text, type.isEmpty() ? single(element(field), text) : type);
            isOptional |= field.hasPresence() && field.getJavaType() != JavaType.MESSAGE;
        }
        return line(member.name(), isOptional, type)
                + (member.max() > 0 ? line(member.name() + "_not_shown", true, "number") : "");
    }

    private static FieldDescriptor field(Descriptor message, String path) {
        String[] steps = path.split("\\.", 2);
        FieldDescriptor field = message.findFieldByName(steps[0]);
        assertThat(field).as("%s of %s", path, message.getFullName()).isNotNull();
        return steps.length == 1 ? field : field(field.getMessageType(), steps[1]);
    }

    /** Declares a message as {@code ProtoJson} writes it, and returns its name. */
    private String plain(Descriptor message) {
        StringBuilder members = new StringBuilder();
        for (FieldDescriptor field : message.getFields()) {
            String type = collection(field, "string", single(element(field), "string"));
            members.append(line(field.getName(), field.hasPresence() || type.equals("string"), type));
            if (field.getJavaType() == JavaType.BYTE_STRING) {
                members.append(line(field.getName() + ProtoJson.BASE64, true, type));
            }
        }
        String name = message.getName() + (JsonRenderer.SHAPES.containsKey(message.getName()) ? "Message" : "");
        interfaces.put(name, members.toString());
        return name;
    }

    private String single(FieldDescriptor field, String text) {
        return switch (field.getJavaType()) {
            case STRING, BYTE_STRING -> text;
            case BOOLEAN -> "boolean";
            case MESSAGE -> plain(field.getMessageType());
            case ENUM ->
                union(field.getEnumType().getValues().stream()
                        .map(value -> value.getName().replaceFirst(".*?_", "").toLowerCase(Locale.ROOT)));
            default -> field.getType() == FieldDescriptor.Type.UINT64 ? "string" : "number";
        };
    }

    private static FieldDescriptor element(FieldDescriptor field) {
        return field.isMapField() ? field.getMessageType().findFieldByName("value") : field;
    }

    private static String collection(FieldDescriptor field, String key, String element) {
        return field.isMapField() ? "Record<" + key + ", " + element + ">" : element + (field.isRepeated() ? "[]" : "");
    }

    private static String union(Stream<String> values) {
        return values.collect(Collectors.joining("\" | \"", "\"", "\""));
    }

    private static String line(String name, boolean isOptional, String type) {
        return "  " + name + (isOptional ? "?: " : ": ") + type + ";\n";
    }
}
