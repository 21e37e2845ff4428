package io.nexusd.frontend.admin.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.SharedFilter;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.TopicInterest;
import java.util.List;
import org.junit.jupiter.api.Test;

class FilterInterestTest {
    @Test
    void shouldCountSubscriptionsAndPeersByFilterAndGroup() {
        GetTopicsResponse interests = FilterInterest.count(
                List.of(
                        subscription("", "streaming", "b", "a"),
                        subscription("", "paused", "a"),
                        subscription("workers", "away", "a")),
                List.of(
                        peer("a", new SharedFilter("workers", "a").interest()),
                        peer("c", new SharedFilter("workers", "a").interest())));
        assertThat(interests.getTopicsList())
                .containsExactly(
                        interest("a", "", 1, 1, 1),
                        interest("a", "workers", 0, 1, 2),
                        interest("b", "", 1, 0, 0),
                        interest("c", "", 0, 0, 1));
    }

    private static TopicInterest interest(String filter, String group, int streaming, int waiting, int peers) {
        return TopicInterest.newBuilder()
                .setFilter(filter)
                .setGroup(group)
                .setSubscriptions(streaming)
                .setWaiting(waiting)
                .setPeers(peers)
                .build();
    }

    private static Client subscription(String group, String state, String... filters) {
        return Client.newBuilder()
                .setGroup(group)
                .setState(state)
                .addAllTopics(List.of(filters))
                .build();
    }

    private static Peer peer(String... interest) {
        return Peer.newBuilder().addAllTopics(List.of(interest)).build();
    }
}
