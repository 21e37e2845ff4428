package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Gossip.LinksRead;
import io.nexusd.bus.Links.PeerActive;
import io.nexusd.mesh.gossip.MembershipEvent.LinkSilent;
import io.nexusd.model.FalseAlarms;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SilentLinksTest {
    private static final NodeId SELF = new NodeId("self");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private final Members members = new Members(SELF);
    private final SilentLinks links =
            new SilentLinks(members, new MemberTable(members, SELF, 1_000, 5_000), new OwnLag(), new FalseAlarms());
    private final List<MembershipEvent> events = new ArrayList<>();
    private long nowMs;

    private void report(int times, long spacingMs, PeerActive... reads) {
        for (int i = 0; i < times; i++) {
            nowMs += spacingMs;
            links.onReport(new LinksRead(List.of(reads)), nowMs, events);
        }
    }

    @Test
    void shouldReportALinkOnceAfterSixSilentIntervals() {
        links.onLinkUp(A);
        links.onLinkUp(B);
        report(6, 1_000, new PeerActive(B, 10));
        assertThat(events).isEmpty();
        report(20, 1_000, new PeerActive(B, 10));
        assertThat(events).containsExactly(new LinkSilent(A, 7_000));
    }

    @Test
    void shouldCountNeitherItsOwnPausesNorBurstsOfReports() {
        links.onLinkUp(A);
        report(2, 60_000);
        report(1_000, 1);
        assertThat(events).isEmpty();
    }

    @Test
    void shouldForgetALinkThatHasEnded() {
        links.onLinkUp(A);
        links.onLinkDown(A);
        report(20, 1_000);
        assertThat(events).isEmpty();
    }
}
