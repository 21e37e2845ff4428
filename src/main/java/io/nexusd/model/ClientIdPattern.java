package io.nexusd.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Selects MQTT client ids, or names of subscriptions. A {@code *} stands for any text, and a backslash before it or before another backslash takes that literally. */
public final class ClientIdPattern {
    private static final int MAX_LENGTH = 512;

    /** The texts between the wildcards. */
    private final List<String> parts = new ArrayList<>();

    public ClientIdPattern(String pattern) {
        StringBuilder part = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            if (pattern.startsWith("\\*", i) || pattern.startsWith("\\\\", i)) {
                part.append(pattern.charAt(++i));
            } else if (pattern.charAt(i) == '*') {
                parts.add(part.toString());
                part.setLength(0);
            } else {
                part.append(pattern.charAt(i));
            }
        }
        parts.add(part.toString());
    }

    /** The pattern that selects exactly this id. */
    public static String literal(String id) {
        return id.replace("\\", "\\\\").replace("*", "\\*");
    }

    /** The rule that a pattern breaks, with the remedy. */
    public static Optional<String> problemWith(String pattern) {
        return problemWith(pattern, "a client id");
    }

    /** As {@link #problemWith(String)}, for a pattern that selects something else. */
    public static Optional<String> problemWith(String pattern, String what) {
        return pattern.isEmpty() || pattern.length() > MAX_LENGTH
                ? Optional.of("the pattern has " + pattern.length() + " characters; it needs 1 to " + MAX_LENGTH + ": "
                        + what + ", in which * stands for any text")
                : Optional.empty();
    }

    public boolean matches(String id) {
        String first = parts.get(0);
        if (parts.size() == 1 || !id.startsWith(first)) {
            return parts.size() == 1 && id.equals(first);
        }
        int at = first.length();
        for (String part : parts.subList(1, parts.size() - 1)) {
            at = id.indexOf(part, at);
            if (at < 0) {
                return false;
            }
            at += part.length();
        }
        String last = parts.get(parts.size() - 1);
        return id.length() - last.length() >= at && id.endsWith(last);
    }
}
