package io.nexusd.config.keys;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ParseResult;
import io.nexusd.config.schema.SafeValue;
import io.nexusd.config.schema.Suggestion;
import io.nexusd.config.schema.ValueType;
import io.nexusd.model.IssuerSettings;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The value of {@code auth.jwt.issuers}. The fields of an entry follow the rules of the keys of {@code auth.jwt} with the same names. */
final class IssuerListType implements ValueType<List<IssuerSettings>> {
    private static final int MAX_ISSUERS = 32;
    private static final List<String> FIELDS = List.of(
            "name", "issuer", "audience", "audience-claim", "principal", "roles", "keys", "ca", "token-file", "proxy");

    /** With a colon, these begin other names of the access rules. */
    private static final List<String> RESERVED = List.of("role", "unix", "spiffe", "system", "urn", "http", "https");

    @Override
    public ParseResult<List<IssuerSettings>> parse(String text) {
        JsonArray entries;
        try {
            entries = text.isEmpty() ? new JsonArray() : new JsonArray(text);
        } catch (DecodeException | ClassCastException e) {
            return ParseResult.failed("is not a list; begin each issuer with '- ', or write JSON outside a file");
        }
        if (entries.size() > MAX_ISSUERS) {
            return ParseResult.failed("has " + entries.size() + " entries");
        }
        List<IssuerSettings> issuers = new ArrayList<>();
        for (Object entry : entries) {
            try {
                require(entry instanceof JsonObject, "it is not a mapping");
                IssuerSettings next = issuer((JsonObject) entry);
                require(
                        issuers.stream()
                                .noneMatch(other -> other.name().equals(next.name())
                                        || other.issuer().equals(next.issuer())),
                        "an earlier entry has the same name or issuer");
                issuers.add(next);
            } catch (IllegalArgumentException e) {
                return ParseResult.failed("has an error in entry " + (issuers.size() + 1) + ": " + e.getMessage());
            }
        }
        return ParseResult.of(List.copyOf(issuers));
    }

    private static IssuerSettings issuer(JsonObject entry) {
        for (String field : entry.fieldNames()) {
            require(FIELDS.contains(field), SafeValue.quoted(field) + " is not a key" + Suggestion.near(field, FIELDS));
        }
        String name = scalar("name", entry.getValue("name"));
        require(
                name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}"),
                "'name' must have 1 to 63 letters, digits, dots, hyphens or underscores");
        require(!RESERVED.contains(name), "the name '" + name + "' begins other principals; choose another one");
        Object stated = entry.getValue("audience");
        List<String> audiences = (stated instanceof JsonArray list ? list.stream() : Stream.ofNullable(stated))
                .map(one -> checked("audience", one))
                .toList();
        require(!audiences.isEmpty() && !audiences.contains(""), "'audience' is missing or empty");
        UnaryOperator<String> field = key -> checked(key, entry.getValue(key));
        require(!field.apply("issuer").isEmpty(), "'issuer' is missing");
        return new IssuerSettings(
                name,
                field.apply("issuer"),
                audiences,
                field.apply("audience-claim"),
                field.apply("principal"),
                field.apply("roles"),
                field.apply("keys"),
                field.apply("ca"),
                field.apply("token-file"),
                field.apply("proxy"));
    }

    private static String checked(String field, Object value) {
        Key<?> key = Keys.BY_PATH.get("auth.jwt." + field);
        String text = scalar(field, value);
        ParseResult<?> parsed = key.type().parse(text.isEmpty() ? key.defaultText() : text);
        require(parsed.value().isPresent(), "'" + field + "' " + parsed.problem());
        return String.valueOf(parsed.value().orElseThrow());
    }

    private static String scalar(String field, Object value) {
        require(!(value instanceof JsonArray || value instanceof JsonObject), "'" + field + "' is not a single value");
        String text = String.valueOf(value).strip();
        return text.equals("null") || text.equals("~") ? "" : text;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    @Override
    public String rule() {
        return "a list of at most " + MAX_ISSUERS + " mappings with name, issuer and audience, and optionally "
                + String.join(", ", FIELDS.subList(3, FIELDS.size()));
    }

    @Override
    public String text(List<IssuerSettings> issuers) {
        return issuers.isEmpty()
                ? ""
                : new JsonArray(issuers.stream().map(IssuerListType::json).toList()).encode();
    }

    private static JsonObject json(IssuerSettings issuer) {
        JsonObject entry = new JsonObject()
                .put("name", issuer.name())
                .put("issuer", issuer.issuer())
                .put("audience", issuer.audiences())
                .put("audience-claim", issuer.audienceClaim())
                .put("principal", issuer.principal())
                .put("roles", issuer.roles())
                .put("keys", issuer.keys())
                .put("ca", issuer.ca())
                .put("token-file", issuer.tokenFile())
                .put("proxy", issuer.proxy());
        entry.getMap().values().removeIf(""::equals);
        return entry;
    }

    @Override
    public boolean isStructured() {
        return true;
    }

    @Override
    public boolean refusesRepeatedKeys() {
        return true;
    }
}
