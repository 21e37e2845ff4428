package io.nexusd.core.routing;

import static io.nexusd.testkit.Messages.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.TopicInterest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FilterCounterTest {
    @Test
    void shouldHaveNumberedMessagesOnlyWithAStreamOfThisNode() {
        GetTopicsResponse filters = parse(GetTopicsResponse.class, """
    topics { filter: "a" subscriptions: 1 }
    topics { filter: "b" subscriptions: 1 }
    topics { filter: "a" waiting: 1 peers: 1 }
    topics { filter: "c" peers: 1 }
    """);

        List<TopicInterest> rows =
                FilterCounter.count(filters, Map.of("a", 5L), List.of("c")).getTopicsList();

        assertThat(rows)
                .extracting(row -> row.hasMessages() ? row.getMessages() : -1)
                .containsExactly(5L, 0L, -1L, -1L);
        assertThat(rows).extracting(TopicInterest::getRetained).containsExactly(false, false, false, true);
    }
}
