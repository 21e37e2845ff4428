package io.nexusd.core.jobs.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.keys.KeyClaim;
import io.nexusd.core.jobs.replication.IdStore;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.KeyParcel;
import io.nexusd.proto.jobs.SpillFetch;
import io.nexusd.proto.jobs.SpillFetched;
import io.nexusd.proto.jobs.StoredKeyHolder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ids and ordered jobs between this node and a holder or a server of an older release. */
class OlderKeysTest extends CompatFixture {
    private final List<Boolean> replies = new ArrayList<>();

    private boolean offer(NodeId from, NodeId holder, KeyParcel.Builder parcel, JobCopy... jobs) {
        receiveKeys(from, holder, KeyNote.newBuilder().setSerial(7).setParcel(parcel), jobs);
        settle();
        List<KeyNote> answers = keyNotesTo(from);
        assertThat(answers)
                .extracting(KeyNote::getSerial, KeyNote::hasParcelTaken)
                .containsExactly(tuple(7L, true));
        return answers.get(0).getParcelTaken();
    }

    private List<KeyNote> sendIds(NodeId holder, int count) {
        List<IdTable.Entry> ids = LongStream.range(0, count)
                .mapToObj(number -> id(number, MINUTE))
                .toList();
        older.sendIds(holders.learn(heldBy(holder).build()), ids, replies::add);
        List<KeyNote> parcels = keyNotesTo(holder);
        assertThat(parcels.stream()
                        .flatMap(note -> IdTable.decode(note.getParcel().getIds(), 0, nowNs).stream())
                        .toList())
                .isEqualTo(ids);
        return parcels;
    }

    private void answer(NodeId holder, KeyNote parcel, boolean isTaken) {
        receiveKeys(
                holder,
                holder,
                KeyNote.newBuilder().setSerial(parcel.getSerial()).setParcelTaken(isTaken));
    }

    private KeyClaim startWithHolder(String name) {
        write(
                Table.KEY_HOLDERS,
                "w",
                0,
                StoredKeyHolder.newBuilder().setHolder(heldBy(new NodeId("p1")).putDirectories("p1", name)));
        start();
        return holders.claim("w");
    }

    @Test
    void shouldTakeIdsAndOrderedJobsAsTheirHolder() {
        JobCopy first = ordered("k");
        JobCopy second = ordered("k");
        IdTable.Entry id = id(1, MINUTE);

        assertThat(offer(oldServer("b1"), SELF, KeyParcel.newBuilder().setIds(encode(id)), first, second))
                .isTrue();

        assertThat(inSegments()).isEqualTo(idsOf(first, second));
        assertAfter(MINUTE, () -> !remembers(id));
    }

    @Test
    void shouldKeepTheTimeForWhichARunningJobStaysWithItsWorker() {
        NodeId owner = oldServer("b1");
        JobCopy waiting = ordered("a");
        JobCopy running = ordered("b");
        offer(owner, SELF, KeyParcel.newBuilder(), waiting);

        offer(
                owner,
                SELF,
                KeyParcel.newBuilder().setMayRun(true).addHoldMs(1000).addHoldMs(9000),
                waiting,
                running);

        assertThat(store.all())
                .extracting(job -> job.running().lease().durationMs())
                .containsExactly(0, 9000);
    }

    @Test
    void shouldRefuseTheKeysOfAnotherHolder() {
        assertThat(offer(oldServer("b1"), new NodeId("c1"), KeyParcel.newBuilder(), ordered("k")))
                .isFalse();
        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldRefuseKeysThatOnlyAnOldServerCanGiveTwoCopies() {
        rules.minCopies = 2;

        assertThat(offer(oldServer("b1"), SELF, KeyParcel.newBuilder(), ordered("k")))
                .isFalse();
        assertThat(owned()).isEmpty();
    }

    @Test
    void shouldRefuseKeysWhileItsDiskFails() {
        IdTable.Entry id = id(1, MINUTE);
        disk.setFailing(true);

        assertThat(offer(oldServer("b1"), SELF, KeyParcel.newBuilder().setIds(encode(id)), ordered("k")))
                .isFalse();
        assertThat(owned()).isEmpty();
        assertThat(remembers(id)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCountIdsAsSentOnlyIfTheHolderTakesEveryPage(boolean takesFirst) {
        NodeId holder = oldServer("b1");
        List<KeyNote> parcels = sendIds(holder, IdStore.PAGE + 1);
        assertThat(parcels).hasSize(2);

        answer(holder, parcels.get(0), takesFirst);
        answer(holder, parcels.get(0), takesFirst);
        assertThat(replies).isEmpty();
        answer(holder, parcels.get(1), true);
        assertThat(replies).containsExactly(takesFirst);
    }

    @Test
    void shouldStopWaitingForAnAnswerThatMayBeLost() {
        NodeId holder = oldServer("b1");
        sendIds(holder, 1);
        remove(oldServer("c1"));
        assertThat(replies).isEmpty();

        older.onReset(holder);
        assertThat(replies).containsExactly(false);

        sendIds(holder, 1);
        remove(holder);
        assertThat(replies).containsExactly(false, false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepAnOldHolderFromOvertakingTheOrderedJobsHere(boolean hasOrderedJobs) {
        if (hasOrderedJobs) {
            writeJob(Table.ORDERED_JOBS, GROUP, 1);
        }
        start();
        NodeId holder = oldServer("b1");
        member("c1", RELEASE_0_5, Rank.SERVER);

        receiveKeys(
                holder,
                holder,
                KeyNote.newBuilder()
                        .setSerial(7)
                        .setFetch(SpillFetch.newBuilder().setGroup(GROUP)));

        assertThat(keyNotesTo(holder))
                .extracting(KeyNote::getSerial, KeyNote::getFetched)
                .containsExactly(tuple(
                        7L,
                        SpillFetched.newBuilder()
                                .setUnsettled(hasOrderedJobs)
                                .setClearThrough(Long.MAX_VALUE)
                                .setPageEnd(Long.MAX_VALUE)
                                .addSources("b1")
                                .build()));
    }

    @Test
    void shouldWaitForTheDirectoryOfTheLastHolder() {
        writeProcess(GENERATION, "");
        KeyClaim claim = startWithHolder("b");
        oldServer("c1");

        assertAfter(rules.holderWaitMs, () -> !older.awaitsIds(claim));
    }

    @Test
    void shouldStopWaitingWhenTheNodeOfThatHolderIsBack() {
        writeProcess(GENERATION, "");
        KeyClaim claim = startWithHolder("b");

        oldServer("b2");

        assertThat(older.awaitsIds(claim)).isFalse();
    }

    @Test
    void shouldNotWaitForItsOwnDirectory() {
        writeProcess(GENERATION, "");

        assertThat(older.awaitsIds(startWithHolder("self"))).isFalse();
    }

    @Test
    void shouldNotWaitForAHolderWithoutADirectory() {
        writeProcess(GENERATION, "");
        write(Table.KEY_HOLDERS, "w", 0, StoredKeyHolder.newBuilder().setHolder(heldBy(new NodeId("p1"))));
        start();

        assertThat(older.awaitsIds(holders.claim("w"))).isFalse();
    }

    @Test
    void shouldNotWaitForAnOldHolderAfterTheMigration() {
        assertThat(older.awaitsIds(startWithHolder("b"))).isFalse();
    }
}
