package io.nexusd.core.session.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SessionException.Reason;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.model.Settings;
import io.nexusd.testkit.TestSettings;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionRulesTest {
    private static final Settings.App LIMITS = limits();

    private static Settings.App limits() {
        TestSettings settings = new TestSettings();
        settings.maxTopicsPerSubscription = 3;
        return settings.app();
    }

    @Test
    void shouldAcceptASubscriptionAtTheLimit() {
        assertThatCode(() -> SubscriptionRules.check(subscribe("a", "+/b", "#"), LIMITS))
                .doesNotThrowAnyException();
    }

    @Test
    void shouldRefuseASubscriptionWithoutFilters() {
        assertRefused(subscribe(), Reason.INVALID, "topics");
    }

    @Test
    void shouldRefuseTooManyFiltersAndNameTheLimit() {
        assertRefused(
                subscribe(Collections.nCopies(4, "a").toArray(String[]::new)),
                Reason.LIMIT,
                "4",
                "3",
                "app.max-topics-per-subscription");
    }

    @ParameterizedTest
    @CsvSource({"'',empty", "a//b,empty level", "a/#/b,last level", "a+/b,alone", "a#,alone", "$share/g/a,group"})
    void shouldRefuseInvalidFilters(String filter, String rule) {
        assertRefused(subscribe("ok", filter), Reason.INVALID, rule);
    }

    @ParameterizedTest
    @ValueSource(strings = {"$stored/a", "$stored/#", "$mqtt-only/a"})
    void shouldRefuseAFilterThatPeersWouldTakeForAMark(String filter) {
        assertRefused(subscribe("ok", filter), Reason.INVALID, filter, "nodes use among themselves");
    }

    @Test
    void shouldRefuseANegativeBufferSize() {
        assertRefused(options("", -1, "", List.of("a")), Reason.INVALID, "max_buffer_size", "-1");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 60_001})
    void shouldRefuseAWaitForOtherNodesThatIsNegativeOrTooLong(int awaitInterestMs) {
        SubscribeOptions options = new SubscribeOptions(
                "", List.of("a"), "", 0, false, false, Optional.empty(), Optional.empty(), awaitInterestMs);
        assertRefused(options, Reason.INVALID, "await_interest_ms", String.valueOf(awaitInterestMs), "60000");
    }

    @Test
    void shouldRefuseAClientIdThatIsTooLongOrCannotBePrinted() {
        assertRefused(options("x".repeat(129), 0, "", List.of("a")), Reason.INVALID, "client_id", "128");
        assertRefused(options("a\nb", 0, "", List.of("a")), Reason.INVALID, "client_id");
    }

    @Test
    void shouldRefuseAnInvalidGroup() {
        assertRefused(options("", 0, "a/b", List.of("a")), Reason.INVALID, "group");
    }

    @Test
    void shouldAcceptAResumptionOfAnyIdWithoutFilters() {
        assertThatCode(() -> SubscriptionRules.check(resume("any id", subscribe()), LIMITS))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a\tb"})
    void shouldRefuseAResumptionWithoutAnId(String id) {
        assertRefused(resume(id, subscribe()), Reason.INVALID, "subscription_id", "1024");
    }

    @Test
    void shouldNameTheOptionsOfAResumptionAsSuch() {
        assertRefused(resume("id", subscribe("a//b")), Reason.INVALID, "options: ", "empty level");
    }

    private static void assertRefused(SubscribeOptions options, Reason reason, String... parts) {
        assertRefused(() -> SubscriptionRules.check(options, LIMITS), reason, parts);
    }

    private static void assertRefused(ResumeOptions options, Reason reason, String... parts) {
        assertRefused(() -> SubscriptionRules.check(options, LIMITS), reason, parts);
    }

    private static void assertRefused(Runnable check, Reason reason, String... parts) {
        assertThatThrownBy(check::run).isInstanceOfSatisfying(SessionException.class, refusal -> {
            assertThat(refusal.reason()).isEqualTo(reason);
            assertThat(refusal.getMessage()).contains(parts);
        });
    }

    private static SubscribeOptions subscribe(String... filters) {
        return options("", 0, "", List.of(filters));
    }

    private static SubscribeOptions options(String clientId, int maxQueued, String group, List<String> filters) {
        return new SubscribeOptions(clientId, filters, group, maxQueued, false, false);
    }

    private static ResumeOptions resume(String id, SubscribeOptions options) {
        return new ResumeOptions(id, false, List.of(), options, Optional.empty());
    }
}
