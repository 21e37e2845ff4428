package io.nexusd.security;

import io.nexusd.model.Topic;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One of the {@link AccessRules}.
 *
 * @param place the file and line, {@code acl.yaml:12}
 * @param callers the callers to which the rule applies
 * @param allowing whether the rule allows the actions or denies them
 * @param topics filters; {@value #PRINCIPAL} as a level stands for the principal of the caller
 * @param groups the groups that may be joined; empty for all
 */
record AccessRule(
        String place,
        List<CallerPattern> callers,
        boolean allowing,
        Set<Action> actions,
        List<String> topics,
        Set<String> groups) {
    private static final String PRINCIPAL = "{principal}";

    AccessRule {
        callers = List.copyOf(callers);
        actions = Set.copyOf(actions);
        topics = List.copyOf(topics);
        groups = Set.copyOf(groups);
    }

    /** The rule that an entry of {@code topics} breaks, with the remedy; empty when it is valid. */
    static Optional<String> problemWithTopics(String filter) {
        Optional<String> problem = Topic.problemWithFilter(filter);
        if (problem.isPresent()) {
            return problem;
        }
        if (filter.startsWith("$")) {
            return Optional.of(
                    "filter '" + filter + "' begins with '$'; no rule applies to the daemon's own topics, remove it");
        }
        boolean hasBrace = Arrays.stream(filter.split("/"))
                .anyMatch(level -> !level.equals(PRINCIPAL) && (level.indexOf('{') >= 0 || level.indexOf('}') >= 0));
        return hasBrace
                ? Optional.of("filter '" + filter + "' has a brace; braces are only allowed in " + PRINCIPAL
                        + ", which stands alone in its level")
                : Optional.empty();
    }

    /** Whether the rule applies to a caller who has these roles. */
    boolean appliesTo(Caller caller, Set<String> roles) {
        return callers.stream().anyMatch(pattern -> pattern.matches(caller, roles));
    }

    /**
     * The rule with a principal in place of {@value #PRINCIPAL}. If the principal cannot be a level, such topics allow nothing, and deny
     * both the name as it is written and any one level.
     */
    AccessRule forPrincipal(String principal) {
        if (topics.stream().noneMatch(filter -> filter.contains(PRINCIPAL))) {
            return this;
        }
        boolean isLevel = isLevel(principal);
        List<String> own = topics.stream()
                .flatMap(filter -> isLevel || !filter.contains(PRINCIPAL)
                        ? Stream.of(filter.replace(PRINCIPAL, principal))
                        : withoutLevel(filter, principal))
                .toList();
        return new AccessRule(place, callers, allowing, actions, own, groups);
    }

    /** Whether it allows a topic with {@value #PRINCIPAL} that this principal cannot fill. */
    boolean allowsInVain(String principal) {
        return allowing && !isLevel(principal) && topics.stream().anyMatch(filter -> filter.contains(PRINCIPAL));
    }

    private static boolean isLevel(String principal) {
        return !principal.isEmpty()
                && principal.chars().noneMatch(c -> "/+#$".indexOf(c) >= 0 || Character.isISOControl(c));
    }

    private Stream<String> withoutLevel(String filter, String principal) {
        return allowing
                ? Stream.empty()
                : Stream.of(filter.replace(PRINCIPAL, "+"), filter.replace(PRINCIPAL, principal))
                        .filter(denied -> Topic.problemWithFilter(denied).isEmpty());
    }

    /** Whether an allowing rule covers an action on every topic of a filter. The group is empty for none. */
    boolean allows(Action action, String filter, String group) {
        boolean isGroupAllowed = group.isEmpty() || groups.isEmpty() || groups.contains(group);
        return actions.contains(action) && isGroupAllowed && (action == Action.ADMIN || contains(filter));
    }

    /** Whether a denying rule covers an action on any topic of a filter. */
    boolean denies(Action action, String filter) {
        return actions.contains(action) && (action == Action.ADMIN || overlaps(filter));
    }

    private boolean contains(String filter) {
        for (String pattern : topics) {
            if (FilterRelations.contains(pattern, filter)) {
                return true;
            }
        }
        return false;
    }

    private boolean overlaps(String filter) {
        for (String pattern : topics) {
            if (FilterRelations.overlap(pattern, filter)) {
                return true;
            }
        }
        return false;
    }
}
