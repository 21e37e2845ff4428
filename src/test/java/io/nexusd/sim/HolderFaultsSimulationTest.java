package io.nexusd.sim;

import static java.time.Duration.ofMillis;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Ends of the nodes that hold a message, at the moment of its confirmation and during its handovers. */
@Simulated
@LongRun
class HolderFaultsSimulationTest {
    private Simulation sim;
    private Random random;
    private List<SimNode> nodes;

    private void start(long seed, Simulation mesh) {
        sim = mesh.up();
        random = Seeds.random(seed);
        nodes = new ArrayList<>(sim.nodes());
    }

    @ParameterizedTest(name = "{1} sidecars, disks: {2}")
    @CsvSource({"1, 0, false", "2, 0, true", "3, 2, true"})
    void shouldKeepWhatAnEndingNodeHeld(long seed, int sidecars, boolean hasDisks) {
        Simulation mesh = new Simulation(seed, 3 + sidecars)
                .set("mqtt.port", SimNode.MQTT_PORT)
                .declare("workers", "jobs/#")
                .declare("later", RandomRun.UNATTENDED);
        mesh.nodes().stream().skip(3).forEach(node -> node.set("node.role", "sidecar"));
        List<Runnable> sequences = new ArrayList<>(List.of(
                this::endHoldersOfJobs,
                this::endOwnerAtConfirmation,
                this::endNodeOfWorker,
                this::drainHoldersOfLog,
                this::cutOffSubscriber,
                this::killOrigin,
                this::replaceName,
                this::drainNodeOfSession,
                this::endNodeAfterAction));
        if (hasDisks) {
            mesh.select(0, 1, 2).forEach(node -> node.set("data.dir", "data"));
            sequences.add(this::losePower);
        }
        if (sidecars > 0) {
            sequences.add(this::endSidecarsAtConfirmation);
        }
        start(seed, mesh);
        for (Runnable sequence : sequences) {
            sim.run(Checker.SETTLE.plusSeconds(1));
            Collections.shuffle(nodes, random);
            sequence.run();
            sim.heal();
            restart();
            sim.awaitMesh();
        }
        sim.worker("later", RandomRun.UNATTENDED, 0);
        sim.check();
    }

    /** Each holder ends when the mesh has had the time to replace the previous one. */
    private void endHoldersOfJobs() {
        List<Publication> jobs = publish(nodes.get(0), RandomRun.UNATTENDED);
        for (int left = 2; left > 0 && !jobs.isEmpty(); left--) {
            Collections.shuffle(nodes, random);
            holder(contents -> contents.messages().contains(jobs.get(0))).ifPresent(this::end);
            sim.run(Checker.SETTLE.plus(between(1000, 3000)));
        }
    }

    /** On slow links, a copy or an announcement that the confirmation has not awaited is still on its way. */
    private void endOwnerAtConfirmation() {
        SimNode owner = nodes.get(0);
        publish(owner, RandomRun.UNATTENDED);
        sim.slow(List.of(owner), others(owner), between(20, 300));
        publish(owner, RandomRun.UNATTENDED);
        owner.vanish();
    }

    /** The owner stays, so no later takeover makes up for a lease that it has not ended. */
    private void endNodeOfWorker() {
        Worker slow = sim.worker("workers", "jobs/#", index(nodes.get(0))).takes(Duration.ofHours(1));
        List<Publication> jobs = publish(nodes.get(1), "jobs/aimed");
        sim.run(between(0, 500));
        end(nodes.get(0));
        slow.application().kill();
        Worker next = sim.worker("workers", "jobs/#", index(nodes.get(2)));
        sim.await("the jobs of a worker whose node has ended", () -> next.done().containsAll(jobs));
        next.application().close();
    }

    /** The messages are only in a log, which moves twice before their subscriber can read it. */
    private void drainHoldersOfLog() {
        String topic = subscribe(nodes.get(0));
        Daemon origin = nodes.get(1).daemon();
        sim.isolate(index(nodes.get(0)));
        publish(nodes.get(1), topic);
        // Until then the links would deliver them after the cut.
        sim.run(between(5500, 6500));
        nodes.get(1).stop().start();
        sim.run(between(1000, 2000));
        holder(contents -> contents.logs().contains(origin)).ifPresent(SimNode::stop);
    }

    private void cutOffSubscriber() {
        String topic = subscribe(nodes.get(0));
        sim.isolate(index(nodes.get(0)));
        sim.run(between(0, 7000));
        publish(nodes.get(1), topic);
        sim.publisher(index(nodes.get(1))).retain(RandomRun.STATE + topic);
        sim.run(between(16_000, 17_000));
    }

    /** The first messages of a topic are lost before anybody suspects their origin. */
    private void killOrigin() {
        String topic = subscribe(nodes.get(0));
        SimNode origin = nodes.get(1);
        if (random.nextBoolean()) {
            sim.cut(List.of(origin), List.of(nodes.get(0)));
        } else {
            sim.slow(List.of(origin), others(origin), between(20, 300));
        }
        publish(origin, topic);
        others(origin).forEach(other -> sim.resetConnections(origin, other));
        origin.kill();
    }

    /** The origin stays, so no loss has an excuse. */
    private void replaceName() {
        NamedSubscriber name = absentName(nodes.get(0));
        List<Publication> messages = new ArrayList<>(publish(nodes.get(1), NamedSubscriber.TOPIC));
        if (random.nextInt(4) > 0) {
            end(nodes.get(0));
        }
        sim.run(between(0, 12_000));
        messages.addAll(publish(nodes.get(1), NamedSubscriber.TOPIC));
        name.start(index(nodes.get(1 + random.nextInt(2))));
        name.await(messages);
        name.application().close();
    }

    /** Unlike a name, an MQTT session has no replica that would make up for a failed handover. */
    private void drainNodeOfSession() {
        MqttDevice away = sim.mqtt(index(nodes.get(0)));
        away.connect(MqttDevice.session("aimed", Duration.ofMinutes(1)));
        away.subscribe("session");
        away.disconnect();
        List<Publication> messages = publish(nodes.get(1), "session");
        nodes.get(0).stop();
        MqttDevice back = sim.mqtt(index(nodes.get(2)));
        back.connect(MqttDevice.session("aimed", Duration.ZERO));
        sim.await(
                "the messages of the MQTT session",
                () -> back.texts().stream().map(sim.ledger::find).toList().containsAll(messages));
        back.disconnect();
    }

    private void endNodeAfterAction() {
        OperatedJobs jobs = new OperatedJobs(sim, random);
        jobs.operate();
        jobs.operate();
        if (sim.hasDisks() && random.nextBoolean()) {
            nodes.forEach(SimNode::vanish);
        } else {
            end(nodes.get(0));
        }
        sim.run(between(0, 8000));
        restart();
        sim.awaitMesh().run(Checker.SETTLE);
        jobs.check();
    }

    static LongStream seeds() {
        return Seeds.of(6);
    }

    /** The holder of ids and order keys ends, or another node, or all, while jobs with options are in each stage. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldKeepTheOptionsOfJobsWhileNodesEnd(long seed) {
        boolean isSparse = seed % 5 == 0;
        start(seed, JobDesk.mesh(seed, isSparse ? 7 : 3, seed % 2 == 0).set("mesh.full-mesh-limit", isSparse ? 2 : 32));
        JobsWithOptions jobs = new JobsWithOptions(sim, random);
        for (int left = 2; left > 0; left--) {
            SimNode holder = jobs.holder();
            sim.run(between(0, 2000));
            Collections.shuffle(nodes, random);
            jobs.burst();
            switch (random.nextInt(sim.hasDisks() ? 8 : 6)) {
                case 0 -> end(nodes.get(0));
                case 1 -> others(holder).forEach(other -> sim.resetConnections(holder, other));
                case 2 ->
                    nodes.subList(0, 3).forEach(node -> {
                        node.stop().start();
                        sim.awaitMesh();
                        jobs.burst();
                    });
                case 6 -> nodes.forEach(SimNode::vanish);
                case 7 -> nodes.forEach(random.nextBoolean() ? SimNode::stop : SimNode::drain);
                default -> end(holder);
            }
            sim.await("the end of the drains", () -> nodes.stream().noneMatch(SimNode::isDraining));
            Collections.shuffle(nodes, random);
            nodes.stream().filter(node -> !node.isUp()).forEach(node -> {
                sim.run(between(0, 8000));
                node.start();
            });
            sim.awaitMesh().run(Checker.SETTLE.plusSeconds(1));
        }
        jobs.check();
        sim.check();
    }

    private void losePower() {
        endAtConfirmation(nodes);
    }

    private void endSidecarsAtConfirmation() {
        endAtConfirmation(nodes.stream().filter(SimNode::isSidecar).toList());
    }

    private void endAtConfirmation(List<SimNode> ending) {
        SimNode node = ending.get(0);
        NamedSubscriber name = absentName(node);
        List<Publication> messages = new ArrayList<>();
        List<Runnable> writes = new ArrayList<>(List.of(
                () -> messages.addAll(publish(node, NamedSubscriber.TOPIC)),
                () -> publish(node, RandomRun.UNATTENDED),
                () -> confirmed(sim.publisher(index(node)).retain(RandomRun.STATE + "power"))));
        Collections.shuffle(writes, random);
        writes.forEach(Runnable::run);
        ending.forEach(SimNode::vanish);
        Collections.shuffle(nodes, random);
        for (SimNode next : ending) {
            sim.run(between(0, 2000));
            next.start();
        }
        sim.awaitMesh();
        name.start(index(nodes.get(0)));
        name.await(messages);
        name.application().close();
    }

    private NamedSubscriber absentName(SimNode node) {
        NamedSubscriber name = new NamedSubscriber(sim);
        name.start(index(node));
        sim.run(between(1000, 2000));
        name.application().kill();
        return name;
    }

    /** Returns a new topic, which has a subscriber that prefers this node. */
    private String subscribe(SimNode node) {
        String topic = "aimed/" + sim.ledger.subscribers.size();
        sim.subscriber(
                topic,
                Stream.concat(Stream.of(node), others(node).stream())
                        .mapToInt(this::index)
                        .toArray());
        return topic;
    }

    private List<Publication> publish(SimNode node, String topic) {
        return confirmed(sim.publisher(index(node)).publish(topic, 1 + random.nextInt(5)));
    }

    /** Returns at the moment of the last answer. */
    private List<Publication> confirmed(Publisher publisher) {
        sim.awaitClosely("the answers for " + publisher.name(), publisher::isAnswered);
        publisher.application().host.exit();
        return publisher.confirmed();
    }

    private void end(SimNode node) {
        List.<Runnable>of(node::kill, node::vanish, node::stop)
                .get(random.nextInt(3))
                .run();
    }

    private void restart() {
        nodes.stream().filter(node -> !node.isUp()).forEach(SimNode::start);
    }

    private Optional<SimNode> holder(Predicate<Contents> holds) {
        return nodes.stream()
                .filter(node -> node.isUp() && holds.test(Contents.of(sim, node.daemon())))
                .findFirst();
    }

    private List<SimNode> others(SimNode node) {
        return sim.nodes().stream().filter(other -> other != node).toList();
    }

    private int index(SimNode node) {
        return sim.nodes().indexOf(node);
    }

    private Duration between(int fromMs, int toMs) {
        return ofMillis(random.nextInt(fromMs, toMs));
    }
}
