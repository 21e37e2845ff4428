package io.nexusd.config.source;

import io.nexusd.model.YamlText;
import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Reads parts of the node tree of a configuration file. */
public final class YamlTree {
    private YamlTree() {}

    /** Returns the names that a section contains, which are chosen by the user. An invalid text has none. */
    public static Set<String> names(String text, String section) {
        Set<String> names = new LinkedHashSet<>();
        try {
            YamlText.parse(text).ifPresent(root -> collect("", root, section + ".", names));
        } catch (YamlText.Invalid e) {
            // Reported when the values are read.
            return Set.of();
        }
        return names;
    }

    private static void collect(String path, Node node, String section, Set<String> names) {
        if (path.startsWith(section)) {
            names.add(path.substring(section.length()).replaceFirst("\\..*", ""));
        } else if (node instanceof MappingNode mapping) {
            mapping.getValue().forEach(tuple -> {
                if (tuple.getKeyNode() instanceof ScalarNode name) {
                    collect(
                            path.isEmpty() ? name.getValue() : path + "." + name.getValue(),
                            tuple.getValueNode(),
                            section,
                            names);
                }
            });
        }
    }

    /** Returns the keys that an entry of a list has for the second time. */
    static List<ScalarNode> repeatedKeys(Node list) {
        List<ScalarNode> repeated = new ArrayList<>();
        for (Node entry : list instanceof SequenceNode sequence ? sequence.getValue() : List.<Node>of()) {
            Set<String> seen = new HashSet<>();
            if (entry instanceof MappingNode mapping) {
                for (NodeTuple tuple : mapping.getValue()) {
                    if (tuple.getKeyNode() instanceof ScalarNode key && !seen.add(key.getValue())) {
                        repeated.add(key);
                    }
                }
            }
        }
        return repeated;
    }

    /** Returns a node as JSON in which every scalar is a text. */
    static String json(Node node) {
        return Json.encode(value(node));
    }

    private static Object value(Node node) {
        if (node instanceof SequenceNode sequence) {
            return sequence.getValue().stream().map(YamlTree::value).toList();
        }
        if (node instanceof MappingNode mapping) {
            Map<String, Object> entries = new LinkedHashMap<>();
            mapping.getValue()
                    .forEach(tuple -> entries.put(
                            tuple.getKeyNode() instanceof ScalarNode name ? name.getValue() : "?",
                            value(tuple.getValueNode())));
            return entries;
        }
        return ((ScalarNode) node).getValue();
    }
}
