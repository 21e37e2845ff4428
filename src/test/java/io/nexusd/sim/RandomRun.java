package io.nexusd.sim;

import static java.time.Duration.ofMillis;

import io.nexusd.client.Message;
import io.nexusd.core.memory.Heap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A mesh, its applications and a sequence of faults, all drawn from a seed. */
final class RandomRun {
    enum Step {
        START,
        DRAIN,
        KILL,
        VANISH,
        PAUSE,
        PAUSE_APPLICATION,
        CUT,
        CUT_ONE_WAY,
        BLOCK_DIALS,
        SLOW,
        RESET,
        REPLACE_WORKER,
        SUBSCRIBE,
        MOVE_DEVICE,
        /** Any number of sidecars end at once. */
        END_SIDECARS,
        BREAK_DISK,
        STEP_CLOCK,
        /** Destroys one data directory, at most once in a run. */
        LOSE_DISK,
        /** Turns all machines off. */
        LOSE_POWER,
        /** Replaces up to three nodes, one after the other. */
        ROLLOUT,
        /** Drains a node, and kills any during the handover. */
        DRAIN_AND_KILL,
        /** Ends a node that has just confirmed something, or holds a running job or an absent session. */
        AIMED,
        /** One of the {@link DiskLie}s. */
        LYING_DISK,
        /** Publishes more jobs than any bound of the daemon holds, in a run whose bounds are scaled down. */
        FLOOD;

        static Set<Step> all() {
            return EnumSet.allOf(Step.class);
        }
    }

    /** Just below and above the times for a suspicion, a death, a drain, the linger, the log and a group without workers. */
    private static final int[] FAULT_MS = {
        300, 1500, 2500, 4000, 4000, 6000, 6000, 9000, 12_000, 20_000, 27_000, 40_000, 70_000
    };

    /** The topic of a group whose first worker comes after the last fault. */
    static final String UNATTENDED = "backlog";

    /** The prefix of retained topics. */
    static final String STATE = "state/";

    private static final Set<Step> OF_DISKS = Set.of(Step.BREAK_DISK, Step.LOSE_DISK, Step.LOSE_POWER, Step.LYING_DISK);

    /** The steps of the first part of a run. */
    private static final Set<Step> ENDS = Set.of(Step.AIMED, Step.LOSE_DISK, Step.LOSE_POWER, Step.LYING_DISK);

    private static final Duration LOST_SESSION_WAIT = Duration.ofMinutes(5);

    private static final Pattern AWAITED_HOLDER =
            Pattern.compile("'([^']+)' may not have stored it, because no server has a current copy");

    private static final int LARGE_JOB_BYTES = 64 * 1024;

    /** About 20 jobs, so that those of each kind spill. */
    private static final int SMALL_BACKLOG_BYTES = 10_000;

    /** The small jobs that fit into the default {@code jobs.backlog-bytes}. */
    private static final int REAL_BACKLOG_JOBS = 100_000;

    final Simulation sim;
    private final SplittableRandom random;
    private final List<Step> steps;
    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Application> receivers = new ArrayList<>();
    private final int backlogPercent;
    private final int minCopies;
    private final int servers;
    private final int boundDivisor;
    private ReferenceModel model;
    private Publisher withOptions;
    private Worker worker;
    private MqttSubscriber device;
    private Duration lastChange = Duration.ZERO;
    private Duration lastEnd = Duration.ZERO;
    private boolean publishes = true;
    private boolean hasSharedState;

    RandomRun(long seed, Set<Step> allowed) {
        random = new SplittableRandom(seed).split().split();

        boolean isSparse = random.nextInt(8) == 0;
        int size = isSparse ? 7 + random.nextInt(3) : 2 + random.nextInt(4);
        boolean hasSidecars = seed % 2 != 0;
        servers = hasSidecars ? Math.min(3, size - 1) : size;
        sim = new Simulation(seed, hasSidecars && !isSparse ? servers + 2 : size)
                .declare(ModelJobs.GROUP, ModelJobs.TOPIC);
        sim.nodes().stream().skip(servers).forEach(node -> node.set("node.role", "sidecar"));
        sim.set("mqtt.port", SimNode.MQTT_PORT).declare("workers", "jobs/#").declare("later", UNATTENDED);
        backlogPercent = !isSparse && random.nextInt(4) == 0 ? random.nextInt(1, 110) : 0;
        if (isSparse) {
            sim.set("mesh.full-mesh-limit", 2);
            if (seed % 4 < 2) {
                // With the default, few links would close within a run.
                sim.set("mesh.link-idle-ms", 15_000);
            }
        }
        if (backlogPercent > 0) {
            // The smallest machine, whose backlogs fill quickly.
            sim.memory(Heap.MIN_LIMIT_BYTES);
        }
        if (random.nextInt(3) < (hasSidecars ? 2 : 1)) {
            sim.nodes()
                    .subList(0, servers)
                    .forEach(node -> node.set("data.dir", "data").disk().setLatency(ofMillis(random.nextInt(1, 30))));
        }
        if (allowed.contains(Step.LYING_DISK)) {
            sim.nodes().forEach(node -> node.disk().keepHistory());
        }
        boolean spills = sim.hasDisks() && backlogPercent == 0 && random.nextInt(3) == 0;
        if (spills) {
            sim.set("jobs.backlog-bytes", SMALL_BACKLOG_BYTES);
        }
        boolean isScaled = allowed.contains(Step.FLOOD) && backlogPercent == 0 && !spills;
        boundDivisor = isScaled ? 128 << random.nextInt(3) : 1;
        sim.scaleDown(boundDivisor);
        minCopies = random.nextInt(5) == 0 && servers > 1 ? 2 : 1;
        sim.set("jobs.min-copies", minCopies);
        steps = allowed.stream()
                .filter(step -> allowed.size() == 1
                        || ((hasSidecars || step != Step.END_SIDECARS) && (sim.hasDisks() || !OF_DISKS.contains(step))))
                .sorted()
                .toList();
        sim.note(servers + " servers, " + (sim.nodes().size() - servers) + " sidecars, "
                + (isSparse ? "sparse" : "full") + ", backlogs at " + backlogPercent + "%, "
                + (sim.hasDisks() ? "disks, " : "") + (spills ? "spilling, " : "")
                + (isScaled ? "bounds at 1/" + boundDivisor + ", " : "") + "jobs.min-copies " + minCopies);
    }

    /** Adds a {@link ModelState}. */
    RandomRun withSharedState() {
        hasSharedState = true;
        return this;
    }

    /** Runs all steps, and returns the broken promises. */
    List<String> run() {
        begin();
        flood();
        takeSingleSteps();
        for (int left = 2 + random.nextInt(7); left > 0; left--) {
            sim.run(pauseBetweenSteps());
            burst();
            take(steps.get(random.nextInt(steps.size())));
            lastChange = sim.now();
        }
        endsAfter(Duration.ZERO);
        sim.run(lastEnd.minus(sim.now()).plusSeconds(1));
        publishes = false;
        model.recover();
        sim.ledger.states.forEach(ModelState::recover);
        sim.await("the end of the drains", () -> sim.nodes().stream().noneMatch(SimNode::isDraining));
        for (SimNode node : sim.nodes()) {
            if (!node.isUp()
                    && (sim.hasDisks()
                            || sim.nodes().stream()
                                            .limit(servers)
                                            .filter(SimNode::isUp)
                                            .count()
                                    < minCopies)) {
                node.start();
            }
        }
        sim.run(Checker.SETTLE.plusSeconds(1));
        sim.copyRule.sample();
        sim.worker("later", UNATTENDED, anyOrder());
        sim.excuses.counts.clear();
        List<String> violations = sim.violations();
        return violations.isEmpty() ? standstills() : violations;
    }

    /** After the recovery, each node confirms publishes, and the old subscribers and workers get them. */
    private List<String> standstills() {
        List<Publication> stalled = probe();
        if (sim.excuses.apply(
                Excuse.LOST_SESSION_AWAITED,
                !stalled.isEmpty() && stalled.stream().allMatch(this::awaitsLostSession))) {
            sim.run(LOST_SESSION_WAIT);
            stalled = probe();
        }
        return stalled.stream()
                .limit(1)
                .map(message -> "no progress for " + message + ", failure: " + message.failure)
                .toList();
    }

    /** Whether a publish waits for the sessions of a sidecar that has ended, whose copy a destroyed disk may have had. */
    private boolean awaitsLostSession(Publication message) {
        Matcher holder = AWAITED_HOLDER.matcher(String.valueOf(message.failure));
        return holder.find()
                && sim.daemons.values().stream().anyMatch(daemon -> daemon.diskLostNs != Timeline.OPEN)
                && isSidecar(holder.group(1));
    }

    /** A server that knows a sidecar only from its disk has no name for it, and states its id. */
    private boolean isSidecar(String nameOrId) {
        return sim.nodes().stream().anyMatch(node -> node.isSidecar() && nameOrId.equals(node.toString()))
                || sim.daemons.values().stream().anyMatch(daemon -> daemon.isSidecar && daemon.hasId(nameOrId));
    }

    /** Publishes through all nodes, and returns the messages that were not confirmed or have not arrived. */
    private List<Publication> probe() {
        List<Publisher> all = new ArrayList<>(publishers.subList(0, 2));
        IntStream.range(0, sim.nodes().size()).filter(i -> sim.node(i).isUp()).forEach(i -> all.add(sim.publisher(i)));
        long sinceNs = sim.world.nowNs();
        withOptions.publish("jobs/options", 6).publish(UNATTENDED, 6);
        all.forEach(
                publisher -> publisher.publish("news/0", 1).publish("jobs/0", 1).publish(UNATTENDED, 1));
        Supplier<Stream<Publication>> open = () -> Stream.of(
                        sim.ledger.all().filter(message -> !message.isConfirmed()),
                        sim.ledger.missing(),
                        sim.ledger.absent(device))
                .flatMap(messages -> messages)
                .filter(message -> message.sentNs >= sinceNs);
        sim.runUntil(() -> open.get().findAny().isEmpty(), Checker.SETTLE, ofMillis(250));
        return open.get().toList();
    }

    private void begin() {
        int size = sim.nodes().size();
        int late = steps.contains(Step.START) && random.nextBoolean() ? 1 : 0;
        sim.up(IntStream.range(0, size - late).toArray());
        model = new ReferenceModel(sim, random.nextLong());
        if (hasSharedState) {
            new ModelState(sim, random.nextLong());
        }

        for (int i = 0; i < 2; i++) {
            receivers.add(
                    sim.subscriber(i == 0 ? "news/#" : "news/0", anyOrder()).application());
        }
        if (random.nextInt(3) == 0) {
            // It gets each message only after the verdict on its job.
            sim.subscriber("jobs/options", anyOrder());
        }
        device = new MqttSubscriber(sim, "news/#", sim.select(anyOrder()));
        startWorker();
        startWorker();
        for (int i = 0; backlogPercent > 0 && i < Math.min(servers, size - late); i++) {
            long jobs = sim.node(i).daemon().backlogBytes() * backlogPercent / 100 / (LARGE_JOB_BYTES + 300);
            sim.publisher(i)
                    .publish(UNATTENDED, (int) jobs, LARGE_JOB_BYTES)
                    .awaitAnswers()
                    .application()
                    .close();
        }
        publishers.add(sim.publisher(anyOrder()));
        publishers.add(sim.publisher(anyOrder()));
        withOptions = sim.publisher(anyOrder()).with(this::addOption);
        // It has no other node to turn to.
        publishers.add(sim.publisher(size - 1));
        sim.run(Checker.SETTLE.multipliedBy(random.nextInt(3) / 2));
        lastChange = sim.now();
        publishSteadily();
    }

    private Message addOption(Message job) {
        return switch (random.nextInt(3)) {
            case 0 -> job.orderKey("key" + random.nextInt(2));
            case 1 -> job.dedupId(String.valueOf(random.nextLong()));
            default -> job.delay(ofMillis(random.nextInt(3000)));
        };
    }

    private void startWorker() {
        worker = sim.worker("workers", "jobs/#", anyOrder()).takes(ofMillis(1L << random.nextInt(9)));
        receivers.add(worker.application());
    }

    /** The rate falls while nothing changes, so that a cut of an hour stays cheap. */
    private void publishSteadily() {
        if (publishes) {
            publish(1);
            sim.after(
                    ofMillis(50 + random.nextInt(100))
                            .plus(sim.now().minus(lastChange).dividedBy(20)),
                    this::publishSteadily);
        }
    }

    private void burst() {
        IntStream.range(0, 4).forEach(i -> model.act());
        publish(random.nextInt(20));
        withOptions.publish("jobs/options", 4).publish(UNATTENDED, 2);
        publishers
                .get(random.nextInt(publishers.size()))
                .retain(STATE + random.nextInt(4))
                .publish(UNATTENDED, 1);
        sim.run(Duration.ofNanos(random.nextInt(3_000_000)));
    }

    private void publish(int count) {
        int index = random.nextInt(publishers.size());
        publishers.get(index).publish((random.nextBoolean() ? "news/" : "jobs/") + index, count);
    }

    /** Most steps fall into the reaction to the previous one. */
    private Duration pauseBetweenSteps() {
        return ofMillis(random.nextInt(new int[] {30, 500, 3000, 8000, 8000, 25_000}[random.nextInt(6)]));
    }

    private void take(Step step) {
        switch (step) {
            case START -> start();
            case DRAIN ->
                any(node -> node.isUp() && !node.isDraining()).ifPresent(node -> restartSometimes(drain(node)));
            case KILL -> any(SimNode::isUp).ifPresent(node -> restartSometimes(node.kill()));
            case VANISH -> any(SimNode::isUp).ifPresent(node -> restartSometimes(node.vanish()));
            case PAUSE -> any(node -> node.isUp() && !node.isPaused()).ifPresent(node -> limit(node.pause()));
            case PAUSE_APPLICATION ->
                Optional.of(receivers.get(random.nextInt(receivers.size())))
                        .filter(application -> application.host.isRunning())
                        .ifPresent(application -> limit(application.pause()));
            case CUT -> split(sim::cut);
            case CUT_ONE_WAY -> split(sim::cutOneWay);
            case BLOCK_DIALS -> split(sim::blockDials);
            case SLOW -> split((one, other) -> sim.slow(one, other, ofMillis(random.nextInt(20, 600))));
            case RESET ->
                any(SimNode::isUp)
                        .ifPresent(
                                one -> any(other -> other != one).ifPresent(other -> sim.resetConnections(one, other)));
            case REPLACE_WORKER -> whenServed(this::replaceWorker);
            case AIMED -> aim().ifPresent(node -> restartSometimes(anyEnd().apply(node)));
            case LOSE_DISK -> loseDisk();
            case LOSE_POWER -> {
                aim();
                losePower();
            }
            case LYING_DISK -> any(node -> node.hasDisk() && node.isStarted()).ifPresent(this::lie);
            case FLOOD -> flood();
            case ROLLOUT -> rollOut();
            case DRAIN_AND_KILL -> {
                take(Step.DRAIN);
                sim.run(Duration.ofNanos(random.nextLong(1L << random.nextInt(20, 30))));
                take(Step.KILL);
            }
            case END_SIDECARS -> endSidecars();
            case BREAK_DISK -> any(SimNode::hasDisk).ifPresent(node -> limit(node.breakDisk(random.nextBoolean())));
            case STEP_CLOCK ->
                any(SimNode::isUp)
                        .ifPresent(node -> node.stepWallClock(
                                ofMillis((random.nextBoolean() ? 1L : -1L) << random.nextInt(8, 22))));
            case MOVE_DEVICE -> device.move();
            case SUBSCRIBE ->
                whenServed(
                        () -> receivers.add(sim.subscriber("news/#", anyOrder()).application()));
        }
    }

    /** Overlapping faults excuse much, so the mesh recovers from each of the first ones. */
    private void takeSingleSteps() {
        List<Step> ends = steps.stream().filter(ENDS::contains).toList();
        for (int left = steps.contains(Step.AIMED) ? random.nextInt(1, 5) : 0; left > 0; left--) {
            List<SimNode> running = sim.nodes().stream().filter(SimNode::isUp).toList();
            burst();
            take(random.nextBoolean() ? Step.AIMED : ends.get(random.nextInt(ends.size())));
            lastChange = sim.now();
            sim.await("the end of the drains", () -> running.stream().noneMatch(SimNode::isDraining));
            endsAfter(ofMillis(random.nextInt(7000)));
            sim.run(lastEnd.minus(sim.now()));
            running.stream().filter(node -> !node.isUp()).forEach(SimNode::start);
            sim.run(Checker.SETTLE.plusSeconds(1));
            model.repeatIds();
        }
    }

    /** Waits for a moment that chance would hardly meet, and returns a node that matters then. */
    private Optional<SimNode> aim() {
        List<Daemon> targets =
                switch (random.nextInt(12)) {
                    case 0, 1, 2 -> model.awaitRun();
                    case 3 -> model.awaitAbsence();
                    case 4 ->
                        Stream.ofNullable(device.leave(ofMillis(random.nextInt(12_000))))
                                .toList();
                    case 5 -> {
                        model.awaitCommand();
                        yield List.copyOf(sim.daemons.values());
                    }
                    case 6, 7 -> awaitMissedMessages();
                    default ->
                        any(SimNode::isStarted).map(this::awaitConfirmation).stream()
                                .toList();
                };
        return any(node -> node.isUp() && targets.contains(node.daemon()));
    }

    /** On slow links, a copy or an announcement that the confirmation has not awaited is still on its way. */
    private Daemon awaitConfirmation(SimNode node) {
        List<SimNode> others =
                sim.nodes().stream().filter(other -> !other.equals(node)).toList();
        Optional<Fault> delay = random.nextBoolean()
                ? Optional.of(sim.slow(List.of(node), others, ofMillis(random.nextInt(20, 300))))
                : Optional.empty();
        Publisher publisher = sim.publisher(sim.nodes().indexOf(node));
        int kind = random.nextInt(4);
        switch (kind) {
            case 0 -> publisher.retain(STATE + publisher.name());
            case 1 -> publisher.publish("news/0", 3);
            default -> publisher.publish(UNATTENDED, 3);
        }
        awaitAnswers(publisher);
        delay.ifPresent(Fault::end);
        if (delay.isPresent() && kind == 1) {
            // The kernel of a killed process would still deliver the announcement.
            others.forEach(other -> sim.resetConnections(node, other));
        }
        return node.daemon();
    }

    /** Cuts off the node of a subscriber, and returns the origin of messages that it has to read from a log. */
    private List<Daemon> awaitMissedMessages() {
        Daemon reader = receivers.get(0).daemon();
        Duration time = ofMillis(random.nextInt(7000, 24_000));
        any(node -> node.ip().equals(reader.ip))
                .ifPresent(node -> sim.isolate(sim.nodes().indexOf(node)).endAfter(time));
        endsAfter(time);
        sim.run(ofMillis(random.nextInt(7000)));
        Optional<SimNode> origin = any(node -> node.isStarted() && !node.ip().equals(reader.ip));
        origin.ifPresent(
                node -> awaitAnswers(sim.publisher(sim.nodes().indexOf(node)).publish("news/0", 3)));
        return origin.map(SimNode::daemon).stream().toList();
    }

    private void awaitAnswers(Publisher publisher) {
        sim.world.runUntil(publisher::isAnswered, ReferenceModel.AIM.toNanos());
        publisher.application().host.exit();
    }

    private void loseDisk() {
        if (sim.daemons.values().stream().allMatch(daemon -> daemon.diskLostNs == Timeline.OPEN)) {
            aim().filter(node -> node.hasDisk() && random.nextBoolean())
                    .or(() -> any(node -> node.hasDisk() && node.hasRun()))
                    .ifPresent(node -> restartSometimes(node.loseDisk()));
            if (random.nextInt(4) == 0) {
                losePower();
            }
        }
    }

    private void lie(SimNode node) {
        List<DiskLie> lies = List.of(DiskLie.values());
        lies.get(random.nextInt(lies.size())).inject(sim, node, random).ifPresent(this::limit);
        if (!node.isUp()) {
            restartLater(node);
        }
    }

    /** The workers are busy with these jobs during the next steps. Only a disk takes more than one backlog. */
    private void flood() {
        if (boundDivisor > 1) {
            int backlog = REAL_BACKLOG_JOBS / boundDivisor;
            publishers
                    .get(0)
                    .publish("jobs/flood", random.nextInt(backlog / 2, sim.hasDisks() ? 4 * backlog : backlog));
        }
    }

    private void losePower() {
        sim.nodes().stream().filter(SimNode::isUp).forEach(node -> restartLater(node.vanish()));
    }

    /** Ids and keys move in the first milliseconds. */
    private SimNode drain(SimNode node) {
        sim.after(Duration.ofNanos(random.nextInt(2_000_000)), model::repeatIds);
        return node.drain();
    }

    /** Sometimes it begins at a log that a subscriber has yet to read, which may then move several times. */
    private void rollOut() {
        List<String> first = random.nextInt(3) == 0
                ? awaitMissedMessages().stream().map(origin -> origin.ip).toList()
                : List.of();
        for (SimNode node : sim.select(anyOrder()).stream()
                .sorted(Comparator.comparing(any -> !first.contains(any.ip())))
                .limit(3)
                .toList()) {
            if (node.isUp() && !node.isPaused()) {
                Daemon old = drain(node).daemon();
                sim.await("the exit of " + old, () -> old.end != null);
                if (!node.isUp()) {
                    node.start();
                }
                sim.run(ofMillis(random.nextInt(500, 3000)));
            }
        }
    }

    private UnaryOperator<SimNode> anyEnd() {
        return List.<UnaryOperator<SimNode>>of(SimNode::kill, SimNode::vanish, this::drain)
                .get(random.nextInt(3));
    }

    private void replaceWorker() {
        Worker old = worker;
        boolean endsPod = steps.contains(Step.KILL) && random.nextBoolean();
        startWorker();
        if (endsPod) {
            old.takes(Checker.SETTLE);
            publishers.forEach(publisher -> publisher.publish("jobs/pod", 4));
            sim.run(ofMillis(random.nextInt(1000)));
            any(node -> node.isUp() && node.daemon().equals(old.application().daemon()))
                    .ifPresent(node -> restartSometimes(node.kill()));
        }
        old.application().kill();
    }

    private void endSidecars() {
        UnaryOperator<SimNode> end = anyEnd();
        sim.nodes().stream()
                .filter(node -> node.isSidecar() && node.isUp() && random.nextInt(4) > 0)
                .toList()
                .forEach(node -> restartSometimes(end.apply(node)));
    }

    /** A new application would give up if no daemon answered it in time. */
    private void whenServed(Runnable action) {
        if (sim.nodes().stream().noneMatch(SimNode::isPaused)
                && sim.nodes().stream().anyMatch(node -> node.isStarted() && !node.isDraining())) {
            action.run();
        }
    }

    private void start() {
        any(node -> !node.isUp()).ifPresent(node -> {
            node.start();
            // It publishes as soon as the port answers.
            Publisher eager = sim.publisher(sim.nodes().indexOf(node));
            sim.after(
                    ofMillis(random.nextInt(2, 6)),
                    () -> eager.publish("news/0", 5).publish("jobs/0", 5));
        });
    }

    private void restartSometimes(SimNode node) {
        if (steps.contains(Step.START) && random.nextBoolean()) {
            restartLater(node);
        }
    }

    private void restartLater(SimNode node) {
        Duration delay = ofMillis(random.nextInt(200, 12_000));
        endsAfter(delay);
        sim.after(delay, () -> {
            if (!node.isUp()) {
                node.start();
            }
        });
    }

    private void split(BiFunction<List<SimNode>, List<SimNode>, Fault> fault) {
        List<SimNode> order = sim.select(anyOrder());
        int border = 1 + random.nextInt(order.size() - 1);
        // Sometimes other nodes still reach both sides.
        int end = random.nextInt(4) == 0 ? border + 1 : order.size();
        limit(fault.apply(order.subList(0, border), order.subList(border, end)));
    }

    private void limit(Fault fault) {
        int rare = random.nextInt(1000);
        Duration time =
                ofMillis(rare < 2 ? 3_600_000 : rare < 20 ? 330_000 : FAULT_MS[random.nextInt(FAULT_MS.length)]);
        time = time.plus(time.multipliedBy(random.nextInt(100)).dividedBy(1000));
        endsAfter(time);
        fault.endAfter(time);
    }

    private void endsAfter(Duration time) {
        lastEnd = Collections.max(List.of(lastEnd, sim.now().plus(time)));
    }

    private Optional<SimNode> any(Predicate<SimNode> filter) {
        return sim.select(anyOrder()).stream().filter(filter).findFirst();
    }

    private int[] anyOrder() {
        return sim.anyOrder(new Random(random.nextLong()));
    }
}
