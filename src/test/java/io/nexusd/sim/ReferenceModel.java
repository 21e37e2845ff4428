package io.nexusd.sim;

import static java.time.Duration.ofMillis;

import io.nexusd.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applications and an operator that act at random throughout a run, also during its faults, and what the manual promises them. The
 * {@link Checker} judges their jobs and retained messages like all others, and calls it for the further rules.
 */
final class ReferenceModel {
    /** Takes the cases that break a rule. */
    @FunctionalInterface
    interface Findings {
        void report(String rule, Stream<?> cases);
    }

    /** How long a fault waits for its moment. */
    static final Duration AIM = Duration.ofSeconds(2);

    private static final int RECOVERY_INTERVAL_MS = 4000;

    private final Simulation sim;
    private final Random random;
    private final ModelJobs jobs;
    private final List<ModelJobs> groups = new ArrayList<>();
    private final ModelName name;
    private final Publisher state;
    private boolean isActive = true;

    ReferenceModel(Simulation sim, long seed) {
        this.sim = sim;
        random = Seeds.random(seed);
        jobs = ModelJobs.steady(sim, random);
        groups.add(jobs);
        if (random.nextInt(3) == 0) {
            groups.add(ModelJobs.moving(sim, random));
        }
        name = new ModelName(sim, random);
        state = sim.publisher(sim.anyOrder(random));
        sim.ledger.models.add(this);
        tick();
    }

    /** From now on nothing is published, the operator lets all jobs run, and the name has a subscriber. */
    void recover() {
        isActive = false;
    }

    private void tick() {
        if (isActive) {
            act();
        } else {
            groups.forEach(ModelJobs::recover);
            name.recover();
        }
        // The rate falls with the time, so that a cut of an hour stays cheap.
        sim.after(
                ofMillis(isActive ? random.nextInt(1000) + 2 * sim.now().toSeconds() : RECOVERY_INTERVAL_MS),
                this::tick);
    }

    /** Begins one action, and returns at once. */
    void act() {
        switch (random.nextInt(12)) {
            case 0, 1 -> operate();
            case 2 -> name.comeOrGo();
            case 3, 4 -> name.publish();
            case 5 -> state.retain(RandomRun.STATE + random.nextInt(4));
            case 6 -> jobs.repeat();
            default -> jobs.publish();
        }
    }

    /** Publishes some of the earlier ids again. */
    void repeatIds() {
        IntStream.range(0, 8).forEach(i -> jobs.repeat());
    }

    private ModelJobs operate() {
        ModelJobs chosen = groups.get(random.nextInt(groups.size()));
        chosen.operate();
        return chosen;
    }

    /** Returns at the answer to a command, or while it is carried out. */
    void awaitCommand() {
        ModelJobs chosen = operate();
        sim.world.runUntil(
                () -> !chosen.isOperating(), random.nextBoolean() ? AIM.toNanos() : random.nextLong(5 * World.MS));
    }

    /** Returns during a long run, with the node of its worker and those that hold the job. */
    List<Daemon> awaitRun() {
        Publication job = jobs.publishSlow();
        sim.world.runUntil(() -> jobs.group.runs.containsKey(job), AIM.toNanos());
        sim.run(Duration.ofNanos(random.nextLong(1L << random.nextInt(18, 32))));
        return Stream.concat(
                        jobs.group.runs.getOrDefault(job, List.of()).stream().map(Worker.Run::at),
                        Contents.holders(sim, job).stream())
                .toList();
    }

    /** Returns while messages wait for the name, with the node of its last process. */
    List<Daemon> awaitAbsence() {
        List<Daemon> last = name.leave();
        name.publish();
        sim.run(ofMillis(random.nextInt(2500)));
        return last;
    }

    void checkAbsences(Findings findings, Excuses excuses) {
        name.check(new Reach(sim).ofServers(), findings, excuses);
    }

    void checkRuns(Findings findings, Excuses excuses) {
        groups.forEach(group -> new OptionRules(sim, group, excuses).check(findings));
    }
}
