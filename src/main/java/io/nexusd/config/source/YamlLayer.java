package io.nexusd.config.source;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.schema.SafeValue;
import io.nexusd.config.schema.Suggestion;
import io.nexusd.model.FalseSpace;
import io.nexusd.model.YamlText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads the YAML file into raw values. Only the node tree is used and no objects are constructed, so that {@code 00123}, {@code 1.10},
 * {@code yes} and {@code 12:30} keep their text and tags have no effect.
 */
final class YamlLayer {
    private static final Set<Tag> PLAIN_TAGS =
            Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL, Tag.TIMESTAMP, Tag.MERGE, Tag.SEQ, Tag.MAP);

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
            Node root = YamlText.parse(text).orElse(null);
            if (root == null || isNull(root)) {
                return;
            }
            if (root instanceof MappingNode mapping) {
                section("", mapping);
            } else {
                problem("configuration", "", root, "is not a mapping; write keys such as 'log.level: INFO'");
            }
        } catch (YamlText.Invalid e) {
            String place = e.isLocated() ? source + " line " + e.line() : source;
            problems.add(
                    new Problem("configuration", "", place, "is not valid YAML: " + SafeValue.plain(e.getMessage())));
        }
    }

    private void section(String prefix, MappingNode mapping) {
        for (NodeTuple tuple : mapping.getValue()) {
            if (tuple.getKeyNode() instanceof ScalarNode name
                    && !name.getValue().isEmpty()) {
                entry(prefix.isEmpty() ? name.getValue() : prefix + "." + name.getValue(), name, tuple.getValueNode());
            } else {
                problem(
                        prefix.isEmpty() ? "configuration" : prefix,
                        "",
                        tuple.getKeyNode(),
                        "has a key that is not a plain text");
            }
        }
    }

    private void entry(String path, ScalarNode name, Node value) {
        Key<?> key = keys.byPath().get(path);
        if (key == null && !keys.sections().contains(path)) {
            problem(path, "", name, "is not a key" + suggestion(path));
            return;
        }
        Integer earlier = linesByPath.putIfAbsent(path, line(name));
        if (earlier != null) {
            problem(path, "", name, "is set twice, first in line " + earlier + "; remove one");
        } else if (isNull(value)) {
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

    private void subsection(String path, Node value) {
        if (value instanceof MappingNode mapping) {
            section(path, mapping);
        } else {
            problem(path, shown(value), value, "is a section; write its keys indented below it");
        }
    }

    private void value(Key<?> key, Node value) {
        String path = key.path();
        if (!PLAIN_TAGS.contains(value.getTag())) {
            problem(
                    path,
                    "",
                    value,
                    "has the tag " + SafeValue.plain(value.getTag().toString()) + "; write the value without one");
            return;
        }
        text(key, value).ifPresent(text -> values.put(key, new RawValue(path, text, source, place(value), false)));
    }

    private Optional<String> text(Key<?> key, Node value) {
        if (value instanceof ScalarNode scalar) {
            return Optional.of(scalar.getValue());
        }
        if (key.type().refusesRepeatedKeys()) {
            YamlTree.repeatedKeys(value)
                    .forEach(name -> problem(
                            key.path(),
                            name.getValue(),
                            name,
                            "is set twice in one entry; begin each entry with '- '"));
        }
        if (key.type().isStructured()) {
            return Optional.of(YamlTree.json(value));
        }
        if (value instanceof SequenceNode sequence && key.type().isList()) {
            boolean scalars = sequence.getValue().stream().allMatch(ScalarNode.class::isInstance);
            if (scalars) {
                return Optional.of(sequence.getValue().stream()
                        .map(item -> ((ScalarNode) item).getValue())
                        .collect(Collectors.joining(",")));
            }
        }
        String expected = key.type().isList() ? "a list of texts or one text" : "a single value";
        problem(
                key.path(),
                shown(value),
                value,
                "must be " + expected + ": " + key.type().rule());
        return Optional.empty();
    }

    private void problem(String path, String value, Node at, String rule) {
        problems.add(new Problem(path, value, place(at), rule));
    }

    private String place(Node node) {
        return source + " line " + line(node);
    }

    private static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }

    private static String shown(Node node) {
        return switch (node.getNodeId()) {
            case scalar -> ((ScalarNode) node).getValue();
            case sequence -> "(a list)";
            case mapping -> "(a mapping)";
            case anchor -> "(an alias)";
        };
    }

    private static boolean isNull(Node node) {
        return node instanceof ScalarNode scalar
                && scalar.getScalarStyle() == ScalarStyle.PLAIN
                && Set.of("", "~", "null").contains(scalar.getValue());
    }
}
