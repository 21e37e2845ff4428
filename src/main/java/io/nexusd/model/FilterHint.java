package io.nexusd.model;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes a valid filter that was probably written with the wildcards of another system, and so matches only itself. */
public final class FilterHint {
    private static final Pattern MISPLACED_WILDCARD = Pattern.compile("[^/][+#]|\\+[^/]|#.");

    private FilterHint() {}

    /** Returns advice for a topic filter with the wildcards of NATS, Redis or a shell. */
    public static Optional<String> of(String filter) {
        if (!filter.contains("*") && !(filter.equals(">") || filter.endsWith(".>") || filter.endsWith("/>"))) {
            return Optional.empty();
        }
        String meant = (filter.contains("/") ? filter : filter.replace('.', '/'))
                .replaceFirst("(>|\\*\\*)$", "#")
                .replace('*', '+');
        return Optional.of("'*' and '>' are not wildcards in '" + filter
                + "': levels are separated by '/', '+' matches one, and a final '#' the rest"
                + (MISPLACED_WILDCARD.matcher(meant).find() ? "" : "; did you mean '" + meant + "'?"));
    }

    /** Returns the advice for the first of some filters that needs any. */
    public static Optional<String> ofAny(List<String> filters) {
        return filters.stream().flatMap(filter -> of(filter).stream()).findFirst();
    }

    /** Returns advice for a pattern of NATS subjects or Kafka topics with the wildcards of the mesh. */
    public static Optional<String> ofSubject(String pattern) {
        return pattern.matches("(.*[./])?[+#]([./].*)?")
                ? Optional.of("'+' and '#' are not wildcards in '" + pattern
                        + "': levels are separated by '.', '*' matches one, and a final '>' the rest")
                : Optional.empty();
    }
}
