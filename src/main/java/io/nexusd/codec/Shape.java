package io.nexusd.codec;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names under which the fields of a message were released: an entry of an {@code aliases.txt}. That of the admin port explains the syntax.
 *
 * @param message the full name of its protobuf message
 */
public record Shape(String message, List<Member> members) {
    public static final String INLINE = "...";
    public static final String SELF = ".";

    private static final Pattern MEMBER = Pattern.compile(
            "(\\w+|\\.{3})(\\?)?(?: = (\\S+))?(?: as (\\w+))?(?: max (\\d+))?(?: if (\\S+))?(?: : (\\S+))?");

    /** A member of a JSON object. What the file does not state is empty or 0. */
    public record Member(String name, String path, String shape, int max, String condition, String values) {
        /** Its value in a message, with a map for a field of that kind; null if it is left out. */
        public Object read(Message message) {
            if (!holds(message)) {
                return null;
            }
            return path.equals(SELF) ? message : valueAt(message, path);
        }

        private boolean holds(Message message) {
            if (condition.isEmpty()) {
                return true;
            }
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(condition.replace("!", ""));
            boolean isSet = field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
            return isSet != condition.startsWith("!");
        }
    }

    private static Object valueAt(Message message, String path) {
        String[] steps = path.split("\\.", 2);
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(steps[0]);
        if (field.hasPresence() && !message.hasField(field)) {
            return null;
        }
        Object value = message.getField(field);
        if (field.isMapField()) {
            Map<Object, Object> entries = new LinkedHashMap<>();
            for (Object one : (List<?>) value) {
                MapEntry<?, ?> entry = (MapEntry<?, ?>) one;
                entries.put(entry.getKey(), entry.getValue());
            }
            return entries;
        }
        return steps.length > 1 ? valueAt((Message) value, steps[1]) : value;
    }

    /** Reads the shapes in the package of a class, by name. */
    public static Map<String, Shape> load(Class<?> owner) {
        Map<String, Shape> shapes = new LinkedHashMap<>();
        try (InputStream file = owner.getResourceAsStream("aliases.txt")) {
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8).replaceAll("#.*", "");
            for (String entry : text.strip().split("\\R+(?=\\w)", -1)) {
                String[] parts = entry.split("\\s+", 3);
                List<Member> members =
                        Stream.of(parts[2].split(", |\\R +")).map(Shape::member).toList();
                shapes.put(parts[0], new Shape(parts[1], members));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Collections.unmodifiableMap(shapes);
    }

    private static Member member(String text) {
        Matcher parts = MEMBER.matcher(text);
        if (!parts.matches()) {
            throw new IllegalStateException("aliases.txt has the invalid member '" + text + "'");
        }
        String name = parts.group(1);
        String path = Objects.toString(parts.group(3), name.equals(INLINE) ? SELF : name);
        return new Member(
                name,
                path,
                Objects.toString(parts.group(4), ""),
                Integer.parseInt(Objects.toString(parts.group(5), "0")),
                Objects.toString(parts.group(6), parts.group(2) == null ? "" : path),
                Objects.toString(parts.group(7), ""));
    }
}
