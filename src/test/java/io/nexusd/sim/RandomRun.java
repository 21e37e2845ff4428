package io.nexusd.sim;

import static java.time.Duration.ofMillis;

import io.nexusd.core.memory.Heap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A mesh, its applications and a sequence of faults, all drawn from a seed. Each fault is drawn without regard to the others. */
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
        MOVE_DEVICE
    }

    /** Just below and above the times for a suspicion, a death, a drain, the linger, the log and a group without workers. */
    private static final int[] FAULT_MS = {
        300, 1500, 2500, 4000, 4000, 6000, 6000, 9000, 12_000, 20_000, 27_000, 40_000, 70_000
    };

    private static final int LARGE_JOB_BYTES = 64 * 1024;

    final Simulation sim;
    private final SplittableRandom random;
    private final List<Step> steps;
    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Application> receivers = new ArrayList<>();
    private final int backlogPercent;
    private Worker worker;
    private MqttSubscriber device;
    private Duration lastChange = Duration.ZERO;
    private Duration lastEnd = Duration.ZERO;
    private boolean publishes = true;

    RandomRun(long seed, Set<Step> allowed) {
        random = new SplittableRandom(seed).split().split();
        steps = allowed.stream().sorted().toList();
        boolean isSparse = random.nextInt(8) == 0;
        sim = new Simulation(seed, isSparse ? 7 + random.nextInt(3) : 2 + random.nextInt(4));
        sim.set("mqtt.port", SimNode.MQTT_PORT).declare("workers", "jobs/#").declare("later", "backlog");
        backlogPercent = !isSparse && random.nextInt(4) == 0 ? random.nextInt(1, 110) : 0;
        if (isSparse) {
            sim.set("mesh.full-mesh-limit", 2);
        }
        if (backlogPercent > 0) {
            // The smallest machine, whose backlogs fill quickly.
            sim.memory(Heap.MIN_LIMIT_BYTES);
        }
        sim.note(sim.nodes().size() + " nodes, " + (isSparse ? "sparse" : "full") + ", backlogs at " + backlogPercent
                + "%");
    }

    /** Runs all steps, and returns the broken promises. */
    List<String> run() {
        begin();
        for (int left = 2 + random.nextInt(7); left > 0; left--) {
            sim.run(pauseBetweenSteps());
            burst();
            take(steps.get(random.nextInt(steps.size())));
            lastChange = sim.now();
        }
        endsAfter(Duration.ZERO);
        sim.run(lastEnd.minus(sim.now()).plusSeconds(1));
        publishes = false;
        sim.await("the end of the drains", () -> sim.nodes().stream().noneMatch(SimNode::isDraining));
        if (sim.nodes().stream().noneMatch(SimNode::isUp)) {
            sim.node(0).start();
        }
        if (backlogPercent > 0) {
            sim.worker("later", "backlog", anyOrder());
        }
        return sim.violations();
    }

    private void begin() {
        int size = sim.nodes().size();
        int late = steps.contains(Step.START) && random.nextBoolean() ? 1 : 0;
        sim.up(IntStream.range(0, size - late).toArray());
        for (int i = 0; i < 2; i++) {
            receivers.add(
                    sim.subscriber(i == 0 ? "news/#" : "news/0", anyOrder()).application());
        }
        device = new MqttSubscriber(sim, "news/#", sim.select(anyOrder()));
        startWorker();
        startWorker();
        for (int i = 0; backlogPercent > 0 && i < size - late; i++) {
            long jobs = sim.node(i).daemon().backlogBytes() * backlogPercent / 100 / (LARGE_JOB_BYTES + 300);
            sim.publisher(i)
                    .publish("backlog", (int) jobs, LARGE_JOB_BYTES)
                    .awaitAnswers()
                    .application()
                    .close();
        }
        publishers.add(sim.publisher(anyOrder()));
        publishers.add(sim.publisher(anyOrder()));
        // A sidecar.
        publishers.add(sim.publisher(size - 1));
        sim.run(Checker.SETTLE.multipliedBy(random.nextInt(3) / 2));
        lastChange = sim.now();
        publishSteadily();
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
        publish(random.nextInt(20));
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
                any(node -> node.isUp() && !node.isDraining()).ifPresent(node -> restartSometimes(node.drain()));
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
            case REPLACE_WORKER ->
                whenServed(() -> {
                    worker.application().kill();
                    startWorker();
                });
            case MOVE_DEVICE -> device.move();
            case SUBSCRIBE ->
                whenServed(
                        () -> receivers.add(sim.subscriber("news/#", anyOrder()).application()));
        }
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
            Duration delay = ofMillis(random.nextInt(200, 12_000));
            endsAfter(delay);
            sim.after(delay, () -> {
                if (!node.isUp()) {
                    node.start();
                }
            });
        }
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
        List<Integer> indexes =
                new ArrayList<>(IntStream.range(0, sim.nodes().size()).boxed().toList());
        Collections.shuffle(indexes, new Random(random.nextLong()));
        return indexes.stream().mapToInt(Integer::intValue).toArray();
    }
}
