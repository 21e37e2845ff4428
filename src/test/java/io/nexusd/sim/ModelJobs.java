package io.nexusd.sim;

import static java.time.Duration.ofMillis;

import io.nexusd.client.Message;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.jobs.ResumeGroupRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Jobs of the {@link ReferenceModel}: any options, workers that reject and give up, and an operator. */
final class ModelJobs {
    static final String GROUP = "model";
    static final String TOPIC = "model/jobs";
    /** Within the lease. */
    private static final int LONGEST_RUN_MS = 20_000;

    /** Empty texts and a zero delay stand for options that are not set. */
    record Options(String key, String id, Duration delay) {
        Message addTo(Message plain) {
            Message keyed = key.isEmpty() ? plain : plain.orderKey(key);
            Message identified = id.isEmpty() ? keyed : keyed.dedupId(id);
            return delay.isZero() ? identified : identified.delay(delay);
        }
    }

    private final Simulation sim;
    private final Random random;
    private final String topic;
    private final Operator operator;

    /** The groups among which the jobs are moved. */
    private final List<String> names = new ArrayList<>();

    private final Set<Publication> slow = new HashSet<>();
    final Ledger.Group group;
    private final List<Publisher> publishers = new ArrayList<>();
    final Map<Publication, Options> jobs = new LinkedHashMap<>();
    final Set<Publication> givenUp = new HashSet<>();
    /** When the deletion of each job was reported as complete. */
    final Map<Publication, Long> deletedNs = new LinkedHashMap<>();
    /** From the complete answer to a pause until the next request to resume. */
    final List<Timeline.Period> pauses = new ArrayList<>();

    /** When the moves were sent that have no complete answer. */
    final NavigableSet<Long> openMovesNs = new TreeSet<>();

    private boolean mayBePaused;
    private boolean isRecovering;
    private boolean isRetryDue;

    private ModelJobs(Simulation sim, Random random, String name, String topic) {
        this.sim = sim;
        this.random = random;
        this.topic = topic;
        operator = new Operator(sim, random);
        names.add(name);
        group = sim.ledger.addGroup(name, topic, 0);
    }

    /** The declared group, which gets jobs throughout a run. */
    static ModelJobs steady(Simulation sim, Random random) {
        ModelJobs model = new ModelJobs(sim, random, GROUP, TOPIC);
        for (int i = 0; i < 2; i++) {
            model.publishers.add(sim.publisher(sim.anyOrder(random)));
            model.startWorker(GROUP, 8)
                    .givesUp(job -> random.nextInt(20) == 0 && !model.isRecovering && model.givenUp.add(job));
        }
        return model;
    }

    /** Slow jobs that are moved back and forth. They precede the second group, which would otherwise get them through its own filter. */
    static ModelJobs moving(Simulation sim, Random random) {
        ModelJobs model = new ModelJobs(sim, random, "left", "model/moved");
        model.startWorker("left", 1);
        Publisher publisher = sim.publisher(sim.anyOrder(random));
        model.publishers.add(publisher);
        IntStream.range(0, 12).forEach(i -> model.publish());
        model.slow.addAll(model.jobs.keySet());
        publisher.awaitAnswers().application().host.exit();
        sim.run(Duration.ofSeconds(1));
        model.names.add("right");
        sim.ledger.addTarget(model.group, "right");
        model.startWorker("right", 1);
        return model;
    }

    private Worker startWorker(String name, int concurrency) {
        long usualMs = 1L << random.nextInt(8);
        return sim.worker(name, topic, options -> options.concurrency(concurrency), sim.anyOrder(random))
                .takes(job -> ofMillis(slow.contains(job) && !isRecovering ? random.nextInt(LONGEST_RUN_MS) : usualMs))
                .rejects(job -> random.nextInt(12) == 0);
    }

    /** Publishes a job that runs for seconds, and one that follows it if they have a key. */
    Publication publishSlow() {
        String key = random.nextBoolean() ? "slow" + jobs.size() : "";
        Publication job = send(new Options(key, "id" + jobs.size(), Duration.ZERO));
        slow.add(job);
        send(new Options(key, "", Duration.ZERO));
        return job;
    }

    boolean isOperating() {
        return operator.isWaiting();
    }

    void publish() {
        String key = random.nextBoolean() ? "key" + random.nextInt(2) : "";
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            boolean isDelayed = key.isEmpty() && random.nextBoolean();
            send(new Options(
                    key,
                    random.nextBoolean() ? "id" + jobs.size() : "",
                    ofMillis(isDelayed ? random.nextInt(1 << random.nextInt(8, 16)) : 0)));
        }
    }

    void repeat() {
        any(job -> !jobs.get(job).id().isEmpty()).map(jobs::get).ifPresent(this::send);
    }

    private Publication send(Options options) {
        List<Publication> sent = publishers
                .get(random.nextInt(publishers.size()))
                .with(options::addTo)
                .publish(topic, 1)
                .publications();
        Publication job = sent.get(sent.size() - 1);
        jobs.put(job, options);
        if (random.nextInt(30) == 0) {
            slow.add(job);
        }
        return job;
    }

    private Optional<Publication> any(Predicate<Publication> condition) {
        List<Publication> found = jobs.keySet().stream().filter(condition).toList();
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get(random.nextInt(found.size())));
    }

    void operate() {
        if (!operator.connect()) {
            return;
        }
        if (names.size() > 1) {
            move();
            return;
        }
        switch (random.nextInt(mayBePaused ? 6 : 3)) {
            case 0 -> retry();
            case 1 ->
                any(job -> job.isConfirmed() && group.isOwed(job) && !group.done.containsKey(job))
                        .ifPresent(this::delete);
            case 2 -> {
                mayBePaused = true;
                operator.call(
                        "PauseGroup",
                        GROUP,
                        PauseGroupRequest.newBuilder().setGroup(GROUP),
                        result -> pauses.add(new Timeline.Period(sim.world.nowNs(), Timeline.OPEN)));
            }
            default -> resume();
        }
    }

    /** Lets all jobs run. A pause or a failed job can return with a node, so the commands are repeated. */
    void recover() {
        isRecovering = true;
        if (names.size() == 1 && operator.connect()) {
            isRetryDue = !mayBePaused && !isRetryDue;
            if (isRetryDue) {
                retry();
            } else {
                resume();
            }
        }
    }

    private void retry() {
        edit("RetryJobs", JobDesk.all(GROUP).setState(JobState.STATE_FAILED));
    }

    private void move() {
        Collections.shuffle(names, random);
        openMovesNs.add(sim.world.nowNs());
        edit("MoveJobs", JobDesk.all(names.get(0)).setTo(names.get(1)));
    }

    private void edit(String method, ChangeJobsRequest.Builder request) {
        long sentNs = sim.world.nowNs();
        operator.call(method, request.getGroup(), request, result -> openMovesNs.remove(sentNs));
    }

    private void resume() {
        pauses.replaceAll(pause -> new Timeline.Period(pause.fromNs(), Math.min(pause.toNs(), sim.world.nowNs())));
        mayBePaused = false;
        operator.call("ResumeGroup", GROUP, ResumeGroupRequest.newBuilder().setGroup(GROUP), result -> {});
    }

    private void delete(Publication job) {
        group.deleted.add(job);
        operator.call(
                "DeleteJobs",
                GROUP,
                ChangeJobsRequest.newBuilder().setGroup(GROUP).addIds(job.receipt.messageId()),
                result -> {
                    // A complete answer has acted on every job that a list would have shown.
                    if (result.getJobs() > 0 || !group.runs.containsKey(job)) {
                        deletedNs.put(job, sim.world.nowNs());
                    }
                });
    }
}
