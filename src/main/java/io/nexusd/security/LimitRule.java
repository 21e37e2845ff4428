package io.nexusd.security;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The {@code limits} of a rule. They apply to each of its callers on its own.
 *
 * @param place the file and line, {@code acl.yaml:12}
 */
record LimitRule(String place, List<CallerPattern> callers, Map<Quota, Long> limits) {
    private static final int NO_MATCH = -1;

    LimitRule {
        callers = List.copyOf(callers);
        limits = Map.copyOf(limits);
    }

    /** Returns the limit of the rule that names a caller most specifically, and the lowest of several such; empty for no limit. */
    static Optional<Quota.Limit> find(List<LimitRule> rules, Quota quota, Caller caller, Set<String> roles) {
        return rules.stream()
                .filter(rule -> rule.limits.containsKey(quota) && rule.specificity(caller, roles) != NO_MATCH)
                .min(Comparator.comparingInt((LimitRule rule) -> -rule.specificity(caller, roles))
                        .thenComparingLong(rule -> rule.limits.get(quota)))
                .map(rule -> new Quota.Limit(quota, rule.limits.get(quota), rule.place))
                .filter(limit -> limit.value() != Quota.UNLIMITED);
    }

    private int specificity(Caller caller, Set<String> roles) {
        return callers.stream()
                .filter(pattern -> pattern.matches(caller, roles))
                .mapToInt(CallerPattern::specificity)
                .max()
                .orElse(NO_MATCH);
    }
}
