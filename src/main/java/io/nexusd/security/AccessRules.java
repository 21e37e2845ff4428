package io.nexusd.security;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rules of an ACL file: which callers may take which actions on which topics. A denying rule takes precedence over allowing ones
 * whatever their order, and an action that no rule allows is denied. Rules do not apply to topics that begin with {@code $}.
 *
 * <p>Immutable. Equal rules make the same decisions and name the same lines.
 */
public final class AccessRules {
    private final List<AccessRule> rules;
    private final Map<String, List<CallerPattern>> roles;
    private final List<LimitRule> quotas;

    /** Further rules that have to allow an action too; null for none. */
    private final AccessRules limit;

    private final ServerPolicy.RuleFile file;

    /** Creates the rules from the members of each role that they name, and the rules in the order of the file. */
    AccessRules(
            Map<String, List<CallerPattern>> roles,
            List<AccessRule> rules,
            List<LimitRule> quotas,
            ServerPolicy.RuleFile file) {
        this(roles, rules, quotas, file, null);
    }

    private AccessRules(
            Map<String, List<CallerPattern>> roles,
            List<AccessRule> rules,
            List<LimitRule> quotas,
            ServerPolicy.RuleFile file,
            AccessRules limit) {
        this.file = file;
        this.quotas = List.copyOf(quotas);
        this.limit = limit;
        this.roles = Map.copyOf(roles);
        this.rules = List.copyOf(rules);
    }

    /**
     * The result of parsing a file.
     *
     * @param rules the rules; empty if there are problems
     * @param problems one line for each problem, {@code line 12: ...}, at most 100
     * @param unlistedRoles the roles of rules that only credentials can grant, since the file lists no members
     * @param warnings entries that probably match less than intended, in the form of problems
     */
    public record Parsed(
            Optional<AccessRules> rules, List<String> problems, Set<String> unlistedRoles, List<String> warnings) {
        public Parsed {
            warnings = List.copyOf(warnings);
            problems = List.copyOf(problems);
            unlistedRoles = Set.copyOf(unlistedRoles);
        }
    }

    /** Parses the text of a file; decisions refer to the file by this name. */
    public static Parsed parse(String text, String fileName) {
        return AccessRulesParser.parse(text, fileName);
    }

    /** Returns the rights of a caller. They depend on its principal, its roles and whether it is anonymous. */
    public Rights of(Caller caller) {
        Set<String> callerRoles = rolesOf(caller);
        return new Rights(
                caller.principal(),
                rules.stream()
                        .filter(rule -> rule.appliesTo(caller, callerRoles))
                        .map(rule -> rule.forPrincipal(caller.principal()))
                        .toList(),
                limit == null ? null : limit.of(caller));
    }

    /** The places of the rules whose topics with {@code {principal}} allow this caller nothing. */
    List<String> allowingInVain(Caller caller) {
        Set<String> callerRoles = rolesOf(caller);
        return rules.stream()
                .filter(rule -> rule.appliesTo(caller, callerRoles) && rule.allowsInVain(caller.principal()))
                .map(AccessRule::place)
                .toList();
    }

    /** Returns a limit of a caller; empty if it has none. */
    public Optional<Quota.Limit> limitOf(Caller caller, Quota quota) {
        Optional<Quota.Limit> own =
                quotas.isEmpty() ? Optional.empty() : LimitRule.find(quotas, quota, caller, rolesOf(caller));
        return limit == null
                ? own
                : Stream.concat(own.stream(), limit.limitOf(caller, quota).stream())
                        .min(Comparator.comparingLong(Quota.Limit::value));
    }

    /** Returns rules that allow only what the changed ones allow too. They replace the changed rules of an earlier call. */
    public AccessRules limitedTo(AccessRules changed) {
        return equals(changed) ? this : new AccessRules(roles, rules, quotas, file, changed);
    }

    /** Returns rules that allow only what both these and the further ones allow. */
    AccessRules narrowedBy(AccessRules further) {
        return new AccessRules(roles, rules, quotas, file, limit == null ? further : limit.narrowedBy(further));
    }

    /** The files from which another node gets the same decisions. */
    List<ServerPolicy.RuleFile> files() {
        return Stream.concat(Stream.of(file), limit == null ? Stream.empty() : limit.files().stream())
                .toList();
    }

    /** The number of rules. */
    public int size() {
        return rules.size();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AccessRules that
                && rules.equals(that.rules)
                && roles.equals(that.roles)
                && quotas.equals(that.quotas)
                && Objects.equals(limit, that.limit);
    }

    @Override
    public int hashCode() {
        return 31 * rules.hashCode() + roles.hashCode();
    }

    /** The roles that the credential grants, and those that list the caller as a member. */
    private Set<String> rolesOf(Caller caller) {
        Set<String> names = new HashSet<>(caller.isAnonymous() ? Set.of() : caller.roles());
        roles.forEach((name, members) -> {
            if (members.stream().anyMatch(member -> member.matches(caller, Set.of()))) {
                names.add(name);
            }
        });
        return names;
    }

    /** The rules that apply to one caller. Immutable. Topics and filters must be valid. */
    public static final class Rights {
        private static final Set<String> REPLY_LEVELS =
                Set.of("replies", "reply", "responses", "response", "inbox", "_inbox");

        private final String principal;
        private final List<AccessRule> allowing;
        private final List<AccessRule> denying;
        private final Rights limit;

        private Rights(String principal, List<AccessRule> rules, Rights limit) {
            this.principal = principal;
            this.limit = limit;
            allowing = rules.stream().filter(AccessRule::allowing).toList();
            denying = rules.stream().filter(rule -> !rule.allowing()).toList();
        }

        /** Decides about a message on a topic. */
        public Decision publish(String topic) {
            return decide(Action.PUBLISH, topic, "");
        }

        /** Decides about a message that sets or clears the retained message of a topic. It needs the right to publish too. */
        public Decision retain(String topic) {
            Decision publish = publish(topic);
            return publish.allowed() ? decide(Action.RETAIN, topic, "") : publish;
        }

        /**
         * Decides about a subscription. One allowing rule must have a pattern that contains the filter, and no denying rule a pattern that
         * overlaps it.
         *
         * @param group the group to join; empty for none
         */
        public Decision subscribe(String filter, String group) {
            return decide(Action.SUBSCRIBE, filter, group);
        }

        /** Whether a rule allows subscribing to some topics of a filter, and no rule denies all of them. */
        boolean mayReadPartOf(String filter) {
            return topics(Action.SUBSCRIBE).stream().anyMatch(pattern -> FilterRelations.overlap(pattern, filter))
                    && denying.stream()
                            .filter(rule -> rule.actions().contains(Action.SUBSCRIBE))
                            .flatMap(rule -> rule.topics().stream())
                            .noneMatch(pattern -> FilterRelations.contains(pattern, filter))
                    && (limit == null || limit.mayReadPartOf(filter));
        }

        /** The parts of a filter that rules allow to subscribe to. {@link #deniedParts} take precedence. */
        public List<String> allowedParts(String filter) {
            return topics(Action.SUBSCRIBE).stream()
                    .flatMap(pattern -> FilterRelations.intersection(pattern, filter).stream())
                    .flatMap(part -> limit == null ? Stream.of(part) : limit.allowedParts(part).stream())
                    .distinct()
                    .toList();
        }

        /** The topics of the rules that deny to subscribe to some of a filter. */
        public List<String> deniedParts(String filter) {
            Stream<String> own = denying.stream()
                    .filter(rule -> rule.actions().contains(Action.SUBSCRIBE))
                    .flatMap(rule -> rule.topics().stream())
                    .filter(pattern -> FilterRelations.overlap(pattern, filter));
            return Stream.concat(own, limit == null ? Stream.empty() : limit.deniedParts(filter).stream())
                    .distinct()
                    .toList();
        }

        /**
         * Decides about a request for a reply on a topic, which a responder publishes with its own rights. The requester needs the right to
         * publish there itself, or to subscribe to the topic as an inbox. That it may read a topic which others rely on is not enough.
         */
        public Decision requestReply(String topic) {
            Decision publish = publish(topic);
            if (publish.allowed()) {
                return publish;
            }
            boolean isBelowReplies = REPLY_LEVELS.contains(topic.split("/", 2)[0].toLowerCase(Locale.ROOT));
            boolean isInbox = publish.rule().equals(Decision.NO_RULE)
                    && topics(Action.SUBSCRIBE).stream()
                            .filter(pattern -> FilterRelations.contains(pattern, topic))
                            .flatMap(pattern -> Stream.of(pattern.split("/")))
                            .anyMatch(level ->
                                    level.equals(principal) || REPLY_LEVELS.contains(level.toLowerCase(Locale.ROOT)));
            return isBelowReplies || isInbox ? subscribe(topic, "") : publish;
        }

        /** Decides about watching the messages of all applications, by the same rule as for a subscription. */
        public Decision watch(String filter) {
            return decide(Action.WATCH, filter, "");
        }

        /** Decides about administration, which concerns no topic. */
        public Decision administer() {
            return decide(Action.ADMIN, "", "");
        }

        /** The topics of the rules that allow an action, without repetitions. A denying rule may take precedence for some of them. */
        public List<String> topics(Action action) {
            return allowing.stream()
                    .filter(rule -> rule.actions().contains(action))
                    .flatMap(rule -> rule.topics().stream())
                    .distinct()
                    .toList();
        }

        private Decision decide(Action action, String filter, String group) {
            for (AccessRule rule : denying) {
                if (rule.denies(action, filter)) {
                    return new Decision(false, rule.place());
                }
            }
            for (AccessRule rule : allowing) {
                if (rule.allows(action, filter, group)) {
                    return limit == null ? new Decision(true, rule.place()) : limit.decide(action, filter, group);
                }
            }
            return Decision.NOT_ALLOWED;
        }
    }
}
