package io.nexusd.bridge.model;

import io.nexusd.model.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a target with placeholders: {@code {1}} for the first wildcard of the pattern, {@code {topic}} for the whole name,
 * {@code {key}} and {@code {header:NAME}}. Levels of the pattern are divided as those of the target. Immutable.
 */
public final class NameTemplate {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]*)}");
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]?");
    private static final String TOPIC = "topic";
    private static final String KEY = "key";
    private static final String HEADER = "header:";

    /**
     * What the placeholders stand for.
     *
     * @param wildcards the levels that the pattern has found
     * @param name the whole name
     * @param key empty if there is none
     */
    public record Parts(List<String> wildcards, String name, String key, Map<String, String> headers) {}

    private final Naming target;
    private final String text;
    /** Literal texts and placeholders in turn, beginning and ending with a literal text. */
    private final List<String> parts;

    private NameTemplate(Naming target, String text, List<String> parts) {
        this.target = target;
        this.text = text;
        this.parts = List.copyOf(parts);
    }

    /**
     * Parses a template.
     *
     * @param target the naming of what the template gives
     * @param wildcards the number of wildcards of the pattern
     * @throws IllegalArgumentException with the rule that it breaks
     */
    public static NameTemplate of(Naming target, String text, int wildcards) {
        List<String> parts = new ArrayList<>();
        Matcher placeholder = PLACEHOLDER.matcher(text);
        int end = 0;
        while (placeholder.find()) {
            parts.add(literal(text, end, placeholder.start()));
            parts.add(checked(placeholder.group(1), wildcards));
            end = placeholder.end();
        }
        parts.add(literal(text, end, text.length()));
        if (text.isBlank()) {
            throw new IllegalArgumentException("the name of the target is empty");
        }
        checkExample(target, parts);
        return new NameTemplate(target, text, parts);
    }

    /** Refuses a template that gives no valid name, whatever its placeholders stand for. */
    private static void checkExample(Naming target, List<String> parts) {
        StringBuilder example = new StringBuilder();
        for (int i = 0; i < parts.size(); i++) {
            example.append(i % 2 == 0 ? parts.get(i) : "x");
        }
        NamePattern name = NamePattern.of(target, example.toString());
        if (name.wildcards() > 0) {
            throw new IllegalArgumentException(
                    "the name of the target has a wildcard; write {1} for what the first wildcard of 'from' stands for");
        }
        if (target == Naming.TOPIC) {
            Topic.problemWithTopic(name.toString()).ifPresent(problem -> {
                throw new IllegalArgumentException(problem);
            });
        }
    }

    private static String literal(String text, int from, int to) {
        String literal = text.substring(from, to);
        if (literal.indexOf('{') >= 0 || literal.indexOf('}') >= 0) {
            throw new IllegalArgumentException("'" + text + "' has an unpaired brace");
        }
        return literal;
    }

    private static String checked(String placeholder, int wildcards) {
        if (NUMBER.matcher(placeholder).matches()) {
            if (Integer.parseInt(placeholder) > wildcards) {
                throw new IllegalArgumentException(
                        "{" + placeholder + "} stands for a wildcard that 'from' does not have; it has " + wildcards);
            }
            return placeholder;
        }
        boolean isHeader = placeholder.startsWith(HEADER) && placeholder.length() > HEADER.length();
        if (!isHeader && !placeholder.equals(TOPIC) && !placeholder.equals(KEY)) {
            throw new IllegalArgumentException("{" + placeholder
                    + "} is unknown; use {1} for the first wildcard, {topic}, {key} or {header:NAME}");
        }
        return placeholder;
    }

    /**
     * Fills in the placeholders. One that stands for nothing is left out with the separator before it.
     *
     * @throws UnmappableException if there is no key or header for a placeholder
     */
    public String fill(Parts values) throws UnmappableException {
        return fill(values, target::adopt, UnaryOperator.identity());
    }

    /**
     * As {@link #fill(Parts)}, for a target with rules of its own.
     *
     * @param ofLevels translates levels of the name
     * @param ofText translates a key or a header
     */
    public String fill(Parts values, UnaryOperator<String> ofLevels, UnaryOperator<String> ofText)
            throws UnmappableException {
        StringBuilder name = new StringBuilder(parts.get(0));
        for (int i = 1; i < parts.size(); i += 2) {
            boolean isText = parts.get(i).equals(KEY) || parts.get(i).startsWith(HEADER);
            String value = (isText ? ofText : ofLevels).apply(value(parts.get(i), values));
            int last = name.length() - 1;
            if (value.isEmpty() && last >= 0 && name.charAt(last) == target.separator()) {
                name.setLength(last);
            }
            name.append(value).append(parts.get(i + 1));
        }
        return name.toString();
    }

    private String value(String placeholder, Parts values) throws UnmappableException {
        if (placeholder.equals(TOPIC)) {
            return values.name();
        }
        if (placeholder.equals(KEY)) {
            return required(values.key(), "the record has no key, which '" + text + "' needs");
        }
        if (placeholder.startsWith(HEADER)) {
            String header = placeholder.substring(HEADER.length());
            return required(
                    values.headers().get(header), "there is no header " + header + ", which '" + text + "' needs");
        }
        return values.wildcards().get(Integer.parseInt(placeholder) - 1);
    }

    private static String required(String value, String problem) throws UnmappableException {
        if (value == null || value.isEmpty()) {
            throw new UnmappableException(problem);
        }
        return value;
    }

    /** The template as it was written. */
    @Override
    public String toString() {
        return text;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NameTemplate that && target == that.target && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}
