package io.nexusd.cli.render;

import com.google.protobuf.Message;
import io.nexusd.codec.Shape;
import io.nexusd.model.Settings;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Renders messages in a shape of {@code aliases.txt}, for people and as JSON alike. */
public final class Layout<M extends Message> {
    private static final Map<String, Shape> SHAPES = Shape.load(Layout.class);
    private static final String NO_COLUMN = "-";

    private final List<Shape.Member> members;
    private final Map<String, Function<M, Object>> calculated = new HashMap<>();

    public Layout(String shape) {
        members = SHAPES.get(shape).members();
    }

    /** Calculates a member instead of reading it. The function returns a value, a {@link Cell}, or null for none. */
    public Layout<M> with(String name, Function<M, Object> value) {
        calculated.put(name, value);
        return this;
    }

    /** The members that have a value. */
    public Fields fields(M message) {
        Fields fields = new Fields();
        for (Shape.Member member : members) {
            Cell cell = cell(member, message);
            if (cell.value() != null) {
                fields.add(member.name(), cell);
            }
        }
        return fields;
    }

    public Table table(List<M> messages) {
        List<Shape.Member> columns = members.stream()
                .filter(member -> !member.values().equals(NO_COLUMN))
                .toList();
        Table table = new Table(columns.stream().map(Layout::column).toArray(String[]::new));
        for (M message : messages) {
            table.row(columns.stream().map(member -> cell(member, message)).toArray());
        }
        return table;
    }

    private static String column(Shape.Member member) {
        return member.name()
                + (member.values().isEmpty() || member.values().equals("!")
                        ? member.values()
                        : "=" + member.values().replace('_', ' '));
    }

    private Cell cell(Shape.Member member, M message) {
        Object value = calculated.getOrDefault(member.name(), member::read).apply(message);
        if (value == null || member.shape().isEmpty()) {
            return Cell.of(value);
        }
        return switch (member.shape()) {
            // The daemon states a lifetime without an end as many decades.
            case "duration" ->
                (long) value > Settings.NEVER_MS / 2 ? Cell.of(value, "never") : Cell.duration((long) value);
            case "size" -> Cell.bytes((long) value);
            case "time" -> Cell.of(value, Instant.ofEpochMilli((long) value).toString());
            case "state" -> Cell.state((String) value);
            default -> throw new IllegalStateException("aliases.txt has the unknown form '" + member.shape() + "'");
        };
    }
}
