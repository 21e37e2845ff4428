package io.nexusd.cli.render;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The named values of one object, in the order in which they were added. */
public final class Fields {
    private final Map<String, Cell> cells = new LinkedHashMap<>();

    public Fields add(String name, Object value) {
        cells.put(name, Cell.of(value));
        return this;
    }

    JsonObject object() {
        JsonObject object = new JsonObject();
        cells.forEach((name, cell) -> {
            if (cell.value() != null) {
                object.put(name, cell.value() instanceof List<?> list ? new JsonArray(list) : cell.value());
            }
        });
        return object;
    }

    /** Returns one line for each value. */
    List<String> lines(boolean colour) {
        int width = cells.keySet().stream()
                .mapToInt(name -> label(name).length())
                .max()
                .orElse(0);
        return cells.entrySet().stream()
                .map(field -> {
                    String name = label(field.getKey());
                    Cell cell = field.getValue();
                    return name
                            + " ".repeat(width - name.length() + 2)
                            + (colour ? cell.style().on(cell.text()) : cell.text());
                })
                .toList();
    }

    /** The name without the suffix of its unit if the text contains the unit. */
    private String label(String name) {
        boolean hasUnit = !cells.get(name).text().equals(Text.of(cells.get(name).value()));
        return Text.safe((hasUnit ? name.replaceFirst("_(ms|us|bytes)$", "") : name).replace('_', ' '));
    }
}
