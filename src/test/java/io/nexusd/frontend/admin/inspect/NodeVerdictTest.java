package io.nexusd.frontend.admin.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.admin.NodeHealth;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.survey.SurveyWire.NodeSummary;
import org.junit.jupiter.api.Test;

class NodeVerdictTest {
    private final NodeSummary.Builder summary = NodeSummary.newBuilder().setReady(true);

    private NodeHealth verdict() {
        return new NodeVerdict(Peer.getDefaultInstance(), 0).answered(summary.build(), VisibleTopics.ALL);
    }

    @Test
    void shouldNameEveryReasonOfItsDrops() {
        summary.getLossesBuilder()
                .setDropped(3029)
                .addReasons("expired")
                .addReasons("queue_full")
                .addTopicsBuilder()
                .setTopic("a")
                .putDropped("expired", 5);

        assertThat(verdict().getFindingsList())
                .containsExactly("3,029 messages dropped (expired, queue_full), lately on a (expired)");
    }

    @Test
    void shouldReportAFullLinkOfFewMessagesAndARejectedFile() {
        summary.setRejectedConfig(true).getBacklogBuilder().setLinks(30).setLinkPercent(99);

        assertThat(verdict().getLevel()).isEqualTo("bad");
        assertThat(verdict().getFindingsList())
                .satisfiesExactly(
                        link -> assertThat(link).contains("99% full"),
                        file -> assertThat(file).contains("not applied all of its configuration"));
    }
}
