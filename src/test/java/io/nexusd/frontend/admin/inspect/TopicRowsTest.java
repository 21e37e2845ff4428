package io.nexusd.frontend.admin.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Inspection.RetainedTopic;
import io.nexusd.proto.admin.TopicTraffic;
import io.nexusd.proto.views.TopicsView;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicRowsTest {
    private final List<RetainedTopic> retained = IntStream.range(1000, 2200)
            .mapToObj(i -> new RetainedTopic("Device/" + i, 2, Optional.empty()))
            .toList();

    private static TopicTraffic counted(String topic, boolean isPresent) {
        return TopicTraffic.newBuilder().setTopic(topic).setPresent(isPresent).build();
    }

    @Test
    void shouldCountEachTopicThatItLeavesOutOnce() {
        List<TopicTraffic> traffic = List.of(counted("Device/2199", false), counted("other", false));
        TopicsView.Builder view = TopicRows.of(traffic, retained, "", VisibleTopics.ALL);

        assertThat(view.getTopicsCount()).isEqualTo(TopicRows.MAX_ROWS);
        assertThat(view.getOmitted()).isEqualTo(201);
        assertThat(TopicRows.of(traffic, retained, "", VisibleTopics.NONE).getOmitted())
                .isZero();
    }

    @Test
    void shouldSearchAllTopics() {
        assertThat(TopicRows.of(List.of(), retained, "dEVICE/2199", VisibleTopics.ALL)
                        .getTopicsList())
                .map(TopicsView.Row::getRetainedBytes)
                .containsExactly(2L);
    }

    @Test
    void shouldListAPresentValueOnlyWhileItIsHeld() {
        List<TopicTraffic> traffic = List.of(counted("held", true), counted("left", true));
        List<RetainedTopic> held = List.of(new RetainedTopic("held", 1, Optional.of("billing")));

        assertThat(TopicRows.of(traffic, held, "", VisibleTopics.ALL).getTopicsList())
                .map(TopicsView.Row::getHolder)
                .containsExactly("billing");
    }
}
