package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Configuration.Effective;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Inspection.Explanation;
import io.nexusd.bus.Inspection.Holdings;
import io.nexusd.bus.Inspection.Queues;
import io.nexusd.bus.Inspection.RetainedPage;
import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Inspection.Subscriptions;
import io.nexusd.bus.Inspection.TopicHoldings;
import io.nexusd.bus.Inspection.Traffic;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Surveys;
import io.nexusd.bus.Surveys.Subject;
import io.nexusd.frontend.admin.inspect.InspectionException.Reason;
import io.nexusd.model.NodeId;
import io.nexusd.model.Topic;
import io.nexusd.model.note.JobNote.Action;
import io.nexusd.telemetry.DroppedTopics.DroppedOnTopic;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The queries of the read model. It has no state of its own: every answer is put together from replies of the components that own
 * the state. A future fails with an {@link InspectionException} when the query is refused, and otherwise only when a component does
 * not reply, as during start and stop. Usable on any event loop.
 */
public final class Inspector {
    /** The most members that are asked one by one. */
    private static final int MAX_ASKED = 256;

    private static final int DEFAULT_RETAINED = 1000;
    private static final int MAX_RETAINED = 100_000;

    private final Vertx vertx;
    private final Bus bus;
    private final Meters meters;
    private final Supplier<ReadinessChanged> readiness;
    private final VisibleTopics visible;

    /**
     * Creates the queries for one event loop.
     *
     * @param meters those of this node
     * @param readiness the readiness as the event loop knows it
     */
    public Inspector(Vertx vertx, Bus bus, Meters meters, Supplier<ReadinessChanged> readiness) {
        this(vertx, bus, meters, readiness, VisibleTopics.ALL);
    }

    private Inspector(
            Vertx vertx, Bus bus, Meters meters, Supplier<ReadinessChanged> readiness, VisibleTopics visible) {
        this.visible = visible;
        this.vertx = vertx;
        this.bus = bus;
        this.meters = meters;
        this.readiness = readiness;
    }

    /** Returns the same queries for a caller who may see only some topics and filters. */
    public Inspector seenBy(VisibleTopics visible) {
        return new Inspector(vertx, bus, meters, readiness, visible);
    }

    public Future<NodeStatus> node() {
        return bus.request(Membership.PEERS)
                .map(peers -> new NodeStatus(
                        peers.self(),
                        readiness.get(),
                        peers.peers().size(),
                        bus.handlerFailures(),
                        ProcessStatus.read()));
    }

    public Future<Holdings> holdings() {
        return bus.request(Inspection.HOLDINGS);
    }

    public Ledger ledger() {
        return Ledger.read(meters.registry());
    }

    /** The dropped messages by topic, the topic with the latest one first. */
    public List<DroppedOnTopic> droppedTopics() {
        return visible.ofDropped(meters.droppedTopics().latest());
    }

    public MembershipCounts membership() {
        return MembershipCounts.read(meters.registry());
    }

    public DeliveryStatus delivery() {
        return DeliveryStatus.read(meters.registry());
    }

    /** The acknowledged groups, each summed over the mesh. */
    public Future<GroupTotals> groups() {
        return bus.request(Membership.PEERS)
                .compose(own -> needsSurvey(own)
                        ? bus.request(Surveys.TAKE, Subject.GROUPS).map(SurveyResults::groups)
                        : bus.request(Jobs.CENSUS, new Jobs.CountGroups("", "", Action.NONE)))
                .map(visible::ofGroups);
    }

    /** Whether to ask each member would open links, or take too much. */
    private static boolean needsSurvey(Peers own) {
        return !own.canCallEach(MAX_ASKED);
    }

    /** The verdicts on all nodes. */
    public Future<MeshHealth> health() {
        return bus.request(Surveys.TAKE, Subject.SUMMARY).map(survey -> MeshHealth.of(survey, visible));
    }

    public ReadinessChanged readiness() {
        return readiness.get();
    }

    public Future<List<MeterValue>> meters() {
        return vertx.executeBlocking(() -> MeterValue.readAll(meters.registry()))
                .map(visible::ofMeters);
    }

    public Future<MemoryUse> memory() {
        Future<Holdings> holdings = holdings();
        Future<Subscriptions> subscriptions = subscriptions();
        Future<Queues> queues = bus.request(Inspection.QUEUES);
        Future<ProcessMemory> process = vertx.executeBlocking(ProcessMemory::read);
        return Future.all(holdings, subscriptions, queues, process)
                .map(all -> new MemoryUse(
                        process.result(),
                        holdings.result(),
                        subscriptions.result().subscriptions().stream()
                                .mapToLong(SubscriptionStatus::queueDepth)
                                .sum(),
                        queues.result().messagesByMember().values().stream()
                                .mapToLong(Integer::longValue)
                                .sum(),
                        budget()));
    }

    public Future<Effective> configuration() {
        return bus.request(Configuration.EFFECTIVE);
    }

    public Future<PeerTable> peers() {
        Future<Peers> peers = members();
        Future<Queues> queues = bus.request(Inspection.QUEUES);
        return Future.all(peers, queues)
                .map(all -> new PeerTable(peers.result(), queues.result().messagesByMember()));
    }

    /** The membership tables of this node, which is the first, and of the other members. In a sparse mesh these are partial. */
    public Future<List<MeshView>> mesh() {
        return members().compose(own -> {
            if (needsSurvey(own)) {
                return bus.request(Surveys.TAKE, Subject.SUMMARY).map(survey -> SurveyResults.views(survey, visible));
            }
            List<Future<MeshView>> others =
                    own.peers().stream().map(this::fetchView).toList();
            return Future.all(others)
                    .map(all -> Stream.concat(
                                    Stream.of(MeshView.of(own)), others.stream().map(Future::result))
                            .toList());
        });
    }

    /** The view of a member; a problem is part of it and fails nothing. */
    private Future<MeshView> fetchView(PeerView member) {
        NodeId id = member.peer().id();
        return member.linked()
                ? bus.request(Inspection.FETCH_VIEW, new Inspection.FetchView(id))
                        .map(table -> new MeshView(member.peer(), "", visible.ofMembers(table.peers())))
                        .otherwise(e -> MeshView.failed(member.peer(), "fetching its view failed: " + e.getMessage()))
                : Future.succeededFuture(MeshView.failed(member.peer(), "there is no link to it"));
    }

    /** The configurations of this node, which is the first, and of the other members, which are fetched over the links. */
    public Future<List<MemberConfig>> configurations() {
        return bus.request(Membership.PEERS)
                .compose(own -> needsSurvey(own)
                        ? bus.request(Surveys.TAKE, Subject.CONFIG)
                                .compose(survey ->
                                        configurations(survey.members(), SurveyResults.configurations(survey)))
                        : configurations(own, Map.of()));
    }

    /** Asks the members whose configuration is not known yet. After a survey these are older nodes, to which there are links. */
    private Future<List<MemberConfig>> configurations(Peers peers, Map<NodeId, MemberConfig> known) {
        List<Future<MemberConfig>> configs = new ArrayList<>();
        configs.add(bus.request(Configuration.SHARED)
                .map(own -> new MemberConfig(peers.self().name(), "", own.values())));
        int asked = 0;
        for (PeerView member : peers.peers()) {
            MemberConfig config = known.get(member.peer().id());
            if (config == null && ++asked > MAX_ASKED) {
                config = new MemberConfig(
                        member.peer().name(), "only " + MAX_ASKED + " older nodes are asked", List.of());
            }
            configs.add(config == null ? fetchConfiguration(member) : Future.succeededFuture(config));
        }
        return Future.all(configs)
                .map(fetched -> configs.stream().map(Future::result).toList());
    }

    private Future<MemberConfig> fetchConfiguration(PeerView member) {
        String name = member.peer().name();
        return bus.request(
                        Inspection.FETCH_CONFIG,
                        new Inspection.FetchConfig(member.peer().id()))
                .map(shared -> new MemberConfig(name, "", shared.values()))
                .otherwise(e -> new MemberConfig(name, String.valueOf(e.getMessage()), List.of()));
    }

    public Future<Subscriptions> subscriptions() {
        return bus.request(Inspection.SUBSCRIPTIONS).map(visible::of);
    }

    private Future<Peers> members() {
        return bus.request(Membership.PEERS).map(all -> new Peers(all.self(), visible.ofMembers(all.peers())));
    }

    /** The filters in which any node of the mesh is interested, in alphabetical order. */
    public Future<List<FilterInterest>> interest() {
        Future<Subscriptions> subscriptions = subscriptions();
        Future<Peers> peers = members();
        return Future.all(subscriptions, peers).compose(all -> {
            List<FilterInterest> interests = FilterInterest.count(
                    subscriptions.result().subscriptions(), peers.result().peers());
            Inspection.CountFilters filters = new Inspection.CountFilters(
                    interests.stream().map(FilterInterest::filter).collect(Collectors.toSet()));
            return bus.request(Inspection.FILTER_COUNTS, filters)
                    .map(counts -> interests.stream()
                            .map(interest -> interest.with(counts))
                            .toList());
        });
    }

    /** Messages by topic since the counting began; the first request starts it, and it ends when requests stop. */
    public Future<Traffic> traffic() {
        return bus.request(Inspection.TRAFFIC).map(all -> visible.of(all));
    }

    /**
     * Retained messages.
     *
     * @param filter empty for all
     * @param limit the maximum number of messages, 0 for the default
     */
    public Future<RetainedPage> retained(String filter, int limit) {
        Optional<String> problem = filter.isEmpty() ? Optional.empty() : Topic.problemWithFilter(filter);
        if (problem.isPresent()) {
            return refused(Reason.INVALID, problem.get());
        }
        if (limit < 0 || limit > MAX_RETAINED) {
            return refused(Reason.INVALID, "limit is " + limit + "; it must be 0 to " + MAX_RETAINED);
        }
        return bus.request(
                        Inspection.RETAINED,
                        new Inspection.FindRetained(
                                filter.isEmpty() ? "#" : filter, limit == 0 ? DEFAULT_RETAINED : limit))
                .map(all -> visible.of(all));
    }

    public Future<TopicReceivers> receivers(String topic) {
        Optional<String> problem = Topic.problemWithTopic(topic);
        if (problem.isPresent()) {
            return refused(Reason.INVALID, problem.get());
        }
        Future<Explanation> explanation = explanation(topic);
        Future<Subscriptions> subscriptions = subscriptions();
        Future<Peers> peers = members();
        return Future.all(explanation, subscriptions, peers)
                .map(all -> TopicReceivers.of(
                        explanation.result(),
                        subscriptions.result().subscriptions(),
                        peers.result().peers()));
    }

    /**
     * The details of one object.
     *
     * @param key a topic, the id of a subscription, or the id, name or endpoint of a member
     */
    public Future<ObjectDetails> object(String key) {
        if (key.isEmpty()) {
            return refused(Reason.INVALID, "key is empty; it must name a topic, a subscription or a peer");
        }
        Future<Subscriptions> subscriptions = subscriptions();
        Future<Peers> peers = members();
        return Future.all(subscriptions, peers).compose(all -> {
            Optional<ObjectDetails> named = Stream.concat(
                            subscriptions.result().subscriptions().stream()
                                    .filter(one -> one.id().equals(key))
                                    .map(ObjectDetails::of),
                            peers.result().peers().stream()
                                    .filter(one -> isNamed(one, key))
                                    .map(ObjectDetails::of))
                    .findFirst();
            return named.map(Future::succeededFuture).orElseGet(() -> topic(key));
        });
    }

    private static boolean isNamed(PeerView member, String key) {
        return key.equals(member.peer().id().value())
                || key.equals(member.peer().name())
                || key.equals(member.peer().mesh().toString());
    }

    private Future<ObjectDetails> topic(String topic) {
        Optional<String> problem = Topic.problemWithTopic(topic);
        if (problem.isPresent()) {
            return refused(Reason.NOT_FOUND, "no such subscription or peer, and not a valid topic: " + problem.get());
        }
        Future<TopicHoldings> holdings = bus.request(Inspection.TOPIC, new Inspection.InspectTopic(topic));
        Future<Explanation> explanation = explanation(topic);
        return Future.all(holdings, explanation)
                .map(all -> ObjectDetails.of(topic, holdings.result(), explanation.result()));
    }

    private Future<Explanation> explanation(String topic) {
        if (!visible.includes(topic)) {
            return refused(Reason.DENIED, "the access rules hide the topic '" + topic + "' from this caller");
        }
        return bus.request(Inspection.EXPLANATION, new Inspection.ExplainTopic(topic))
                .map(all -> all.seenBy(visible::includes));
    }

    private static <T> Future<T> refused(Reason reason, String message) {
        return Future.failedFuture(new InspectionException(reason, message));
    }

    /** Who holds how much of the memory budget. */
    public BudgetUse budget() {
        return new BudgetUse(bus.memory().limit(), bus.memory().byHolder());
    }
}
