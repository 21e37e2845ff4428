package io.nexusd.security;

import io.nexusd.model.SharedFilter;
import io.nexusd.model.Yaml;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The parser of {@link AccessRules}. It reads the whole file and reports all problems; if there are any, none of the rules is used. */
final class AccessRulesParser {
    static final int MAX_RULES = 10_000;

    private static final List<String> SECTIONS = List.of("roles", "rules");
    private static final List<String> RULE_KEYS = List.of("who", "allow", "deny", "topics", "groups", "limits");
    private static final Map<String, Action> ACTIONS =
            Arrays.stream(Action.values()).collect(Collectors.toMap(Action::text, Function.identity()));
    private static final String ACTION_NAMES =
            Arrays.stream(Action.values()).map(Action::text).collect(Collectors.joining(", "));

    private final RuleSyntax yaml = new RuleSyntax();
    private final String fileName;
    private final Map<String, List<CallerPattern>> roles = new HashMap<>();
    private final List<AccessRule> rules = new ArrayList<>();
    private final List<LimitRule> quotas = new ArrayList<>();
    private final Set<String> unlistedRoles = new TreeSet<>();
    private final List<String> warnings = new ArrayList<>();

    private AccessRulesParser(String fileName) {
        this.fileName = fileName;
    }

    static AccessRules.Parsed parse(String text, String fileName) {
        AccessRulesParser parser = new AccessRulesParser(fileName);
        parser.yaml
                .read(text)
                .flatMap(root -> parser.yaml.mapping("the file", root, SECTIONS))
                .ifPresent(parser::sections);
        List<String> problems = parser.yaml.problems();
        return new AccessRules.Parsed(
                problems.isEmpty()
                        ? Optional.of(new AccessRules(
                                parser.roles, parser.rules, parser.quotas, new ServerPolicy.RuleFile(fileName, text)))
                        : Optional.empty(),
                problems,
                parser.unlistedRoles,
                parser.warnings);
    }

    private void sections(Map<String, Yaml> sections) {
        Yaml roleSection = sections.get("roles");
        if (roleSection != null && !RuleSyntax.isEmpty(roleSection)) {
            yaml.mapping("'roles'", roleSection, List.of()).ifPresent(members -> members.forEach(this::role));
        }
        Yaml ruleSection = sections.get("rules");
        if (ruleSection != null && !RuleSyntax.isEmpty(ruleSection)) {
            rules(ruleSection);
        }
    }

    /** Adds a role. One without members is only granted by credentials. */
    private void role(String name, Yaml members) {
        List<Yaml> entries =
                RuleSyntax.isEmpty(members) ? List.of() : yaml.texts("role " + RuleSyntax.quoted(name), members);
        warn(members, name, RuleWarnings.ofName(name));
        roles.put(name, callers(entries, AccessRulesParser::problemWithMember));
    }

    private void rules(Yaml node) {
        if (!node.isList()) {
            yaml.problem(node, "'rules' is not a list; begin each rule with '- '");
            return;
        }
        List<Yaml> entries = node.items();
        if (entries.size() > MAX_RULES) {
            yaml.problem(
                    entries.get(MAX_RULES),
                    "the file has " + entries.size() + " rules; at most " + MAX_RULES
                            + " are allowed, combine those with the same callers and actions");
            return;
        }
        List<Yaml> nodes = new ArrayList<>();
        for (Yaml entry : entries) {
            yaml.mapping("a rule", entry, RULE_KEYS).ifPresent(keys -> {
                rules.add(rule(entry, keys));
                nodes.add(entry);
            });
        }
        Caller nobody = Caller.anonymous("", false);
        List<AccessRule> anonymous =
                rules.stream().filter(rule -> rule.appliesTo(nobody, Set.of())).toList();
        for (int i = 0; i < rules.size(); i++) {
            for (CallerPattern who : rules.get(i).callers()) {
                for (CallerPattern caller : who.isRole() ? roles.getOrDefault(who.role(), List.of()) : List.of(who)) {
                    warn(nodes.get(i), caller.text(), RuleWarnings.ofCallerIn(rules.get(i), caller.text()));
                }
            }
            if (RuleWarnings.sparesAnonymous(rules.get(i), anonymous)) {
                warn(
                        nodes.get(i),
                        "*",
                        Optional.of(
                                "does not include anonymous, to whom another rule allows this; add anonymous to 'who'"));
            }
        }
    }

    private AccessRule rule(Yaml node, Map<String, Yaml> keys) {
        Set<Action> actions = EnumSet.noneOf(Action.class);
        actions.addAll(actions("allow", keys));
        actions.addAll(actions("deny", keys));
        reportMissingAndNeedlessKeys(node, keys.keySet(), actions);
        List<Yaml> who = warned(entries("who", keys), this::warningOfRoleName);
        String place = fileName + ":" + node.line();
        List<CallerPattern> callers = callers(who, this::problemWithCaller);
        if (keys.containsKey("limits")) {
            quotas.add(new LimitRule(place, callers, limits(keys.get("limits"))));
        }
        return new AccessRule(
                place,
                callers,
                keys.containsKey("allow"),
                actions,
                valid(warned(entries("topics", keys), RuleWarnings::ofTopic), AccessRule::problemWithTopics),
                Set.copyOf(valid(
                        warned(entries("groups", keys), RuleWarnings::ofName), AccessRulesParser::problemWithGroup)));
    }

    private void reportMissingAndNeedlessKeys(Yaml rule, Set<String> keys, Set<Action> actions) {
        boolean isAllowing = keys.contains("allow");
        if (isAllowing && keys.contains("deny")) {
            yaml.problem(rule, "the rule has both 'allow' and 'deny'; write a rule for each");
        } else if (!isAllowing && !keys.contains("deny") && !keys.contains("limits")) {
            yaml.problem(rule, "the rule has neither 'allow' nor 'deny'; list its actions in one of them");
        }
        if (!keys.contains("who")) {
            yaml.problem(rule, "the rule has no 'who'; list its callers, or write [\"*\"] for every authenticated one");
        }
        if (!keys.contains("topics") && actions.stream().anyMatch(action -> action != Action.ADMIN)) {
            yaml.problem(rule, "the rule has no 'topics'; list filters, or write [\"#\"] for all topics");
        }
        if (keys.contains("limits") && keys.contains("topics") && !isAllowing && !keys.contains("deny")) {
            yaml.problem(rule, "the rule has 'topics' but no action, and limits count all topics; remove 'topics'");
        }
        if (keys.contains("groups") && !(isAllowing && actions.contains(Action.SUBSCRIBE))) {
            yaml.problem(rule, "the rule has 'groups' but does not allow subscribe; remove 'groups'");
        }
    }

    private Map<Quota, Long> limits(Yaml node) {
        Map<Quota, Long> limits = new EnumMap<>(Quota.class);
        if (node.isMapping() && node.entries().isEmpty()) {
            yaml.problem(node, "'limits' is empty; write at least one limit");
        }
        Map<String, Yaml> values = yaml.mapping(
                        "'limits'",
                        node,
                        Arrays.stream(Quota.values()).map(Quota::text).toList())
                .orElse(Map.of());
        for (Quota quota : Quota.values()) {
            Yaml value = values.get(quota.text());
            String name = "the limit '" + quota.text() + "'";
            if (value != null && yaml.isText(name, value)) {
                String text = value.text();
                quota.parse(text)
                        .ifPresentOrElse(
                                parsed -> limits.put(quota, parsed),
                                () -> yaml.problem(
                                        value, name + " is " + RuleSyntax.quoted(text) + "; write " + quota.rule()));
            }
        }
        return limits;
    }

    private List<Action> actions(String key, Map<String, Yaml> keys) {
        return valid(entries(key, keys), AccessRulesParser::problemWithAction).stream()
                .map(ACTIONS::get)
                .toList();
    }

    private List<CallerPattern> callers(List<Yaml> entries, Function<String, Optional<String>> problemWith) {
        entries.forEach(entry -> warn(entry, entry.text(), RuleWarnings.ofCaller(entry.text(), !entry.isPlain())));
        return valid(entries, problemWith).stream().map(CallerPattern::new).toList();
    }

    private List<Yaml> warned(List<Yaml> entries, Function<String, Optional<String>> warningOf) {
        entries.forEach(entry -> warn(entry, entry.text(), warningOf.apply(entry.text())));
        return entries;
    }

    private void warn(Yaml at, String entry, Optional<String> warning) {
        if (warning.isPresent() && warnings.size() < RuleSyntax.MAX_PROBLEMS) {
            warnings.add("line " + at.line() + ": " + RuleSyntax.quoted(entry) + " " + warning.get());
        }
    }

    /** Returns the entries of a list that must not be empty if its key is there. */
    private List<Yaml> entries(String key, Map<String, Yaml> keys) {
        Yaml node = keys.get(key);
        if (node == null) {
            return List.of();
        }
        if (RuleSyntax.isEmpty(node)) {
            yaml.problem(node, "'" + key + "' is empty; write at least one entry");
            return List.of();
        }
        return yaml.texts("'" + key + "'", node);
    }

    /** Returns the texts that have no problem, and reports the others. */
    private List<String> valid(List<Yaml> entries, Function<String, Optional<String>> problemWith) {
        List<String> texts = new ArrayList<>();
        for (Yaml entry : entries) {
            Optional<String> problem = problemWith.apply(entry.text());
            problem.ifPresentOrElse(text -> yaml.problem(entry, text), () -> texts.add(entry.text()));
        }
        return texts;
    }

    private Optional<String> warningOfRoleName(String caller) {
        return roles.containsKey(caller) && !roles.get(caller).contains(new CallerPattern(caller))
                ? Optional.of("names a principal, not the role of this name; write role:NAME for the role")
                : Optional.empty();
    }

    private Optional<String> problemWithCaller(String text) {
        CallerPattern pattern = new CallerPattern(text);
        if (pattern.isRole() && roles.getOrDefault(pattern.role(), List.of()).isEmpty()) {
            unlistedRoles.add(pattern.role());
        }
        return CallerPattern.problemWith(text);
    }

    private static Optional<String> problemWithMember(String text) {
        return new CallerPattern(text).isRole()
                ? Optional.of(RuleSyntax.quoted(text) + " cannot be a member of a role; list its members instead")
                : CallerPattern.problemWith(text);
    }

    private static Optional<String> problemWithAction(String text) {
        return ACTIONS.containsKey(text)
                ? Optional.empty()
                : Optional.of(RuleSyntax.quoted(text) + " is not an action; the actions are " + ACTION_NAMES);
    }

    private static Optional<String> problemWithGroup(String text) {
        return SharedFilter.problemWithGroup(text).map(problem -> RuleSyntax.quoted(text) + ": " + problem);
    }
}
