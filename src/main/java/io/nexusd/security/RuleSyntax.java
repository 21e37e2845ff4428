package io.nexusd.security;

import io.nexusd.model.FalseSpace;
import io.nexusd.model.Yaml;
import io.nexusd.telemetry.SafeText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the form of the values in a file of access rules, and collects problems with their lines. Tags and anchors of texts are problems. */
final class RuleSyntax {
    static final int MAX_BYTES = 1 << 20;
    static final int MAX_PROBLEMS = 100;

    private final List<String> problems = new ArrayList<>();
    private String content = "";

    /** Returns the root node; empty if the file has no content, or after a problem. */
    Optional<Yaml> read(String text) {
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
            return Optional.of(Yaml.parse(text)).filter(root -> !isEmpty(root));
        } catch (Yaml.Invalid e) {
            problem(e.line(), "the file is not valid YAML: " + SafeText.of(e.getMessage()));
        }
        return Optional.empty();
    }

    /**
     * Returns the values of a mapping by key; empty, after a problem, for another node.
     *
     * @param name the mapping in problems
     * @param keys the known keys; empty if any is allowed
     */
    Optional<Map<String, Yaml>> mapping(String name, Yaml node, List<String> keys) {
        if (!node.isMapping()) {
            problem(
                    node,
                    name + " is " + shown(node) + "; write a mapping"
                            + (keys.isEmpty() ? "" : " with the keys " + String.join(", ", keys)));
            return Optional.empty();
        }
        Map<String, Yaml> values = new LinkedHashMap<>();

        for (Yaml.Entry tuple : node.entries()) {
            if (!isText("a key of " + name, tuple.key())) {
                continue;
            }
            String key = tuple.key().text();
            int earlier = tuple.earlierLine();
            if (!keys.isEmpty() && !keys.contains(key)) {
                problem(
                        tuple.key(),
                        quoted(key) + " is not a key of " + name + "; the keys are " + String.join(", ", keys));
            } else if (earlier > 0) {
                problem(tuple.key(), quoted(key) + " is set twice, first in line " + earlier + "; remove one");
            } else {
                values.put(key, tuple.value());
            }
        }
        return Optional.of(values);
    }

    /** Returns the texts of a list, without those that are problems. */
    List<Yaml> texts(String name, Yaml node) {
        if (!node.isList()) {
            problem(node, name + " is " + shown(node) + "; write a list, such as [a, b]");
        }
        return node.items().stream()
                .filter(entry -> isText("an entry of " + name, entry))
                .toList();
    }

    /** Whether a node is an empty list or has no value, such as {@code who:} with all entries commented out. */
    static boolean isEmpty(Yaml node) {
        return node.isAbsent() || (node.isList() && node.items().isEmpty());
    }

    void problem(Yaml at, String text) {
        problem(at.line(), text);
    }

    List<String> problems() {
        return problems.isEmpty()
                ? problems
                : FalseSpace.find(content)
                        .map(space -> List.of("line " + space.line() + ": the file " + space.problem()))
                        .orElse(problems);
    }

    static String quoted(String text) {
        return "'" + SafeText.of(Secrets.hiddenValue(text)) + "'";
    }

    /** Whether a node is a text that can be used; reports a problem if not. */
    boolean isText(String name, Yaml node) {
        if (!node.isText()) {
            problem(node, name + " is " + shown(node) + "; write a text, without a blank after a colon");
        } else if (isEmpty(node) || node.text().isEmpty()) {
            problem(node, name + " is empty; write a text, or remove it");
        } else if (node.tag().isPresent()) {
            problem(node, name + " has the tag " + quoted(node.tag().get()) + "; write it without one");
        } else if (node.anchor().isPresent()) {
            problem(
                    node,
                    name + " has the anchor " + quoted(node.anchor().get()) + "; repeat the text where it is used");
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
            if (!Yaml.allows(c)) {
                problem(
                        line,
                        String.format("the file has the character U+%04X, which YAML does not allow; remove it", c));
                return true;
            }
            line += c == '\n' ? 1 : 0;
        }
        return false;
    }

    private void problem(int line, String text) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add("line " + line + ": " + text);
        }
    }

    private static String shown(Yaml node) {
        return node.isText() ? quoted(node.text()) : node.isList() ? "a list" : "a mapping";
    }
}
