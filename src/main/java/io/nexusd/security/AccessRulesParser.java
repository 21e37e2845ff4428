package io.nexusd.security;

import io.nexusd.model.SharedFilter;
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
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** The parser of {@link AccessRules}. It reads the whole file and reports all problems; if there are any, none of the rules is used. */
final class AccessRulesParser {
    static final int MAX_RULES = 10_000;

    private static final List<String> SECTIONS = List.of("roles", "rules");
    private static final List<String> RULE_KEYS = List.of("who", "allow", "deny", "topics", "groups", "limits");
    private static final Map<String, Action> ACTIONS =
            Arrays.stream(Action.values()).collect(Collectors.toMap(Action::text, Function.identity()));
    private static final String ACTION_NAMES =
            Arrays.stream(Action.values()).map(Action::text).collect(Collectors.joining(", "));

    private final YamlReader yaml = new YamlReader();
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
                        ? Optional.of(new AccessRules(parser.roles, parser.rules, parser.quotas))
                        : Optional.empty(),
                problems,
                parser.unlistedRoles,
                parser.warnings);
    }

    private void sections(Map<String, Node> sections) {
        Node roleSection = sections.get("roles");
        if (roleSection != null && !YamlReader.isEmpty(roleSection)) {
            yaml.mapping("'roles'", roleSection, List.of()).ifPresent(members -> members.forEach(this::role));
        }
        Node ruleSection = sections.get("rules");
        if (ruleSection != null && !YamlReader.isEmpty(ruleSection)) {
            rules(ruleSection);
        }
    }

    /** Adds a role. One without members is only granted by credentials. */
    private void role(String name, Node members) {
        List<ScalarNode> entries =
                YamlReader.isEmpty(members) ? List.of() : yaml.texts("role " + YamlReader.quoted(name), members);
        warn(members, name, RuleWarnings.ofName(name));
        roles.put(name, callers(entries, AccessRulesParser::problemWithMember));
    }

    private void rules(Node node) {
        if (!(node instanceof SequenceNode list)) {
            yaml.problem(node, "'rules' is not a list; begin each rule with '- '");
            return;
        }
        List<Node> entries = list.getValue();
        if (entries.size() > MAX_RULES) {
            yaml.problem(
                    entries.get(MAX_RULES),
                    "the file has " + entries.size() + " rules; at most " + MAX_RULES
                            + " are allowed, combine those with the same callers and actions");
            return;
        }
        List<Node> nodes = new ArrayList<>();
        for (Node entry : entries) {
            yaml.mapping("a rule", entry, RULE_KEYS).ifPresent(keys -> {
                rules.add(rule(entry, keys));
                nodes.add(entry);
            });
        }
        Caller nobody = Caller.anonymous("", false);
        List<AccessRule> anonymous =
                rules.stream().filter(rule -> rule.appliesTo(nobody, Set.of())).toList();
        for (int i = 0; i < rules.size(); i++) {
            if (RuleWarnings.sparesAnonymous(rules.get(i), anonymous)) {
                warn(
                        nodes.get(i),
                        "*",
                        Optional.of(
                                "does not include anonymous, to whom another rule allows this; add anonymous to 'who'"));
            }
        }
    }

    private AccessRule rule(Node node, Map<String, Node> keys) {
        Set<Action> actions = EnumSet.noneOf(Action.class);
        actions.addAll(actions("allow", keys));
        actions.addAll(actions("deny", keys));
        reportMissingAndNeedlessKeys(node, keys.keySet(), actions);
        List<ScalarNode> who = warned(entries("who", keys), this::warningOfRoleName);
        String place = fileName + ":" + YamlReader.line(node);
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

    private void reportMissingAndNeedlessKeys(Node rule, Set<String> keys, Set<Action> actions) {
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

    private Map<Quota, Long> limits(Node node) {
        Map<Quota, Long> limits = new EnumMap<>(Quota.class);
        if (node instanceof MappingNode mapping && mapping.getValue().isEmpty()) {
            yaml.problem(node, "'limits' is empty; write at least one limit");
        }
        Map<String, Node> values = yaml.mapping(
                        "'limits'",
                        node,
                        Arrays.stream(Quota.values()).map(Quota::text).toList())
                .orElse(Map.of());
        for (Quota quota : Quota.values()) {
            Node value = values.get(quota.text());
            String name = "the limit '" + quota.text() + "'";
            if (value != null && yaml.isText(name, value)) {
                String text = ((ScalarNode) value).getValue();
                quota.parse(text)
                        .ifPresentOrElse(
                                parsed -> limits.put(quota, parsed),
                                () -> yaml.problem(
                                        value, name + " is " + YamlReader.quoted(text) + "; write " + quota.rule()));
            }
        }
        return limits;
    }

    private List<Action> actions(String key, Map<String, Node> keys) {
        return valid(entries(key, keys), AccessRulesParser::problemWithAction).stream()
                .map(ACTIONS::get)
                .toList();
    }

    private List<CallerPattern> callers(List<ScalarNode> entries, Function<String, Optional<String>> problemWith) {
        entries.forEach(
                entry -> warn(entry, entry.getValue(), RuleWarnings.ofCaller(entry.getValue(), !entry.isPlain())));
        return valid(entries, problemWith).stream().map(CallerPattern::new).toList();
    }

    private List<ScalarNode> warned(List<ScalarNode> entries, Function<String, Optional<String>> warningOf) {
        entries.forEach(entry -> warn(entry, entry.getValue(), warningOf.apply(entry.getValue())));
        return entries;
    }

    private void warn(Node at, String entry, Optional<String> warning) {
        if (warning.isPresent() && warnings.size() < YamlReader.MAX_PROBLEMS) {
            warnings.add("line " + YamlReader.line(at) + ": " + YamlReader.quoted(entry) + " " + warning.get());
        }
    }

    /** Returns the entries of a list that must not be empty if its key is there. */
    private List<ScalarNode> entries(String key, Map<String, Node> keys) {
        Node node = keys.get(key);
        if (node == null) {
            return List.of();
        }
        if (YamlReader.isEmpty(node)) {
            yaml.problem(node, "'" + key + "' is empty; write at least one entry");
            return List.of();
        }
        return yaml.texts("'" + key + "'", node);
    }

    /** Returns the texts that have no problem, and reports the others. */
    private List<String> valid(List<ScalarNode> entries, Function<String, Optional<String>> problemWith) {
        List<String> texts = new ArrayList<>();
        for (ScalarNode entry : entries) {
            Optional<String> problem = problemWith.apply(entry.getValue());
            problem.ifPresentOrElse(text -> yaml.problem(entry, text), () -> texts.add(entry.getValue()));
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
                ? Optional.of(YamlReader.quoted(text) + " cannot be a member of a role; list its members instead")
                : CallerPattern.problemWith(text);
    }

    private static Optional<String> problemWithAction(String text) {
        return ACTIONS.containsKey(text)
                ? Optional.empty()
                : Optional.of(YamlReader.quoted(text) + " is not an action; the actions are " + ACTION_NAMES);
    }

    private static Optional<String> problemWithGroup(String text) {
        return SharedFilter.problemWithGroup(text).map(problem -> YamlReader.quoted(text) + ": " + problem);
    }
}
