package io.nexusd.config.schema;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The value types of keys that are lists of mappings, or mappings. */
public final class StructuredTypes {
    private static final int MAX_RULES = 1000;

    /**
     * A rule as it is written.
     *
     * @param to empty if it is not set
     */
    public record RawRule(String from, String to) {}

    private StructuredTypes() {}

    /** Rules with {@code from} and {@code to}. */
    public static ValueType<List<RawRule>> rules() {
        return type(
                "a list of rules, each with 'from' and, unless it leaves messages out, 'to'; at most " + MAX_RULES,
                text -> {
                    List<RawRule> rules = new ArrayList<>();
                    for (Object item : text.isEmpty() ? new JsonArray() : new JsonArray(text)) {
                        if (!(item instanceof JsonObject rule)
                                || !Set.of("from", "to").containsAll(rule.fieldNames())
                                || !rule.containsKey("from")) {
                            return ParseResult.failed("has an entry that is not such a rule");
                        }
                        rules.add(new RawRule(String.valueOf(rule.getValue("from")), text(rule.getValue("to"))));
                    }
                    return rules.size() > MAX_RULES
                            ? ParseResult.failed("has " + rules.size() + " rules")
                            : ParseResult.of(List.copyOf(rules));
                },
                rules -> new JsonArray(rules.stream()
                                .map(rule -> rule.to().isEmpty()
                                        ? Map.of("from", rule.from())
                                        : new TreeMap<>(Map.of("from", rule.from(), "to", rule.to())))
                                .toList())
                        .encode());
    }

    /** Names with a text each. */
    public static ValueType<Map<String, String>> properties() {
        return type(
                "a mapping of names to texts",
                text -> {
                    Map<String, String> properties = new TreeMap<>();
                    (text.isEmpty() ? new JsonObject() : new JsonObject(text))
                            .forEach(entry -> properties.put(entry.getKey(), text(entry.getValue())));
                    return ParseResult.of(Map.copyOf(properties));
                },
                properties ->
                        properties.isEmpty() ? "" : new JsonObject(new TreeMap<String, Object>(properties)).encode());
    }

    private static String text(Object value) {
        return value == null ? "" : String.valueOf(value);
    }

    private static <T> ValueType<T> type(
            String rule, Function<String, ParseResult<T>> parse, Function<T, String> format) {
        return new ValueType<>() {
            @Override
            public ParseResult<T> parse(String text) {
                try {
                    return parse.apply(text);
                } catch (DecodeException | ClassCastException e) {
                    return ParseResult.failed("is not in this form");
                }
            }

            @Override
            public String rule() {
                return rule;
            }

            @Override
            public String text(T value) {
                return format.apply(value);
            }

            @Override
            public boolean isStructured() {
                return true;
            }
        };
    }
}
