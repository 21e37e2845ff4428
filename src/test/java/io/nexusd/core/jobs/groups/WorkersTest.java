package io.nexusd.core.jobs.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.Visits;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.WorkerTerms;
import io.nexusd.proto.notes.Wire.Grant;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WorkersTest extends JobFixture {
    private final NodeId one = server("a");
    private final NodeId other = server("b");
    private final Workers.Worker worker = worker(GROUP);

    @BeforeEach
    void offer() {
        worker.setCredit(3);
        workers.onOffer(one, GROUP);
        workers.onOffer(other, GROUP);
    }

    private List<Integer> pulled(NodeId owner) {
        workers.pull(group -> false);
        return sentTo(owner).stream()
                .filter(Note::hasPull)
                .map(note -> note.getPull().getJobs())
                .toList();
    }

    private void grant(NodeId owner, boolean hasMore) {
        workers.onGrant(
                owner, Grant.newBuilder().setGroup(GROUP).setMore(hasMore).build());
    }

    @Test
    void shouldPullFromOwnersInTurn() {
        assertThat(pulled(one)).containsExactly(3);
        assertThat(pulled(other)).containsExactly(0);
        assertThat(workers.pull(group -> false)).isTrue();
        grant(one, true);
        worker.onLeased(1, 10);
        assertThat(pulled(other)).containsExactly(2);
        assertThat(pulled(one)).isEmpty();
        grant(other, false);
        assertThat(pulled(one)).containsExactly(2);
        grant(one, false);
        assertThat(workers.pull(group -> false)).isFalse();
    }

    @Test
    void shouldGiveTheCreditOfAnUnansweredPullToOthersOnce() {
        pulled(other);
        assertAfter(500, () -> pulled(other).contains(3));
        sentTo(one);
        grant(one, true);
        assertThat(pulled(one)).isEmpty();
    }

    @Test
    void shouldReleaseOnlyTheCreditOfOnePull() {
        pulled(one);
        worker.setCredit(5);
        assertThat(pulled(other)).containsExactly(0, 2);
        grant(one, true);
        assertThat(pulled(one)).containsExactly(3);
    }

    @Test
    void shouldForgetTheOffersAndPullsOfALostOwner() {
        pulled(one);
        workers.onOffer(one, GROUP);
        workers.onDown(one);
        assertThat(pulled(other)).containsExactly(0, 3);
        assertThat(pulled(one)).isEmpty();
    }

    @Test
    void shouldPullNothingForAPausedGroup() {
        assertThat(workers.pull(GROUP::equals)).isFalse();
        assertThat(pulled(one)).containsExactly(0, 3);
    }

    @Test
    void shouldStateTermsThatCoverAllWorkers() {
        members.setTerms(
                1, WorkerTerms.newBuilder().setClaims(true).setLeaseMs(5).build());
        worker(GROUP).setTerms(WorkerTerms.newBuilder().setLeaseMs(9).build());
        workers.pull(group -> false);
        assertThat(lastTo(one).getPull().getTerms())
                .isEqualTo(
                        WorkerTerms.newBuilder().setClaims(true).setLeaseMs(9).build());
    }

    @Test
    void shouldLimitTheBytesOfAWorker() {
        worker.onLeased(1, (16 << 20) - 1);
        worker.onLeased(2, 1);
        assertThat(workers.choose(GROUP, null)).isNull();
        worker.onLeaseEnded(1);
        assertThat(worker.free()).isEqualTo(2);
    }

    @Test
    void shouldChooseTheLeastBusyWorkerThatHasNotFailed() {
        Workers.Worker second = worker(GROUP);
        second.setCredit(3);
        assertThat(workers.choose(GROUP, null)).isEqualTo(worker);
        assertThat(workers.choose(GROUP, worker)).isEqualTo(second);
        second.onLeased(1, 1);
        assertThat(workers.choose(GROUP, null)).isEqualTo(worker);
        worker.onLeased(2, 1);
        assertThat(workers.choose(GROUP, null)).isEqualTo(second);
        assertThat(workers.choose(GROUP, second)).isEqualTo(worker);
        members.remove(2);
        assertThat(workers.choose(GROUP, worker)).isEqualTo(worker);
    }

    @Test
    void shouldVisitOnlyTheOffersForWhichAWorkerHasGotCredit() {
        pulled(one);
        List<Workers.Worker> busy = IntStream.range(0, 100)
                .mapToObj(i -> worker("$share/g" + i + "/j/#"))
                .toList();
        busy.forEach(each -> workers.onOffer(one, each.groups().getFirst()));
        pulled(one);
        busy.get(50).setCredit(2);

        assertThat(new Visits(workers).during(() -> assertThat(pulled(one)).containsExactly(2)))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(20));
    }
}
