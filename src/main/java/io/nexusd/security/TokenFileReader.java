package io.nexusd.security;

import io.nexusd.model.FalseSpace;
import io.nexusd.model.Yaml;
import io.nexusd.telemetry.SafeText;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The reader of a token file. Problems name a line, and a value only where
 * nobody writes a token by mistake.
 */
final class TokenFileReader {
    /** The limit of the file. It holds about 14,000 tokens. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int DATE_LENGTH = "2027-01-31".length();

    /** A time with its zone, as RFC 3339, YAML, date(1), PostgreSQL and Go write it. */
    private static final Pattern TIME = Pattern.compile(
            "(\\S+?)(?:T|\\h+)([\\d:.,]+)\\h*(?:Z|UTC|GMT|([+-][\\d:]+)(?: [A-Z]{3,5})?)", Pattern.CASE_INSENSITIVE);

    private static final int MAX_PROBLEMS = 100;
    private static final Pattern HASH = Pattern.compile(TokenFile.HASH_PREFIX + "[0-9a-f]{64}");
    private static final Set<String> PRINCIPAL_KEYS = Set.of("tokens", "expires", "roles");
    private static final Set<String> TOKEN_KEYS = Set.of("token", "expires");

    /** The hash of an unset variable in a script. It would admit calls with an empty token. */
    private static final String HASH_OF_NOTHING = TokenFile.hash("");

    private final String fileName;
    private final Map<String, TokenFile.Entry> entriesByCredential = new HashMap<>();
    private final Map<String, Integer> linesByCredential = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private int moreProblems;

    /** The rights of a principal's tokens. */
    private record Grant(String principal, Set<String> roles, long expiresAtMs) {}

    private TokenFileReader(String fileName) {
        this.fileName = fileName;
    }

    static TokenFile.Parsed read(String text, String fileName) {
        TokenFileReader reader = new TokenFileReader(fileName);
        reader.read(text);
        if (!reader.problems.isEmpty()) {
            FalseSpace.find(text)
                    .ifPresent(space -> reader.problems.add(0, fileName + ":" + space.line() + ": " + space.problem()));
        }
        if (reader.moreProblems > 0) {
            reader.problems.add(fileName + ": has " + reader.moreProblems + " more problems");
        }
        return reader.problems.isEmpty()
                ? new TokenFile.Parsed(
                        Optional.of(new TokenFile(reader.entriesByCredential, text)), List.of(), reader.warnings, text)
                : new TokenFile.Parsed(Optional.empty(), reader.problems, reader.warnings, text);
    }

    /** Returns the hashes outside the comments of a text that may not be valid YAML. */
    static Set<String> hashes(String text) {
        return HASH.matcher(text.replaceAll("(?m)(^|\\s)#.*", "").toLowerCase(Locale.ROOT))
                .results()
                .map(found -> found.group())
                .collect(Collectors.toSet());
    }

    private void read(String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            problems.add(fileName + ": has more than " + MAX_BYTES + " bytes; remove tokens that are not used");
            return;
        }
        Yaml root = compose(text);
        if (root.isMapping()) {
            principals(root);
        } else if (!root.isAbsent()) {
            problem(root, "is not a mapping; write 'principal: [sha256:...]'");
        }
    }

    /** Returns the root of the file; absent if there is none, which is a problem unless the file is empty. */
    private Yaml compose(String text) {
        // The messages of the parser are left out, because they may quote a token.
        try {
            return Yaml.parse(text);
        } catch (Yaml.Invalid e) {
            String problem = e.isLocated()
                    ? ":" + e.line() + ": column " + e.column() + ": is not valid YAML"
                    : ": is not valid YAML, or has aliases";
            String remedy = e.getMessage().contains("(TAB)' that cannot start")
                    ? "replace tabs by spaces"
                    : "write 'principal: [sha256:...]'";
            problems.add(fileName + problem + "; " + remedy);
        }
        return Yaml.ABSENT;
    }

    private void principals(Yaml root) {

        for (Yaml.Entry entry : root.entries()) {
            Yaml key = entry.key();
            if (key.isText()) {
                String name = key.text();
                PrincipalNames.violation(name)
                        .ifPresent(rule -> problem(key, "the principal " + shown(name) + " " + rule));
                int earlier = entry.earlierLine();
                if (earlier > 0) {
                    problem(
                            key,
                            "the principal " + shown(name) + " is set twice, first in line " + earlier
                                    + "; write one list with all its tokens");
                }
                principal(name, entry.value());
            } else {
                problem(key, "the name of a principal is not a text");
            }
        }
    }

    private void principal(String name, Yaml value) {
        if (value.isMapping()) {
            Map<String, Yaml> values = values(value, PRINCIPAL_KEYS);
            Grant grant = new Grant(
                    name,
                    roles(values.getOrDefault("roles", Yaml.ABSENT)),
                    expiresAtMs(values.getOrDefault("expires", Yaml.ABSENT)));
            items(values.getOrDefault("tokens", Yaml.ABSENT), "tokens").forEach(item -> token(item, grant));
        } else {
            Grant grant = new Grant(name, Set.of(), Caller.NEVER);
            items(value, "tokens").forEach(item -> token(item, grant));
        }
    }

    private void token(Yaml item, Grant grant) {
        if (item.isMapping()) {
            Map<String, Yaml> values = values(item, TOKEN_KEYS);
            long expiresAtMs = Math.min(grant.expiresAtMs(), expiresAtMs(values.getOrDefault("expires", Yaml.ABSENT)));
            add(values.getOrDefault("token", item), new Grant(grant.principal(), grant.roles(), expiresAtMs));
        } else {
            add(item, grant);
        }
    }

    private void add(Yaml node, Grant grant) {
        String hash = node.text().toLowerCase(Locale.ROOT);
        if (!HASH.matcher(hash).matches()) {
            problem(
                    node,
                    hash.isEmpty() || hash.startsWith(TokenFile.HASH_PREFIX)
                            ? "a token must be 'sha256:' and 64 hexadecimal digits, as 'nexusd token new' prints it"
                            : "a token in clear; write its SHA-256 as 'nexusd token new' prints it");
            return;
        }
        if (hash.equals(HASH_OF_NOTHING)) {
            problem(node, "the SHA-256 of an empty token; create one with 'nexusd token new'");
            return;
        }
        String credential = TokenFile.credential(hash);
        Integer earlier = linesByCredential.putIfAbsent(credential, node.line());
        if (earlier != null) {
            problem(
                    node,
                    "the same token as in line " + earlier + "; each token may be listed once, for one principal");
            return;
        }
        TokenFile.StaticToken token =
                new TokenFile.StaticToken(grant.principal(), grant.roles(), credential, grant.expiresAtMs());
        entriesByCredential.put(credential, new TokenFile.Entry(hash, token));
    }

    private Set<String> roles(Yaml node) {
        Set<String> roles = new HashSet<>();
        for (Yaml item : items(node, "roles")) {
            String role = item.text();
            if (PrincipalNames.isRole(role) && !role.startsWith(PrincipalNames.ROLE_PREFIX)) {
                roles.add(role);
            } else {
                problem(item, shown(role) + " is not the name of a role; write one such as 'ops', without 'role:'");
            }
        }
        return Set.copyOf(roles);
    }

    private long expiresAtMs(Yaml node) {
        if (node.isAbsent()) {
            if (node != Yaml.ABSENT && warnings.size() < MAX_PROBLEMS) {
                warnings.add(
                        fileName + ":" + node.line()
                                + ": 'expires' is empty, so it sets no expiry; write a time such as 2027-01-31T00:00:00Z, or remove it");
            }
            return Caller.NEVER;
        }
        String text = node.text();
        try {
            return (text.length() == DATE_LENGTH
                            ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
                            : instant(text))
                    .toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            problem(node, "'expires' is " + shown(text) + "; write a time with its zone, such as 2027-01-31T00:00:00Z");
            return 0;
        }
    }

    private static Instant instant(String text) {
        Matcher time = TIME.matcher(text.strip());
        if (!time.matches()) {
            throw new DateTimeException("no time with a zone");
        }
        return LocalDateTime.parse(time.group(1) + "T" + time.group(2).replace(',', '.'))
                .toInstant(time.group(3) == null ? ZoneOffset.UTC : ZoneOffset.of(time.group(3)));
    }

    private List<Yaml> items(Yaml node, String key) {
        if (!node.isAbsent() && !node.isList()) {
            problem(node, "the " + key + " are not a list; write them in brackets, also a single one");
        }
        return node.items();
    }

    /** Returns the values of a mapping by their keys. */
    private Map<String, Yaml> values(Yaml mapping, Set<String> keys) {
        Map<String, Yaml> values = new HashMap<>();
        for (Yaml.Entry entry : mapping.entries()) {
            Yaml key = entry.key();
            if (!keys.contains(key.text())) {
                problem(key, "an unknown key; the keys here are " + String.join(", ", new TreeSet<>(keys)));
            } else if (values.putIfAbsent(key.text(), entry.value()) != null) {
                problem(key, "'" + key.text() + "' is set twice; remove one");
            }
        }
        return values;
    }

    private void problem(Yaml at, String text) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(fileName + ":" + at.line() + ": " + text);
        } else {
            moreProblems++;
        }
    }

    /** Quotes a value unless it is a token. */
    private static String shown(String text) {
        return text.contains(TokenFile.TOKEN_PREFIX) ? "(a token)" : "'" + SafeText.of(Secrets.hiddenValue(text)) + "'";
    }
}
