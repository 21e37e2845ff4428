package io.nexusd.frontend.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.admin.WatchedMessage;
import io.nexusd.proto.views.WatchAnswer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class MeshFeedTest {
    private final MeshFeed feed = new MeshFeed(topic -> !topic.equals("secret"));

    private static WatchAnswer.Node.Builder node(String name, long total, String topic, long... timesMs) {
        WatchAnswer.Node.Builder node =
                WatchAnswer.Node.newBuilder().setId(name).setName(name).setTotal(total);
        for (long timeMs : timesMs) {
            node.addMessages(WatchedMessage.newBuilder().setTopic(topic).setTimestampMs(timeMs));
        }
        return node;
    }

    private JsonObject next(WatchAnswer.Node.Builder... nodes) {
        WatchAnswer.Builder answer = WatchAnswer.newBuilder();
        List.of(nodes).forEach(answer::addNodes);
        return feed.next(answer.build(), List.of());
    }

    @Test
    void shouldMergeTheNodesByTime() {
        assertThat(next(node("x", 2, "a", 1, 3), node("y", 1, "a", 2)).getJsonArray("messages"))
                .map(message -> ((JsonObject) message).getString("node"))
                .containsExactly("x", "y", "x");
    }

    @Test
    void shouldCountTheMessagesOfALostRound() {
        assertThat(next(node("x", 1, "a", 1)).getLong("missed")).isZero();
        assertThat(next().getLong("missed")).isZero();
        assertThat(next(node("x", 9, "a", 9)).getLong("missed")).isEqualTo(7);
        assertThat(next(node("x", 1, "a", 10)).getLong("missed"))
                .as("after the node has begun its watch again")
                .isZero();
    }

    @Test
    void shouldShowNothingThatWasNotAskedFor() {
        assertThat(next(node("x", 1, "secret", 1)).getJsonArray("messages")).isEmpty();
    }
}
