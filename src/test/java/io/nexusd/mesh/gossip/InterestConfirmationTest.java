package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.LinkUp;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.mesh.gossip.MembershipEvent.InterestAwaited;
import io.nexusd.mesh.gossip.MembershipEvent.InterestChanged;
import io.nexusd.mesh.gossip.MembershipEvent.InterestFetchDue;
import io.nexusd.model.Crc64;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node whose interest changes continuously, and a member that fetches and confirms it. Heartbeats, fetches and confirmations are delayed,
 * reordered and lost. While the node considers a filter confirmed, the router of the member has it, until the node removes it.
 */
class InterestConfirmationTest {
    private static final int STEPS = 20_000;
    private static final NodeId NODE = new NodeId("node");
    private static final NodeId MEMBER = new NodeId("member");
    private static final NodeIdentity IDENTITY =
            new NodeIdentity(NODE, "c", "n", new Endpoint("10.0.0.1", 5671), 5672, 2, "1", 1);
    /** Few filters, so that the interest often returns to an earlier state. */
    private static final List<String> FILTERS = List.of("a", "b", "c");

    private record Heard(long hash, long revision) {}

    /** The filters of the node, each with the revision in which it was added. */
    private final Map<String, Long> interest = new TreeMap<>();

    private final AppliedRevisions applied = new AppliedRevisions();
    private long revision;

    private final Members members = new Members(MEMBER);
    private final MemberTable table = new MemberTable(members, MEMBER, 1_000, 5_000);
    /** The filters by which the router of the member forwards messages. */
    private List<String> routes = List.of();

    /** Messages in transit: heartbeats over two links, hellos of new links, responses to fetches, and confirmations. */
    private final List<Queue<Heard>> heartbeats = List.of(new ArrayDeque<>(), new ArrayDeque<>());

    private final Queue<Long> hellos = new ArrayDeque<>();
    private final List<NodeInterest> responses = new ArrayList<>();
    private final Queue<Long> confirmations = new ArrayDeque<>();
    private int fetches;
    private long nowMs;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void shouldConfirmOnlyWhatTheRouterHasAndKeeps(long seed) {
        Random random = new Random(seed);
        applied.joined(MEMBER);
        hellos.add(hash());
        int informed = 0;
        for (int i = 0; i < STEPS; i++) {
            nowMs++;
            step(random);
            informed += check("seed " + seed + " step " + i);
        }
        assertThat(informed).as("filters of which the member was informed").isPositive();
        settle();
        assertThat(routes).containsExactlyElementsOf(interest.keySet());
        assertThat(applied.confirmedByAll()).isEqualTo(revision);
    }

    private void step(Random random) {
        switch (random.nextInt(12)) {
            case 0, 1 -> change(FILTERS.get(random.nextInt(FILTERS.size())));
            case 2, 3, 4 ->
                heartbeats.get(random.nextInt(2)).add(new Heard(hash(), random.nextInt(4) == 0 ? 0 : revision));
            case 5, 6 -> deliver(heartbeats.get(random.nextInt(2)));
            case 7 -> respond();
            case 8, 9 -> {
                if (!responses.isEmpty()) {
                    apply(table.onInterestFetched(responses.remove(random.nextInt(responses.size())), nowMs, nowMs));
                }
            }
            case 10 -> {
                if (!confirmations.isEmpty()) {
                    applied.confirmed(MEMBER, confirmations.poll());
                }
            }
            default -> replaceLink(random);
        }
    }

    private void change(String filter) {
        revision++;
        if (interest.remove(filter) == null) {
            interest.put(filter, revision);
        }
    }

    private long hash() {
        return Crc64.ofLines(List.copyOf(interest.keySet()));
    }

    private void deliver(Queue<Heard> link) {
        Heard heard = link.poll();
        if (heard != null) {
            Heartbeat heartbeat = new Heartbeat(NODE, "c", IDENTITY.mesh(), 0, heard.hash(), 0, 0, 2, false);
            apply(table.onHeartbeat(
                    new HeartbeatReceived(
                            heartbeat,
                            members.hash(),
                            OptionalLong.empty(),
                            OptionalLong.empty(),
                            0,
                            heard.revision(),
                            0),
                    nowMs,
                    nowMs));
        }
    }

    /** The node answers a fetch; the response may arrive after the member has abandoned the fetch. */
    private void respond() {
        if (fetches > 0) {
            fetches--;
            responses.add(new NodeInterest(NODE, List.copyOf(interest.keySet()), hash(), revision));
        }
    }

    /** The hello of a new link has the interest of that moment; the link comes up later. */
    private void replaceLink(Random random) {
        if (random.nextInt(3) == 0 || hellos.isEmpty()) {
            hellos.add(hash());
        } else {
            apply(table.onLinkUp(new LinkUp(IDENTITY, IDENTITY.mesh(), hellos.poll()), nowMs, nowMs));
        }
    }

    private void apply(List<MembershipEvent> events) {
        for (MembershipEvent event : events) {
            if (event instanceof InterestFetchDue) {
                fetches++;
            } else if (event instanceof InterestChanged changed) {
                routes = changed.filters();
            } else if (event instanceof InterestAwaited awaited) {
                confirmations.add(awaited.revision());
            }
        }
    }

    private int check(String when) {
        int informed = 0;
        for (Map.Entry<String, Long> filter : interest.entrySet()) {
            if (applied.informed(filter.getValue(), Set.of()).informed() == 1) {
                informed++;
                assertThat(routes).as(when).contains(filter.getKey());
            }
        }
        return informed;
    }

    /** Without further changes, all messages arrive, and heartbeats continue. */
    private void settle() {
        hellos.add(hash());
        while (!hellos.isEmpty()) {
            apply(table.onLinkUp(new LinkUp(IDENTITY, IDENTITY.mesh(), hellos.poll()), nowMs, nowMs));
        }
        for (int i = 0; i < 10; i++) {
            heartbeats.get(0).add(new Heard(hash(), revision));
            heartbeats.forEach(link -> {
                while (!link.isEmpty()) {
                    deliver(link);
                }
            });
            while (fetches > 0) {
                respond();
            }
            while (!responses.isEmpty()) {
                apply(table.onInterestFetched(responses.remove(0), nowMs, nowMs));
            }
        }
        confirmations.forEach(confirmed -> applied.confirmed(MEMBER, confirmed));
    }
}
