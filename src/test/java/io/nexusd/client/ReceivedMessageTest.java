package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.client.ReceivedMessage.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReceivedMessageTest {
    record Order(int apples) {}

    @Test
    void shouldShowTheFirstOutcomeToATest() {
        ReceivedMessage message = ReceivedMessage.of(Message.of("orders/1", "hello"));
        assertThat(message.outcome()).isEqualTo(Outcome.UNREPORTED);
        message.reject();
        message.acknowledge();

        assertThat(message.outcome()).isEqualTo(Outcome.REJECTED);
        assertThat(message.text()).isEqualTo("hello");
    }

    @Test
    void shouldGiveUpBadJsonWithoutQuotingIt() {
        assertThat(outcomeOf("s3cret", Order.class)).isEqualTo(Outcome.GIVEN_UP);
        assertThat(outcomeOf("{\"apples\": \"many\"", Order.class)).isEqualTo(Outcome.GIVEN_UP);
        assertThat(outcomeOf("", Order.class)).isEqualTo(Outcome.GIVEN_UP);
        assertThatThrownBy(() -> ReceivedMessage.of(Message.of("t", "s3cret")).decode(Codec.json(Order.class)))
                .hasNoCause()
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void shouldKeepAMessageIfTheClassIsAtFault() {
        assertThat(outcomeOf("{}", Runnable.class)).isEqualTo(Outcome.REJECTED);
    }

    private static Outcome outcomeOf(String payload, Class<?> type) {
        ReceivedMessage message = ReceivedMessage.of(Message.of("t", payload));
        new HandlerReceiver(Subscribe.to("t").acknowledged(), each -> each.decode(Codec.json(type)), TraceContext.NONE)
                .onMessage(message);
        return message.outcome();
    }

    @Test
    void shouldTellAnAbandonedRequestByItsDeadline() {
        assertThat(List.of("1000", "", "soon", "-1", "99999999999999"))
                .filteredOn(text -> ReceivedMessage.of(Message.of("t", "").header("reply-deadline", text))
                        .isAbandoned())
                .containsExactly("1000");
    }

    @Test
    void shouldRetryValidJsonThatDoesNotFitTheType() {
        assertThat(List.of("{\"apples\": \"many\"}", "{\"apples\": 12345678901}", "[1]"))
                .allMatch(json -> outcomeOf(json, Order.class) == Outcome.REJECTED);
        assertThat(outcomeOf("\"NEWER\"", Outcome.class)).isEqualTo(Outcome.REJECTED);
    }

    @Test
    void shouldTellAPostponedMessageFromARejectedOne() {
        ReceivedMessage postponed = ReceivedMessage.of(Message.of("t", ""));
        ReceivedMessage rejected = ReceivedMessage.of(Message.of("t", ""));
        postponed.postpone(Duration.ofSeconds(1));
        rejected.reject();
        rejected.release();

        assertThat(postponed.isPostponed()).isTrue();
        assertThat(rejected.isPostponed()).isFalse();
    }
}
