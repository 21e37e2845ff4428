package io.nexusd.core.jobs.intake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Routing.Refused.Cause;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.Sender;
import io.nexusd.proto.jobs.Found;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.Settled;
import io.nexusd.proto.jobs.Submission;
import io.nexusd.proto.jobs.Verdict;
import io.nexusd.proto.jobs.Verdict.Kind;
import io.nexusd.proto.jobs.Verdicts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a sidecar sends to its server, and what it tells its publishers. */
class SubmitterTest extends JobFixture {
    private final KeyHolders holders = new KeyHolders(parts, name -> false, new NoFormat1Keys());
    private final Submitter submitter = new Submitter(parts, holders, post, rules);
    private final List<Acceptance> replies = new ArrayList<>();
    private NodeId server;
    private long receipt;

    @BeforeEach
    void start() {
        becomeSidecar();
        server = server("server");
    }

    private void publish(Envelope message, String... keys) {
        List<String> targets = keys.length == 0 ? List.of(GROUP) : List.of(keys);
        targets.forEach(this::group);
        submitter.submit(
                new PendingPublish(message, JobOptions.of(message), targets, false, () -> receipt, replies::add));
    }

    private void publishOrdered(String key, int count) {
        holders.learn(KeyHolder.newBuilder()
                .setGroup("w")
                .setNode(server.value())
                .setEpoch(1)
                .build());
        IntStream.range(0, count).forEach(i -> publish(message(JobHeaders.ORDER_KEY, key)));
    }

    private Envelope ofMemory(int kibibytes) {
        return messageOfSize(
                2 * kibibytes * 1024 - messageOfSize(kibibytes * 1024).memoryBytes());
    }

    private List<KeyNote> sent() {
        submitter.advance();
        return sentTo(server).stream().map(note -> note.getKeys().getNote()).toList();
    }

    private KeyNote next() {
        List<KeyNote> notes = sent();
        assertThat(notes).hasSize(1);
        return notes.get(0);
    }

    private void answer(NodeId from, KeyNote note, Verdicts.Builder verdicts) {
        submitter.onNote(from, note.toBuilder().setVerdicts(verdicts).build());
    }

    private void answer(KeyNote note, Kind... kinds) {
        answer(server, note, verdicts(kinds));
    }

    private static Verdicts.Builder verdicts(Kind... kinds) {
        return Verdicts.newBuilder()
                .setCopies(2)
                .setDisks(1)
                .addAllJobs(Stream.of(kinds)
                        .map(kind -> Submitted.verdict(kind, "why"))
                        .toList());
    }

    private void answerAll(KeyNote note, Kind kind) {
        answer(note, Collections.nCopies(size(note), kind).toArray(Kind[]::new));
    }

    private static int size(KeyNote note) {
        return note.getSubmissions().getJobsCount();
    }

    private static List<Long> sequences(KeyNote note) {
        return note.getSubmissions().getJobsList().stream()
                .map(Submission::getSequence)
                .toList();
    }

    private List<String> reasons() {
        return replies.stream()
                .map(reply -> reply.refusal().map(Acceptance.Refusal::reason).orElse("taken"))
                .toList();
    }

    private boolean hasReplied() {
        submitter.advance();
        return !replies.isEmpty();
    }

    @Test
    void shouldHaveOneNoteOnItsWayAndChargeTheWaitingMessages() {
        long idle = store.memory();
        publish(ofMemory(1));
        KeyNote first = next();
        publish(ofMemory(2));
        assertThat(store.memory() - idle).isEqualTo(3 * 1024);
        answer(server, first.toBuilder().setSerial(first.getSerial() + 1).build(), verdicts(Kind.TAKEN));
        answer(SELF, first, verdicts(Kind.TAKEN));
        assertThat(sent()).isEmpty();
        answer(first, Kind.TAKEN);
        KeyNote second = next();
        assertThat(sequences(second).get(0)).isGreaterThan(sequences(first).get(0));
        assertThat(second.getSerial()).isGreaterThan(first.getSerial());
        answer(second, Kind.TAKEN);
        assertThat(sent()).isEmpty();
        assertThat(replies).map(Acceptance::copies).containsExactly(new Copies(2, 1), new Copies(2, 1));
        assertThat(store.memory()).isEqualTo(idle);
        assertThat(submitter.isEmpty()).isTrue();
    }

    @Test
    void shouldFillANoteUpTo512KiBOrWithOneJob() {
        IntStream.of(511, 1, 1, 600, 1).forEach(size -> publish(ofMemory(size)));
        for (int jobs : List.of(2, 1, 1, 1)) {
            KeyNote note = next();
            assertThat(size(note)).isEqualTo(jobs);
            answerAll(note, Kind.TAKEN);
        }
    }

    @ParameterizedTest
    @CsvSource({"511, 2", "512, 1", "600, 1"})
    void shouldAskForNoMoreRoomThanOneNoteTakes(int firstKibibytes, int asked) {
        IntStream.of(firstKibibytes, 1, 1).forEach(size -> publish(ofMemory(size), OTHER, GROUP));
        assertThat(sent()).map(SubmitterTest::size).containsExactly(asked, asked);
    }

    @Test
    void shouldRepeatTheSameSequenceAfterALoss() {
        publish(message());
        publish(message());
        KeyNote first = next();
        submitter.onReset(SELF);
        assertThat(sent()).isEmpty();
        submitter.onReset(server);
        KeyNote again = next();
        assertThat(sequences(again)).isEqualTo(sequences(first));
        assertThat(List.of(first, again))
                .map(note -> note.getSubmissions().getJobs(0).getRepeated())
                .containsExactly(false, true);
    }

    @Test
    void shouldPauseAfterAnAnswerWithoutVerdicts() {
        publish(message());
        answer(next());
        assertAfter(20, () -> !sent().isEmpty());
    }

    @Test
    void shouldPauseAfterAnAnswerWithoutPromises() {
        publish(message(), OTHER, GROUP);
        answer(sent().get(0));
        assertAfter(20, () -> !sent().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStayWithAServerThatHasBegunTheJobs(boolean hasBegun) {
        publish(message());
        next();
        submitter.onReset(server);
        answer(server, next(), verdicts().setBegun(hasBegun));
        TestPeers.add(peers, "better", Rank.SERVER_WITH_DISK);
        pass(20);
        assertThat(sent()).hasSize(hasBegun ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFailAfterTwentySecondsAndSayWhetherAServerMayHaveTheJob(boolean isSent) {
        TestPeers.setLinked(peers, server, isSent);
        receipt = 7;
        publish(message());
        submitter.advance();
        assertAfter(20 * SECOND, this::hasReplied);
        assertThat(reasons()).containsExactly(isSent ? Submitted.IN_DOUBT.getText() : Submitter.NO_SERVER);
        assertThat(effects.events).containsExactly("undelivered 7 at self");
    }

    @Test
    void shouldFailAtOnceWhenTheLastServerHasEnded() {
        publishOrdered("k", 1);
        assertThat(submitter.hasNoServer()).isFalse();
        TestPeers.refuse(peers, server);
        assertThat(hasReplied()).isTrue();
        assertThat(replies).containsExactly(Acceptance.refused(Cause.POSTPONED, Submitter.NO_SERVER));
    }

    @ParameterizedTest
    @CsvSource({
        "NO_ROOM, false, true",
        "MISSED, false, true",
        "UNAVAILABLE, false, true",
        "UNAVAILABLE, true, false",
        "OVER_LIMIT, false, false"
    })
    void shouldOfferARefusedJobToAnotherServerAsANewOne(Kind kind, boolean stays, boolean isOffered) {
        publish(message());
        KeyNote note = next();
        NodeId other = server("other");
        answer(
                server,
                note,
                Verdicts.newBuilder().addJobs(Verdict.newBuilder().setKind(kind).setStays(stays)));
        assertThat(hasReplied()).isEqualTo(!isOffered);
        assertThat(sentTo(other))
                .map(again ->
                        again.getKeys().getNote().getSubmissions().getJobs(0).getRepeated())
                .isEqualTo(isOffered ? List.of(false) : List.of());
    }

    @Test
    void shouldPassOnTheOutcomeOfADelivery() {
        receipt = 7;
        publish(message());
        KeyNote note = next();
        assertThat(note.getSubmissions().getJobs(0).getReceipt()).isEqualTo(7);
        answer(note, Kind.TAKEN);
        submitter.onNote(
                server,
                KeyNote.newBuilder()
                        .setSettled(
                                Settled.newBuilder().setReceipt(7).setNode("n").setDelivered(true))
                        .build());
        assertThat(effects.events).containsExactly("delivered 7 at n");
    }

    @Test
    void shouldSubmitAMessageForTwoGroupsOnlyWhenBothHavePromisedRoom() {
        publish(message(), OTHER, GROUP);
        List<KeyNote> questions = sent();
        assertThat(questions)
                .map(note -> note.getSubmissions().getAsks(), SubmitterTest::sequences)
                .containsExactly(tuple(true, List.of(0L)), tuple(true, List.of(0L)));
        answer(questions.get(0), Kind.TAKEN);
        assertThat(sent()).isEmpty();
        answer(questions.get(1), Kind.TAKEN);
        List<KeyNote> notes = sent();
        assertThat(notes)
                .map(note -> note.getSubmissions().getJobs(0))
                .map(Submission::getPromise, Submission::getShared)
                .containsExactly(tuple(1L, true), tuple(2L, true));
        notes.forEach(note -> answer(note, Kind.TAKEN));
        assertThat(sent()).as("releases").isEmpty();
        assertThat(reasons()).containsExactly("taken");
    }

    @ParameterizedTest
    @CsvSource({"NO_ROOM, false", "MISSED, false", "MISSED, true"})
    void shouldReleaseAPromiseOnceIfAnotherGroupRefuses(Kind kind, String isRequired) {
        publish(message(JobHeaders.REQUIRE_JOB, isRequired), OTHER, GROUP);
        List<KeyNote> questions = sent();
        answer(questions.get(0), Kind.TAKEN);
        answer(questions.get(1), kind);
        assertThat(reasons()).containsExactly("why");
        assertThat(next().getSubmissions().getReleasedList()).containsExactly(1L);
        assertThat(sent()).isEmpty();
    }

    @Test
    void shouldSubmitToTheServerThatHasPromisedRoom() {
        publish(message(), OTHER, GROUP);
        List<KeyNote> questions = sent();
        IntStream.range(0, 8).forEach(i -> server("other" + i));
        questions.forEach(note -> answer(note, Kind.TAKEN));
        assertThat(sent()).map(SubmitterTest::size).containsExactly(1, 1);
    }

    @Test
    void shouldReleaseAPromiseWhenItAsksAnotherServer() {
        publish(message(), OTHER, GROUP);
        sent();
        NodeId better = TestPeers.add(peers, "better", Rank.SERVER_WITH_DISK);
        submitter.onReset(server);
        assertThat(next().getSubmissions().getReleasedList()).containsExactly(1L, 2L);
        assertThat(sentTo(better)).hasSize(2);
    }

    @Test
    void shouldStateThePublisherOnlyWithALimitOrAnId() {
        Sender limited = new Sender("limited", Sender.Allowance.UNLIMITED, new Sender.Allowance(500, "rule"));
        publish(message().sentBy(Sender.named("free")));
        publish(message().sentBy(limited));
        assertThat(next().getSubmissions().getJobsList())
                .map(Submission::getPrincipal, Submission::getAllowedBytes, Submission::getShared)
                .containsExactly(tuple("", 0L, false), tuple("limited", 500L, false));
        publishOrdered("k", 0);
        publish(message(JobHeaders.DEDUP_ID, "1").sentBy(Sender.named("free")));
        assertThat(next().getSubmissions().getJobs(0))
                .matches(one -> one.getPrincipal().equals("free") && one.getIdLow() != 0);
    }

    @Test
    void shouldLetAStepOfTheClockChangeOnlyAJobThatIsDueAtATimeOfDay() {
        publish(message(JobHeaders.DELAY_MS, Long.toString(HOUR)));
        publish(message(
                JobHeaders.DELIVER_AT,
                Instant.ofEpochMilli(disk.wallMs() + HOUR).toString()));
        disk.stepMs = MINUTE;
        submitter.advance();
        assertThat(post.jobsIn(lastTo(server)))
                .map(job -> job.status().delayMs(nowNs))
                .containsExactly(HOUR + 1, HOUR - MINUTE + 1);
    }

    @Test
    void shouldAskAServerForTheHolderAndFailWithItsLastWord() {
        publish(message(JobHeaders.ORDER_KEY, "k"));
        KeyNote question = next();
        assertThat(size(question)).isZero();
        answer(server, question, Verdicts.newBuilder().setProblem("the disk is away"));
        assertAfter(20, () -> !sent().isEmpty());
        pass(20 * SECOND);
        submitter.advance();
        assertThat(reasons()).containsExactly("the disk is away");
    }

    @Test
    void shouldLearnTheHolderFromAnAnswer() {
        publish(message(JobHeaders.ORDER_KEY, "k"));
        KeyNote question = next();
        answer(question.toBuilder()
                .setHolder(question.getHolder().toBuilder().setNode("server").setEpoch(1))
                .build());
        pass(20);
        assertThat(size(next())).isOne();
    }

    @Test
    void shouldRefuseTheQueuedJobsBehindARefusedOneOfTheirKey() {
        publishOrdered("a", 1);
        KeyNote note = next();
        publishOrdered("a", 1);
        publishOrdered("b", 1);
        answer(note, Kind.NO_ROOM);
        assertThat(reasons()).hasSize(2).last().asString().startsWith("an earlier job with this order key was refused");
        assertThat(submitter.fences().bytes()).isPositive();
        assertThat(size(next())).isOne();
    }

    @Test
    void shouldRefuseTheJobsBehindOneThatHasTimedOut() {
        publishOrdered("a", 1);
        next();
        pass(SECOND);
        publishOrdered("a", 1);
        pass(19 * SECOND);
        submitter.advance();
        assertThat(reasons()).hasSize(2).first().asString().contains("are out of reach");
    }

    @Test
    void shouldSendAtMost32JobsOfAKeyThatHasToWaitAndNotTimeThemOut() {
        publishOrdered("a", 40);
        KeyNote all = next();
        publishOrdered("b", 1);
        pass(15 * SECOND);
        answerAll(all, Kind.LATER);
        nowNs += ns(20) - 1;
        assertThat(sent()).isEmpty();
        nowNs++;
        assertThat(size(next())).isEqualTo(33);
        assertAfter(20 * SECOND - 20, this::hasReplied);
    }

    @Test
    void shouldGoOnAtOnceIfOnlySomeJobsHaveToWait() {
        publishOrdered("a", 40);
        KeyNote all = next();
        answer(
                all,
                IntStream.range(0, 40)
                        .mapToObj(i -> i == 0 ? Kind.TAKEN : Kind.LATER)
                        .toArray(Kind[]::new));
        publishOrdered("a", 40);
        answerAll(next(), Kind.TAKEN);
        assertThat(size(next())).isEqualTo(79 - 32);
    }

    @Test
    void shouldLetQuestionsAndSubmissionsTakeTurns() {
        publish(message());
        publish(message(), OTHER, GROUP);
        KeyNote question = sent().get(0);
        assertThat(question.getSubmissions().getAsks()).isTrue();
        publish(message(), OTHER, GROUP);
        answer(question, Kind.TAKEN);
        KeyNote submission = next();
        assertThat(submission.getSubmissions().getAsks()).isFalse();
        answer(submission, Kind.TAKEN);
        assertThat(next().getSubmissions().getAsks()).isTrue();
    }

    @Test
    void shouldRefuseOnlyTheLaterJobsOfAKeyWhoseJobGetsNoPromise() {
        publishOrdered("a", 1);
        publish(message(JobHeaders.ORDER_KEY, "a"), OTHER, GROUP);
        publishOrdered("a", 1);
        answer(sent().get(0), Kind.NO_ROOM);
        assertThat(reasons()).hasSize(2).startsWith("why");
        assertThat(sent()).map(SubmitterTest::size).contains(1);
    }

    @Test
    void shouldRepeatASubmissionAtTheServerThatHasItsMark() {
        publish(message());
        KeyNote lost = next();
        TestPeers.add(peers, "better", Rank.SERVER_WITH_DISK);
        submitter.onReset(server);
        TestPeers.remove(peers, server);
        server = server("replica");
        KeyNote search = next();
        assertThat(search.getSerial()).isGreaterThan(lost.getSerial());
        submitter.onNote(server, search.toBuilder().setFound(Found.OWNED).build());
        assertThat(sequences(next())).isEqualTo(sequences(lost));
    }

    @Test
    void shouldStateTheClaimOnlyForJobsWithKeys() {
        publishOrdered("k", 1);
        publish(message());
        assertThat(sent()).map(note -> note.getHolder().getEpoch()).containsExactly(1L, 0L);
    }

    @Test
    void shouldFailAMessageWithTheReasonOfTheGroupThatHasNotAnswered() {
        holders.learn(KeyHolder.newBuilder()
                .setGroup("o")
                .setNode(server.value())
                .setEpoch(1)
                .build());
        publish(message(JobHeaders.ORDER_KEY, "k"), OTHER, GROUP);
        answer(sent().get(0), Kind.TAKEN);
        pass(20 * SECOND);
        submitter.advance();
        assertThat(reasons()).singleElement().asString().contains("the group 'w'");
    }
}
