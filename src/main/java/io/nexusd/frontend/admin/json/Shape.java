package io.nexusd.frontend.admin.json;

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
 * An entry of {@code aliases.txt}, which explains the syntax. The file is read on the first use.
 *
 * @param message the full name of its protobuf message
 */
record Shape(String message, List<Member> members) {
    static final String INLINE = "...";
    static final String SELF = ".";

    private static final Pattern MEMBER = Pattern.compile(
            "(\\w+|\\.{3})(\\?)?(?: = (\\S+))?(?: as (\\w+))?(?: max (\\d+))?(?: if (\\S+))?(?: : (\\S+))?");

    static final Map<String, Shape> BY_NAME = load();

    /** A member of a JSON object. What the file does not state is empty or 0. */
    record Member(String name, String path, String shape, int max, String condition, String values) {}

    private static Map<String, Shape> load() {
        Map<String, Shape> shapes = new LinkedHashMap<>();
        try (InputStream file = Shape.class.getResourceAsStream("aliases.txt")) {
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
