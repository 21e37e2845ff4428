package io.nexusd.config.source;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.schema.SafeValue;
import io.nexusd.config.schema.Suggestion;
import io.nexusd.model.FalseSpace;
import io.nexusd.model.Yaml;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Turns the YAML file into raw values. */
final class YamlLayer {

    private final KeyTable keys;
    private final String source;
    private final Map<Key<?>, RawValue> values = new LinkedHashMap<>();
    private final Map<String, Integer> linesByPath = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    private YamlLayer(KeyTable keys, String source) {
        this.keys = keys;
        this.source = source;
    }

    static ConfigLayer read(KeyTable keys, String text, String path) {
        YamlLayer layer = new YamlLayer(keys, "file " + path);
        layer.read(text);
        if (!layer.problems.isEmpty()) {
            FalseSpace.find(text).ifPresent(space -> {
                layer.problems.clear();
                layer.problems.add(
                        new Problem("configuration", "", layer.source + " line " + space.line(), space.problem()));
            });
        }
        return new ConfigLayer(layer.values, layer.problems);
    }

    private void read(String text) {
        try {
            Yaml root = Yaml.parse(text);
            if (root.isMapping()) {
                section("", root);
            } else if (!root.isAbsent()) {
                problem("configuration", "", root, "is not a mapping; write keys such as 'log.level: INFO'");
            }
        } catch (Yaml.Invalid e) {
            String place = e.isLocated() ? source + " line " + e.line() : source;
            problems.add(
                    new Problem("configuration", "", place, "is not valid YAML: " + SafeValue.plain(e.getMessage())));
        }
    }

    private void section(String prefix, Yaml mapping) {
        for (Yaml.Entry tuple : mapping.entries()) {
            Yaml name = tuple.key();
            if (!name.text().isEmpty()) {
                entry(prefix.isEmpty() ? name.text() : prefix + "." + name.text(), name, tuple.value());
            } else {
                problem(prefix.isEmpty() ? "configuration" : prefix, "", name, "has a key that is not a plain text");
            }
        }
    }

    private void entry(String path, Yaml name, Yaml value) {
        Key<?> key = keys.byPath().get(path);
        if (key == null && !keys.sections().contains(path)) {
            problem(path, "", name, "is not a key" + suggestion(path));
            return;
        }
        Integer earlier = linesByPath.putIfAbsent(path, name.line());
        if (earlier != null) {
            problem(path, "", name, "is set twice, first in line " + earlier + "; remove one");
        } else if (value.isAbsent()) {
            // Not set, such as "mesh:" with all keys commented out, or "peers.static:" without a value.
            return;
        } else if (key == null) {
            subsection(path, value);
        } else {
            value(key, value);
        }
    }

    private String suggestion(String path) {
        if (problems.size() > Layers.MAX_PROBLEMS) {
            return "";
        }
        String near = Suggestion.near(path, keys.byPath().keySet());
        return near.isEmpty() ? Suggestion.near(path, keys.sections()) : near;
    }

    private void subsection(String path, Yaml value) {
        if (value.isMapping()) {
            section(path, value);
        } else {
            problem(path, shown(value), value, "is a section; write its keys indented below it");
        }
    }

    private void value(Key<?> key, Yaml value) {
        String path = key.path();
        if (value.tag().isPresent()) {
            String tag = SafeValue.plain(value.tag().get());
            problem(path, "", value, "has the tag " + tag + "; write the value without one");
            return;
        }
        text(key, value).ifPresent(text -> values.put(key, new RawValue(path, text, source, place(value), false)));
    }

    private Optional<String> text(Key<?> key, Yaml value) {
        if (value.isText()) {
            return Optional.of(value.text());
        }
        if (key.type().refusesRepeatedKeys()) {
            YamlTree.repeatedKeys(value)
                    .forEach(name -> problem(
                            key.path(), name.text(), name, "is set twice in one entry; begin each entry with '- '"));
        }
        if (key.type().isStructured()) {
            return Optional.of(YamlTree.json(value));
        }
        if (value.isList() && key.type().isList() && value.items().stream().allMatch(Yaml::isText)) {
            return Optional.of(value.items().stream().map(Yaml::text).collect(Collectors.joining(",")));
        }
        String expected = key.type().isList() ? "a list of texts or one text" : "a single value";
        problem(
                key.path(),
                shown(value),
                value,
                "must be " + expected + ": " + key.type().rule());
        return Optional.empty();
    }

    private void problem(String path, String value, Yaml at, String rule) {
        problems.add(new Problem(path, value, place(at), rule));
    }

    private String place(Yaml node) {
        return source + " line " + node.line();
    }

    private static String shown(Yaml node) {
        return node.isText() ? node.text() : node.isList() ? "(a list)" : "(a mapping)";
    }
}
