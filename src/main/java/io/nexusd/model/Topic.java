package io.nexusd.model;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** The rules of topics and filters: levels separated by {@code /}, UTF-8, case-sensitive. */
public final class Topic {
    /** Maximum size of a topic or filter, in bytes of UTF-8. */
    public static final int MAX_BYTES = 256;

    /** Maximum number of levels of a topic or filter. */
    public static final int MAX_LEVELS = 32;

    private static final int FILTER_BYTES = 200;
    private static final int LEVEL_BYTES = 96;

    private Topic() {}

    /** The rule that the topic of a publish breaks, with the remedy; empty when it is valid. */
    public static Optional<String> problemWithTopic(String topic) {
        return isPlain(topic) ? Optional.empty() : problemWithUnusualTopic(topic);
    }

    /** Whether a topic is valid for simple reasons: it is short, and has only ASCII from the comma on. Each publish is checked. */
    private static boolean isPlain(String topic) {
        int levels = 1;
        char previous = '/';
        for (int i = 0; i < topic.length(); i++) {
            char c = topic.charAt(i);
            if (c < ',' || c > '~' || (c == '/' && (previous == '/' || ++levels > MAX_LEVELS))) {
                return false;
            }
            previous = c;
        }
        return previous != '/' && topic.length() <= MAX_BYTES;
    }

    private static Optional<String> problemWithUnusualTopic(String topic) {
        Optional<String> problem = problemWithLevels("topic", topic);
        if (problem.isPresent()) {
            return problem;
        }
        if (topic.charAt(0) == '$') {
            return Optional.of("topic " + quoted(topic) + " begins with '$'; those topics are the daemon's own");
        }
        if (topic.indexOf('+') >= 0 || topic.indexOf('#') >= 0) {
            return Optional.of("topic " + quoted(topic)
                    + " contains a wildcard ('+' or '#'); publish to one topic without wildcards");
        }
        return Optional.empty();
    }

    /** The rule that the filter of a subscription breaks, with the remedy; empty when it is valid. */
    public static Optional<String> problemWithFilter(String filter) {
        Optional<String> problem = problemWithLevels("filter", filter);
        if (problem.isPresent()) {
            return problem;
        }
        int start = 0;
        while (start <= filter.length()) {
            int slash = filter.indexOf('/', start);
            int end = slash < 0 ? filter.length() : slash;
            boolean alone = end - start == 1;
            for (int i = start; i < end; i++) {
                char c = filter.charAt(i);
                if ((c == '+' || c == '#') && !alone) {
                    return Optional.of("filter " + quoted(filter) + " mixes '" + c
                            + "' with other characters in a level; a wildcard stands alone in its level");
                }
                if (c == '#' && slash >= 0) {
                    return Optional.of("filter " + quoted(filter)
                            + " has '#' before its end; '#' is only allowed as the last level");
                }
            }
            start = end + 1;
        }
        return Optional.empty();
    }

    /** Whether a valid filter matches a valid topic. */
    public static boolean matches(String filter, String topic) {
        if (topic.charAt(0) == '$' && (filter.charAt(0) == '+' || filter.charAt(0) == '#')) {
            return false;
        }
        int at = 0;
        for (int i = 0; i < filter.length(); i++) {
            char wanted = filter.charAt(i);
            if (wanted == '#') {
                return true;
            } else if (wanted == '+') {
                int slash = topic.indexOf('/', at);
                at = slash < 0 ? topic.length() : slash;
            } else if (at == topic.length()) {
                return filter.startsWith("/#", i);
            } else if (topic.charAt(at++) != wanted) {
                return false;
            }
        }
        return at == topic.length();
    }

    /**
     * Whether a topic begins with {@code $} in MQTT, and a filter with a wildcard. Such a filter matches the topic in the
     * mesh, but not for an MQTT client (MQTT-4.7.2-1).
     */
    public static boolean isHiddenFromMqtt(String filter, String topic) {
        return topic.startsWith("%$") && beginsWithWildcard(filter);
    }

    public static boolean beginsWithWildcard(String filter) {
        return filter.charAt(0) == '+' || filter.charAt(0) == '#';
    }

    /** The levels of a filter before its first wildcard; the whole filter if it has none. */
    public static String literalPrefix(String filter) {
        for (int i = 0; i < filter.length(); i++) {
            if (filter.charAt(i) == '+' || filter.charAt(i) == '#') {
                return filter.substring(0, Math.max(0, i - 1));
            }
        }
        return filter;
    }

    /** The approximate memory of filters in the tables of a node, of which each level is an entry. */
    public static long memoryOfFilters(List<String> filters) {
        long bytes = 0;
        for (String filter : filters) {
            bytes += FILTER_BYTES + 2L * filter.length();
            for (int slash = filter.indexOf('/'); slash >= 0; slash = filter.indexOf('/', slash + 1)) {
                bytes += LEVEL_BYTES;
            }
        }
        return bytes;
    }

    /** Whether the filter has a wildcard. */
    public static boolean hasWildcard(String filter) {
        return filter.indexOf('+') >= 0 || filter.indexOf('#') >= 0;
    }

    private static Optional<String> problemWithLevels(String what, String text) {
        if (text.isEmpty()) {
            return Optional.of(what + " is empty; it needs 1 to " + MAX_BYTES + " bytes");
        }
        // A char has one to three bytes in UTF-8, so only a text of doubtful length is encoded.
        int bytes = text.length() > MAX_BYTES || text.length() <= MAX_BYTES / 3
                ? text.length()
                : text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_BYTES) {
            return Optional.of(
                    what + " has more than " + MAX_BYTES + " bytes of UTF-8; at most " + MAX_BYTES + " are allowed");
        }
        int levels = 1;
        int levelStart = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c)) {
                return Optional.of(what + " " + quoted(text) + " contains a control character at position " + i
                        + "; none is allowed");
            }
            if (Character.isSurrogate(c)) {
                boolean paired = Character.isHighSurrogate(c)
                        && i + 1 < text.length()
                        && Character.isLowSurrogate(text.charAt(i + 1));
                if (!paired) {
                    return Optional.of(what + " is not valid UTF-8 at position " + i);
                }
                i++;
            } else if (c == '/') {
                if (i == levelStart) {
                    return Optional.of(emptyLevel(what, text));
                }
                levels++;
                levelStart = i + 1;
            }
        }
        if (levelStart == text.length()) {
            return Optional.of(emptyLevel(what, text));
        }
        if (levels > MAX_LEVELS) {
            return Optional.of(
                    what + " " + quoted(text) + " has " + levels + " levels; at most " + MAX_LEVELS + " are allowed");
        }
        return Optional.empty();
    }

    private static String emptyLevel(String what, String text) {
        return what + " " + quoted(text) + " has an empty level; remove the leading, trailing or doubled '/'";
    }

    /** The text in quotes, with a question mark for each control character. */
    private static String quoted(String text) {
        StringBuilder shown = new StringBuilder(text.length() + 2).append('\'');
        text.chars().forEach(c -> shown.append(Character.isISOControl(c) ? '?' : (char) c));
        return shown.append('\'').toString();
    }
}
