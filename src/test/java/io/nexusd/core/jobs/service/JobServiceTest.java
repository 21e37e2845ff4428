package io.nexusd.core.jobs.service;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static io.nexusd.model.JobHeaders.REQUIRE_JOB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Interests;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Links.Prospect;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.Drainable;
import io.nexusd.core.cluster.RouterFixture;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.intake.Intake;
import io.nexusd.core.jobs.intake.JobPlan;
import io.nexusd.core.jobs.store.Admission;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.replay.ReplayLimits;
import io.nexusd.core.replay.ReplayNode;
import io.nexusd.core.store.Store;
import io.nexusd.model.Bytes;
import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Rank;
import io.nexusd.model.Sender;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.Pause;
import io.nexusd.proto.jobs.WorkerTerms;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.sim.load.Simulated;
import io.nexusd.telemetry.MeterId;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The jobs of one node against the bus: refusals, meters, the log and the drain. */
@Simulated
class JobServiceTest {
    private final Map<String, String> keys = new HashMap<>(Map.of("jobs.groups", "w/j/#"));
    private final MessageIds ids = new MessageIds();
    private final Routes routes = new Routes();
    private final List<Jobs.Lease> leases = new ArrayList<>();
    private final List<Boolean> receipts = new ArrayList<>();
    private final List<Envelope> arrived = new ArrayList<>();
    private RouterFixture router;
    private ReplayNode replay;
    private JobOutlet outlet;
    private JobService jobs;

    private static final class Routes implements JobRoutes {
        private final List<NodeId> members = new ArrayList<>();
        private boolean hasSubscribers;

        @Override
        public boolean hasNode(String group) {
            return !members.isEmpty();
        }

        @Override
        public boolean isRouted(NodeId id, List<String> filters) {
            return members.contains(id);
        }

        @Override
        public List<Long> subscriptions(String topic) {
            return List.of();
        }

        @Override
        public boolean hasReceiversBesides(String topic, List<String> groups) {
            return hasSubscribers;
        }
    }

    private static final class Batch implements JobBatch {
        private final List<JobId> jobs = new ArrayList<>();
        private final List<Acceptance> deferred = new ArrayList<>();
        private Optional<Routing.Refused> refusal;
        private Copies copies;
        private String withdrawn;

        @Override
        public void addJob(int index, JobId job, Admission admission) {
            jobs.add(job);
        }

        @Override
        public Consumer<Acceptance> defer(int index, int groups) {
            return deferred::add;
        }

        @Override
        public Future<?> withDeferred(Future<?> others) {
            return others;
        }

        @Override
        public void withdrawJobs(String reason) {
            withdrawn = reason;
        }

        @Override
        public void setCopies(Copies stated) {
            copies = stated;
        }

        @Override
        public List<JobId> jobs() {
            return jobs;
        }

        @Override
        public long receipt() {
            return 1;
        }
    }

    @BeforeEach
    void start() {
        router = new RouterFixture();
        Disk disk = router.disk(false);
        Store store = new Store("self");
        router.run(() -> {
            replay = new ReplayNode(
                    router.peers,
                    store,
                    "c",
                    new ReplayLimits(1 << 20, 0, 30_000_000_000L),
                    routes::isRouted,
                    event -> {});
            outlet = new JobOutlet(
                    router.bus,
                    router.meters,
                    router.peers,
                    routes,
                    replay,
                    (receipt, node, isDelivered) -> receipts.add(isDelivered),
                    arrived::add);
            jobs = new JobService(
                    router.bus.memory(),
                    router.notes,
                    disk,
                    routes,
                    outlet,
                    router.meters,
                    new TestSettings().build(keys));
            jobs.listen(router.bus);
            router.notes.listen(List.of(jobs));
            router.bus.on(Jobs.LEASED, leased -> leases.addAll(leased.leases()));
            router.peers.joining().onFirstRoundDone();
        });
    }

    private void set(String key, String value) {
        keys.put(key, value);
        router.run(() -> jobs.apply(new TestSettings().build(keys)));
    }

    private Envelope message(String source, String topic, Map<String, String> headers) {
        return router.call(() -> replay.append(
                new Envelope(
                        ids.next(1),
                        topic,
                        Bytes.utf8("x"),
                        "",
                        System.currentTimeMillis(),
                        source,
                        false,
                        "",
                        0,
                        headers,
                        Envelope.NEVER),
                System.nanoTime()));
    }

    private JobCopy job(String source, JobStatus status) {
        return new JobCopy(GROUP, Packed.of(message(source, "j/1", Map.of())), status);
    }

    private Batch publish(Envelope message) {
        Batch batch = new Batch();
        JobOptions options = JobOptions.of(message);
        router.run(() -> {
            JobPlan plan = jobs.plan(message, options);
            batch.refusal = jobs.mayBeJob(plan, message, options)
                    ? jobs.keepingOrder(message, options, 0, () -> jobs.refusal(plan, message, options, 0))
                    : Optional.empty();
            if (batch.refusal.isEmpty()) {
                jobs.add(plan, message, options, routes.hasSubscribers, 0, batch);
                jobs.track(batch);
                jobs.confirmed(batch);
            }
        });
        return batch;
    }

    private Batch publish(String topic) {
        return publish(message("self", topic, Map.of()));
    }

    private Batch publish(String topic, String header, String value) {
        return publish(message("self", topic, Map.of(header, value)));
    }

    private static String refusal(Batch batch) {
        return batch.refusal
                .map(refused -> refused.cause() + " " + refused.reason())
                .orElse("");
    }

    private void join(long handle, String group, boolean acknowledges) {
        router.run(() -> jobs.onJoined(
                new Interests.Subscribe(
                        handle,
                        List.of(),
                        "",
                        false,
                        Optional.of(WorkerTerms.getDefaultInstance()).filter(terms -> acknowledges),
                        Optional.empty(),
                        true,
                        "s" + handle,
                        ""),
                List.of(group)));
    }

    private void report(int credit, Jobs.LeaseEnd... ends) {
        router.run(() -> router.bus.publish(Jobs.REPORTED, new Jobs.Reported(Map.of(1L, credit), List.of(ends))));
    }

    private void fillMemory() {
        router.bus.memory().open(Holder.RETAINED).set(RouterFixture.MEMORY_BYTES);
    }

    private void tick() {
        router.run(jobs::tick);
    }

    @Test
    void shouldMeasureItsJobs() {
        assertThat(router.metric(MeterId.JOBS_LIMIT_BYTES)).isEqualTo(1_000_000);
        assertThat(router.meters.registry().find(MeterId.JOBS_QUEUE.id()).timer())
                .isNotNull();
        publish("j/1");
        publish("j/2", DEDUP_ID, "1");
        router.run(() -> router.bus.request(
                Jobs.COMMAND,
                JobCommand.newBuilder()
                        .setVerb(JobCommand.Verb.PAUSE)
                        .addPauses(Pause.newBuilder().setGroup("w").setUntil(60_000))
                        .build()));
        router.pass(4000);
        tick();
        assertThat(Stream.of(
                                MeterId.MESSAGES_QUEUED,
                                MeterId.JOBS_WAITING,
                                MeterId.JOBS_DEDUP_IDS,
                                MeterId.JOBS_COPIES,
                                MeterId.JOBS_OLDEST_AGE_SECONDS,
                                MeterId.JOBS_PAUSED_SECONDS,
                                MeterId.JOBS_BYTES)
                        .map(id -> (long) router.metric(id)))
                .containsExactly(2L, 2L, 1L, 1L, 4L, 4L, jobs.node().backlogBytes());
        assertThat(router.meters.registry().find(MeterId.JOBS_DONE.id()).functionCounter())
                .isNotNull();
        assertThat(router.bus.memory().held())
                .isEqualTo(jobs.node().bytes()
                        + jobs.node().groupBytes()
                        + jobs.node().replication().overheadBytes());
        assertThat(router.call(() -> router.bus.request(Jobs.FIGURES)).result().groups())
                .hasSize(1);
        set("jobs.groups", "o/x");
        router.run(() -> router.bus.request(
                Jobs.CENSUS, Census.newBuilder().setAction(Action.DELETE).build()));
        tick();
        assertThat(router.metric(MeterId.JOBS_WAITING)).isZero();
    }

    @Test
    void shouldTimeTheFirstDeliveryFromTheDueTime() {
        publish("j/1", DELAY_MS, "1000");
        router.pass(1500);
        join(1, GROUP, true);
        assertThat(jobs.node().members().isSpread(GROUP)).isTrue();
        report(1);
        report(1, new Jobs.LeaseEnd(1, Result.RETURNED, 1, 0, "oops"));
        report(1, new Jobs.LeaseEnd(2, Result.DONE, 2, 0, ""));
        assertThat(leases)
                .map(Jobs.Lease::lastError, Jobs.Lease::fromPeer)
                .containsExactly(tuple("", false), tuple("oops", false));
        assertThat(router.meters.jobTimers().of(GROUP).queue().totalTime(TimeUnit.MILLISECONDS))
                .isBetween(500.0, 510.0);
        assertThat(receipts).containsExactly(true);
        assertThat(arrived).isEmpty();
    }

    @Test
    void shouldCountAJobOfAPeerAsArrivedOnce() {
        JobCopy first = job("peer", JobStatus.NEW);
        JobCopy again = job("peer", JobStatus.NEW.started());
        router.run(() -> {
            outlet.lease(1, 1, first, false);
            outlet.lease(2, 1, first, true);
            outlet.lease(3, 1, again, false);
            outlet.delivered(first);
        });
        assertThat(arrived).map(Envelope::number).containsExactly(first.id().number());
        assertThat(router.metric(MeterId.MESSAGES_DELIVERED, "delivery_type", "remote"))
                .isOne();
    }

    @Test
    void shouldSayWhyThereIsNoGroup() {
        assertThat(refusal(publish("x"))).isEmpty();
        assertThat(refusal(publish("x", REQUIRE_JOB, "true"))).startsWith("NO_GROUP the publish requires");
        router.peers.joining().setProspect(Prospect.NAMED);
        assertThat(refusal(publish("x", DELAY_MS, "5"))).startsWith("POSTPONED only a job");
    }

    @Test
    void shouldRefuseOrWithdrawAJobWithoutItsSecondCopy() {
        set("jobs.standby", "false");
        NodeId peer = router.add("peer", Rank.SERVER);
        assertThat(publish("j/1").copies).isEqualTo(new Copies(1, 0));
        set("jobs.min-copies", "2");
        Batch first = publish("j/1", JobHeaders.RESEND_ID, "r");
        Batch resent = publish("j/1", JobHeaders.RESEND_ID, "r");
        TestPeers.remove(router.peers, peer);
        router.pass(30);
        assertThat(first.withdrawn).isEqualTo(Intake.NO_STANDBY);
        assertThat(resent.deferred.get(0).refusal()).isPresent();
        assertThat(refusal(publish("j/1", ORDER_KEY, "k"))).isEqualTo("POSTPONED " + Intake.NO_STANDBY);
        assertThat(refusal(publish("j/2", ORDER_KEY, "k"))).contains("an earlier job");
        assertThat(refusal(publish("x"))).isEmpty();
    }

    @Test
    void shouldAnswerAResendLikeItsFirstPublish() {
        Batch first = publish("j/1", JobHeaders.RESEND_ID, "r");
        publish("j/2");
        assertThat(publish("j/1", JobHeaders.RESEND_ID, "r").deferred)
                .map(Acceptance::copies)
                .containsExactly(first.copies);
        assertThat(jobs.node().open()).isEqualTo(2);
    }

    @Test
    void shouldRefuseAtTheLimitsOfPrincipalAndMemory() {
        Sender shop = new Sender("shop", Sender.Allowance.UNLIMITED, new Sender.Allowance(500, "rule"));
        assertThat(publish(message("self", "j/1", Map.of()).sentBy(shop)).refusal)
                .isEmpty();
        assertThat(refusal(publish(message("self", "j/1", Map.of()).sentBy(shop))))
                .contains("job-bytes");
        assertThat(outlet.memoryLeft(7))
                .isEqualTo(router.bus.memory().threshold(Holder.JOBS)
                        - jobs.node().groupBytes()
                        - jobs.node().replication().overheadBytes()
                        - 7);
        fillMemory();
        assertThat(refusal(publish("j/1"))).startsWith("NO_ROOM").contains("a further job");
        assertThat(router.metric(MeterId.MEMORY_PRESSURE)).isOne();
    }

    @Test
    void shouldRefuseAJobWithoutRoomAlthoughItsTopicHasSubscribers() {
        join(1, "$share/o/x", true);
        fillMemory();
        routes.hasSubscribers = true;
        assertThat(refusal(publish("x"))).startsWith("NO_ROOM");
    }

    @Test
    void shouldSummarizeLossesInTheLog() {
        JobCopy job = job("self", JobStatus.NEW);
        outlet.dropped(Removal.EXPIRED, job);
        outlet.dropped(Removal.POLICY, GROUP, 0);
        outlet.dropped(Removal.DELETED, job);
        for (int i = 0; i < 25; i++) {
            outlet.dropped(Removal.GROUP_EXPIRED, "$share/g" + i + "/j", 2);
            outlet.failed(job);
            outlet.groupsEvicted(1);
        }
        tick();
        tick();
        assertThat(Stream.of(
                                "WARN jobs dropped",
                                "ERROR jobs dropped",
                                "jobs=12:",
                                "job failed",
                                "more jobs failed jobs=15",
                                "ended=25")
                        .map(text -> router.log(text).size()))
                .containsExactly(1, 20, 1, 10, 1, 1);
        assertThat(router.metric(MeterId.JOBS_LOST)).isEqualTo(50);
    }

    @Test
    void shouldWarnOfPlainMembersThatStay() {
        join(2, OTHER, false);
        join(3, OTHER, false);
        router.run(() -> jobs.onLeft(3));
        join(1, OTHER, true);
        tick();
        assertThat(router.log("without acknowledgements"))
                .singleElement()
                .asString()
                .contains("s2");
        assertThat(jobs.isPulled(OTHER)).isTrue();
        assertThat(jobs.distinct(jobs.groupsOf("j/1"))).containsExactlyInAnyOrder(GROUP, OTHER);
    }

    @Test
    void shouldFindTheMessagesThatAGroupHasMissed() {
        List<Long> numbers = Stream.generate(
                        () -> job("self", JobStatus.NEW).id().number())
                .limit(3)
                .toList();
        assertThat(router.call(() -> outlet.missedBy(GROUP, 0, numbers.get(0)))).hasSize(1);
        assertThat(router.call(() -> outlet.missedBy(GROUP, numbers.get(0)))).hasSize(2);
        routes.members.add(new NodeId("peer"));
        assertThat(outlet.missedBy(GROUP, 0)).isEmpty();
        assertThat(router.log("ERROR")).isEmpty();
    }

    @Test
    void shouldAwaitTheRosterOfADistantMemberWithANewGroup() {
        NodeId peer = router.add("peer", Rank.SERVER);
        assertThat(jobs.isAwaited(peer, List.of(GROUP))).isFalse();
        TestPeers.setNeighbours(router.peers);
        assertThat(jobs.isAwaited(peer, List.of(GROUP))).isTrue();
        routes.members.add(peer);
        assertThat(jobs.isAwaited(peer, List.of(GROUP, "plain"))).isFalse();
    }

    @Test
    void shouldContinueAWorkerOnlyInAGroupThatItsMeshHasKept() {
        join(1, GROUP, true);
        join(2, OTHER, true);
        Function<Jobs.Resumed, Future<Boolean>> ask =
                resumed -> router.call(() -> router.bus.request(Jobs.CONTINUES, resumed));
        assertThat(ask.apply(new Jobs.Resumed(1, true)).result()).isTrue();
        assertThat(ask.apply(new Jobs.Resumed(2, true)).result()).isFalse();
        Future<Boolean> moved = ask.apply(new Jobs.Resumed(1, false));
        assertThat(moved.isComplete()).isFalse();
        router.pass(5100);
        assertThat(moved.result()).isFalse();
    }

    @Test
    void shouldSayWhatADrainWaitsForAndLeaves() {
        JobDrain drain = new JobDrain(jobs);
        List<Long> lost = new ArrayList<>();
        Drainable.Losses losses = (what, count, consequence) -> lost.add(count);
        drain.reportLeftovers(true, losses);
        assertThat(drain.pending(true)).isEmpty();
        publish("j/1");
        join(1, GROUP, true);
        assertThat(jobs.unhandable()).isZero();
        router.peers.onDraining(router.peers.self());
        assertThat(jobs.unhandable()).isOne();
        router.run(() -> drain.handOver(0));
        report(1);
        assertThat(leases).isEmpty();
        assertThat(drain.pending(false)).isEmpty();
        assertThat(drain.pending(true).orElseThrow()).contains("room for the jobs");
        drain.reportLeftovers(false, losses);
        drain.reportLeftovers(true, losses);
        assertThat(lost).containsExactly(1L);
        assertThat(router.log("jobs stay")).hasSize(1);
        assertThat(router.log("second copy")).isEmpty();
        router.add("peer", Rank.SERVER);
        assertThat(jobs.unhandable()).isZero();
    }

    @Test
    void shouldKeepTheClockOfRowsThroughStepsAndRestarts() {
        Disk disk = router.disk(true);
        DirectoryClock clock = router.call(() -> new DirectoryClock(disk));
        assertThat(router.call(() -> clock.takeStepMs(false))).isZero();
        assertThat(router.rows).isEmpty();
        router.run(() -> clock.takeStepMs(true));
        Row marked = router.rows.first();
        router.run(() -> clock.takeStepMs(true));
        assertThat(router.rows).containsExactly(marked);
        router.host.stepWallClock(Duration.ofHours(1));
        assertThat(router.call(() -> clock.takeStepMs(false))).isBetween(HOUR - 1, HOUR + 1);
        router.pass(100);
        DirectoryClock next = router.call(() -> new DirectoryClock(disk));
        router.run(() -> next.restore(router.rows.first()));
        assertThat(router.call(() -> next.nowMs() - clock.nowMs())).isBetween(-2L, 2L);
        router.host.stepWallClock(Duration.ofDays(-1));
        router.run(() -> next.restore(router.rows.first()));
        assertThat(router.call(() -> clock.nowMs() - next.nowMs())).isBetween(100L, 110L);
    }

    @Test
    void shouldPassOnTheStateOfTheDiskAndWakeAfterEachAnswer() {
        Disk disk = router.disk(true);
        List<Object> events = new ArrayList<>();
        JobStorage storage = new JobStorage(disk, new DirectoryClock(disk), () -> events.add("wake"));
        Supplier<List<Boolean>> state = () -> List.of(
                storage.isFailing(),
                storage.isRefusing(),
                storage.takesReplicas(),
                storage.refusal(GROUP).isPresent());
        assertThat(state.get()).containsExactly(false, false, true, false);
        disk.onRoom(new Storage.Room(Optional.of("hangs"), true, Map.of()));
        assertThat(state.get()).containsExactly(true, true, false, true);
        router.run(() -> storage.whenCommitted(events::add));
        router.run(() -> storage.read(Table.JOBS, "", 0, 1, events::add));
        router.run(() -> storage.count(Table.JOBS, "", events::add));
        assertThat(events)
                .containsExactly(
                        Optional.of("hangs"), "wake", Optional.of(List.of()), "wake", Optional.empty(), "wake");
    }

    @Test
    void shouldKeepTheGroupsOfAbsentSessions() {
        router.run(() -> router.bus.publish(Jobs.KEPT, new Jobs.Kept(List.of(OTHER))));
        assertThat(publish("j/1").jobs).hasSize(2);
    }

    @Test
    void shouldCorrectEarlierRowsWhenTheClockOfTheStartIsSetBack() {
        Disk disk = router.disk(true);
        DirectoryClock first = router.call(() -> new DirectoryClock(disk));
        router.run(() -> first.takeStepMs(true));
        long earlierMs = router.call(first::nowMs);
        router.host.stepWallClock(Duration.ofHours(2));
        DirectoryClock wrong = router.call(() -> new DirectoryClock(disk));
        router.run(() -> wrong.restore(router.rows.first()));
        router.pass(100);
        long laterMs = router.call(wrong::nowMs);
        assertThat(wrong.correctionMs(earlierMs)).isZero();

        router.host.stepWallClock(Duration.ofHours(-2));
        router.run(() -> wrong.takeStepMs(true));

        DirectoryClock next = router.call(() -> new DirectoryClock(disk));
        router.run(() -> next.restore(router.rows.first()));
        for (DirectoryClock clock : List.of(wrong, next)) {
            assertThat(clock.correctionMs(earlierMs)).isBetween(2 * HOUR - 2, 2 * HOUR + 2);
            assertThat(clock.correctionMs(laterMs)).isZero();
        }
        router.host.stepWallClock(Duration.ofDays(-1));
        router.run(() -> next.takeStepMs(true));
        assertThat(next.correctionMs(earlierMs))
                .as("a step to before the last process")
                .isZero();
    }
}
