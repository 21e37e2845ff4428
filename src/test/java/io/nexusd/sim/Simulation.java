package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Subscribe;
import io.nexusd.config.KeyValues;
import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.load.Bounds;
import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Host;
import io.nexusd.sim.world.Journal;
import io.nexusd.sim.world.Network.Rule;
import io.nexusd.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A mesh of real daemons and real clients on a virtual clock and network. Time passes only in {@link #run}, {@link #await} and the methods
 * that say that they wait. The test class needs {@link Simulated}.
 */
public final class Simulation {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(10);

    final World world;
    final Timeline timeline;
    final Ledger ledger = new Ledger();
    final Map<String, String> settings = new TreeMap<>();
    final Map<String, Daemon> daemons = new LinkedHashMap<>();
    final Excuses excuses = new Excuses();
    final JobCopies copies = new JobCopies(this);
    final JobHistory history = new JobHistory(this);
    final CopyRule copyRule = new CopyRule(this);
    long memoryBytes = Host.POD_BYTES;

    /** The first byte of the addresses of later applications. With 127, daemons take them for local callers. */
    String applicationNetwork = "10.";

    private final List<SimNode> nodes = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();
    private int applications;

    /** Creates machines without daemons. Each has all of them in {@code peers.static}; everything else has its default. */
    public Simulation(long seed, int size) {
        world = new World(seed);
        timeline = new Timeline(world, copyRule::sample);
        world.observe(history);
        for (int i = 0; i < size; i++) {
            nodes.add(new SimNode(this, "n" + i, "10.0." + i / 250 + "." + (i % 250 + 1)));
        }
        set("peers.static", SimNode.addresses(nodes, SimNode.MESH_PORT));
    }

    /** Sets a key for all daemons that start later. */
    public Simulation set(String key, Object value) {
        settings.put(key, value.toString());
        return this;
    }

    /** Sets the memory budget of all machines; the default is that of a pod of 512 MiB. */
    public Simulation memory(long bytes) {
        memoryBytes = bytes;
        return this;
    }

    /** Divides {@code jobs.backlog-bytes} and the {@link Bounds} of all daemons, so that a small backlog exceeds each bound as a real one does. */
    Simulation scaleDown(int divisor) {
        world.setBoundDivisor(divisor);
        String key = "jobs.backlog-bytes";
        return divisor == 1 ? this : set(key, Long.parseLong(KeyValues.defaultText(key)) / divisor);
    }

    /** Adds a group to {@code jobs.groups}. From now on, what is published on its topics must be done. */
    public Simulation declare(String group, String filter) {
        settings.merge("jobs.groups", group + "/" + filter, (others, added) -> others + "," + added);
        ledger.addGroup(group, filter, world.nowNs());
        return this;
    }

    /** Whether there are more machines than a full mesh may have. */
    boolean isSparse() {
        String key = "mesh.full-mesh-limit";
        return nodes.size() > Integer.parseInt(settings.getOrDefault(key, KeyValues.defaultText(key)));
    }

    boolean hasDisks() {
        return nodes.stream().anyMatch(SimNode::hasDisk);
    }

    public SimNode node(int index) {
        return nodes.get(index);
    }

    SimNode nodeOf(Daemon daemon) {
        return nodes.stream()
                .filter(node -> node.ip().equals(daemon.ip))
                .findFirst()
                .orElseThrow();
    }

    public List<SimNode> nodes() {
        return nodes;
    }

    /** Starts the daemons of these nodes, or of all, and waits until the mesh is whole. */
    public Simulation up(int... indexes) {
        (indexes.length == 0 ? nodes : select(indexes)).forEach(SimNode::start);
        return awaitMesh();
    }

    public List<SimNode> select(int... indexes) {
        return Arrays.stream(indexes).mapToObj(nodes::get).toList();
    }

    /** The indexes of all nodes in a random order. */
    int[] anyOrder(Random random) {
        List<Integer> indexes =
                new ArrayList<>(IntStream.range(0, nodes.size()).boxed().toList());
        Collections.shuffle(indexes, random);
        return indexes.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Waits until each daemon is ready and has exactly the others as live members. */
    public Simulation awaitMesh() {
        await("a whole mesh", () -> {
            List<SimNode> up = nodes.stream().filter(SimNode::isUp).toList();
            return up.stream()
                    .allMatch(node -> node.isStarted()
                            && node.members() == up.size() - 1
                            && node.metric("nexusd_mesh_peers") == up.size() - 1);
        });
        await("ready nodes", () -> nodes.stream().filter(SimNode::isUp).allMatch(SimNode::isReady));
        return this;
    }

    /** Starts an application that uses the first of these nodes that it reaches. */
    public Application application(int... indexes) {
        return new Application(this, newHost("app"), select(indexes));
    }

    public Publisher publisher(int... indexes) {
        return new Publisher(this, new Application(this, newHost("pub"), select(indexes)));
    }

    /** Subscribes, and waits until the subscription has begun. It is owed what is published from then on. */
    public Subscriber subscriber(String filter, int... indexes) {
        return new Subscriber(this, new Application(this, newHost("sub"), select(indexes)), filter);
    }

    /** Starts a worker that does 8 jobs at a time, and waits until it has subscribed. */
    public Worker worker(String group, String filter, int... indexes) {
        return worker(group, filter, options -> options, indexes);
    }

    public Worker worker(String group, String filter, UnaryOperator<Subscribe> options, int... indexes) {
        return new Worker(this, new Application(this, newHost("work"), select(indexes)), group, filter, options);
    }

    /** Opens a connection to the MQTT port of a node, for which {@code mqtt.port} must be 1883. */
    public MqttDevice mqtt(int index) {
        return new MqttDevice(this, newHost("mqtt"), node(index));
    }

    /** Starts a plain gRPC client of a node, with a connection of its own. The checker does not see its messages. */
    public GrpcClient grpc(SimNode node) {
        return new GrpcClient(this, newHost("grpc"), node);
    }

    Host newHost(String role) {
        int number = applications++;
        return new Host(
                world,
                role + number,
                applicationNetwork + "1." + number / 250 + "." + (number % 250 + 1),
                Host.POD_BYTES);
    }

    /** Drops all packets between two sides. */
    public Fault cut(List<SimNode> one, List<SimNode> other) {
        return fault(Kind.CUT, "cut", one, other, (from, to) -> List.of(Rule.cut(from, to), Rule.cut(to, from)));
    }

    /** Drops all packets between a node and the other nodes. Applications still reach it. */
    public Fault isolate(int index) {
        return cut(
                select(index),
                nodes.stream().filter(node -> node != node(index)).toList());
    }

    /** Drops the packets of one direction. */
    public Fault cutOneWay(List<SimNode> senders, List<SimNode> receivers) {
        Fault cut = fault(Kind.CUT, "one-way cut", senders, receivers, (from, to) -> List.of(Rule.cut(from, to)));
        timeline.spans().get(timeline.spans().size() - 1).isOneWay = true;
        return cut;
    }

    /** Drops new connections of one direction, as a firewall does. */
    public Fault blockDials(List<SimNode> dialers, List<SimNode> listeners) {
        return fault(Kind.CUT, "blocked dials", dialers, listeners, (from, to) -> List.of(Rule.noDials(from, to)));
    }

    /** Delays the packets of both directions. */
    public Fault slow(List<SimNode> one, List<SimNode> other, Duration oneWay) {
        long ns = oneWay.toNanos();
        Fault delay = fault(
                Kind.SLOW,
                "delay of " + oneWay.toMillis() + " ms",
                one,
                other,
                (from, to) -> List.of(Rule.delay(from, to, ns), Rule.delay(to, from, ns)));
        delay.span.roundTripNs = 2 * ns;
        return delay;
    }

    /** Limits the bandwidth of each direction. */
    public Fault limitRate(SimNode one, SimNode other, long bytesPerSecond) {
        return fault(
                Kind.SLOW,
                "limit of " + bytesPerSecond + " bytes/s",
                List.of(one),
                List.of(other),
                (from, to) -> List.of(Rule.rate(from, to, bytesPerSecond), Rule.rate(to, from, bytesPerSecond)));
    }

    /** Resets the connections between two nodes, and loses what is on its way. */
    public void resetConnections(SimNode one, SimNode other) {
        note("reset connections " + one + " " + other);
        timeline.begin(Kind.SLOW, Set.of(one.ip()), Set.of(other.ip())).end(world.nowNs());
        long redialNs = 3 * timeline.roundTripNs(one.ip(), other.ip());
        if (redialNs >= Reach.FROZEN_NS) {
            // The nodes take each other for dead before the new link is up.
            timeline.begin(Kind.CUT, Set.of(one.ip()), Set.of(other.ip())).end(world.nowNs() + redialNs);
        }
        one.daemon().host.resetConnections(other.ip());
    }

    private Fault fault(
            Kind kind,
            String name,
            List<SimNode> one,
            List<SimNode> other,
            BiFunction<String, String, List<Rule>> rulesOfPair) {
        List<Rule> rules = new ArrayList<>();
        one.forEach(from -> other.forEach(to -> rules.addAll(rulesOfPair.apply(from.ip(), to.ip()))));
        rules.forEach(world.network()::add);
        return fault(
                name + " " + one + " " + other,
                timeline.begin(kind, SimNode.ips(one), SimNode.ips(other)),
                () -> rules.forEach(world.network()::remove));
    }

    Fault fault(String name, Timeline.Span span, Runnable repair) {
        Fault fault = new Fault(this, name, span, repair);
        faults.add(fault);
        return fault;
    }

    /** Ends all cuts, delays and pauses. */
    public void heal() {
        faults.forEach(Fault::end);
        faults.clear();
    }

    public void run(Duration time) {
        world.runUntil(() -> false, time.toNanos());
    }

    /** Lets time pass until a condition holds; returns whether it does within the limit. */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        return runUntil(condition, limit, POLL);
    }

    boolean runUntil(BooleanSupplier condition, Duration limit, Duration interval) {
        long endNs = world.nowNs() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (world.nowNs() >= endNs) {
                return false;
            }
            run(interval);
        }
        return true;
    }

    /** Lets time pass until a condition holds, and fails after two minutes. */
    public void await(String what, BooleanSupplier condition) {
        await(what, PATIENCE, condition);
    }

    public void await(String what, Duration limit, BooleanSupplier condition) {
        if (!runUntil(condition, limit)) {
            throw new AssertionError("waited " + limit.toMillis() + " ms for " + what);
        }
    }

    /** As {@link #await}, for a cheap condition, after which no time should pass. */
    void awaitClosely(String what, BooleanSupplier condition) {
        if (!world.runUntil(condition, PATIENCE.toNanos())) {
            throw new AssertionError("waited " + PATIENCE.toMillis() + " ms for " + what);
        }
    }

    /** Lets time pass until assertions hold. */
    public void untilAsserted(Runnable assertions) {
        for (Duration end = now().plus(PATIENCE); now().compareTo(end) < 0; run(POLL.multipliedBy(20))) {
            try {
                assertions.run();
                return;
            } catch (AssertionError notYet) {
                // The last attempt reports it.
            }
        }
        assertions.run();
    }

    /** Runs an action later. It must not wait. */
    public void after(Duration delay, Runnable action) {
        world.after(delay.toNanos(), action);
    }

    public Duration now() {
        return Duration.ofNanos(world.nowNs());
    }

    /** Adds a line to the events. */
    public void note(String text) {
        world.journal().add(Journal.SCRIPT, text);
    }

    /** Equal for two runs only if they had the same events and traffic. */
    public long fingerprint() {
        return world.fingerprint();
    }

    /** Heals all faults, stops the publishers, waits for what is on its way, and returns the broken promises. */
    public List<String> violations() {
        return violations(() -> new Checker(this, new Excuses()).isSettled());
    }

    private List<String> violations(BooleanSupplier isSettled) {
        heal();
        ledger.publishers.forEach(Publisher::stop);
        await("the end of the drains", () -> nodes.stream().noneMatch(SimNode::isDraining));
        awaitMesh();
        await("an answer to each publish", () -> ledger.publishers.stream().allMatch(Publisher::isAnswered));
        await("the sessions of the devices", () -> ledger.devices.stream().allMatch(MqttSubscriber::isSubscribed));
        // The meters of jobs are up to a second old.
        run(Duration.ofSeconds(1));
        runUntil(isSettled, Checker.LAST_GAP, Duration.ofSeconds(1));
        // After a restart, a due time follows a clock that is set back.
        runUntil(
                () -> nodes.stream().filter(SimNode::isUp).allMatch(node -> node.metric("nexusd_jobs_delayed") == 0),
                Checker.LAST_NOTICE.plusNanos(hasDisks() ? timeline.skewNs : 0),
                Checker.SETTLE);
        // Duplicates and false gaps can come after everything else.
        run(timeline.hasSilentEnd() ? Checker.LAST_NOTICE : Checker.SETTLE);
        return new Checker(this, excuses).violations();
    }

    /** Fails if there are {@link #violations}. */
    public void check() {
        assertThat(violations()).as("broken promises").isEmpty();
    }

    /** As {@link #check}, and accepts no loss, whatever its cause. */
    public void checkNothingLost() {
        assertThat(violations(ledger::isComplete)).as("broken promises").isEmpty();
        assertThat(ledger.missing())
                .as("confirmed, but neither received nor done")
                .isEmpty();
    }
}
