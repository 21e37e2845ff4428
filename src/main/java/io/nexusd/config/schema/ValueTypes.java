package io.nexusd.config.schema;

import io.nexusd.model.Durations;
import io.nexusd.model.IpAddress;
import io.nexusd.model.Sizes;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The value types of keys. */
public final class ValueTypes {
    static final String NEVER = "never";

    private static final int MAX_INTEGER_LENGTH = 18;
    private static final String SHELL_SYNTAX = "~$%\"'";
    private static final Pattern PLAIN_INTEGER = Pattern.compile("-?(0|[1-9][0-9]*)");

    private static final Pattern INTERFACE = Pattern.compile("[^\\s\\p{Cntrl}/,]{1,64}");

    private static final Pattern NAME = Pattern.compile("(?=.{1,64}$)[A-Za-z0-9_]+(-[A-Za-z0-9_]+)*");

    private static final Pattern PERMISSIONS = Pattern.compile("0?[0-7]{3}");
    private static final Pattern CERTIFICATE_NAME = Pattern.compile("[^\\s\\p{Cntrl},]{1,1024}");

    private ValueTypes() {}

    public static ValueType<Integer> integer(int min, int max) {
        return number(min, max, Long::intValue);
    }

    public static ValueType<Long> longInteger(long min, long max) {
        return number(min, max, value -> value);
    }

    private static <T> ValueType<T> number(long min, long max, Function<Long, T> narrow) {
        return type("an integer from " + min + " to " + max, text -> {
            if (!PLAIN_INTEGER.matcher(text).matches()) {
                return ParseResult.failed(
                        "is not a plain integer (digits only: no unit, underscore, sign '+' or leading zero)");
            }
            // Longer numbers exceed the range of a long.
            boolean tooLong = text.length() > MAX_INTEGER_LENGTH;
            long value = tooLong ? 0 : Long.parseLong(text);
            return tooLong || value < min || value > max
                    ? ParseResult.failed("is out of range")
                    : ParseResult.of(narrow.apply(value));
        });
    }

    /**
     * An integer with an optional unit. K, M, G and T are powers of 1024, as in the options of a JVM or a container; they are
     * case-insensitive and may be followed by B or iB.
     */
    static <T> ValueType<T> size(ValueType<T> bytes) {
        return new ValueType<>() {
            @Override
            public ParseResult<T> parse(String text) {
                return Sizes.bytes(text)
                        .map(size -> bytes.parse(size.toString()))
                        .orElseGet(() -> ParseResult.failed(
                                "is not a size (digits only: no sign '+', underscore, fraction or leading zero; with at"
                                        + " most one of the units B, K, M, G and T)"));
            }

            @Override
            public String rule() {
                return bytes.rule() + " or a size such as 64K, 50M or 1G (powers of 1024)";
            }

            @Override
            public String text(T value) {
                return bytes.text(value);
            }
        };
    }

    /** An integer in the given unit, or a number with a unit of its own. */
    static <T> ValueType<T> time(ValueType<T> plain, TimeUnit unit) {
        return new ValueType<>() {
            @Override
            public ParseResult<T> parse(String text) {
                if (Durations.hasUnit(text)) {
                    return plain.parse(Durations.in(unit, text).orElseThrow().toString());
                }
                return PLAIN_INTEGER.matcher(text).matches()
                        ? plain.parse(text)
                        : ParseResult.failed("is not a time (digits only, without sign '+', underscore or leading zero;"
                                + " or a number with one of the units ms, s, m, h and d)");
            }

            @Override
            public String rule() {
                return plain.rule() + " or a time such as 30s, 10m or 2h";
            }

            @Override
            public String text(T value) {
                return plain.text(value);
            }
        };
    }

    /** Text without whitespace, control characters and unassigned code points. */
    public static ValueType<String> visible(int maxLength) {
        return matching(
                "1 to " + maxLength + " visible characters without whitespace",
                "is not allowed",
                text -> text.codePointCount(0, text.length()) <= maxLength
                        && !text.isEmpty()
                        && text.codePoints().allMatch(ValueTypes::isVisible));
    }

    /** The name of something that the configuration defines. */
    public static ValueType<String> name() {
        return matching(
                "1 to 64 letters, digits, '_' and single '-'",
                "is not allowed",
                text -> NAME.matcher(text).matches());
    }

    /** A {@link #name}, or empty. */
    public static ValueType<String> optionalName() {
        return matching(
                "1 to 64 letters, digits, '_' and single '-'; empty for the default",
                "is not allowed",
                text -> text.isEmpty() || NAME.matcher(text).matches());
    }

    /**
     * A value that a function parses.
     *
     * @param parse throws IllegalArgumentException with a text that completes the sentence "the value ..."
     */
    public static <T> ValueType<T> parsed(String rule, Function<String, T> parse) {
        return type(rule, text -> {
            try {
                return ParseResult.of(parse.apply(text));
            } catch (IllegalArgumentException e) {
                return ParseResult.failed(e.getMessage());
            }
        });
    }

    private static boolean isVisible(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.UNASSIGNED,
                    Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }

    /** An IP address, which is converted to its canonical form, or a host name. An IPv6 address may have brackets. */
    public static ValueType<String> address() {
        return type(
                "an IP address or a host name, without port",
                text -> Hosts.isHost(IpAddress.unbracketed(text))
                        ? ParseResult.of(IpAddress.canonical(IpAddress.unbracketed(text)))
                        : ParseResult.failed("is neither an IP address nor a host name"));
    }

    /** An {@link #address()}, or empty to choose one at run time. */
    public static ValueType<String> optionalAddress() {
        ValueType<String> address = address();
        return type(
                "an IP address or a host name, without port; empty chooses one",
                text -> text.isEmpty() ? ParseResult.of("") : address.parse(text));
    }

    public static ValueType<String> multicastGroup() {
        return type(
                "a multicast address (224.0.0.0 to 239.255.255.255, or IPv6 ff02:: to ff0e::) without zone", text -> {
                    IpAddress group =
                            IpAddress.parse(IpAddress.unbracketed(text)).orElse(null);
                    if (group == null || !group.isMulticast()) {
                        return ParseResult.failed("is not a multicast address");
                    }
                    if (text.indexOf('%') >= 0) {
                        return ParseResult.failed("has a zone; set the interface with discovery.multicast.interface");
                    }
                    return group.isIpv6() && Hosts.isHostLocal(group)
                            ? ParseResult.failed("is a group that cannot reach other hosts")
                            : ParseResult.of(group.toString());
                });
    }

    /**
     * A path, or empty for none. One that was written for a shell is refused. Taken literally it would lie below the working directory, and
     * expanded it would hide the data that an earlier release has stored there.
     */
    public static ValueType<String> file(String what) {
        return type(what + "; empty for none", text -> {
            if (text.contains("-----BEGIN") || text.chars().anyMatch(Character::isISOControl)) {
                return ParseResult.failed("has control characters, or is the content of a file");
            }
            return text.isEmpty() || SHELL_SYNTAX.indexOf(text.charAt(0)) < 0
                    ? ParseResult.of(text)
                    : ParseResult.failed("begins with " + text.charAt(0) + ", which only a shell interprets; write the"
                            + " absolute path, or put ./ before the value to keep what an earlier start has stored"
                            + " under this very name");
        });
    }

    /** A time, or the word never, which stands for the given value. */
    static <T> ValueType<T> orNever(ValueType<T> time, T never) {
        return new ValueType<>() {
            @Override
            public ParseResult<T> parse(String text) {
                return text.equalsIgnoreCase(NEVER) ? ParseResult.of(never) : time.parse(text);
            }

            @Override
            public String rule() {
                return time.rule() + ", or " + NEVER;
            }

            @Override
            public String text(T value) {
                return value.equals(never) ? NEVER : time.text(value);
            }
        };
    }

    /** Permissions in octal digits, as chmod accepts them. */
    public static ValueType<String> permissions() {
        return type(
                "three octal digits with or without a leading 0, such as 0660",
                text -> PERMISSIONS.matcher(text).matches()
                        ? ParseResult.of(text.length() == 3 ? "0" + text : text)
                        : ParseResult.failed("is not such a number"));
    }

    /** Text without control characters, or empty for none. */
    public static ValueType<String> optionalText(int maxLength) {
        return matching(
                "at most " + maxLength + " characters; empty for none",
                "is too long or has control characters",
                text -> text.length() <= maxLength && text.chars().noneMatch(Character::isISOControl));
    }

    /** A list of patterns of certificate names, separated by commas. */
    public static ValueType<List<String>> certificateNames() {
        return new ValueType<>() {
            @Override
            public ParseResult<List<String>> parse(String text) {
                List<String> names = Arrays.stream(text.split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .toList();
                return names.stream()
                                .allMatch(name -> CERTIFICATE_NAME.matcher(name).matches())
                        ? ParseResult.of(names)
                        : ParseResult.failed("has an entry that is not such a name");
            }

            @Override
            public String rule() {
                return "a list of DNS names such as *.mesh.example and URIs such as spiffe://example/node/*";
            }

            @Override
            public String text(List<String> names) {
                return String.join(",", names);
            }

            @Override
            public boolean isList() {
                return true;
            }
        };
    }

    public static ValueType<Boolean> trueOrFalse() {
        return type(
                "true or false",
                text -> text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")
                        ? ParseResult.of(Boolean.valueOf(text))
                        : ParseResult.failed("is unknown"));
    }

    public static ValueType<String> httpUrl() {
        return matching("a URL such as http://host:4318/path", "is not such a URL", text -> {
            try {
                URI url = new URI(text);
                return url.getHost() != null && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()));
            } catch (URISyntaxException e) {
                return false;
            }
        });
    }

    public static ValueType<String> networkInterface() {
        return matching(
                "auto, loopback, or the name of a network interface (1 to 64 characters without whitespace, '/' or ',')",
                "cannot be the name of a network interface",
                text -> INTERFACE.matcher(text).matches());
    }

    /** An enum constant, case-insensitive. */
    public static <E extends Enum<E>> ValueType<E> oneOf(Class<E> type, Function<E, String> word) {
        List<E> constants = List.of(type.getEnumConstants());
        String rule = constants.stream().map(word).collect(Collectors.joining(", ", "one of ", ""));
        return new ValueType<>() {
            @Override
            public ParseResult<E> parse(String text) {
                return constants.stream()
                        .filter(constant -> word.apply(constant).equalsIgnoreCase(text))
                        .findFirst()
                        .map(ParseResult::of)
                        .orElseGet(() -> ParseResult.failed("is unknown"));
            }

            @Override
            public String rule() {
                return rule;
            }

            @Override
            public String text(E value) {
                return word.apply(value);
            }
        };
    }

    public static <E extends Enum<E>> String lowerCase(E constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static ValueType<String> matching(String rule, String problem, Predicate<String> test) {
        return type(rule, text -> test.test(text) ? ParseResult.of(text) : ParseResult.failed(problem));
    }

    private static <T> ValueType<T> type(String rule, Function<String, ParseResult<T>> parse) {
        return new ValueType<>() {
            @Override
            public ParseResult<T> parse(String text) {
                return parse.apply(text);
            }

            @Override
            public String rule() {
                return rule;
            }
        };
    }
}
