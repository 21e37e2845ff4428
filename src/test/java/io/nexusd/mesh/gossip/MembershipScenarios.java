package io.nexusd.mesh.gossip;

import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The measurements of {@code nexusd-scale --only membership}, for meshes whose whole nodes would not fit into one process. They are in
 * this package, whose state machines they run. Each begins with one whole mesh and leaves one. Times are simulated milliseconds.
 */
public final class MembershipScenarios {
    private static final int SETTLE_MS = 30_000;
    private static final int IDLE_SECONDS = 20;
    private static final int STARVED_PER_100 = 5;
    private static final int MAX_PAUSE_MS = 8_000;
    private static final int MAX_RUN_MS = 200;

    /** The connections of a node and the bytes per second that it sends, on average. */
    public record Idle(double connections, double bytesPerSecond) {}

    /** The number of nodes that any member has removed as dead. */
    public record Starved(int healthyDeclaredDead, int starvedDeclaredDead) {}

    /** The time until both sides have removed each other, and that from the end of the split to one mesh. */
    public record Split(long apartMs, long healedMs) {}

    /** The messages of a replacement, and those for which the publisher had no route to a running subscriber. */
    public record Replacement(long messages, long unrouted, int declaredDead) {}

    private final SimulatedMembership mesh;
    private final SplittableRandom random;
    private int subscriptions;

    public MembershipScenarios(long seed) {
        mesh = new SimulatedMembership(seed);
        random = mesh.network.random;
    }

    /** Returns the time from the start of the first node until each knows all others and their interest. */
    public long startAll(int nodes) {
        mesh.startAll(nodes);
        return mesh.untilWhole();
    }

    public Idle idle() {
        mesh.clock.run(SETTLE_MS);
        mesh.network.encodes = true;
        mesh.network.sentBytes = 0;
        mesh.clock.run(IDLE_SECONDS * 1000);
        mesh.network.encodes = false;
        return new Idle(
                mesh.connectionsPerNode(), (double) mesh.network.sentBytes / IDLE_SECONDS / mesh.members.size());
    }

    /** Returns the longest time until all nodes route by a new filter. */
    public long subscribe(int rounds) {
        return longest(rounds, () -> mesh.subscribe(mesh.any(), "new/" + subscriptions++));
    }

    /** Returns the longest time until a node has the confirmations of all others for a new filter. */
    public long awaitInterest(int rounds) {
        return longest(rounds, () -> {
            SimulatedMember subscriber = mesh.any();
            List<String> filters = new ArrayList<>(subscriber.interest().filters());
            String filter = "new/" + subscriptions++;
            filters.add(filter);
            subscriber.setInterest(filters);
            subscriber.awaitInterest();
            return mesh.clock.runUntil("all confirmations", SETTLE_MS, () -> {
                long routing = mesh.members.stream()
                        .filter(member -> member.routesTo(subscriber).contains(filter))
                        .count();
                if (subscriber.informed().informed() > routing
                        || subscriber.informed().total() != mesh.members.size() - 1) {
                    throw new AssertionError(
                            subscriber.informed() + ", while " + routing + " nodes route by the filter");
                }
                return subscriber.endWait();
            });
        });
    }

    /** Returns the longest time until all nodes have removed one that has lost its power. */
    public long kill(int rounds) {
        return longest(rounds, () -> {
            SimulatedMember victim = mesh.any();
            victim.kill();
            return replaced(mesh.untilRemoved(victim));
        });
    }

    /** Returns the longest time until all nodes have removed one that leaves. */
    public long leave(int rounds) {
        return longest(rounds, () -> {
            SimulatedMember leaving = mesh.any();
            leaving.leave();
            return replaced(mesh.untilRemoved(leaving));
        });
    }

    private long replaced(long tookMs) {
        mesh.join();
        mesh.untilWhole();
        return tookMs;
    }

    private long longest(int rounds, LongSupplier round) {
        long longestMs = 0;
        for (int i = 0; i < rounds; i++) {
            mesh.clock.run(1_000 + random.nextInt(1_000));
            longestMs = Math.max(longestMs, round.getAsLong());
        }
        return longestMs;
    }

    /** One node in twenty alternates between pauses of up to eight seconds and runs of up to 200 ms. */
    public Starved starve(long durationMs) {
        Set<NodeId> starved = new HashSet<>();
        long endMs = mesh.clock.nowMs() + durationMs;
        while (starved.size() * 100 < mesh.members.size() * STARVED_PER_100) {
            SimulatedMember member = mesh.any();
            if (starved.add(member.id())) {
                starveUntil(member, endMs);
            }
        }
        mesh.declaredDead.clear();
        mesh.clock.run(durationMs + MAX_PAUSE_MS);
        mesh.untilWhole();
        int starvedDead =
                (int) mesh.declaredDead.stream().filter(starved::contains).count();
        return new Starved(mesh.declaredDead.size() - starvedDead, starvedDead);
    }

    private void starveUntil(SimulatedMember member, long endMs) {
        if (mesh.clock.nowMs() < endMs) {
            long pauseMs = 1L + random.nextInt(MAX_PAUSE_MS);
            member.pause(pauseMs);
            mesh.clock.after(pauseMs + 1 + random.nextInt(MAX_RUN_MS), () -> starveUntil(member, endMs));
        }
    }

    public Split splitInHalves() {
        long apartMs = mesh.split(mesh.members.size() / 2);
        mesh.clock.run(SETTLE_MS);
        return new Split(apartMs, mesh.heal());
    }

    /**
     * Replaces all nodes, a quarter at a time, as a rollout does: a successor subscribes with {@code await_interest}, and its predecessor
     * leaves when it has joined and all members have confirmed. Every millisecond, one node publishes to the subscriber of another.
     */
    public Replacement replaceAll() {
        List<SimulatedMember> serving = new ArrayList<>(mesh.members);
        List<SimulatedMember> successors = new ArrayList<>(serving);
        Traffic traffic = new Traffic(serving, successors);
        mesh.declaredDead.clear();
        mesh.clock.after(1, traffic);
        int count = serving.size();
        for (int quarter = 0; quarter < 4; quarter++) {
            List<Integer> places = new ArrayList<>(IntStream.range(quarter * count / 4, (quarter + 1) * count / 4)
                    .boxed()
                    .toList());
            places.forEach(place -> successors.set(
                    place, mesh.create(serving.get(place).interest().filters())));
            places.forEach(place -> mesh.start(successors.get(place)).awaitInterest());
            mesh.clock.runUntil("the successors of a quarter", 4 * SETTLE_MS, () -> {
                places.removeIf(place -> handOver(serving, successors, place));
                return places.isEmpty();
            });
            mesh.untilWhole();
        }
        traffic.isStopped = true;
        return new Replacement(traffic.messages, traffic.unrouted, mesh.declaredDead.size());
    }

    private boolean handOver(List<SimulatedMember> serving, List<SimulatedMember> successors, int place) {
        SimulatedMember successor = successors.get(place);
        if (!successor.hasJoined() || !successor.endWait()) {
            return false;
        }
        SimulatedMember predecessor = serving.set(place, successor);
        predecessor.leave();
        mesh.members.remove(predecessor);
        return true;
    }

    private final class Traffic implements Runnable {
        private final List<SimulatedMember> serving;
        private final List<SimulatedMember> successors;
        long messages;
        long unrouted;
        boolean isStopped;

        Traffic(List<SimulatedMember> serving, List<SimulatedMember> successors) {
            this.serving = serving;
            this.successors = successors;
        }

        @Override
        public void run() {
            SimulatedMember publisher = serving.get(random.nextInt(serving.size()));
            int place = random.nextInt(serving.size());
            messages++;
            if (!reaches(publisher, serving.get(place)) && !reaches(publisher, successors.get(place))) {
                unrouted++;
            }
            if (!isStopped) {
                mesh.clock.after(1, this);
            }
        }

        private static boolean reaches(SimulatedMember publisher, SimulatedMember subscriber) {
            return publisher == subscriber || !publisher.routesTo(subscriber).isEmpty();
        }
    }
}
