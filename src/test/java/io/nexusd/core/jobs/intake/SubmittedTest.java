package io.nexusd.core.jobs.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import io.nexusd.proto.jobs.Found;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.Settled;
import io.nexusd.proto.jobs.Submission;
import io.nexusd.proto.jobs.Submissions;
import io.nexusd.proto.jobs.Verdict;
import io.nexusd.proto.jobs.Verdict.Kind;
import io.nexusd.proto.jobs.Verdicts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an owner answers to the notes of one sidecar. */
class SubmittedTest extends JobFixture {
    private final NodeId sidecar = TestPeers.add(peers, "sidecar", Rank.SIDECAR);
    private final Admissions admissions = new Admissions(groups, store, room, effects, disk, rules);
    private final Submitted submitted = new Submitted(parts, admissions, new Intake(parts, room, rules), post, rules);
    private final KeyHolders holders = new KeyHolders(parts, submitted::isBusy, new NoFormat1Keys());
    private boolean isKeyed;

    /** A note that is being put together. */
    private final class Draft {
        private final Submissions.Builder submissions =
                Submissions.newBuilder().setKeyless(!isKeyed).setMinCopies(1);
        private final List<JobCopy> jobs = new ArrayList<>();
        private NodeId origin = sidecar;
        private String name = "w";

        Draft and(Submission.Builder submission, JobCopy job) {
            submissions.addJobs(submission);
            jobs.add(job);
            return this;
        }

        Draft from(NodeId node) {
            origin = node;
            return this;
        }

        Draft asking() {
            submissions.setAsks(true);
            return this;
        }

        void send() {
            submitted.take(
                    origin,
                    KeyNote.newBuilder()
                            .setHolder(KeyHolder.newBuilder().setGroup(name))
                            .setSubmissions(submissions)
                            .build(),
                    jobs,
                    holders);
        }

        Verdicts answer() {
            send();
            settle();
            return lastTo(origin).getKeys().getNote().getVerdicts();
        }

        List<Kind> kinds() {
            return answer().getJobsList().stream().map(Verdict::getKind).toList();
        }
    }

    /** The rows of a submission are written only after its replica has answered, which takes a second round. */
    @Override
    protected void settle() {
        super.settle();
        super.settle();
    }

    private Draft note(Submission.Builder submission, JobCopy job) {
        return new Draft().and(submission, job);
    }

    private static Submission.Builder first(long sequence) {
        return Submission.newBuilder().setSequence(sequence);
    }

    private static Submission.Builder repeated(long sequence) {
        return first(sequence).setRepeated(true);
    }

    private static Submission.Builder limited(long sequence, long allowedBytes) {
        return first(sequence).setPrincipal("shop").setAllowedBytes(allowedBytes);
    }

    private void becomeHolder() {
        isKeyed = true;
        group(GROUP);
        join();
        for (int round = 0; round < 3; round++) {
            holders.find(holders.claim("w"));
            holders.advance();
            pass(100);
        }
        assertThat(holders.claim("w").isReady()).isTrue();
        sentTo(sidecar);
    }

    private void completeAll() {
        List.copyOf(store.all()).forEach(store::end);
        settle();
    }

    private Found search(long sequence) {
        submitted.onSearch(
                sidecar,
                KeyNote.newBuilder()
                        .setHolder(KeyHolder.newBuilder().setGroup("w"))
                        .setSearch(sequence)
                        .build());
        return lastTo(sidecar).getKeys().getNote().getFound();
    }

    private List<Verdict> firstVerdicts() {
        return sentTo(sidecar).stream()
                .map(note -> note.getKeys().getNote().getVerdicts().getJobs(0))
                .toList();
    }

    private void fillBacklog() {
        disk.isOn = false;
        rules.whenFull = Settings.BacklogPolicy.REFUSE;
        admit(64, GROUP);
    }

    @Test
    void shouldConfirmAJobAfterItsCommitWithItsCopies() {
        standby.join(Rank.SERVER_WITH_DISK);
        note(first(1), job()).send();
        assertThat(sentTo(sidecar)).isEmpty();
        assertThat(submitted.isBusy(IdTable.MARKS)).isTrue();
        settle();
        assertThat(lastTo(sidecar).getKeys().getNote().getVerdicts())
                .isEqualTo(Verdicts.newBuilder()
                        .addJobs(Verdict.newBuilder().setUnattended(true))
                        .setCopies(2)
                        .setDisks(2)
                        .build());
        assertThat(submitted.isBusy(IdTable.MARKS)).isFalse();
    }

    @Test
    void shouldRecogniseARepeatedJobThatHasEndedForFortySeconds() {
        Draft repeat = note(repeated(5), job());
        note(first(5), repeat.jobs.get(0)).answer();
        completeAll();
        assertThat(repeat.kinds()).containsExactly(Kind.TAKEN);
        assertThat(store.all()).isEmpty();
        assertThat(disk.rows(Storage.Table.JOB_IDS)).isNotEmpty();
        assertThat(LongStream.of(5, 6).mapToObj(this::search)).containsExactly(Found.OWNED, Found.NOT_HERE);
        assertAfter(40 * SECOND, () -> search(5) == Found.NOT_HERE);
    }

    @Test
    void shouldDoubtARepeatedJobUpToTheLastRefusalUnlessItIsStillHere() {
        JobCopy taken = job();
        JobCopy denied = job();
        JobCopy later = job();
        note(first(1), taken)
                .and(first(2).setDenial("no"), denied)
                .and(first(3), later)
                .answer();
        store.end(store.get(later.id()));
        assertThat(note(repeated(1), taken)
                        .and(repeated(2), denied)
                        .and(repeated(3), later)
                        .and(repeated(4), job())
                        .kinds())
                .containsExactly(Kind.TAKEN, Kind.UNAVAILABLE, Kind.TAKEN, Kind.TAKEN);
        assertThat(store.all()).hasSize(2);
    }

    @Test
    void shouldKeepNoMarkForItsOwnJobsAndTakeThemInADrain() {
        peers.onDraining(SELF);
        assertThat(note(first(1).setPromise(1), job()).from(SELF).asking().kinds())
                .containsExactly(Kind.TAKEN);
        assertThat(note(first(1), job()).from(SELF).kinds()).containsExactly(Kind.TAKEN);
        assertThat(store.ids().table().bytes()).isZero();
        assertThat(disk.rows(Storage.Table.JOB_IDS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeOnlyRepeatedJobsInADrainOrAfterAFreeze(boolean drains) {
        JobCopy job = job();
        note(first(1), job).answer();
        if (drains) {
            peers.onDraining(SELF);
        } else {
            pass(3 * SECOND);
            freezes.onActive();
        }
        assertThat(note(first(2), job()).answer()).isEqualTo(Verdicts.getDefaultInstance());
        assertThat(note(first(0), job()).asking().kinds()).isEmpty();
        assertThat(note(repeated(1), job).kinds()).containsExactly(Kind.TAKEN);
    }

    @Test
    void shouldSendOldJobsBackOnceAndRememberThatForFiveSeconds() {
        JobCopy old = job();
        pass(SECOND);
        nowNs += ns(2500) - clock.sinceNs(old.message().number());
        assertThat(note(first(1), old).kinds()).isEmpty();
        assertThat(submitted.bytes()).isEqualTo(112);
        assertThat(note(first(1), old).kinds()).containsExactly(Kind.TAKEN);
        assertAfter(5 * SECOND, () -> {
            submitted.expire();
            return submitted.bytes() == 0;
        });
    }

    @Test
    void shouldJudgeTheAgeOfANoteByItsLastJob() {
        JobCopy old = job();
        pass(MINUTE);
        JobCopy last = job();
        pass(2499);
        assertThat(note(first(1), old).and(first(2), last).kinds()).containsExactly(Kind.TAKEN, Kind.TAKEN);
    }

    @Test
    void shouldSendOldJobsBackHoweverManySendersHaveSome() {
        Draft old = note(first(1), job());
        pass(3 * SECOND);
        for (int lane = 0; lane < 2000; lane++) {
            old.name = "g" + lane;
            old.send();
        }
        assertThat(store.all()).isEmpty();
        assertThat(submitted.bytes()).isEqualTo(2000 * 112);
        assertThat(old.kinds()).containsExactly(Kind.TAKEN);
    }

    @Test
    void shouldLeaveNewJobsToTwoFitServersWhileItsDiskIsSlow() {
        JobCopy job = job();
        standby.join(Rank.SERVER_WITH_DISK);
        disk.isSlow = true;
        assertThat(note(first(1), job).kinds()).containsExactly(Kind.TAKEN);
        note(first(0).setPromise(7), job()).asking().answer();
        TestPeers.add(peers, "third", Rank.SERVER_WITH_DISK);
        assertThat(note(first(2).setPromise(7), job()).answer().getJobs(0).getText())
                .contains("leaves new jobs to other servers");
        assertThat(submitted.bytes()).isZero();
        assertThat(note(first(0), job()).asking().kinds()).containsExactly(Kind.UNAVAILABLE);
        assertThat(note(repeated(1), job).kinds()).containsExactly(Kind.TAKEN);
        assertThat(note(first(2), job()).from(SELF).kinds()).containsExactly(Kind.TAKEN);
    }

    @Test
    void shouldCountPromisesTowardsTheLimitOfAPublisher() {
        assertThat(note(limited(1, bytes(1)), job()).kinds()).containsExactly(Kind.TAKEN);
        assertThat(note(limited(0, bytes(2)).setPromise(7), job()).asking().kinds())
                .containsExactly(Kind.TAKEN);
        assertThat(submitted.bytes()).isEqualTo(160);
        assertThat(note(limited(2, bytes(3) - 1), job())
                        .and(limited(3, bytes(3)), job())
                        .and(limited(4, 0).setPromise(7), job())
                        .kinds())
                .containsExactly(Kind.OVER_LIMIT, Kind.TAKEN, Kind.TAKEN);
        assertThat(submitted.bytes()).isZero();
    }

    @Test
    void shouldRenewAPromiseInsteadOfCountingItTwice() {
        Draft question = note(limited(0, bytes(1)).setPromise(7), job()).asking();
        question.answer();
        assertThat(question.kinds()).containsExactly(Kind.TAKEN);
        assertThat(note(limited(0, 0).setPromise(7), job()).asking().kinds()).containsExactly(Kind.OVER_LIMIT);
        assertThat(submitted.bytes()).isZero();
    }

    @Test
    void shouldDropPromisesThatAreReleasedOrOld() {
        note(first(0).setPromise(7), job())
                .and(first(0).setPromise(8), job())
                .asking()
                .answer();
        Draft release = new Draft();
        release.submissions.addReleased(7);
        release.send();
        assertThat(submitted.bytes()).isEqualTo(160);
        assertThat(sentTo(sidecar)).isEmpty();
        pass(20 * SECOND);
        submitted.expire();
        assertThat(submitted.bytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, TAKEN", "false, NO_ROOM"})
    void shouldKeepAPromiseBeyondTheBacklogIfTheMemoryAllows(boolean hasMemory, Kind kind) {
        disk.isOn = false;
        note(first(0).setPromise(7), job()).asking().answer();
        fillBacklog();
        effects.memoryBytes = hasMemory ? effects.memoryBytes : 0;
        assertThat(note(first(1), job()).and(first(2).setPromise(7), job()).kinds())
                .containsExactly(Kind.NO_ROOM, kind);
    }

    @Test
    void shouldKeepNoPromiseWithAFailingDisk() {
        note(first(0).setPromise(7), job())
                .and(first(0).setPromise(8), job())
                .asking()
                .answer();
        disk.full.add(GROUP);
        assertThat(note(first(1).setPromise(7), job()).kinds()).containsExactly(Kind.TAKEN);
        disk.setFailing(true);
        note(first(2).setPromise(8), job()).send();
        assertThat(store.all()).hasSize(1);
    }

    @Test
    void shouldLeavePromisedRoomFree() {
        fillBacklog();
        store.end(store.all().iterator().next());
        note(first(0).setPromise(7), job()).asking().answer();
        assertThat(note(first(1), job()).kinds()).containsExactly(Kind.NO_ROOM);
    }

    @ParameterizedTest
    @CsvSource({"REFUSE, NO_ROOM, false", "DROP_NEWEST, DROPPED, false", "DROP_OLDEST, TAKEN, true"})
    void shouldApplyThePolicyOfAFullGroup(Settings.BacklogPolicy policy, Kind kind, boolean displaces) {
        fillBacklog();
        rules.whenFull = policy;
        assertThat(note(first(1), job()).answer().getJobs(0))
                .extracting(Verdict::getKind, Verdict::getDisplacing)
                .containsExactly(kind, displaces);
    }

    @Test
    void shouldReportTheDeliveryOfAJobWithAReceipt() {
        note(first(1).setReceipt(42), job())
                .and(first(2), job())
                .and(first(3).setReceipt(43).setDenial("no"), job())
                .send();
        settle();
        assertThat(sentTo(sidecar)).hasSize(1);
        for (Job job : List.copyOf(store.all())) {
            store.lease(job, SELF, 0);
            store.complete(job, true);
        }
        assertThat(sentTo(sidecar))
                .map(note -> note.getKeys().getNote().getSettled())
                .containsExactly(Settled.newBuilder()
                        .setReceipt(42)
                        .setNode("self")
                        .setDelivered(true)
                        .build());
    }

    @Test
    void shouldWithdrawJobsWhoseCommitFailsAndDoubtTheirRepetition() {
        JobCopy job = job();
        note(first(1), job).send();
        disk.setFailing(true);
        settle();
        assertThat(firstVerdicts()).containsExactly(Submitted.unavailable("broken disk", true));
        assertThat(store.all()).isEmpty();
        disk.setFailing(false);
        assertThat(note(repeated(1), job).answer().getJobs(0)).isEqualTo(Submitted.IN_DOUBT);
    }

    @Test
    void shouldKeepTheSenderFromOtherServersWithAJobThatItHasConfirmedBefore() {
        JobCopy job = job();
        note(first(1), job).answer();
        note(repeated(1), job).and(first(2), job()).send();
        disk.setFailing(true);
        settle();
        assertThat(lastTo(sidecar).getKeys().getNote().getVerdicts().getJobsList())
                .map(Verdict::getStays)
                .containsExactly(true, false);
    }

    @ParameterizedTest
    @CsvSource({"w, UNAVAILABLE", "other, TAKEN"})
    void shouldDoubtARepeatedJobBehindAFailedNoteWithTheSameMark(String failedName, Kind kind) {
        JobCopy job = job();
        note(first(1), job).answer();
        Draft failed = note(first(2), job());
        failed.name = failedName;
        failed.submissions.setMinCopies(2);
        failed.send();
        assertThat(note(repeated(1), job).and(first(3), job()).kinds()).containsExactly(kind, Kind.TAKEN);
    }

    @Test
    void shouldStateWhyItTakesNoKeysBeforeItIsTheHolder() {
        isKeyed = true;
        assertThat(note(first(1).setIdLow(1), job()).answer().getProblem()).contains("are out of reach");
        assertThat(holders.advance()).as("whether it looks for a holder").isTrue();
        assertThat(store.all()).isEmpty();
    }

    @Test
    void shouldNameTheFirstMessageOfAnIdForTheWindow() {
        becomeHolder();
        JobCopy job = job();
        assertThat(note(first(1).setIdHigh(1), job)
                        .and(first(2).setIdHigh(1), job())
                        .and(repeated(3).setIdHigh(1), job())
                        .answer()
                        .getJobsList())
                .endsWith(
                        Submitted.verdict(Kind.DUPLICATE, job.message().messageId()),
                        Submitted.verdict(Kind.DUPLICATE, job.message().messageId()));
        assertThat(note(repeated(1).setIdHigh(1), job).kinds()).containsExactly(Kind.TAKEN);
        assertThat(store.all()).hasSize(1);
        assertAfter(5 * MINUTE, () -> note(first(4).setIdHigh(1), job()).kinds().contains(Kind.TAKEN));
    }

    @Test
    void shouldTellADeniedJobNothingOfTheIdsOfOthers() {
        becomeHolder();
        JobCopy job = job();
        note(first(1).setIdLow(1), job).answer();
        assertThat(note(repeated(1).setIdLow(1).setDenial("no"), job)
                        .and(first(2).setIdLow(1).setDenial("no"), job())
                        .kinds())
                .containsExactly(Kind.TAKEN, Kind.DENIED);
        assertThat(note(first(0).setIdLow(1).setDenial("no"), job()).asking().kinds())
                .containsExactly(Kind.DENIED);
    }

    @Test
    void shouldNeedRoomOnlyForNewIds() {
        becomeHolder();
        rules.maxIds = 1;
        note(first(1).setIdLow(1), job()).answer();
        assertThat(note(first(0).setIdLow(1), job())
                        .and(first(0).setIdLow(2), job())
                        .and(first(0), job(JobHeaders.ORDER_KEY, "k"))
                        .asking()
                        .kinds())
                .containsExactly(Kind.TAKEN, Kind.NO_ROOM, Kind.TAKEN);
    }

    @Test
    void shouldFreeTheIdsOfAFailedNoteAndDoubtTheDuplicatesBehindIt() {
        becomeHolder();
        Draft failed = note(first(1).setIdLow(1), job());
        failed.submissions.setMinCopies(2);
        failed.send();
        note(first(2).setIdLow(1), job()).send();
        settle();
        assertThat(firstVerdicts()).containsExactly(Submitted.unavailable(Intake.NO_STANDBY, true), Submitted.IN_DOUBT);
        assertThat(note(first(3).setIdLow(1), job()).kinds()).containsExactly(Kind.TAKEN);
    }

    @Test
    void shouldStopTheLaterJobsOfARefusedKeyOnly() {
        becomeHolder();
        assertThat(note(first(1).setDenial("no"), job(JobHeaders.ORDER_KEY, "a"))
                        .and(first(2), job(JobHeaders.ORDER_KEY, "b"))
                        .and(first(3), job(JobHeaders.ORDER_KEY, "a"))
                        .kinds())
                .containsExactly(Kind.DENIED, Kind.TAKEN, Kind.DENIED);
    }

    @Test
    void shouldNotPutARepeatedJobBehindALaterOneOfItsKey() {
        becomeHolder();
        JobCopy later = job(JobHeaders.ORDER_KEY, "a");
        JobCopy unordered = job();
        note(first(2).setIdLow(2), later).and(first(5).setIdLow(5), unordered).answer();
        assertThat(note(repeated(1).setIdLow(1), job(JobHeaders.ORDER_KEY, "a"))
                        .and(repeated(2).setIdLow(2), later)
                        .and(repeated(3).setIdLow(3), job(JobHeaders.ORDER_KEY, "a"))
                        .and(repeated(4).setIdLow(4), job())
                        .and(repeated(5).setIdLow(5), unordered)
                        .kinds())
                .containsExactly(Kind.DUPLICATE, Kind.TAKEN, Kind.TAKEN, Kind.TAKEN, Kind.TAKEN);
    }

    @Test
    void shouldConfirmARepeatedJobOnlyWhenItsReplicaHasAnsweredAgain() {
        standby.join(Rank.SERVER_WITH_DISK);
        JobCopy job = job();
        note(first(1), job).answer();
        standby.lags = true;
        note(repeated(1), job).send();
        settle();
        assertThat(sentTo(sidecar)).isEmpty();
        standby.lags = false;
        settle();
        assertThat(firstVerdicts()).map(Verdict::getKind).containsExactly(Kind.TAKEN);
    }

    @Test
    void shouldTakeAJobThatItHasAlreadyWithoutFurtherRoom() {
        fillBacklog();
        JobCopy known = job();
        admit(known);
        assertThat(note(first(0), known).asking().kinds()).containsExactly(Kind.NO_ROOM);
        assertThat(note(first(1), known).kinds()).containsExactly(Kind.TAKEN);
    }

    @Test
    void shouldPutOffOnlyRepeatedJobsWhileTheirGroupMoves() {
        JobCopy job = job();
        note(first(1), job).answer();
        becomeHolder();
        JobCopy withId = job();
        note(first(2).setIdLow(1), withId).answer();
        NodeId owner = server("owner");
        disown(store.get(job.id()), owner);
        TestPeers.setLinked(peers, owner, false);
        Verdicts putOff = Verdicts.newBuilder().setBegun(true).build();
        assertThat(note(repeated(2).setIdLow(1), withId).answer()).isEqualTo(putOff);
        assertThat(note(first(3).setIdLow(1), job())
                        .and(repeated(4).setIdLow(2), job())
                        .and(repeated(5), job())
                        .kinds())
                .containsExactly(Kind.DUPLICATE, Kind.TAKEN, Kind.TAKEN);
        isKeyed = false;
        assertThat(note(repeated(1), job).answer()).isEqualTo(putOff);
    }

    @Test
    void shouldStoreTheRefusalOfAWithdrawnJob() {
        Draft failed = note(first(1), job());
        failed.submissions.setMinCopies(2);
        assertThat(failed.kinds()).containsExactly(Kind.UNAVAILABLE);
        assertThat(disk.rows(Storage.Table.JOB_IDS))
                .flatMap(row -> IdTable.decode(RowStates.parse(row, RememberedIds.parser()), disk.rowMs(), nowNs))
                .map(IdTable.Entry::low)
                .containsExactly(0L, 1L);
    }

    @ParameterizedTest
    @CsvSource({"1, true, LATER", "0, true, NO_ROOM", "1, false, NO_ROOM"})
    void shouldLetAJobWaitForRoomOnlyBehindAKeyThatMakesProgress(int minCopies, boolean moves, Kind kind) {
        disk.isOn = false;
        rules.whenFull = Settings.BacklogPolicy.REFUSE;
        becomeHolder();
        worker(GROUP);
        List<Job> jobs = Stream.generate(() -> admit(ordered("k"))).limit(40).toList();
        store.advanceKeys();
        pass(MINUTE);
        if (moves) {
            store.lease(jobs.get(0), SELF, 0);
            store.complete(jobs.get(0), true);
        }
        Draft next = note(first(1), job(JobHeaders.ORDER_KEY, "k"));
        next.submissions.setMinCopies(minCopies);
        assertThat(next.kinds()).containsExactly(kind);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSlowAPublisherOnlyIfNobodyElseGetsItsMessage(boolean isShared) {
        disk.isOn = false;
        worker(GROUP);
        admit(58, GROUP);
        note(first(1).setShared(isShared), job()).send();
        settle();
        assertThat(sentTo(sidecar).stream().anyMatch(note -> note.hasKeys())).isEqualTo(isShared);
    }
}
