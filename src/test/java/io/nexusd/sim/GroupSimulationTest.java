package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.awaiting;
import static io.nexusd.sim.GrpcClient.message;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Groups without acknowledgements, whose members and nodes come and go. */
@Simulated
class GroupSimulationTest {
    private static final String TOPIC = "jobs/mixed";
    private static final int MESSAGES = 400;

    /** Large enough that messages for a slow member wait at its node. */
    private static final String PADDING = " ".repeat(100_000);

    private static SubscribeRequest.Builder member() {
        return awaiting(TOPIC).setGroup("workers");
    }

    @Test
    void shouldShareMessagesAcrossNodesAndRedeliverThoseOfADeadNode() {
        Simulation sim = new Simulation(1, 3).up();
        List<GrpcSubscription> members = sim.select(1, 2).stream()
                .map(node -> node.client().subscribe(member()))
                .toList();
        GrpcClient publisher = sim.node(0).client();

        publisher.publishNumbers(TOPIC, 0, 200);
        sim.run(ofSeconds(1));
        assertThat(members).allSatisfy(member -> assertThat(member.messages()).hasSize(100));
        assertThat(publisher.publish(TOPIC, "200").getSubscriberCount()).isEqualTo(1);
        sim.node(2).pause();
        publisher.publishNumbers(TOPIC, 201, 400);
        sim.node(2).kill();

        sim.check();
        assertThat(members.stream().flatMap(member -> member.payloads().stream()))
                .hasSameElementsAs(numbers(0, 400));
    }

    @Test
    void shouldStopSendingToAMemberWhoseMachineHasVanished() {
        Simulation sim = new Simulation(1, 1).up();
        SimNode node = sim.node(0);
        GrpcClient vanishing = sim.grpc(node);
        vanishing.subscribe(member());
        GrpcSubscription staying = node.client().subscribe(member());
        node.client().publishNumbers(TOPIC, 0, 200);
        assertThat(staying.messages()).hasSizeBetween(1, 199);

        vanishing.vanish();
        node.client().publishNumbers(TOPIC, 200, 400);
        sim.await("the end of its subscription", () -> node.metric("nexusd_active_subscriptions") == 1);
        node.client().publishNumbers(TOPIC, 400, 600);

        sim.check();
        assertThat(staying.payloads()).containsAll(numbers(400, 600));
        assertThat(node.metric("nexusd_connections_closed_total", "reason", "silent"))
                .isEqualTo(1);
        assertThat(staying.status()).isNull();
    }

    /** One node with a subscription without a group, over all its streams, and its current and former group members. */
    private static final class Site {
        final Simulation sim;
        final SimNode node;
        final List<GrpcSubscription> streams = new ArrayList<>();
        final List<GrpcSubscription> slow = new ArrayList<>();
        final List<GrpcSubscription> members = new ArrayList<>();

        Site(Simulation sim, SimNode node) {
            this.sim = sim;
            this.node = node;
            streams.add(node.client().subscribe(awaiting(TOPIC)));
            join();
        }

        void join() {
            GrpcSubscription member = sim.grpc(node).subscribe(member()).pause();
            slow.add(member);
            members.add(member);
        }

        /** Removes a member with unread messages. It still reads those that were written to its stream. */
        void leave(Random random) {
            if (!slow.isEmpty()) {
                GrpcSubscription leaving = slow.remove(random.nextInt(slow.size()));
                node.client().unsubscribe(leaving.id());
                leaving.resume();
            }
        }

        /** Pauses and resumes the subscription without a group. */
        GrpcSubscription comeBack() {
            GrpcSubscription before = streams.get(streams.size() - 1);
            node.client().pause(before.id());
            assertThat(before.awaitEnd().isOk()).isTrue();
            GrpcSubscription after = node.client().resume(before.resumption());
            assertThat(after.info().getGapDetected()).isFalse();
            assertThat(after.info().getMissedMessageCount()).isZero();
            streams.add(after);
            return after;
        }

        Stream<Message> ofMembers() {
            return members.stream().flatMap(member -> member.messages().stream());
        }

        void check() {
            GrpcSubscription last = comeBack();
            List<Message> received = streams.stream()
                    .flatMap(stream -> stream.received().stream())
                    .toList();
            assertThat(received)
                    .extracting(Message::getSourceSequence)
                    .hasSize(MESSAGES)
                    .doesNotHaveDuplicates()
                    .isSorted();
            assertThat(last.info().getReplayStarted()).isFalse();
        }
    }

    @Test
    @LongRun
    void shouldDeliverOnceAndKeepTheNumbersWhileMembersLeaveWithUnreadMessages() {
        Simulation sim = new Simulation(1, 3).up();
        Random random = new Random(1);
        List<Site> sites = sim.nodes().stream().map(node -> new Site(sim, node)).toList();
        sites.get(2).members.add(sim.node(2).client().subscribe(member()));

        for (String number : numbers(0, MESSAGES)) {
            sim.node(random.nextInt(2)).client().publish(TOPIC, number + PADDING);
            Site site = sites.get(random.nextInt(sites.size()));
            int chance = random.nextInt(100);
            if (chance < 5) {
                site.leave(random);
            } else if (chance < 10) {
                site.join();
            } else if (chance < 12) {
                site.comeBack();
            }
        }
        for (Site site : sites) {
            while (!site.slow.isEmpty()) {
                site.leave(random);
            }
        }

        sim.check();
        assertThat(sites.stream()
                        .flatMap(Site::ofMembers)
                        .map(message -> GrpcSubscription.text(message).strip()))
                .containsExactlyInAnyOrderElementsOf(numbers(0, MESSAGES));
        sites.forEach(Site::check);
    }
}
