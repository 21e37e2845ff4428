package io.nexusd.mesh.gossip;

import io.nexusd.model.Capability;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Rumour;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/** A mesh of simulated members with 20 filters each. The same seed gives the same run. */
final class SimulatedMembership {

    private static final int FILTERS = 20;
    private static final int SEEDS = 3;
    private static final long PATIENCE_MS = 300_000;

    final SimulatedNetwork network;
    final SimulatedClock clock;
    /** The members that have not ended. */
    final List<SimulatedMember> members = new ArrayList<>();
    /** The nodes that any member has removed as dead. */
    final Set<NodeId> declaredDead = new HashSet<>();

    private int created;

    SimulatedMembership(long seed) {
        network = new SimulatedNetwork(seed);
        clock = network.clock;
    }

    /** Starts nodes within one second. Each knows the addresses of the first three. */
    void startAll(int count) {
        for (int i = 0; i < count; i++) {
            members.add(create(filtersOf(created)));
        }
        List<Endpoint> seeds = members.stream()
                .limit(SEEDS)
                .map(member -> member.identity.mesh())
                .toList();
        members.forEach(member -> clock.after(1 + network.random.nextInt(1_000), () -> member.start(seeds)));
    }

    /** Starts a node that knows the addresses of three members. */
    SimulatedMember join() {
        return start(create(filtersOf(created)));
    }

    SimulatedMember start(SimulatedMember member) {
        member.start(
                IntStream.range(0, SEEDS).mapToObj(i -> any().identity.mesh()).toList());
        members.add(member);
        return member;
    }

    SimulatedMember create(List<String> filters) {
        int number = created++;
        Endpoint mesh = new Endpoint("10.0." + number / 250 + "." + (1 + number % 250), 5671);
        NodeId id = new NodeId(new UUID(network.random.nextLong(), network.random.nextLong()).toString());
        NodeIdentity identity =
                new NodeIdentity(id, "default", "pod-" + number, mesh, 5672, 2, "0.2.0", clock.nowMs(), Capability.ALL);
        SimulatedMember member = new SimulatedMember(identity, network, (removed, reason) -> {
            if (reason == RemovalReason.DEAD) {
                declaredDead.add(removed);
            }
        });
        member.setInterest(filters);
        return member;
    }

    private static List<String> filtersOf(int service) {
        return IntStream.range(0, FILTERS)
                .mapToObj(i -> "services/service-" + service + "/events-" + i + "/#")
                .toList();
    }

    SimulatedMember any() {
        return members.get(network.random.nextInt(members.size()));
    }

    /** Runs until all members know exactly each other, and returns how long that took. */
    long untilWhole() {
        return untilWhole(members);
    }

    long untilWhole(List<SimulatedMember> side) {
        return clock.runUntil("one mesh of " + side.size(), PATIENCE_MS, () -> isWhole(side));
    }

    /** Compares the tables entry by entry, and not by the hashes that the members use themselves. */
    private static boolean isWhole(List<SimulatedMember> side) {
        if (side.stream().anyMatch(member -> member.node.members().unordered().size() != side.size() - 1)) {
            return false;
        }
        // The hashes only save the comparison while it is sure to fail.
        if (side.get(0).node.members().isSparse()) {
            Rumour.Digest first = side.get(0).node.digest();
            if (side.stream().anyMatch(member -> !member.node.digest().equals(first))) {
                return false;
            }
        }
        return side.stream()
                .allMatch(member -> side.stream().allMatch(other -> other == member || knows(member, other)));
    }

    private static boolean knows(SimulatedMember member, SimulatedMember other) {
        return member.node
                .members()
                .find(other.id())
                .filter(entry -> !entry.isSuspected()
                        && entry.interest().filters().equals(other.interest().filters()))
                .isPresent();
    }

    /** Runs until no member has the node, and returns how long that took. */
    long untilRemoved(SimulatedMember ended) {
        members.remove(ended);
        return clock.runUntil(
                "the removal of " + ended.id(),
                PATIENCE_MS,
                () -> members.stream().noneMatch(member -> member.node.members().contains(ended.id())));
    }

    /** Adds a filter, and returns the time until all members route by it. */
    long subscribe(SimulatedMember subscriber, String filter) {

        List<String> filters = new ArrayList<>(subscriber.interest().filters());
        filters.add(filter);
        subscriber.setInterest(filters);
        List<SimulatedMember> missing = new ArrayList<>(members);
        missing.remove(subscriber);
        return clock.runUntil("the spread of " + filter, PATIENCE_MS, () -> {
            missing.removeIf(member -> member.routesTo(subscriber).contains(filter));
            return missing.isEmpty();
        });
    }

    /** Separates the first members from the others, and runs until each side is a mesh of its own. */
    long split(int first) {
        long startMs = clock.nowMs();
        members.subList(0, first).forEach(member -> member.side = 1);
        untilWhole(members.subList(0, first));
        untilWhole(members.subList(first, members.size()));
        return clock.nowMs() - startMs;
    }

    long heal() {
        members.forEach(member -> member.side = 0);
        return untilWhole();
    }

    double connectionsPerNode() {
        return members.stream()
                .mapToInt(member -> member.links.connections())
                .average()
                .orElseThrow();
    }
}
