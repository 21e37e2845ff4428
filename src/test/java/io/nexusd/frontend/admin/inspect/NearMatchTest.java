package io.nexusd.frontend.admin.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NearMatchTest {
    private static final String TOPIC = "orders/shop1/created";

    @ParameterizedTest
    @CsvSource({
        "Orders/#, case",
        "orders.shop1.created, dot",
        "orders/*/created, wildcard",
        "orders/+, topic has one more level",
        "orders/shop1/created/+, filter has one more level",
        "order/#, is not",
        "orders/+/craeted, is not"
    })
    void shouldNameTheMistake(String filter, String reason) {
        assertThat(NearMatch.reason(filter, TOPIC))
                .hasValueSatisfying(text -> assertThat(text).contains(reason));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders/#", "orders/shop2/created", "orders/+/paid", "order/+/create", "mail/#", "*/*/x/y"})
    void shouldLeaveOutMatchesAndFiltersThatAreMeantToDiffer(String filter) {
        assertThat(NearMatch.reason(filter, TOPIC)).isEmpty();
    }
}
