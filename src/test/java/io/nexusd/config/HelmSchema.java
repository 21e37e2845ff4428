package io.nexusd.config;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Removal;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes the property {@code config} of the chart's schema from the table of keys. */
final class HelmSchema {
    static final Path FILE = Path.of("deploy", "helm", "nexusd", "values.schema.json");

    /** Keys that are set by the environment of the pod, which overrides the file. */
    private static final Set<String> OF_THE_POD = Set.of("node.name", "node.advertise", "node.zone");

    /** Ports that Services and the pod spec refer to, so that 0 is not allowed. */
    private static final Set<String> PORTS = Set.of("mesh.port", "app.port", "admin.port");

    private static final Pattern RANGE = Pattern.compile("an integer from (\\d+) to (\\d+)(?: or a (size|time) .*)?");
    private static final String SIZE = "^[0-9]+ ?([KMGTkmgt]([Ii]?[Bb]|[Ii])?|[Bb])?$";
    private static final String TIME = "^[0-9]+([.][0-9]+)? ?(ms|[smhd])?$";

    private HelmSchema() {}

    /** Returns the text of the schema with a new property {@code config}. */
    static String updated(String schema) {
        String name = "\n    \"config\": ";
        int from = schema.indexOf(name) + name.length();
        String end = "\n    }";
        return schema.substring(0, from)
                + text(expected(), "    ")
                + schema.substring(schema.indexOf(end, from) + end.length());
    }

    private static String text(Object json, String indent) {
        String inner = indent + "  ";
        if (json instanceof JsonObject object) {
            return object.stream()
                    .map(field -> inner + Json.encode(field.getKey()) + ": " + text(field.getValue(), inner))
                    .collect(Collectors.joining(",\n", "{\n", "\n" + indent + "}"));
        }
        if (json instanceof JsonArray array) {
            return array.stream()
                    .map(element -> inner + text(element, inner))
                    .collect(Collectors.joining(",\n", "[\n", "\n" + indent + "]"));
        }
        return Json.encode(json);
    }

    private static JsonObject expected() {
        JsonObject root = section();
        for (Key<?> key : Keys.ALL) {
            if (!OF_THE_POD.contains(key.path())) {
                put(root, key.path(), schema(key).put("description", key.effect()));
            }
        }
        // Values outlast a release. The daemon warns about these keys.
        for (Removal removal : Keys.TABLE.removals()) {
            if (removal.value().isEmpty()) {
                put(
                        root,
                        removal.key().path(),
                        new JsonObject().put("description", "This key " + removal.warning() + "."));
            }
        }
        return root;
    }

    private static JsonObject section() {
        return new JsonObject()
                .put("type", "object")
                .put("additionalProperties", false)
                .put("properties", new JsonObject());
    }

    private static void put(JsonObject section, String path, JsonObject schema) {
        JsonObject properties = section.getJsonObject("properties");
        int dot = path.indexOf('.');
        if (dot < 0) {
            properties.put(path, schema);
        } else {
            String name = path.substring(0, dot);
            if (!properties.containsKey(name)) {
                properties.put(name, section());
            }
            put(properties.getJsonObject(name), path.substring(dot + 1), schema);
        }
    }

    private static JsonObject schema(Key<?> key) {
        String rule = key.type().rule();
        Matcher range = RANGE.matcher(rule);
        if (range.matches()) {
            JsonObject number = new JsonObject()
                    .put("type", "integer")
                    .put("minimum", PORTS.contains(key.path()) ? 1 : Long.parseLong(range.group(1)))
                    .put("maximum", Long.parseLong(range.group(2)));
            return range.group(3) == null
                    ? number
                    : number.put("type", new JsonArray().add("integer").add("string"))
                            .put("pattern", range.group(3).equals("size") ? SIZE : TIME);
        }
        if (rule.equals("true or false")) {
            return new JsonObject().put("type", "boolean");
        }
        if (rule.startsWith("one of ")) {
            JsonArray words = new JsonArray();
            Arrays.stream(rule.substring("one of ".length()).split(", "))
                    .forEach(word -> words.add(
                            word.equals("true") || word.equals("false") ? (Object) Boolean.valueOf(word) : word));
            return new JsonObject().put("enum", words);
        }
        return key.type().isList() || key.type().isStructured()
                ? new JsonObject()
                        .put("type", new JsonArray().add("string").add("array"))
                        .put("items", new JsonObject().put("type", key.type().isStructured() ? "object" : "string"))
                : new JsonObject().put("type", "string");
    }
}
