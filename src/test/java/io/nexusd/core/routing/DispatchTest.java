package io.nexusd.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Assignment;
import io.nexusd.bus.Routing.Delivery;
import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.Incoming;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.PeerMessages;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.bus.Routing.Refused.Cause;
import io.nexusd.core.cluster.Latecomers;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.intake.JobPlan;
import io.nexusd.core.jobs.service.Backlogs;
import io.nexusd.core.jobs.service.JobBatch;
import io.nexusd.core.retained.RetainedPublishes;
import io.nexusd.core.store.Store;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DispatchTest {
    private static final NodeId SELF = new NodeId("m");
    private static final NodeId PEER = new NodeId("peer");
    private static final NodeId OTHER_PEER = new NodeId("quiet peer");
    private static final String SHARED = "$share/g/a/+";

    private final Store store = new Store("self");
    private final RouteTable routes = new RouteTable(store);
    private final List<String> routed = new ArrayList<>();
    /** Subscriptions that have received every retained message. */
    private final List<Long> upToDate = new ArrayList<>();

    /** Each completes the submission of a job. */
    private final List<Consumer<Acceptance>> verdicts = new ArrayList<>();

    private final MessageIds ids = new MessageIds();

    private final Dispatch dispatch = new Dispatch(
            routes,
            store,
            new Dispatch.Log() {
                @Override
                public Envelope append(Envelope envelope, long nowNs) {
                    return envelope;
                }

                @Override
                public Envelope number(Envelope envelope, long nowNs) {
                    return envelope;
                }
            },
            new Backlogs() {
                @Override
                public JobPlan plan(Envelope envelope, JobOptions options) {
                    return switch (envelope.topic()) {
                        case "job" -> new JobPlan(List.of("g"), List.of("g"), Optional.empty());
                        case "full" -> new JobPlan(List.of("g"), List.of("g"), Optional.of("full"));
                        default -> JobPlan.NONE;
                    };
                }

                @Override
                public boolean isSubmitted(JobOptions options) {
                    return true;
                }

                @Override
                public boolean hasOtherReceivers(Envelope envelope, List<String> pulling) {
                    return false;
                }

                @Override
                public boolean mayBeJob(JobPlan plan, Envelope envelope, JobOptions options) {
                    return !plan.isEmpty();
                }

                @Override
                public boolean refusesAll() {
                    return false;
                }

                @Override
                public Optional<Routing.Refused> refusal(
                        JobPlan plan, Envelope envelope, JobOptions options, int index) {
                    return plan.refusal().map(reason -> new Routing.Refused(index, reason, Cause.NO_ROOM));
                }

                @Override
                public Optional<Routing.Refused> keepingOrder(
                        Envelope envelope, JobOptions options, int index, Supplier<Optional<Routing.Refused>> check) {
                    throw new AssertionError("no job has an order key");
                }

                @Override
                public void add(
                        JobPlan plan,
                        Envelope envelope,
                        JobOptions options,
                        boolean others,
                        int index,
                        JobBatch batch) {
                    verdicts.add(batch.defer(index, 1));
                }
            },
            new Latecomers(0, () -> true, 10, 1_000_000),
            new RetainedPublishes() {
                @Override
                public void onUnstored(Envelope envelope) {
                    throw new AssertionError("this store refuses nothing");
                }

                @Override
                public Optional<String> refusal(Envelope envelope) {
                    return Optional.empty();
                }

                @Override
                public Envelope onPublish(Envelope envelope) {
                    return envelope.publishedAt(77);
                }

                @Override
                public List<Long> onPeerMessage(Envelope envelope, List<Long> subscriptions) {
                    return subscriptions.stream()
                            .filter(handle -> !upToDate.contains(handle))
                            .toList();
                }
            },
            (envelope, fromPeer, subscriptions, peers) -> routed.add(
                    envelope.messageId() + (fromPeer ? " from a peer to " : " to ") + subscriptions + "+" + peers));

    private DispatchBatch publish(Envelope... envelopes) {
        DispatchBatch batch = new DispatchBatch(envelopes.length);
        dispatch.route(List.of(envelopes), batch, 0, null);
        return batch;
    }

    private DispatchBatch receive(Incoming... messages) {
        return dispatch.peerMessages(new PeerMessages(List.of(messages)), null);
    }

    private static Receiver direct(NodeId id) {
        return new Receiver(id, true, List.of(), 0);
    }

    private List<Envelope> chain(String... topics) {
        return IntStream.range(0, topics.length)
                .mapToObj(i -> Envelopes.message(ids.next(1), topics[i]).with(JobHeaders.RESEND_ID, "chain/c/" + i))
                .toList();
    }

    @Test
    void shouldStopAChainAtARefusedPublish() {
        DispatchBatch batch = publish(chain("a", "full", "a").toArray(Envelope[]::new));

        assertThat(batch.refused()).map(Routing.Refused::reason).containsExactly("full", PublishChains.BROKEN);
    }

    @Test
    void shouldSubmitNoJobBehindARefusedOneOfItsChain() {
        List<Envelope> chain = chain("full", "job");
        DispatchBatch batch = dispatch.submit(chain, 0);
        assertThat(verdicts).isEmpty();

        dispatch.route(chain, batch, 0, null);
        assertThat(batch.refused()).map(Routing.Refused::reason).containsExactly("full", PublishChains.BROKEN);
    }

    @Test
    void shouldStopAChainAtAJobThatItsOwnerHasRefused() {
        List<Envelope> chain = chain("job", "a");
        DispatchBatch batch = dispatch.submit(chain, 0);
        verdicts.getFirst().accept(Acceptance.refused(Cause.NO_ROOM, "full"));

        dispatch.route(chain, batch, 0, null);
        assertThat(batch.refused()).map(Routing.Refused::reason).containsExactly("full", PublishChains.BROKEN);
    }

    @Test
    void shouldSendAPublishToMatchingSubscriptionsAndPeers() {
        routes.addSubscription(1, List.of("a/#"));
        routes.addPeer(PEER);
        routes.setPeerInterest(PEER, List.of("+/b"));
        Envelope first = Envelopes.message("1", "a/b");
        Envelope second = Envelopes.message("2", "x/b");

        DispatchBatch batch = publish(first, Envelopes.message("-", "nobody"), second);

        assertThat(batch.deliveries()).containsExactly(new Delivery(first, List.of(1L), List.of(), false));
        assertThat(batch.forwardings())
                .containsExactly(
                        new Forwarding(first, List.of(direct(PEER))), new Forwarding(second, List.of(direct(PEER))));
        assertThat(batch.receivers()).containsExactly(2, 0, 1);
        assertThat(batch.targets()).isEqualTo(3);
        assertThat(routed).containsExactly("1 to 1+1", "- to 0+0", "2 to 0+1");
    }

    @Test
    void shouldReportOverflowsByTheIndexOfThePublish() {
        routes.addSubscription(1, List.of("a"));
        routes.addPeer(PEER);
        routes.setPeerInterest(PEER, List.of("b"));

        DispatchBatch batch =
                publish(Envelopes.message("0", "b"), Envelopes.message("1", "b"), Envelopes.message("2", "a"));

        assertThat(batch.byMessageOfDeliveries(List.of(new OverflowCount(0, 3, 2, 1))))
                .containsExactly(new OverflowCount(2, 3, 2, 1));
        assertThat(batch.byMessageOfForwardings(List.of(new OverflowCount(1, 1, 0, 0))))
                .containsExactly(new OverflowCount(1, 1, 0, 0));
    }

    @Test
    void shouldSendARetainedPublishToEveryPeerWithANewTimestamp() {
        routes.addPeer(PEER);
        routes.addPeer(OTHER_PEER);
        routes.setPeerInterest(PEER, List.of("a/b"));

        DispatchBatch batch = publish(Envelopes.of("1", "a/b"));

        assertThat(batch.forwardings()).singleElement().satisfies(forwarding -> {
            assertThat(forwarding.envelope().timestampMs()).isEqualTo(77);
            assertThat(forwarding.receivers()).containsExactlyInAnyOrder(direct(PEER), direct(OTHER_PEER));
        });
        assertThat(batch.receivers()).as("interested receivers").containsExactly(1);
    }

    @Test
    void shouldAssignAMessageOfAGroupToAMemberHereBeforeOneElsewhere() {
        routes.addPeer(PEER);
        routes.setPeerInterest(PEER, List.of(SHARED));
        Envelope envelope = Envelopes.message("1", "a/b");

        assertThat(publish(envelope).forwardings())
                .containsExactly(new Forwarding(envelope, List.of(new Receiver(PEER, false, List.of(SHARED), 0))));
        routes.addSubscription(5, List.of(SHARED));
        DispatchBatch batch = publish(envelope);

        assertThat(batch.forwardings()).isEmpty();
        assertThat(batch.deliveries())
                .containsExactly(new Delivery(envelope, List.of(), List.of(new Assignment(5, SHARED, 0)), false));
    }

    @Test
    void shouldAssignAMessageOnceToAMemberOfTwoMatchingGroups() {
        routes.addSubscription(5, List.of(SHARED, "$share/g/#"));

        DispatchBatch batch = publish(Envelopes.message("1", "a/b"));

        assertThat(batch.deliveries())
                .singleElement()
                .satisfies(delivery -> assertThat(delivery.targets()).isEqualTo(1));
    }

    @Test
    void shouldSendMessagesOfPeersToNoOtherPeer() {
        routes.addSubscription(1, List.of("#"));
        routes.addPeer(PEER);
        routes.setPeerInterest(PEER, List.of("#"));
        Envelope envelope = Envelopes.message("1", "a/b");

        DispatchBatch batch = receive(new Incoming(envelope, true, List.of(), 0));

        assertThat(batch.forwardings()).isEmpty();
        assertThat(batch.deliveries()).containsExactly(new Delivery(envelope, List.of(1L), List.of(), true));
        assertThat(routed).containsExactly("1 from a peer to 1+0");
    }

    @Test
    void shouldLeaveAMessageUnassignedWhenItsGroupHasNoMemberHere() {
        Envelope envelope = Envelopes.message("1", "a/b");

        DispatchBatch batch = receive(new Incoming(envelope, false, List.of(SHARED), 3));

        assertThat(batch.deliveries()).isEmpty();
        assertThat(batch.unassigned()).containsExactly(new Redelivery(envelope, SHARED, 3));
        assertThat(batch.targets()).isEqualTo(1);
    }

    @Test
    void shouldSendARetainedMessageOnlyToSubscriptionsThatHaveNotGotIt() {
        routes.addSubscription(1, List.of("a/b"));
        routes.addSubscription(2, List.of("a/b"));
        upToDate.add(1L);

        DispatchBatch batch = receive(new Incoming(Envelopes.of("1", "a/b"), true, List.of(), 0));

        assertThat(batch.deliveries())
                .singleElement()
                .satisfies(delivery -> assertThat(delivery.subscriptions()).containsExactly(2L));
    }
}
