package io.nexusd.bridge.mapping;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** The rules for subjects of NATS, and for the keys of its buckets. */
public final class Subjects {
    /** The beginning of the subjects of all buckets. */
    public static final String BUCKETS = "$KV.";

    /** No topic begins with it, so an encoded key is never that of another topic. */
    private static final String ENCODED = "/";

    private static final char DELETE = 127;

    private Subjects() {}

    /** Whether each level has characters, and none that separates or is a wildcard. */
    public static boolean isValid(String subject) {
        char previous = '.';
        for (int i = 0; i < subject.length(); i++) {
            char c = subject.charAt(i);
            if (c <= ' ' || c == DELETE || c == '*' || c == '>' || (c == '.' && previous == '.')) {
                return false;
            }
            previous = c;
        }
        return previous != '.';
    }

    /** Returns the key of a topic in a bucket: the topic where possible, otherwise a form such as {@code /living=20room}. */
    public static String keyOf(String topic) {
        return isValid(topic) ? topic : ENCODED + Escapes.encode(topic, '=', "/-_");
    }

    /** The reverse of {@link #keyOf}. */
    public static String topicOf(String key) {
        if (!key.startsWith(ENCODED)) {
            return key;
        }
        String topic = new String(Escapes.decode(key.substring(1), '='), StandardCharsets.UTF_8);
        return keyOf(topic).equals(key) ? topic : key;
    }

    /**
     * Returns levels of a topic as levels of a subject. One that a subject cannot have, or that has a dot, gets a form such as {@code
     * /living=20room}. No level of a topic has a slash, so different topics stay different.
     */
    static String ofLevels(String levels) {
        return levels.isEmpty()
                ? levels
                : Arrays.stream(levels.split("/", -1)).map(Subjects::ofLevel).collect(Collectors.joining("."));
    }

    private static String ofLevel(String level) {
        return isValid(level) && level.indexOf('.') < 0 ? level : ENCODED + Escapes.encode(level, '=', "-_");
    }

    /** The reverse of {@link #ofLevels}. */
    static String toLevels(String subject) {
        return Arrays.stream(levels(subject)).map(Subjects::toLevel).collect(Collectors.joining("/"));
    }

    private static String toLevel(String token) {
        String level = token.startsWith(ENCODED)
                ? new String(Escapes.decode(token.substring(1), '='), StandardCharsets.UTF_8)
                : token;
        return ofLevel(level).equals(token) ? level : token;
    }

    /** Returns a key or a header as a part of a subject: as it is where possible, otherwise as one level. */
    static String ofText(String text) {
        return isValid(text) && !text.startsWith(ENCODED) ? text : ENCODED + Escapes.encode(text, '=', "-_");
    }

    /** Whether a filter matches every subject that another filter, or a subject, matches. */
    public static boolean covers(String filter, String other) {
        return union(filter, other).equals(filter);
    }

    /** Returns filters that match at least the same subjects, and of which no two overlap. */
    public static List<String> disjoint(List<String> filters) {
        List<String> result = new ArrayList<>();
        for (String filter : filters) {
            String merged = filter;
            int i = 0;
            while (i < result.size()) {
                if (overlap(merged, result.get(i))) {
                    merged = union(merged, result.remove(i));
                    i = 0;
                } else {
                    i++;
                }
            }
            result.add(merged);
        }
        return result;
    }

    private static boolean overlap(String first, String second) {
        String[] a = levels(first);
        String[] b = levels(second);
        for (int i = 0; i < Math.min(a.length, b.length); i++) {
            if (a[i].equals(">") || b[i].equals(">")) {
                return true;
            }
            if (!a[i].equals(b[i]) && !a[i].equals("*") && !b[i].equals("*")) {
                return false;
            }
        }
        return a.length == b.length;
    }

    /** The narrowest filter that covers both. */
    private static String union(String first, String second) {
        String[] a = levels(first);
        String[] b = levels(second);
        int shared = Math.min(a.length, b.length);
        List<String> levels = new ArrayList<>();
        for (int i = 0; i < shared; i++) {
            boolean isRest = i == shared - 1 && (a.length != b.length || a[i].equals(">") || b[i].equals(">"));
            String level = a[i].equals(b[i]) ? a[i] : "*";
            levels.add(isRest ? ">" : level);
        }
        return String.join(".", levels);
    }

    private static String[] levels(String filter) {
        return filter.split("\\.", -1);
    }
}
