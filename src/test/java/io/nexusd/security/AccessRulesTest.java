package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.AccessRules.Parsed;
import io.nexusd.security.Caller.Proof;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessRulesTest {
    /** The example of the documentation. */
    static final String EXAMPLE = """
            roles: {sensors: [gw-1, "spiffe://prod/ns/iot/sa/*"]}
            rules:
              - {who: [role:sensors], allow: [publish, retain], topics: ["sensors/{principal}/#"]}
              - {who: ["*"], allow: [subscribe], topics: ["public/#"], groups: [workers]}   # "*": every authenticated one
              - {who: [anonymous], allow: [subscribe], topics: ["public/status"]}
              - {who: [ops], allow: [admin, watch, publish, subscribe, retain], topics: ["#"]}
              - {who: ["*"], deny: [publish], topics: ["config/#"]}
            """;

    private static final Caller GATEWAY = caller("gw-1");
    private static final Caller OPS = caller("ops");
    private static final Caller ANONYMOUS = Caller.anonymous("10.0.0.7:4711", false);

    private final AccessRules example = rules(EXAMPLE);

    @Test
    void shouldReplaceThePrincipalInTopics() {
        assertThat(example.size()).isEqualTo(5);
        assertAllowed(example.of(GATEWAY).publish("sensors/gw-1/t"), 3);
        assertAllowed(example.of(GATEWAY).publish("sensors/gw-1"), 3);
        assertAllowed(example.of(GATEWAY).retain("sensors/gw-1/t"), 3);
        assertNotAllowed(example.of(GATEWAY).publish("sensors/gw-2/t"));
        assertNotAllowed(example.of(GATEWAY).publish("sensors/{principal}/t"));
        assertNotAllowed(example.of(caller("gw-2")).publish("sensors/gw-2/t"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"spiffe://prod/ns/iot/sa/gw", "", "+", "#", "$x", "a/b", "a\nb", "a\u0085"})
    void shouldNotReplaceAPrincipalThatCannotBeALevel(String principal) {
        AccessRules rules = rules("""
                rules:
                  - {who: ["*"], allow: [publish, subscribe, admin], topics: ["{principal}/#", "own/{principal}", ok]}
                """);
        Caller caller = caller(principal);
        assertNotAllowed(rules.of(caller).publish("own/x"));
        assertNotAllowed(rules.of(caller).subscribe("#", ""));
        assertNotAllowed(rules.of(caller).subscribe("own/+", ""));
        assertAllowed(rules.of(caller).publish("ok"), 2);
        assertAllowed(rules.of(caller).administer(), 2);
    }

    @Test
    void shouldDecideAboutFilters() {
        assertAllowed(example.of(GATEWAY).subscribe("public/#", ""), 4);
        assertAllowed(example.of(GATEWAY).subscribe("public/+/x", "workers"), 4);
        assertNotAllowed(example.of(GATEWAY).subscribe("public/#", "others"));
        assertNotAllowed(example.of(GATEWAY).subscribe("+/x", ""));
        assertAllowed(example.of(ANONYMOUS).subscribe("public/status", ""), 5);
        assertNotAllowed(example.of(ANONYMOUS).subscribe("public/#", ""));
        assertAllowed(example.of(OPS).subscribe("#", "others"), 6);
        assertAllowed(example.of(OPS).watch("+/#"), 6);
        assertNotAllowed(example.of(GATEWAY).watch("public/#"));
    }

    @Test
    void shouldDenyWhateverTheOrder() {
        assertDenied(example.of(OPS).publish("config/x"), 7);
        assertDenied(example.of(OPS).retain("config/x"), 7);
        assertAllowed(example.of(OPS).publish("configs"), 6);
        assertAllowed(example.of(OPS).subscribe("config/#", ""), 6);

        AccessRules rules = rules("""
                rules:
                  - {who: [ops], deny: [subscribe, watch], topics: ["+/secret/#"]}
                  - {who: [ops], allow: [subscribe, watch], topics: ["#"]}
                """);
        assertDenied(rules.of(OPS).subscribe("a/#", ""), 2);
        assertDenied(rules.of(OPS).subscribe("a/secret", "g"), 2);
        assertDenied(rules.of(OPS).watch("#"), 2);
        assertAllowed(rules.of(OPS).subscribe("+/public/#", ""), 3);
        assertAllowed(rules.of(OPS).watch("+"), 3);
    }

    @Test
    void shouldNeedOnePatternThatContainsTheFilter() {
        AccessRules rules = rules("""
                rules:
                  - {who: [ops], allow: [subscribe], topics: [a, a/+/#]}
                """);
        assertAllowed(rules.of(OPS).subscribe("a", ""), 2);
        assertAllowed(rules.of(OPS).subscribe("a/+/#", ""), 2);
        assertNotAllowed(rules.of(OPS).subscribe("a/#", ""));
    }

    @Test
    void shouldDecideAboutAdministrationWithoutTopics() {
        assertAllowed(example.of(OPS).administer(), 6);
        assertNotAllowed(example.of(GATEWAY).administer());
        AccessRules rules = rules("""
                rules:
                  - {who: [ops, root], allow: [admin]}
                  - {who: [root], deny: [admin], topics: [a]}
                """);
        assertAllowed(rules.of(OPS).administer(), 2);
        assertDenied(rules.of(caller("root")).administer(), 3);
    }

    @Test
    void shouldNeedTheRightToPublishForRetainedMessages() {
        AccessRules rules = rules("""
                rules:
                  - {who: [ops], allow: [retain], topics: ["#"]}
                  - {who: [ops], allow: [publish], topics: [a, b]}
                  - {who: [ops], deny: [retain], topics: [b]}
                """);
        assertAllowed(rules.of(OPS).retain("a"), 2);
        assertDenied(rules.of(OPS).retain("b"), 4);
        assertAllowed(rules.of(OPS).publish("b"), 3);
        assertNotAllowed(rules.of(OPS).retain("c"));
    }

    @Test
    void shouldTakeRolesFromTheFileAndFromCredentials() {
        AccessRules rules = rules("""
                roles: {guests: [anonymous, bob], admins: []}
                rules:
                  - {who: [role:guests], allow: [publish], topics: [a]}
                  - {who: [role:admins], allow: [admin]}
                """);
        assertAllowed(rules.of(ANONYMOUS).publish("a"), 3);
        assertAllowed(rules.of(caller("bob")).publish("a"), 3);
        assertAllowed(rules.of(caller("eve", "guests")).publish("a"), 3);
        assertNotAllowed(rules.of(caller("eve", "admins")).publish("a"));
        assertAllowed(rules.of(caller("eve", "admins")).administer(), 4);
        assertNotAllowed(rules.of(caller("admins")).administer());
    }

    @Test
    void shouldIgnoreRolesOfCallersWithoutACredential() {
        Caller forged =
                new Caller(Caller.ANONYMOUS, Proof.NONE, "10.0.0.7:4711", false, Set.of("sensors"), "", Caller.NEVER);
        assertNotAllowed(example.of(forged).publish("sensors/anonymous/x"));
    }

    @Test
    void shouldNotApplyRulesToTopicsOfTheDaemon() {
        AccessRules rules = rules("""
                rules:
                  - {who: ["*"], allow: [publish, subscribe, watch], topics: ["#", +/x]}
                """);
        assertNotAllowed(rules.of(OPS).publish("$SYS/x"));
        assertNotAllowed(rules.of(OPS).subscribe("$SYS/#", ""));
        assertNotAllowed(rules.of(OPS).watch("$SYS/x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "# nothing", "---\n", "{}", "null", "rules:", "rules: []", "roles:\nrules:\n"})
    void shouldDenyEverythingWithoutRules(String text) {
        AccessRules rules = rules(text);
        assertThat(rules.size()).isZero();
        assertNotAllowed(rules.of(OPS).publish("a"));
        assertNotAllowed(rules.of(OPS).subscribe("a", ""));
        assertNotAllowed(rules.of(OPS).administer());
    }

    @Test
    void shouldBeEqualByContent() {
        assertThat(rules(EXAMPLE)).isEqualTo(example).hasSameHashCodeAs(example);
        assertThat(rules(EXAMPLE + "# end\n")).isEqualTo(example);
        assertThat(rules(EXAMPLE.replace("gw-1", "gw-2"))).isNotEqualTo(example);
        assertThat(rules(EXAMPLE.replace("workers", "others"))).isNotEqualTo(example);
        assertThat(rules("# moves the lines\n" + EXAMPLE)).isNotEqualTo(example);
    }

    static AccessRules rules(String text) {
        Parsed parsed = AccessRules.parse(text, "acl.yaml");
        assertThat(parsed.problems()).isEmpty();
        return parsed.rules().orElseThrow();
    }

    static Caller caller(String principal, String... roles) {
        return new Caller(principal, Proof.TOKEN, "10.0.0.7:4711", false, Set.of(roles), "token", Caller.NEVER);
    }

    private static void assertAllowed(Decision decision, int line) {
        assertThat(decision).isEqualTo(new Decision(true, "acl.yaml:" + line));
    }

    private static void assertDenied(Decision decision, int line) {
        assertThat(decision).isEqualTo(new Decision(false, "acl.yaml:" + line));
    }

    private static void assertNotAllowed(Decision decision) {
        assertThat(decision).isEqualTo(new Decision(false, "none"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/b", "spiffe://prod/ns/iot", "a+b@example.com", "host$"})
    void shouldDenyForAPrincipalThatCannotBeALevel(String principal) {
        AccessRules.Rights rights = rules("rules: [{who: ['*'], allow: [subscribe], topics: ['#']},"
                        + " {who: ['*'], deny: [subscribe], topics: ['files/{principal}/notes']}]")
                .of(caller(principal));
        assertThat(rights.subscribe("files/#", "").allowed()).isFalse();
        assertThat(rights.subscribe("files/x/notes", "").allowed()).isFalse();
        assertThat(rights.subscribe("files/a/b/notes", "").allowed()).isEqualTo(!principal.equals("a/b"));
        assertThat(rights.subscribe("files/x/public", "").allowed()).isTrue();
    }
}
