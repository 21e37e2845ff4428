package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;

import io.nexusd.bus.Membership;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** The measurements of {@code nexusd-scale --only membership}. Each begins with one whole mesh and leaves one. Times are virtual. */
public final class MembershipScenarios {
    private static final int FILTERS = 20;
    private static final int ROUNDS = 3;
    private static final int STARVED_PER_100 = 5;
    private static final Duration SETTLE = Duration.ofSeconds(20);
    private static final Duration IDLE = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** For each daemon, the filters by which it routes to each other one. */
    private final Map<Daemon, Map<String, List<String>>> routes = new HashMap<>();

    private final List<Number> figures = new ArrayList<>();
    private Simulation sim;
    private Random random;
    /** The node that has the filters of each service. The other half of the machines is for their successors. */
    private List<SimNode> serving;

    private int subscriptions;

    /** Returns the figures in the order of the columns of {@code MembershipScale}. */
    List<Number> measure(long seed, int nodes, int starvedMinutes, Consumer<String> progress) {
        sim = new Simulation(seed, 2 * nodes);
        random = Seeds.random(seed);
        serving = new ArrayList<>(sim.nodes().subList(0, nodes));
        sim.set("peers.static", SimNode.addresses(sim.select(0, 1, 2, nodes, nodes + 1, nodes + 2), SimNode.MESH_PORT));
        figures.add(nodes);
        progress.accept("start");
        figures.add(msOf(this::startAll) / 1000.0);
        progress.accept("idle");
        idle();
        progress.accept("subscribe");
        figures.add(longest(this::subscribe));
        figures.add(longest(this::awaitInterest));
        progress.accept("kill and leave");
        figures.add(longest(() -> end(SimNode::vanish)) / 1000.0);
        figures.add(longest(() -> end(SimNode::drain)));
        progress.accept("starve");
        starve(Duration.ofMinutes(starvedMinutes));
        progress.accept("split");
        split();
        progress.accept("replace");
        replaceAll();
        return figures;
    }

    private void startAll() {
        start(serving);
        IntStream.range(0, serving.size())
                .forEach(service -> serving.get(service).client().subscribe(filters(service)));
        awaitWhole();
        await("all routes", () -> serving.stream().allMatch(node -> isRouted(node, "")));
    }

    private void start(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            Map<String, List<String>> own = new HashMap<>();
            routes.put(node.start().daemon(), own);
            node.daemon().on(Membership.PEER_INTEREST, peer -> own.put(peer.id().value(), peer.filters()));
        }
        await("the start", () -> nodes.stream().allMatch(SimNode::isStarted));
    }

    private static String[] filters(int service) {
        return IntStream.range(0, FILTERS)
                .mapToObj(filter -> "services/" + service + "/events-" + filter)
                .toArray(String[]::new);
    }

    /** Whether all others route to a node by a filter with this prefix. */
    private boolean isRouted(SimNode subscriber, String prefix) {
        return serving.stream()
                .filter(node -> node != subscriber)
                .map(node -> routes.get(node.daemon()).getOrDefault(subscriber.id(), List.of()))
                .allMatch(filters -> filters.stream().anyMatch(filter -> filter.startsWith(prefix)));
    }

    private void idle() {
        sim.run(SETTLE);
        double before = mean("nexusd_mesh_bytes_sent_total");
        sim.run(IDLE);
        figures.add(2 * mean("nexusd_mesh_links"));
        figures.add((mean("nexusd_mesh_bytes_sent_total") - before) / IDLE.toSeconds());
    }

    private double mean(String metric) {
        return serving.stream().mapToDouble(node -> node.metric(metric)).sum() / serving.size();
    }

    private long subscribe() {
        SimNode subscriber = any();
        String filter = "new/" + subscriptions++ + "/#";
        return msOf(() -> {
            subscriber.client().subscribe(filter);
            await("the routes of " + filter, () -> isRouted(subscriber, filter));
        });
    }

    private long awaitInterest() {
        SimNode subscriber = any();
        String filter = "new/" + subscriptions++ + "/#";
        return msOf(() -> {
            SubscriptionInfo info =
                    subscriber.client().subscribe(awaiting(filter)).info();
            if (info.getMembersInformed() != serving.size() - 1 || !isRouted(subscriber, filter)) {
                throw new AssertionError("not all nodes route by " + filter + " after " + info);
            }
        });
    }

    /** Returns the time until all others have removed a node, and starts it again. */
    private long end(Consumer<SimNode> how) {
        SimNode node = any();
        List<SimNode> others = serving.stream().filter(other -> other != node).toList();
        long tookMs = msOf(() -> {
            how.accept(node);
            await("the removal of " + node, () -> Members.isWhole(others));
        });
        await("the exit of " + node, () -> !node.isUp());
        start(List.of(node));
        node.client().subscribe(filters(serving.indexOf(node)));
        awaitWhole();
        return tookMs;
    }

    /** Starves one node in twenty. */
    private void starve(Duration time) {
        List<SimNode> shuffled = new ArrayList<>(serving);
        Collections.shuffle(shuffled, random);
        List<SimNode> starved = shuffled.subList(0, (serving.size() * STARVED_PER_100 + 99) / 100);
        Duration begin = sim.now();
        Members.starve(sim, starved, time, random);
        awaitWhole();
        Set<String> healthy = new HashSet<>(Members.declaredDead(sim, begin));
        int all = healthy.size();
        starved.forEach(node -> healthy.remove(node.toString()));
        figures.addAll(List.of(healthy.size(), all - healthy.size()));
    }

    private void split() {
        List<SimNode> one = serving.subList(0, serving.size() / 2);
        List<SimNode> other = serving.subList(one.size(), serving.size());
        Fault cut = sim.cut(one, other);
        figures.add(msOf(() -> await("two meshes", () -> Members.isWhole(one) && Members.isWhole(other))) / 1000.0);
        cut.last(SETTLE);
        figures.add(msOf(this::awaitWhole) / 1000.0);
    }

    /** A quarter at a time, as a rollout does: a successor subscribes with {@code await_interest}, and then its predecessor leaves. */
    private void replaceAll() {
        int count = serving.size();
        Duration begin = sim.now();
        int messages = 0;
        int unrouted = 0;
        for (int quarter = 0; quarter < 4; quarter++) {
            int first = quarter * count / 4;
            List<SimNode> successors = sim.nodes().subList(count + first, count + (quarter + 1) * count / 4);
            start(successors);
            for (int service = first; service < first + successors.size(); service++) {
                SimNode successor = sim.node(count + service);
                await("the readiness of " + successor, successor::isReady);
                successor.client().subscribe(awaiting(filters(service)));
                serving.set(service, successor).drain();
                for (int round = 0; round < ROUNDS; round++, messages++) {
                    unrouted += any().client().publish(filters(service)[0], "x").getSubscriberCount() == 0 ? 1 : 0;
                }
            }
            awaitWhole();
        }
        figures.addAll(
                List.of(messages, unrouted, Members.declaredDead(sim, begin).size()));
    }

    private long longest(LongSupplier round) {
        long longestMs = 0;
        for (int i = 0; i < ROUNDS; i++) {
            sim.run(Duration.ofMillis(1_000L + random.nextInt(1_000)));
            longestMs = Math.max(longestMs, round.getAsLong());
        }
        return longestMs;
    }

    private long msOf(Runnable step) {
        Duration begin = sim.now();
        step.run();
        return sim.now().minus(begin).toMillis();
    }

    private SimNode any() {
        return serving.get(random.nextInt(serving.size()));
    }

    private void awaitWhole() {
        await("one mesh", () -> Members.isWhole(serving));
    }

    private void await(String what, BooleanSupplier condition) {
        sim.await(what, LIMIT, condition);
    }
}
