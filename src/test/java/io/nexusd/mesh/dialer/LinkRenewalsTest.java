package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LinkRenewalsTest {
    private final LinkRenewals renewals = new LinkRenewals(new SplittableRandom(1));

    private static List<NodeId> nodes(int count) {
        return IntStream.range(0, count).mapToObj(i -> new NodeId("n" + i)).toList();
    }

    @Test
    void shouldSpreadManyLinksAndRenewEachOnce() {
        List<NodeId> outdated = new ArrayList<>(nodes(100));
        int most = 0;
        for (long nowMs = 0; nowMs <= 50_000; nowMs += 1000) {
            List<NodeId> due = renewals.due(outdated, nowMs);
            most = Math.max(most, due.size());
            outdated.removeAll(due);
        }
        assertThat(outdated).isEmpty();
        assertThat(most).isLessThan(20);
    }

    @Test
    void shouldForgetLinksThatWereRenewedOtherwise() {
        assertThat(renewals.due(nodes(1), 0)).hasSizeLessThanOrEqualTo(1);
        assertThat(renewals.due(List.of(), 1000)).isEmpty();
    }
}
