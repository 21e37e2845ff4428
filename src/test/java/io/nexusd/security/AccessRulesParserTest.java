package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.AccessRules.Parsed;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class AccessRulesParserTest {
    /** The second column is a rule, the third its only problem. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {allow: [admin]}                                      | the rule has no 'who'; list its callers, or write ["*"] for every authenticated one
            {who: [a]}                                            | the rule has neither 'allow' nor 'deny'; list its actions in one of them
            {who: [a], allow: [admin], deny: [admin]}             | the rule has both 'allow' and 'deny'; write a rule for each
            {who: [a], allow: [admin, publish]}                   | the rule has no 'topics'; list filters, or write ["#"] for all topics
            {who: [a], allow: [publish], topics: [b], groups: [g]} | the rule has 'groups' but does not allow subscribe; remove 'groups'
            {who: [a], deny: [subscribe], topics: [b], groups: [g]} | the rule has 'groups' but does not allow subscribe; remove 'groups'
            {who: [a], allow: [Admin]}                            | 'Admin' is not an action; the actions are publish, retain, subscribe, watch, admin
            {who: [a], allow: []}                                 | 'allow' is empty; write at least one entry
            {who: [a], allow: [admin], topics: }                  | 'topics' is empty; write at least one entry
            {who: [a], allow: admin}                              | 'allow' is 'admin'; write a list, such as [a, b]
            {who: {a: b}, allow: [admin]}                         | 'who' is a mapping; write a list, such as [a, b]
            {who: [role: a], allow: [admin]}                      | an entry of 'who' is a mapping; write a text, without a blank after a colon
            {who: [[a]], allow: [admin]}                          | an entry of 'who' is a list; write a text, without a blank after a colon
            {who: [''], allow: [admin]}                           | an entry of 'who' is empty; write a text, or remove it
            {who: [~], allow: [admin]}                            | an entry of 'who' is empty; write a text, or remove it
            {who: [!!binary YQ==], allow: [admin]}                | an entry of 'who' has the tag 'tag:yaml.org,2002:binary'; write it without one
            {who: [&x a], allow: [admin]}                         | an entry of 'who' has the anchor 'x'; repeat the text where it is used
            {who: [' a'], allow: [admin]}                         | ' a' begins or ends with a blank or has a control character; remove it
            {who: ["a\\0b"], allow: [admin]}                      | 'a?b' begins or ends with a blank or has a control character; remove it
            {who: [gw-*], allow: [admin]}                         | 'gw-*' has a '*', which is a wildcard only in names with '/' or ':'; list the names, or use a role
            {who: [a], allow: [admin], topic: [a]}                | 'topic' is not a key of a rule; the keys are who, allow, deny, topics, groups, limits
            {who: [a], allow: [admin], allow: [watch]}            | 'allow' is set twice, first in line 2; remove one
            {who: [a], allow: [watch], topics: [a/#/b]}           | filter 'a/#/b' has '#' before its end; '#' is only allowed as the last level
            {who: [a], allow: [watch], topics: [$SYS/#]}          | filter '$SYS/#' begins with '$'; no rule applies to the daemon's own topics, remove it
            {who: [a], allow: [watch], topics: ["x-{principal}"]} | filter 'x-{principal}' has a brace; braces are only allowed in {principal}, which stands alone in its level
            {who: [a], allow: [watch], topics: ["{client}/#"]}    | filter '{client}/#' has a brace; braces are only allowed in {principal}, which stands alone in its level
            {who: [a], allow: [subscribe], topics: [a], groups: [a/b]} | 'a/b': group contains '/', '+', '#' or a control character; none of them is allowed
            {who: [a], allow: [subscribe], topics: [a], groups: }  | 'groups' is empty; write at least one entry
            publish                                               | a rule is 'publish'; write a mapping with the keys who, allow, deny, topics, groups, limits
            """)
    void shouldReportAProblemOfARule(String rule, String expected) {
        assertThat(problems("rules:\n  - " + rule + "\n")).containsExactly("line 2: " + expected);
    }

    @ParameterizedTest
    @MethodSource
    void shouldReportAProblemOfAFile(String text, String expected) {
        assertThat(problems(text)).containsExactly(expected);
    }

    static Stream<Arguments> shouldReportAProblemOfAFile() {
        String invalid = ": the file is not valid YAML: ";
        return Stream.of(
                Arguments.of("\nx", "line 2: the file is 'x'; write a mapping with the keys roles, rules"),
                Arguments.of("- x", "line 1: the file is a list; write a mapping with the keys roles, rules"),
                Arguments.of("role: {}", "line 1: 'role' is not a key of the file; the keys are roles, rules"),
                Arguments.of(
                        "? [a]\n: b",
                        "line 1: a key of the file is a list; write a text, without a blank after a colon"),
                Arguments.of("rules:\nrules:", "line 2: 'rules' is set twice, first in line 1; remove one"),
                Arguments.of("rules: {who: [a]}", "line 1: 'rules' is not a list; begin each rule with '- '"),
                Arguments.of("roles: [a]", "line 1: 'roles' is a list; write a mapping"),
                Arguments.of("roles:\n  a: b", "line 2: role 'a' is 'b'; write a list, such as [a, b]"),
                Arguments.of("roles:\n  a: []\n  a: []", "line 3: 'a' is set twice, first in line 2; remove one"),
                Arguments.of(
                        "roles:\n  a: []\n  b:\n    - role:a",
                        "line 4: 'role:a' cannot be a member of a role; list its members instead"),
                Arguments.of(
                        "roles: {a: [gw*]}",
                        "line 1: 'gw*' has a '*', which is a wildcard only in names with '/' or ':'; list the names, or use a role"),
                Arguments.of(
                        "a\u0007", "line 1: the file has the character U+0007, which YAML does not allow; remove it"),
                Arguments.of(
                        "😀\n\ud800",
                        "line 2: the file has the character U+D800, which YAML does not allow; remove it"),
                Arguments.of(
                        "rules:\n\t- a",
                        "line 2" + invalid + "found character '\\t(TAB)' that cannot start any token. (Do not u…"),
                Arguments.of("a: 1\n---\nb: 1", "line 2" + invalid + "but found another document"),
                Arguments.of("roles:\n  a: *b", "line 2" + invalid + "found undefined alias b"),
                Arguments.of(
                        "x: 1\na: \"\\UFFFFFFFF\"",
                        "line 2" + invalid + "For input string: \"FFFFFFFF\" under radix 16"),
                Arguments.of(
                        "x: 1\na: !%20 b", "line 2" + invalid + "Tag must not contain leading or trailing spaces."));
    }

    @Test
    void shouldReportAllProblemsWithTheirLines() {
        assertThat(problems("""
                roles:
                  a: [role:b]
                rules:
                  - who:
                      - x
                      - role:c
                    allow: [publsh, retain]
                    topics:
                      - a//b
                      - ok
                      - b#
                  - {}
                """))
                .extracting(problem -> problem.substring(0, problem.indexOf(':')))
                .containsExactly("line 2", "line 7", "line 9", "line 11", "line 12", "line 12");
    }

    @Test
    void shouldAcceptRolesThatOnlyCredentialsGrant() {
        AccessRules.Parsed parsed = AccessRules.parse("""
                roles: {a: [x]}
                rules:
                  - {who: [role:a, role:operators], allow: [admin]}
                """, "acl.yaml");
        assertThat(parsed.problems()).isEmpty();
        assertThat(parsed.unlistedRoles()).containsExactly("operators");
    }

    @Test
    void shouldLimitSizeRulesAndProblems() {
        assertThat(problems("#" + "x".repeat(1 << 20)))
                .containsExactly("line 1: the file has more than 1048576 bytes; combine rules, or remove some");
        assertThat(problems("#" + "ü".repeat(1 << 19))).hasSize(1);

        String rule = "- {who: [a], allow: [admin]}\n";
        assertThat(AccessRulesTest.rules("rules:\n" + rule.repeat(10_000)).size())
                .isEqualTo(10_000);
        assertThat(problems("rules:\n" + rule.repeat(10_001)))
                .containsExactly("line 10002: the file has 10001 rules; at most 10000 are allowed,"
                        + " combine those with the same callers and actions");

        assertThat(problems("rules:\n" + "- x\n".repeat(200))).hasSize(100);
    }

    @Test
    void shouldRefuseNestingAndAliases() {
        String expected = "the file is not valid YAML";
        for (String part : List.of("[", "{a: ", "- ", "? ", "&a ", "!a ", "a: &b [*b]\n")) {
            assertThat(problems(part.repeat((1 << 20) / part.length())))
                    .as(part)
                    .singleElement()
                    .asString()
                    .contains(expected);
        }
        assertThat(problems("roles:\n  a: &x [b]\n  c: *x\n"))
                .singleElement()
                .asString()
                .contains(expected);
    }

    private static List<String> problems(String text) {
        Parsed parsed = AccessRules.parse(text, "acl.yaml");
        assertThat(parsed.rules()).isEmpty();
        return parsed.problems();
    }
}
