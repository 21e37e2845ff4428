package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits in access rules, and the counting against them. */
class LimitsTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final String RULES = """
            roles: {gateways: [gw-1, gw-2, gw-3]}
            rules:
              - {who: [gw-1], limits: {connections: 50}}
              - {who: ["*"], allow: [publish], topics: ["#"], limits: {connections: 1, subscriptions: 7, held-bytes: 16 MiB}}
              - {who: ["role:gateways"], limits: {connections: 10}}
              - {who: ["role:small", "ns:*"], limits: {connections: 5}}
              - {who: [gw-3], limits: {connections: unlimited}}
            """;

    private final Usage usage = new Usage();

    @ParameterizedTest
    @CsvSource({"other,none,1,4", "gw-2,none,10,5", "gw-2,small,5,6", "gw-1,small,50,3", "ns:a,none,5,6"})
    void shouldApplyTheMostSpecificRuleAndThenTheLowest(String principal, String role, long value, int line) {
        assertThat(limit(caller(principal, role), Quota.CONNECTIONS))
                .contains(new Quota.Limit(Quota.CONNECTIONS, value, "acl.yaml:" + line));
        assertThat(limit(caller(principal, role), Quota.SUBSCRIPTIONS)
                        .orElseThrow()
                        .value())
                .isEqualTo(7);
    }

    @Test
    void shouldReadSizesAsTheConfigurationDoes() {
        assertThat(limit(caller("other", "none"), Quota.HELD_BYTES)
                        .orElseThrow()
                        .value())
                .isEqualTo(16 << 20);
    }

    @Test
    void shouldHaveNoLimitUnlessARuleSetsOne() {
        assertThat(limit(caller("gw-3", "none"), Quota.CONNECTIONS)).isEmpty();
        assertThat(limit(caller("gw-1", "none"), Quota.PUBLISH_RATE)).isEmpty();
        assertThat(limit(Caller.anonymous("", true), Quota.CONNECTIONS)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            limits: {connections: 0}                | the limit 'connections' is '0'; write a number of connections from 1
            limits: {publish-rate: 10/s}            | write a number of messages a second
            limits: {publish-rate: 1.5}             | is '1.5'
            limits: {subscriptions: 1K}             | in digits only, or unlimited
            limits: {subscriptions: 99999999999}    | from 1 to 1000000000
            limits: {subscriptions: [1]}            | the limit 'subscriptions' is a list
            limits: {subscriptions: }               | is empty
            limits: {held-bytes: 16}                | write a size from 1K to 1T
            limits: {held-bytes: 1.5G}              | write a size from 1K to 1T
            limits: {rate: 1}                       | 'rate' is not a key of 'limits'; the keys are connections, subscriptions
            limits: {}                              | 'limits' is empty
            limits: 5                               | write a mapping
            limits: {connections: 1}, topics: [a]   | limits count all topics
            """)
    void shouldRefuseInvalidLimits(String keys, String problem) {
        assertThat(AccessRules.parse("rules: [{who: [a], " + keys + "}]", "acl.yaml")
                        .problems())
                .singleElement()
                .asString()
                .startsWith("line 1: ")
                .contains(problem);
    }

    @Test
    void shouldAllowTheMessagesOfOneSecondAtOnceAndThenTheRate() {
        assertThat(accepted("a", 0)).isEqualTo(10);
        assertThat(accepted("b", 0)).isEqualTo(10);
        assertThat(accepted("a", SECOND_NS / 2)).isEqualTo(5);
        assertThat(accepted("a", 100 * SECOND_NS)).isEqualTo(10);
    }

    @Test
    void shouldLetPublishersWaitOneAfterTheOther() {
        accepted("a", 0);
        assertThat(IntStream.range(0, 3).mapToLong(i -> usage.publish("a", 10, 1, SECOND_NS / 5, 0)))
                .containsExactly(SECOND_NS / 10, SECOND_NS / 5, Usage.REFUSED);
    }

    @Test
    void shouldForgetIdlePrincipals() {
        for (int i = 0; i < 10_000; i++) {
            usage.publish("p" + i, 10, 1, 0, i * SECOND_NS);
            assertThat(usage.connect("p" + i, 1)).isTrue();
            assertThat(usage.connect("p" + i, 1)).isFalse();
            usage.disconnect("p" + i);
        }
        assertThat(usage.size()).isLessThan(2000);
    }

    /** Publishes from several threads. */
    private long accepted(String principal, long nowNs) {
        return IntStream.range(0, 1000)
                .parallel()
                .filter(i -> usage.publish(principal, 10, 1, 0, nowNs) == 0)
                .count();
    }

    private static Optional<Quota.Limit> limit(Caller caller, Quota quota) {
        return AccessRules.parse(RULES, "acl.yaml").rules().orElseThrow().limitOf(caller, quota);
    }

    private static Caller caller(String principal, String role) {
        return new Caller(principal, Caller.Proof.TOKEN, "", true, Set.of(role), "", Caller.NEVER);
    }
}
