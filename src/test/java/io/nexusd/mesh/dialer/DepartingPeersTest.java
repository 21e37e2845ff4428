package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.mesh.dialer.DepartingPeers.Departure;
import io.nexusd.model.NodeId;
import org.junit.jupiter.api.Test;

class DepartingPeersTest {
    private final DepartingPeers<String> departing = new DepartingPeers<>();
    private final NodeId id = NodeId.random();

    @Test
    void shouldCompleteTheDepartureOfANodeThatStaysAway() {
        Departure<String> departure = departing.left(id, "link");
        assertThat(departing.complete(id, departure)).isTrue();
        assertThat(departing.rejoinedOverOldLink(id, "link"))
                .as("no departure is pending")
                .isFalse();
    }

    @Test
    void shouldNotCompleteTheDepartureOfANodeThatRejoined() {
        Departure<String> departure = departing.left(id, "old");
        assertThat(departing.rejoinedOverOldLink(id, "new")).isFalse();
        assertThat(departing.complete(id, departure)).isFalse();
    }

    @Test
    void shouldDetectALinkFromBeforeTheDeparture() {
        departing.left(id, "link");
        assertThat(departing.rejoinedOverOldLink(id, "link")).isTrue();
        departing.left(id, null);
        assertThat(departing.rejoinedOverOldLink(id, null)).as("no link at all").isFalse();
    }

    @Test
    void shouldDistinguishDeparturesOfTheSameNode() {
        Departure<String> first = departing.left(id, "link");
        departing.rejoinedOverOldLink(id, "link");
        Departure<String> second = departing.left(id, "link");
        assertThat(departing.complete(id, first)).isFalse();
        assertThat(departing.complete(id, second)).isTrue();
    }
}
