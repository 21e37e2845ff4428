package io.nexusd.security;

import io.nexusd.model.FalseSpace;
import io.nexusd.model.YamlText;
import io.nexusd.telemetry.SafeText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * A reader of a YAML file that collects problems with their lines. Only the node tree is used and no objects are constructed, so that
 * {@code 00123} and {@code yes} keep their text. Tags and anchors of texts are problems, and so are aliases.
 */
final class YamlReader {
    static final int MAX_BYTES = 1 << 20;
    static final int MAX_PROBLEMS = 100;

    private static final Set<Tag> PLAIN_TAGS =
            Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL, Tag.TIMESTAMP, Tag.MERGE);

    /** Plain texts that stand for no value. */
    private static final Set<String> NO_VALUE = Set.of("", "~", "null");

    private final List<String> problems = new ArrayList<>();
    private String content = "";

    /** Returns the root node; empty if the file has no content, or after a problem. */
    Optional<Node> read(String text) {
        // A char has at least one byte in UTF-8, so a text with more chars is not encoded.
        if (text.length() > MAX_BYTES || text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            problem(1, "the file has more than " + MAX_BYTES + " bytes; combine rules, or remove some");
            return Optional.empty();
        }
        if (hasUnprintable(text)) {
            return Optional.empty();
        }
        content = text;
        try {
            return YamlText.parse(text).filter(root -> !isEmpty(root));
        } catch (YamlText.Invalid e) {
            invalid(e.line(), e.getMessage());
        }
        return Optional.empty();
    }

    /**
     * Returns the values of a mapping by key; empty, after a problem, for another node.
     *
     * @param name the mapping in problems
     * @param keys the known keys; empty if any is allowed
     */
    Optional<Map<String, Node>> mapping(String name, Node node, List<String> keys) {
        if (!(node instanceof MappingNode mapping)) {
            problem(
                    node,
                    name + " is " + shown(node) + "; write a mapping"
                            + (keys.isEmpty() ? "" : " with the keys " + String.join(", ", keys)));
            return Optional.empty();
        }
        Map<String, Node> values = new LinkedHashMap<>();
        Map<String, Integer> lines = new HashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            if (!isText("a key of " + name, tuple.getKeyNode())) {
                continue;
            }
            String key = ((ScalarNode) tuple.getKeyNode()).getValue();
            Integer earlier = lines.putIfAbsent(key, line(tuple.getKeyNode()));
            if (!keys.isEmpty() && !keys.contains(key)) {
                problem(
                        tuple.getKeyNode(),
                        quoted(key) + " is not a key of " + name + "; the keys are " + String.join(", ", keys));
            } else if (earlier != null) {
                problem(tuple.getKeyNode(), quoted(key) + " is set twice, first in line " + earlier + "; remove one");
            } else {
                values.put(key, tuple.getValueNode());
            }
        }
        return Optional.of(values);
    }

    /** Returns the texts of a list, without those that are problems. */
    List<ScalarNode> texts(String name, Node node) {
        if (!(node instanceof SequenceNode list)) {
            problem(node, name + " is " + shown(node) + "; write a list, such as [a, b]");
            return List.of();
        }
        return list.getValue().stream()
                .filter(entry -> isText("an entry of " + name, entry))
                .map(ScalarNode.class::cast)
                .toList();
    }

    /** Whether a node is an empty list or has no value, such as {@code who:} with all entries commented out. */
    static boolean isEmpty(Node node) {
        if (node instanceof ScalarNode scalar) {
            return scalar.getScalarStyle() == ScalarStyle.PLAIN && NO_VALUE.contains(scalar.getValue());
        }
        return node instanceof SequenceNode list && list.getValue().isEmpty();
    }

    void problem(Node at, String text) {
        problem(line(at), text);
    }

    List<String> problems() {
        return problems.isEmpty()
                ? problems
                : FalseSpace.find(content)
                        .map(space -> List.of("line " + space.line() + ": the file " + space.problem()))
                        .orElse(problems);
    }

    static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }

    static String quoted(String text) {
        return "'" + SafeText.of(Secrets.hiddenValue(text)) + "'";
    }

    /** Whether a node is a text that can be used; reports a problem if not. */
    boolean isText(String name, Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            problem(node, name + " is " + shown(node) + "; write a text, without a blank after a colon");
        } else if (isEmpty(scalar) || scalar.getValue().isEmpty()) {
            problem(node, name + " is empty; write a text, or remove it");
        } else if (!PLAIN_TAGS.contains(scalar.getTag())) {
            problem(node, name + " has the tag " + quoted(scalar.getTag().getValue()) + "; write it without one");
        } else if (scalar.getAnchor() != null) {
            problem(
                    node,
                    name + " has the anchor " + quoted(scalar.getAnchor()) + "; repeat the text where it is used");
        } else {
            return true;
        }
        return false;
    }

    /** Whether the text has a character that YAML does not allow; reports the first. */
    private boolean hasUnprintable(String text) {
        int line = 1;
        int c;
        for (int i = 0; i < text.length(); i += Character.charCount(c)) {
            c = text.codePointAt(i);
            if (!StreamReader.isPrintable(c)) {
                problem(
                        line,
                        String.format("the file has the character U+%04X, which YAML does not allow; remove it", c));
                return true;
            }
            line += c == '\n' ? 1 : 0;
        }
        return false;
    }

    private void invalid(int line, String cause) {
        problem(line, "the file is not valid YAML: " + SafeText.of(String.valueOf(cause)));
    }

    private void problem(int line, String text) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add("line " + line + ": " + text);
        }
    }

    private static String shown(Node node) {
        return switch (node.getNodeId()) {
            case scalar -> quoted(((ScalarNode) node).getValue());
            case sequence -> "a list";
            case mapping -> "a mapping";
            case anchor -> "an alias";
        };
    }
}
