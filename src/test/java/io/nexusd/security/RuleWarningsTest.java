package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleWarningsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "a|config/*|'#' for all",
                "a|config.>|'#' for all",
                "a|\u201cconfig/x\u201d|U+201C",
                "a|\u00a0config/#|no-break space",
                "a|con\u200bfig/#|U+200B",
                "a|config/\uff03|U+FF03",
                "a|'a/b, c/d'|is one filter",
                "a|' config/#'|blank",
                "a|home/%u/#|{principal}",
                "\u2018a\u2019|x|U+2018",
                "gw\u20131|x|en dash",
                "a b|x|is one name",
                "'role: ops'|x|blank",
                "Role:ops|x|role:NAME",
                "role:ops*|x|no wildcard",
                "Anonymous|x|write anonymous",
                "interns|x|not the role",
                "'system:serviceaccounts:iot'|x|NAMESPACE:*",
                "/CN=ops|x|common name alone",
                "a|\u0441onfig/#|Cyrillic",
                "a|config/%23|as in a URL",
                "'*'|open/x|does not include anonymous"
            })
    void shouldWarnOfDenialsThatMatchLessThanIntended(String who, String topic, String warning) {
        assertThat(warnings(who, topic))
                .singleElement()
                .asString()
                .startsWith("line 3: ")
                .contains(warning);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "spiffe://nexusd.local/*/sidecar/shop|subscribe|replies/{principal}/#|allow it nothing",
                "role:teams|subscribe|replies/{principal}/#|allow it nothing",
                "spiffe://nexusd.local/*/sidecar/shop|watch|#|neither administer nor watch",
                "spiffe://nexusd.local/sidecar/shop|publish|#|three parts"
            })
    void shouldWarnOfWhatASidecarCannotUse(String who, String action, String topic, String warning) {
        String rules = """
                roles: {teams: ["spiffe://example/ns/*/sa/*"]}
                rules: [{who: ["%s"], allow: [%s], topics: ["%s"]}]
                """.formatted(who, action, topic);

        assertThat(AccessRules.parse(rules, "acl.yaml").warnings())
                .singleElement()
                .asString()
                .contains(warning);
    }

    @Test
    void shouldNotWarnOfOrdinaryNames() {
        assertThat(warnings(
                        "'*', anonymous, 'ops, intern', role:Domain Admins, 'system:serviceaccount:a:*'",
                        "open/#, home/living room/+, Zürich/温度, 'v1.2/{principal}'"))
                .isEmpty();
    }

    private static List<String> warnings(String who, String topic) {
        AccessRules.Parsed parsed = AccessRules.parse(
                "rules:\n- {who: [anonymous], allow: [publish], topics: [open/#]}\n- {who: [" + who
                        + "], deny: [publish], topics: [" + topic + "]}\nroles: {interns: [b]}",
                "acl.yaml");
        assertThat(parsed.problems()).isEmpty();
        return parsed.warnings();
    }
}
