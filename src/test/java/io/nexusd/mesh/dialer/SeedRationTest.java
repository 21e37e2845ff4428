package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeedRationTest {
    private final AddressBook book =
            new AddressBook(new DialSchedule(3, 1_000, 60_000, new SplittableRandom(1)), 60_000);
    private final SeedRation ration = new SeedRation(new SplittableRandom(1));
    private LinkPlan plan = new LinkPlan(Settings.Role.SIDECAR);

    private void configure(int addresses) {
        book.replaceAll(
                Candidate.Source.DNS,
                IntStream.range(0, addresses).mapToObj(LinkPlanTest::endpoint).collect(Collectors.toSet()),
                0);
    }

    private List<Candidate> due(long nowMs) {
        return book.takeDue(plan::isMember, (due, open) -> ration.choose(due, open, plan, nowMs), nowMs);
    }

    @Test
    void shouldDialAllAddressesOfASmallMesh() {
        configure(SeedRation.CROWD);
        assertThat(due(0)).hasSize(SeedRation.CROWD);
    }

    @Test
    void shouldDialAFewOfManyAddressesAndPauseAfterAnAnswer() {
        configure(1_000);
        List<Candidate> first = due(0);
        assertThat(first).hasSize(SeedRation.FRESH_DIALS);
        assertThat(due(1)).isEmpty();

        book.failed(first.get(0), 2);
        assertThat(due(2)).as("in place of the failed one").hasSize(1).doesNotContain(first.get(0));
        ration.onAnswered(3);
        assertThat(due(900)).isEmpty();
        assertThat(due(1_100)).hasSize(SeedRation.FRESH_DIALS);
    }

    @Test
    void shouldDialANodeThatAMemberNamesAtOnce() {
        configure(1_000);
        due(0);
        book.offer(LinkPlanTest.endpoint(2_000), Candidate.Source.LEARNED, new NodeId("x"), 0, 1);
        assertThat(due(1)).extracting(Candidate::endpoint).containsExactly(LinkPlanTest.endpoint(2_000));
    }

    @Test
    void shouldProbeOnlyAFewAddressesOfNoMemberInASparseMesh() {
        configure(1_000);
        plan = LinkPlanTest.sparse(500);
        plan.members().forEach(id -> book.located(plan.endpoints(id).get(0), id));
        List<Candidate> dialed = new ArrayList<>();
        for (long nowMs = 0; nowMs < 60_000; nowMs += 250) {
            dialed.addAll(due(nowMs));
        }
        assertThat(dialed)
                .hasSizeBetween(8, 24)
                .allMatch(candidate -> candidate.peer().isEmpty());
    }
}
