package io.nexusd.core.jobs.operations;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.proto.jobs.JobState.STATE_WAITING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.Visits;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobStatus;
import io.nexusd.model.MessageIds;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.ErrorCount;
import io.nexusd.proto.jobs.FreedIds;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListedJob;
import io.nexusd.proto.jobs.PageToken;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class JobTaskTest extends DispatchFixture {
    private final JobChanges changes = new JobChanges(parts, room, rules);
    private final Selections selections = new Selections();
    private boolean isImporting;
    private final TargetLookups lookups = new TargetLookups(parts, group -> isImporting, group -> false);

    private JobCommand.Builder command(Verb verb) {
        return JobCommand.newBuilder()
                .setVerb(verb)
                .addGroups(GROUP)
                .setLimit(50)
                .setIssued(clock.next());
    }

    private JobTask begin(JobCommand.Builder command) {

        return new JobTask(parts, changes, lookups, selections, command.build(), group -> isImporting);
    }

    private JobProgress finish(JobTask task) {
        for (int turns = 0; turns < 100 && !task.isEnded(); turns++) {
            task.advance();
            if (task.movesFrom(GROUP)) {
                answersToLookups().forEach(answer -> lookups.onFound(peer, answer));
            }
            lookups.advance();
            settle();
        }
        assertThat(task.isEnded()).isTrue();
        return task.progress(List.of("away"));
    }

    private JobProgress run(JobCommand.Builder command) {
        return finish(begin(command));
    }

    private List<JobView> list(JobCommand.Builder command) {
        return run(command).getListedList().stream().map(ListedJob::getView).toList();
    }

    private static String idOf(JobCopy job) {
        return job.message().messageId();
    }

    /** Puts each job into a segment of its own. */
    private List<JobCopy> spillSegments(int count) {
        List<JobCopy> jobs = Stream.generate(() -> large(1024)).limit(count).toList();
        jobs.forEach(this::spill);
        return jobs;
    }

    @Test
    void shouldRetryOneSegmentWithoutVisitingAllLaterOnes() {
        spillSegments(100);
        settle();
        JobTask task = begin(command(Verb.RETRY));
        task.advance();
        assertThat(new Visits(task).during(disk::answer).get("JobTask.steps")).isLessThan(20);
        finish(task);
    }

    /** A job that fills a segment of the target, and whose id begins with a time. */
    private String spillInTarget(long timeMs) {
        String id = new UUID(timeMs << 16 | 0x7000, Long.MIN_VALUE).toString();
        group(OTHER);
        spill(new JobCopy(OTHER, Packed.of(messageOfSize(1 << 20).withId(id)), JobStatus.NEW));
        settle();
        return id;
    }

    private Set<String> findInTarget(String... ids) {
        List<TargetLookups.Result> results = new ArrayList<>();
        lookups.ask(command(Verb.MOVE).addTargets(OTHER).build(), List.of(ids), results::add);
        answersToLookups().forEach(answer -> lookups.onFound(peer, answer));
        for (int turns = 0; turns < 1000 && results.isEmpty(); turns++) {
            lookups.advance();
            settle();
        }
        return results.getFirst().found().keySet();
    }

    @Test
    void shouldLookForTheMessagesOfOneStepWithoutVisitingAllSegmentsOfTheTarget() {
        List<String> ids = IntStream.range(0, 60).mapToObj(this::spillInTarget).toList();
        assertThat(findInTarget(ids.get(0))).containsExactly(ids.get(0));
        findInTarget(ids.get(1));
        String later = spillInTarget(1000);

        Map<String, Long> visits = new Visits(List.of(lookups, store))
                .during(() ->
                        assertThat(findInTarget(ids.get(30), later, "absent")).containsOnly(ids.get(30), later));

        assertThat(visits)
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(50));
    }

    @Test
    void shouldFindTheSegmentsOfAGroupWithoutVisitingThoseOfOthers() {
        IntStream.range(0, 100).forEach(i -> spill(1, "$share/g" + i + "/j/#", JobStatus.NEW));
        Job job = admit(job());
        settle();
        // The first question counts the segments that have changed.
        store.segments().ofGroup(OTHER);
        assertThat(new Visits(store)
                        .during(() -> assertThat(store.segments().ofGroup(GROUP))
                                .containsExactly(job.place().segment())))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(20));
    }

    private void addEachKind() {
        for (JobStatus status : List.of(JobStatus.NEW, delayed(HOUR), JobStatus.due(1, HOUR, "", nowNs), failed())) {
            admit(1, GROUP, status);
            spill(1, GROUP, status);
        }
        leasedTo(peer);
        store.detach(admit(job()), lease(1, 5));
    }

    /** Returns the digest under which the id of a job is remembered. */
    private UUID remember(JobCopy job) {
        UUID id = UUID.fromString(idOf(job));
        String stated = job.message().header(JobChanges.DEDUP_ID);
        UUID digest = stated.isEmpty()
                ? id
                : new Digests().ofId(job.group(), job.message().topic(), job.principal(), stated);
        store.ids()
                .put(new IdTable.Entry(
                        "w", digest, id.getMostSignificantBits(), id.getLeastSignificantBits(), nowNs + ns(HOUR)));
        return digest;
    }

    @ParameterizedTest
    @CsvSource({"STATE_WAITING, 2", "STATE_DELAYED, 4", "STATE_FAILED, 2", "STATE_RUNNING, 2"})
    void shouldListOneStateFromMemoryAndItsTable(JobState state, int jobs) {
        addEachKind();
        assertThat(list(command(Verb.LIST).setState(state)))
                .map(JobView::getState)
                .hasSize(jobs)
                .containsOnly(state);
        assertThat(disk.reads.size()).isLessThan(3);
    }

    @Test
    void shouldDescribeAJob() {
        leasedTo(peer);
        store.detach(admit(job()), lease(3, 5));
        admit(job(GROUP, JobStatus.due(1, 500, "oops", nowNs)));
        admit(job(GROUP, failed(), JobHeaders.DEAD_LETTER_ERROR, "earlier"));
        pass(100);
        assertThat(list(command(Verb.LIST)))
                .allMatch(view -> view.getAgeMs() == 100 && !view.hasContent())
                .map(
                        JobView::getWorker,
                        JobView::getAttempts,
                        JobView::getDueInMs,
                        JobView::getFailedAgoMs,
                        JobView::getError)
                .containsExactly(
                        tuple("peer", 0, 0L, 0L, ""),
                        tuple("", 2, 0L, 0L, ""),
                        tuple("", 1, 400L, 0L, "oops"),
                        tuple("", 1, 0L, 100L, "earlier"));
        assertThat(list(command(Verb.SHOW))).allMatch(JobView::hasContent);
    }

    @Test
    void shouldSelectByKeyIdAndTopic() {
        Job first = admit(ordered("k"));
        admit(ordered("k"));
        admit(job(DEDUP_ID, "1"));
        assertThat(list(command(Verb.LIST).setOrderKey("k")))
                .map(JobView::getBlockedBy)
                .containsExactly("", idOf(first.copy()));
        assertThat(list(command(Verb.LIST).setDedupId("1"))).hasSize(1);
        assertThat(list(command(Verb.LIST).setTopic("j/2"))).isEmpty();
        assertThat(list(command(Verb.LIST).setTopic("j/+"))).hasSize(3);
    }

    @Test
    void shouldListEachJobOnceInPages() {
        addEachKind();
        spill(4, GROUP, JobStatus.NEW);
        admit(4, GROUP);
        List<String> ids = new ArrayList<>();
        PageToken.Builder token = PageToken.newBuilder();
        for (int page = 0; page < 9; page++) {
            List<ListedJob> jobs =
                    run(command(Verb.LIST).setLimit(2).setAfter(token)).getListedList();
            assertThat(jobs).hasSize(2);
            for (ListedJob job : jobs) {
                ids.add(job.getView().getId());
                token.setNumber(job.getNumber()).setKey(job.getKey());
            }
        }
        assertThat(ids).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void shouldReadNoMoreThanAnAnswerNeeds() {
        List<JobCopy> jobs = spillSegments(4);
        run(command(Verb.LIST).setLimit(2));
        assertThat(disk.reads).hasSize(2);
        JobProgress shown = run(command(Verb.SHOW).addIds(idOf(jobs.get(0))));
        assertThat(disk.reads).hasSize(3);
        assertThat(shown.getSilentNodesList()).isEmpty();
        assertThat(run(command(Verb.SHOW).addIds("unknown")).getSilentNodesList())
                .containsExactly("away");
        assertThat(disk.reads).hasSize(7);
        run(command(Verb.LIST)
                .setAfter(PageToken.newBuilder().setNumber(jobs.get(3).id().number())));
        assertThat(disk.reads).hasSize(8);
        run(command(Verb.LIST).setState(JobState.STATE_FAILED));
        assertThat(disk.reads).hasSize(8);
    }

    @ParameterizedTest
    @CsvSource({
        "RETRY, STATE_ANY, 4, 0",
        "RETRY, STATE_DELAYED, 4, 0",
        "RETRY, STATE_WAITING, 0, 0",
        "MOVE, STATE_ANY, 8, 2",
        "DELETE, STATE_ANY, 10, 0"
    })
    void shouldChangeWhatADryRunCounts(Verb verb, JobState state, long changed, long skipped) {
        addEachKind();
        for (boolean isDry : List.of(true, false)) {
            assertThat(effects.removed).isEmpty();
            assertThat(run(command(verb).setState(state).addTargets(OTHER).setDryRun(isDry)))
                    .extracting(JobProgress::getChanged, JobProgress::getSkipped)
                    .containsExactly(changed, skipped);
        }
        assertThat(effects.balance).isEqualTo(verb == Verb.DELETE ? 1 : 10);
        assertThat(stored(GROUP).size() + stored(OTHER).size()).isEqualTo(verb == Verb.DELETE ? 0 : 10);
        assertThat(effects.removed).doesNotContainKey(verb == Verb.DELETE ? Removal.MOVED : Removal.DELETED);
        assertThat(store.has(OTHER)).isEqualTo(verb == Verb.MOVE);
    }

    @Test
    void shouldResetTheAttemptsOfFailedJobsOnly() {
        List<String> ids = Stream.of(JobStatus.NEW, failed(), JobStatus.due(2, HOUR, "", nowNs))
                .map(status -> idOf(admit(job(GROUP, status)).copy()))
                .toList();
        groups.expire(group(GROUP));
        JobProgress retried = run(command(Verb.RETRY).addAllIds(ids));
        assertThat(retried.getSkipped()).isOne();
        assertThat(retried.getFoundIdsList()).isEqualTo(ids);
        assertThat(list(command(Verb.LIST).setState(STATE_WAITING)))
                .map(JobView::getAttempts)
                .containsExactly(0, 0, 2);
        assertThat(group(GROUP).isExpired()).isFalse();
        assertThat(stored(GROUP)).map(JobCopy::deliveries).containsExactly(0, 0, 2);
    }

    @Test
    void shouldReturnADeadLetterToItsGroup() {
        String id = message().messageId();
        for (String topic : List.of("j/7", "foreign")) {
            admit(new JobCopy(
                    GROUP,
                    Packed.of(message(
                                    "own",
                                    "1",
                                    JobHeaders.DEAD_LETTER_ID,
                                    id,
                                    JobHeaders.DEAD_LETTER_TOPIC,
                                    topic,
                                    JobHeaders.DEAD_LETTER_GROUP,
                                    "o/j/#")
                            .withId(MessageIds.ofDeadLetters().next(1))),
                    JobStatus.NEW));
        }
        assertThat(run(command(Verb.RETRY).addTargets(GROUP)).getSkipped()).isEqualTo(2);
        assertThat(run(command(Verb.RETRY)).getChanged()).isOne();
        assertThat(store.queue(OTHER).oldest().message().unpack())
                .extracting(Envelope::messageId, Envelope::topic, Envelope::headers)
                .containsExactly(id, "j/7", Map.of("own", "1"));
    }

    @Test
    void shouldMoveAJobOnlyToAGroupThatMatchesAndLacksIt() {
        admit(new JobCopy(OTHER, admit(job()).message(), JobStatus.NEW));
        assertThat(run(command(Verb.MOVE).addTargets("$share/o/x")).getSkipped())
                .isOne();
        run(command(Verb.MOVE).addTargets(OTHER));
        assertThat(store.all()).hasSize(1);
    }

    @Test
    void shouldMoveAnIdForTheRestOfItsWindow() {
        List<String> names = new ArrayList<>();
        store.ids().onStray(id -> names.add(id.group()));
        admit(job(DEDUP_ID, "old"));
        pass(4 * MINUTE);
        spill(new JobCopy(GROUP, Packed.of(message(DEDUP_ID, "1")), JobStatus.NEW));
        pass(2 * MINUTE);
        run(command(Verb.MOVE).addTargets(OTHER));
        assertThat(store.ids().table().of("o"))
                .map(IdTable.Entry::digest, IdTable.Entry::untilNs)
                .containsExactly(tuple(new Digests().ofId(OTHER, "j/1", "", "1"), nowNs + ns(3 * MINUTE)));
        changes.flush();
        assertThat(names).containsExactly("o");
    }

    @Test
    void shouldMoveTheJobsOfABusyKeyWhenItsRunningJobEnds() {
        store.keyQueues().setHeld("w", true);
        Job running = admit(ordered("k"));
        store.claim(running, SELF, 1, 0);
        admit(ordered("k"));
        admit(ordered("idle"));
        run(command(Verb.MOVE).addTargets(OTHER));
        Job later = admit(ordered("k"));
        assertThat(store.queue(OTHER).queued()).isOne();
        store.complete(running, true);
        readPages(store::advanceKeys);
        assertThat(store.queue(OTHER).queued()).isEqualTo(2);
        assertThat(later.state()).isEqualTo(State.WAITING);
        assertThat(effects.balance).isEqualTo(3);
    }

    @Test
    void shouldFreeTheIdsOfDeletedJobsOnAllOwners() {
        UUID deleted = remember(admit(job(DEDUP_ID, "1")).copy());
        UUID done = remember(job());
        admit(job());
        run(command(Verb.DELETE));
        changes.flush();
        assertThat(store.ids().get("w", deleted)).isNull();
        assertThat(store.ids().get("w", done)).isNotNull();
        assertThat(sentTo(peer))
                .map(note -> note.getJobControl().getFreedIds().getMessageIdsCount())
                .containsExactly(1);
    }

    @Test
    void shouldFreeOnlyTheIdsOfPurgedJobs() {
        UUID waiting = remember(admit(job(DEDUP_ID, "1")).copy());
        UUID failed = remember(admit(job(GROUP, failed(), DEDUP_ID, "2")).copy());
        UUID done = remember(job());
        JobCopy onDisk = job(DEDUP_ID, "3");
        spill(onDisk);
        UUID spilled = remember(onDisk);
        changes.purge(GROUP, false);
        assertThat(store.ids().get("w", waiting)).isNull();
        assertThat(store.ids().get("w", spilled)).isNull();
        assertThat(store.ids().get("w", failed)).isNotNull();
        assertThat(store.ids().get("w", done)).isNotNull();
    }

    @Test
    @LongRun
    void shouldKeepTheIdsOfFinishedJobsWhenALargeBacklogIsPurged() {
        UUID done = remember(job(DEDUP_ID, "done"));
        List<UUID> purged = new ArrayList<>();
        for (int i = 0; i < 140_000; i++) {
            JobCopy onDisk = job(DEDUP_ID, "id" + i);
            spill(onDisk);
            purged.add(remember(onDisk));
        }
        changes.purge(GROUP, false);
        assertThat(store.ids().get("w", done)).isNotNull();
        assertThat(purged).allMatch(digest -> store.ids().get("w", digest) == null);
    }

    @Test
    void shouldNotFreeAnIdThatALaterJobHas() {
        JobCopy deleted = job(DEDUP_ID, "1");
        UUID digest = remember(job(DEDUP_ID, "1"));
        changes.onDeleted(deleted);
        changes.flush();
        assertThat(store.ids().get("w", digest)).isNotNull();
    }

    @Test
    void shouldFreeAllIdsButNoMarkIfAnOlderNodeCannotNameThem() {
        JobCopy onDisk = job(DEDUP_ID, "1");
        spill(onDisk);
        UUID spilled = remember(onDisk);
        IdTable.Entry mark = store.ids().put(id(1, HOUR));
        changes.onFreed(FreedIds.newBuilder().setGroup("w").setAll(true).build());
        assertThat(store.ids().get("w", spilled)).isNull();
        assertThat(store.ids().get("w", mark.digest())).isEqualTo(mark);
    }

    @Test
    void shouldLeaveJobsAloneThatFollowTheCommand() {
        spill(1, GROUP, JobStatus.NEW);
        JobTask task = begin(command(Verb.DELETE));
        task.advance();
        Job later = admit(job());
        assertThat(finish(task).getChanged()).isOne();
        assertThat(store.all()).containsExactly(later);
    }

    @ParameterizedTest
    @EnumSource(names = {"DELETE", "MOVE"})
    void shouldListAndChangeJobsFromAClockThatWasAhead(Verb verb) {
        List<JobCopy> jobs = Stream.of(0L, DAY, 2 * DAY)
                .map(aheadMs ->
                        new JobCopy(GROUP, Packed.of(message().numbered(clock.next() + ns(aheadMs))), JobStatus.NEW))
                .toList();
        spill(jobs.get(2));
        admit(jobs.get(1));
        spill(jobs.get(0));
        assertThat(list(command(Verb.LIST)))
                .map(JobView::getId)
                .isEqualTo(jobs.stream().map(JobTaskTest::idOf).toList());
        assertThat(run(command(verb).addTargets(OTHER)).getChanged()).isEqualTo(3);
        assertThat(stored(GROUP)).isEmpty();
        assertThat(stored(OTHER)).hasSize(verb == Verb.MOVE ? 3 : 0);
    }

    @Test
    void shouldChangeAJobOnceThatIsLoadedOrEndsDuringTheRead() {
        spill(2, GROUP, JobStatus.NEW);
        Job done = admit(job());
        paging.advance();
        JobTask task = begin(command(Verb.MOVE).addTargets(OTHER));
        task.advance();
        store.complete(done, true);
        assertThat(finish(task).getChanged()).isEqualTo(2);
        assertThat(stored(OTHER)).hasSize(2);
        assertThat(store.has(GROUP)).isFalse();
    }

    @Test
    void shouldStartNoOrderedJobDuringAMoveAndKeepTheOrder() {
        store.keyQueues().setHeld("w", true);
        store.keyQueues().setHeld("o", true);
        List<JobCopy> jobs = List.of(ordered("k"), ordered("k"), ordered("k"));
        Job first = admit(jobs.get(0));
        spill(jobs.get(1));
        admit(jobs.get(2));
        JobTask task = begin(command(Verb.MOVE).addTargets(OTHER));
        task.advance();
        store.advanceKeys();
        assertThat(first.state()).isEqualTo(State.BLOCKED);
        finish(task);
        for (JobCopy job : jobs) {
            readPages(store::advanceKeys);
            assertThat(store.queue(OTHER).jobs(State.WAITING))
                    .map(next -> idOf(next.copy()))
                    .containsExactly(idOf(job));
            store.complete(store.queue(OTHER).nextFor(SELF), true);
        }
    }

    @Test
    void shouldChangeOneSegmentAtATime() {
        List<Job> jobs = Stream.generate(() -> admit(large(1024))).limit(4).toList();
        JobTask task = begin(command(Verb.DELETE));
        task.advance();
        task.advance();
        assertThat(store.all()).hasSize(3);
        store.end(jobs.get(3));
        assertThat(finish(task).getChanged()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"DELETE, 1", "MOVE, 0"})
    void shouldStopWaitingForJobsThatAreYetToCome(Verb verb, long changed) {
        spill(1, GROUP, JobStatus.NEW);
        isImporting = true;
        JobTask task = begin(command(verb).addTargets(OTHER));
        assertAfter(5 * SECOND, () -> {
            task.advance();
            return task.progress(List.of()).getSilentNodesList().contains("self");
        });
        assertThat(finish(task).getChanged()).isEqualTo(changed);
    }

    @Test
    void shouldNameItselfIfItsDiskFails() {
        addEachKind();
        disk.setFailing(true);
        assertThat(run(command(Verb.LIST)).getSilentNodesList()).contains("self");
        assertThat(run(command(Verb.PAUSE).clearGroups()).getSilentNodesList()).containsExactly("self");
    }

    @Test
    void shouldNameItselfIfJobsAreLeaving() {
        Job job = admit(job());
        spill(1, GROUP, JobStatus.NEW);
        JobTask task = begin(command(Verb.DELETE));
        task.advance();
        disown(job, peer);
        JobProgress progress = finish(task);
        assertThat(progress.getSilentNodesList()).contains("self");
        assertThat(progress.getChanged()).isZero();
    }

    private JobCommand.Builder held(Verb verb, String operation) {
        return command(verb).setOperation(operation).setDryRun(true).setHold(true);
    }

    @Test
    void shouldChangeOnlyTheJobsThatItsDryRunHasCounted() {
        admit(1, GROUP);
        spill(1, GROUP, JobStatus.NEW);
        admit(1, GROUP, delayed(100));
        assertThat(run(held(Verb.DELETE, "counted").setState(JobState.STATE_WAITING))
                        .getChanged())
                .isEqualTo(2);
        assertThat(selections.bytes()).isPositive();
        admit(25, GROUP);
        pass(200);
        assertThat(run(command(Verb.DELETE).setState(JobState.STATE_WAITING).setSelection("counted"))
                        .getChanged())
                .isEqualTo(2);
        assertThat(list(command(Verb.LIST).setState(JobState.STATE_WAITING))).hasSize(26);
        assertThat(selections.bytes()).isZero();
    }

    @Test
    void shouldLeaveAJobThatWasRetriedAfterItsDryRun() {
        JobCopy job = job(GROUP, failed());
        admit(job);
        assertThat(run(held(Verb.DELETE, "counted").addIds(idOf(job))).getChanged())
                .isOne();
        run(command(Verb.RETRY));
        assertThat(run(command(Verb.DELETE).addIds(idOf(job)).setSelection("counted"))
                        .getChanged())
                .isZero();
        assertThat(list(command(Verb.LIST))).hasSize(1);
    }

    @Test
    void shouldChangeNothingAndSaySoWithoutItsSelection() {
        admit(2, GROUP);
        for (int i = 0; i <= Selections.MAX_HELD; i++) {
            run(held(Verb.DELETE, "counted" + i));
        }
        JobProgress displaced = run(command(Verb.DELETE).setSelection("counted0"));
        nowNs += Selections.KEPT_NS + 1;
        JobProgress expired = run(command(Verb.DELETE).setSelection("counted1"));
        assertThat(List.of(displaced, expired))
                .allMatch(result -> result.getChanged() == 0 && result.getSilentNodesCount() == 2);
        assertThat(selections.bytes()).isZero();
    }

    @Test
    void shouldCountAndSelectAllJobsByTheirError() {
        spill(60, GROUP, JobStatus.failed(1, 0, "order 1 got HTTP 503", nowNs));
        admit(3, GROUP, JobStatus.failed(1, 0, "order 22 got HTTP 503", nowNs));
        admit(2, GROUP, JobStatus.failed(1, 0, "order 3 got HTTP 402", nowNs));
        admit(1, GROUP);
        assertThat(run(command(Verb.ERRORS).setState(JobState.STATE_FAILED)).getErrorsList())
                .map(ErrorCount::getError, ErrorCount::getJobs)
                .containsExactly(tuple("order # got HTTP 503", 63L), tuple("order # got HTTP 402", 2L));
        assertThat(run(command(Verb.DELETE).setError("order # got HTTP 503")).getChanged())
                .isEqualTo(63);
        assertThat(list(command(Verb.LIST))).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1"})
    void shouldNotMoveAMarkedJobThatIsCancelled(int cancelled, int moved) {
        group(GROUP);
        List<Job> jobs = Stream.of("1", "2")
                .map(number -> admit(job(
                        JobHeaders.ORDER_KEY, "k",
                        JobHeaders.ORDER_NUMBER, number,
                        JobHeaders.KEEP_MS, "60000",
                        JobHeaders.TRACKED_BY, "shop",
                        JobHeaders.MOVES_TO, OTHER)))
                .toList();
        settle();
        // A job gets the mark while its state is uncertain, and ends only after the keys have advanced.
        Job job = jobs.get(cancelled);
        replication.cancel(job.place().segment(), job.place().slot(), job.status());

        store.keyQueues().setHeld("w", true);
        store.advanceKeys();
        settle();

        assertThat(store.select(one -> one.id.group().equals(OTHER))).hasSize(moved);
        assertThat(job.isOpen()).isTrue();
    }
}
