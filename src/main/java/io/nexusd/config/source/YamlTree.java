package io.nexusd.config.source;

import io.nexusd.model.Yaml;
import io.vertx.core.json.Json;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Reads parts of the node tree of a configuration file. */
public final class YamlTree {
    private YamlTree() {}

    /** Returns the names that a section contains, which are chosen by the user. An invalid text has none. */
    public static Set<String> names(String text, String section) {
        Set<String> names = new LinkedHashSet<>();
        try {
            collect("", Yaml.parse(text), section + ".", names);
        } catch (Yaml.Invalid e) {
            // Reported when the values are read.
            return Set.of();
        }
        return Collections.unmodifiableSet(names);
    }

    private static void collect(String path, Yaml node, String section, Set<String> names) {
        if (path.startsWith(section)) {
            names.add(path.substring(section.length()).replaceFirst("\\..*", ""));
        } else {
            for (Yaml.Entry entry : node.entries()) {
                if (entry.key().isText()) {
                    collect((path.isEmpty() ? "" : path + ".") + entry.key().text(), entry.value(), section, names);
                }
            }
        }
    }

    /** Returns the keys that an entry of a list has for the second time. */
    static Stream<Yaml> repeatedKeys(Yaml list) {
        return list.items().stream()
                .flatMap(item -> item.entries().stream())
                .filter(entry -> entry.earlierLine() > 0)
                .map(Yaml.Entry::key);
    }

    /** Returns a node as JSON in which every scalar is a text. */
    static String json(Yaml node) {
        return Json.encode(value(node));
    }

    private static Object value(Yaml node) {
        if (node.isList()) {
            return node.items().stream().map(YamlTree::value).toList();
        }
        Map<String, Object> entries = new LinkedHashMap<>();
        node.entries()
                .forEach(entry -> entries.put(entry.key().isText() ? entry.key().text() : "?", value(entry.value())));
        return node.isMapping() ? entries : node.text();
    }
}
