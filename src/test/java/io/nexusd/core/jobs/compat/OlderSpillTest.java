package io.nexusd.core.jobs.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.SpillFetch;
import io.nexusd.proto.jobs.SpillFetched;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ordered jobs that servers of release 0.5 have on their disks alone. */
class OlderSpillTest extends CompatFixture {
    private NodeId server;

    @BeforeEach
    void becomeHolder() {
        start();
        server = meet("b1", hello("vb"));
        holders.learn(heldBy(SELF).build());
        store.keyQueues().setHeld("w", true);
    }

    private static SpillFetched.Builder clear() {
        return SpillFetched.newBuilder().setClearThrough(Long.MAX_VALUE);
    }

    /** Returns the serial of the one fetch that a server gets now. */
    private long fetchAt(NodeId asked) {
        older.advance();
        List<KeyNote> notes = keyNotesTo(asked);
        assertThat(notes)
                .extracting(KeyNote::getFetch)
                .containsExactly(SpillFetch.newBuilder()
                        .setGroup(GROUP)
                        .setThrough(Long.MAX_VALUE)
                        .build());
        return notes.get(0).getSerial();
    }

    private void answer(NodeId from, long serial, SpillFetched.Builder answer) {
        receiveKeys(from, SELF, KeyNote.newBuilder().setSerial(serial).setFetched(answer));
    }

    private boolean asksAgain() {
        older.advance();
        return keyNotesTo(server).stream().anyMatch(KeyNote::hasFetch);
    }

    private void loseServerDuringFetch() {
        older.fetch(GROUP);
        remove(server);
    }

    /** Whether the holder has to ask all members again before it starts an ordered job. */
    private boolean isRechecking() {
        return !store.keyQueues().isHeld("w");
    }

    @Test
    void shouldFetchPagesUntilTheServerHasNoJobLeft() {
        NodeId current = newServer("c1");
        older.fetch(GROUP);
        assertThat(older.isFetching("w")).isTrue();
        assertThat(older.isFetching("o")).isFalse();

        answer(server, fetchAt(server), SpillFetched.newBuilder().setClearThrough(100));
        answer(server, fetchAt(server), clear());

        assertThat(older.advance()).isFalse();
        assertThat(older.isFetching("w")).isFalse();
        assertThat(keyNotesTo(server)).extracting(KeyNote::getSpillEnded).containsExactly(GROUP);
        assertThat(keyNotesTo(current)).extracting(KeyNote::getSpillEnded).containsExactly(GROUP);
    }

    @Test
    void shouldEndOnlyAfterARoundInWhichAllServersAreClear() {
        NodeId other = oldServer("c1");
        older.fetch(GROUP);
        answer(other, fetchAt(other), SpillFetched.newBuilder().setClearThrough(100));
        answer(server, fetchAt(server), clear());

        answer(server, fetchAt(server), clear());
        long serial = fetchAt(other);
        assertThat(older.advance()).as("waits for the second answer").isTrue();
        answer(other, serial, clear());

        assertThat(older.advance()).isFalse();
    }

    @Test
    void shouldFetchTheJobsThatAServerReports() {
        receiveKeys(server, SELF, KeyNote.newBuilder().setSpillFound(GROUP));

        assertThat(asksAgain()).isTrue();
    }

    @Test
    void shouldIgnoreAReportWithoutAValidGroup() {
        receiveKeys(server, SELF, KeyNote.newBuilder().setSpillFound("j/#"));
        receiveKeys(
                server,
                SELF,
                KeyNote.newBuilder().setFetch(SpillFetch.newBuilder().setGroup("j/#")));
        assertThat(asksAgain()).isFalse();

        remove(server);
        assertThat(effects.events).isEmpty();
    }

    @Test
    void shouldPauseBeforeItAsksAnUnsettledServerAgain() {
        older.fetch(GROUP);

        answer(server, fetchAt(server), clear().setUnsettled(true));

        assertAfter(200, this::asksAgain);
    }

    @Test
    void shouldRepeatAFetchWhoseAnswerIsLostAndIgnoreALateOne() {
        older.fetch(GROUP);
        long serial = fetchAt(server);
        assertAfter(5 * SECOND, this::asksAgain);

        answer(server, serial, clear());

        assertThat(older.advance()).isTrue();
    }

    @Test
    void shouldNotWaitForTheAnswerOfAServerThatHasLeft() {
        NodeId other = member("c1", RELEASE_0_5, Rank.SERVER);
        older.fetch(GROUP);
        answer(server, fetchAt(server), clear());
        remove(other);
        pass(5 * SECOND);

        answer(server, fetchAt(server), clear());

        assertThat(older.advance()).isFalse();
    }

    @Test
    void shouldStopFetchingWhenAnotherNodeIsTheHolder() {
        older.fetch(GROUP);
        holders.learn(heldBy(server).setEpoch(2).build());

        assertThat(asksAgain()).isFalse();
        assertThat(older.isFetching("w")).isFalse();
    }

    @Test
    void shouldHoldOrderedJobsBackForAServerThatLeavesDuringAFetch() {
        loseServerDuringFetch();
        assertThat(older.advance()).isFalse();
        assertThat(older.awaitsOrderedJobs("o")).isFalse();
        assertThat(effects.events).singleElement().asString().contains("data directory of b,", "jobs.holder-wait-ms");

        assertAfter(rules.holderWaitMs, () -> {
            older.tick();
            return !older.awaitsOrderedJobs("w");
        });
        assertThat(isRechecking()).isTrue();
    }

    @Test
    void shouldAskAgainWhenThatServerReturns() {
        loseServerDuringFetch();
        oldServer("c1");
        assertThat(older.awaitsOrderedJobs("w")).isTrue();
        assertThat(isRechecking()).isFalse();

        newServer("b2");

        assertThat(older.awaitsOrderedJobs("w")).isFalse();
        assertThat(isRechecking()).isTrue();
    }

    @Test
    void shouldNotWaitForAServerWhoseNextProcessIsAlreadyThere() {
        newServer("b2");

        loseServerDuringFetch();

        assertThat(older.awaitsOrderedJobs("w")).isFalse();
        assertThat(isRechecking()).isTrue();
    }

    @Test
    void shouldNotWaitForARetiredServer() {
        greet(server, hello("vb").setRetiring(true));

        loseServerDuringFetch();

        assertThat(older.awaitsOrderedJobs("w")).isFalse();
    }

    @Test
    void shouldNotWaitForNodesThatCannotHaveSpilledOrderedJobs() {
        older.fetch(GROUP);

        remove(newServer("c1"));
        remove(member("d1", RELEASE_0_5, Rank.SERVER));
        remove(member("e1", RELEASE_0_4, Rank.SERVER_WITH_DISK));

        assertThat(older.awaitsOrderedJobs("w")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWaitForAnOldHolderUnlessItHasEndedItsFetch(boolean hasEnded) {
        oldServer("c1");
        receiveKeys(
                server,
                server,
                KeyNote.newBuilder().setFetch(SpillFetch.newBuilder().setGroup(GROUP)));
        if (hasEnded) {
            receiveKeys(server, server, KeyNote.newBuilder().setSpillEnded(GROUP));
        }

        remove(server);

        assertThat(older.awaitsOrderedJobs("w")).isEqualTo(!hasEnded);
    }

    @Test
    void shouldNotWaitAfterItHasEndedTheFetchOfAnOldHolderItself() {
        receiveKeys(
                server,
                server,
                KeyNote.newBuilder().setFetch(SpillFetch.newBuilder().setGroup(GROUP)));
        keyNotesTo(server);
        older.fetch(GROUP);
        answer(server, fetchAt(server), clear());
        older.advance();

        remove(server);

        assertThat(older.awaitsOrderedJobs("w")).isFalse();
    }
}
