package io.nexusd.frontend.admin;

import io.nexusd.bus.Configuration.Effective;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Inspection.Holdings;
import io.nexusd.bus.Inspection.RetainedPage;
import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Inspection.Subscriptions;
import io.nexusd.bus.LogControl.LevelInForce;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.frontend.admin.inspect.ConfigDifference;
import io.nexusd.frontend.admin.inspect.DeliveryStatus;
import io.nexusd.frontend.admin.inspect.FilterInterest;
import io.nexusd.frontend.admin.inspect.MemberConfig;
import io.nexusd.frontend.admin.inspect.MemoryUse;
import io.nexusd.frontend.admin.inspect.MeshView;
import io.nexusd.frontend.admin.inspect.MeterValue;
import io.nexusd.frontend.admin.inspect.NodeStatus;
import io.nexusd.frontend.admin.inspect.ObjectDetails;
import io.nexusd.frontend.admin.inspect.PeerTable;
import io.nexusd.frontend.admin.inspect.StateNames;
import io.nexusd.frontend.admin.inspect.TopicReceivers;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.ConfigEntry;
import io.nexusd.proto.admin.DeliveryInfo;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.ExplainedGroup;
import io.nexusd.proto.admin.ExplainedPeer;
import io.nexusd.proto.admin.ExplainedSubscription;
import io.nexusd.proto.admin.Field;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.proto.admin.GetConfigResponse;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.admin.GetMemoryResponse;
import io.nexusd.proto.admin.GetMeshConfigResponse;
import io.nexusd.proto.admin.GetMeshResponse;
import io.nexusd.proto.admin.GetObjectResponse;
import io.nexusd.proto.admin.GetPeersResponse;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.GetStatsResponse;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.LogLevelResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.RetainedInfo;
import io.nexusd.proto.admin.Sample;
import io.nexusd.proto.admin.TopicInterest;
import io.nexusd.proto.admin.TopicTraffic;
import io.nexusd.proto.admin.View;
import java.util.List;

/** The read model as messages of the AdminService. */
final class AdminMessages {
    private AdminMessages() {}

    static GetInfoResponse info(NodeStatus node, Holdings holdings, Effective effective, DeliveryStatus delivery) {
        NodeIdentity self = node.self();
        return GetInfoResponse.newBuilder()
                .setInstanceUuid(self.id().value())
                .setName(self.name())
                .setClusterId(self.clusterId())
                .setVersion(self.version())
                .setStartedAtMs(self.startedAtMs())
                .setNowMs(System.currentTimeMillis())
                .setMeshEndpoint(self.mesh().toString())
                .setAppPort(self.appPort())
                .setReady(node.readiness().ready())
                .addAllReasons(node.readiness().reasons())
                .setPeers(node.members())
                .setSubscriptions(holdings.subscriptions())
                .setTopics(holdings.filters())
                .setRetained((int) holdings.retainedMessages())
                .setPid(node.process().pid())
                .setJavaVersion(node.process().javaVersion())
                .setOs(node.process().os())
                .setConfigFile(effective.file())
                .setConfigDigest(effective.digest())
                .setDelivery(DeliveryInfo.newBuilder()
                        .setLogCoveredDurationMs(delivery.logCoveredMs())
                        .setRecovered(delivery.recovered())
                        .putAllGaps(delivery.gaps())
                        .setJobCopies(delivery.jobCopies()))
                .build();
    }

    static GetStatsResponse stats(List<MeterValue> values) {
        GetStatsResponse.Builder response = GetStatsResponse.newBuilder();
        values.forEach(value -> response.addSamples(Sample.newBuilder()
                .setName(value.name())
                .putAllLabels(value.labels())
                .setValue(value.value())));
        return response.build();
    }

    static GetMemoryResponse memory(MemoryUse memory) {
        return GetMemoryResponse.newBuilder()
                .setHeapUsed(memory.process().heapUsed())
                .setHeapCommitted(memory.process().heapCommitted())
                .setHeapMax(memory.process().heapMax())
                .setNonHeapUsed(memory.process().nonHeapUsed())
                .setDirectBuffers(memory.process().directBuffers())
                .setResident(memory.process().resident())
                .setCollectionsCount(memory.process().collections())
                .setCollectionsDurationMs(memory.process().collectionsMs())
                .setHistory(memory.holdings().historyBytes())
                .setHistoryMessagesCount(memory.holdings().historyMessages())
                .setRetained(memory.holdings().retainedBytes())
                .setRetainedMessagesCount(memory.holdings().retainedMessages())
                .setSubscriberQueueCount(memory.queuedForSubscribers())
                .setLinkQueueCount(memory.queuedForPeers())
                .setBudgetLimit(memory.budget().limitBytes())
                .putAllBudgetHeld(memory.budget().heldBytes())
                .build();
    }

    static GetConfigResponse config(Effective effective) {
        GetConfigResponse.Builder response = GetConfigResponse.newBuilder()
                .setDigest(effective.digest())
                .setFile(effective.file())
                .setWatching(effective.watching())
                .setLastReloadMs(effective.lastReload().atMs())
                .setLastReloadSuccessful(effective.lastReload().successful())
                .addAllLastReloadChanged(effective.lastReload().changedKeys())
                .addAllLastReloadProblems(effective.lastReload().problems());
        effective
                .entries()
                .forEach(entry -> response.addEntries(ConfigEntry.newBuilder()
                        .setKey(entry.key())
                        .setValue(entry.value())
                        .setSource(entry.source())));
        return response.build();
    }

    static LogLevelResponse logLevel(LevelInForce level) {
        return LogLevelResponse.newBuilder()
                .setLevel(level.inForce().name())
                .setConfigured(level.configured().name())
                .build();
    }

    static GetPeersResponse peers(PeerTable peers) {
        GetPeersResponse.Builder response = GetPeersResponse.newBuilder();
        peers.table().peers().forEach(member -> response.addPeers(peer(member).setWaiting(peers.queuedFor(member))));
        return response.build();
    }

    static GetMeshResponse mesh(List<MeshView> views) {
        GetMeshResponse.Builder response = GetMeshResponse.newBuilder();
        for (MeshView view : views) {
            View.Builder rendered = response.addViewsBuilder()
                    .setInstanceUuid(view.node().id().value())
                    .setName(view.node().name())
                    .setEndpoint(view.node().mesh().toString())
                    .setProblem(view.problem())
                    .setPartial(view.isPartial());
            view.members().ifPresent(rendered::setMembers);
            view.peers().forEach(member -> rendered.addPeers(peer(member)));
        }
        return response.build();
    }

    static GetMeshConfigResponse meshConfig(List<MemberConfig> members) {
        GetMeshConfigResponse.Builder response = GetMeshConfigResponse.newBuilder();
        for (MemberConfig member : members) {
            if (member.problem().isEmpty()) {
                response.addNodes(member.node());
            } else {
                response.addUncomparedBuilder().setName(member.node()).setProblem(member.problem());
            }
        }
        for (ConfigDifference difference : ConfigDifference.between(members)) {
            io.nexusd.proto.admin.ConfigDifference.Builder rendered =
                    response.addDifferencesBuilder().setKey(difference.key());
            difference
                    .variants()
                    .forEach(variant -> rendered.addVariantsBuilder()
                            .setValue(
                                    variant.value().hidden()
                                            ? ""
                                            : variant.value().value())
                            .setHidden(variant.value().hidden())
                            .addAllNodes(variant.nodes()));
        }
        return response.build();
    }

    private static Peer.Builder peer(PeerView member) {
        NodeIdentity identity = member.peer();
        Peer.Builder peer = Peer.newBuilder()
                .setInstanceUuid(identity.id().value())
                .setName(identity.name())
                .setEndpoint(identity.mesh().toString())
                .setClusterId(identity.clusterId())
                .setState(StateNames.of(member.state()))
                .setLinked(member.linked())
                .setOnDemand(!member.neighbour())
                .setVersion(identity.version())
                .setProtocolVersion(identity.protocolVersion())
                .setLastSeenMs(member.lastHeardMs())
                .addAllTopics(member.filters())
                .setAppPort(identity.appPort())
                .setStartedAtMs(identity.startedAtMs());
        member.roundTripUs().ifPresent(peer::setRoundTripUs);
        member.clockAheadMs().ifPresent(peer::setClockAheadMs);
        return peer;
    }

    static GetClientsResponse clients(Subscriptions subscriptions) {
        long nowMs = System.currentTimeMillis();
        GetClientsResponse.Builder response = GetClientsResponse.newBuilder();
        subscriptions.subscriptions().forEach(one -> response.addClients(client(one, nowMs)));
        return response.build();
    }

    private static Client.Builder client(SubscriptionStatus subscription, long nowMs) {
        return Client.newBuilder()
                .setSubscriptionId(subscription.id())
                .addAllTopics(subscription.filters())
                .setGroup(subscription.group())
                .setState(StateNames.of(subscription.state()))
                .setAddress(subscription.address())
                .setCreatedMs(subscription.createdMs())
                .setNowMs(nowMs)
                .setQueueDepth(subscription.queueDepth())
                .setQueueLimit(subscription.queueLimit())
                .setDelivered(subscription.delivered())
                .setDropped(subscription.dropped())
                .setExpired(subscription.expired())
                .setMissed(subscription.missed())
                .setBatches(subscription.batches())
                .setRetained(subscription.retained())
                .setInFlight(subscription.inFlight())
                .setRedelivered(subscription.redelivered());
    }

    static GetTopicsResponse topics(List<FilterInterest> interests) {
        GetTopicsResponse.Builder response = GetTopicsResponse.newBuilder();
        for (FilterInterest interest : interests) {
            TopicInterest.Builder topic = response.addTopicsBuilder()
                    .setFilter(interest.filter())
                    .setGroup(interest.group())
                    .setSubscriptions(interest.streaming())
                    .setPeers(interest.peers())
                    .setWaiting(interest.waiting())
                    .setRetained(interest.retained());
            interest.messages().ifPresent(topic::setMessages);
        }
        return response.build();
    }

    static GetRetainedResponse retained(RetainedPage page) {
        GetRetainedResponse.Builder response = GetRetainedResponse.newBuilder().setMore(page.more());
        page.envelopes().forEach(envelope -> response.addMessages(retained(envelope)));
        return response.build();
    }

    private static RetainedInfo.Builder retained(Envelope envelope) {
        long remainingMs = envelope.expiresNs() == Envelope.NEVER
                ? 0
                : Math.max(1, (envelope.expiresNs() - System.nanoTime()) / 1_000_000);
        return RetainedInfo.newBuilder()
                .setTopic(envelope.topic())
                .setMessageId(envelope.messageId())
                .setTimestampMs(envelope.timestampMs())
                .setPayloadBytes(envelope.payload().size())
                .setContentType(envelope.contentType())
                .setSourceNodeId(envelope.source())
                .setRemainingMs(remainingMs);
    }

    static ExplainResponse explanation(TopicReceivers receivers) {
        ExplainResponse.Builder response = ExplainResponse.newBuilder().setPeersIfRetained(receivers.members());
        receivers
                .subscribers()
                .forEach(one -> response.addSubscriptions(ExplainedSubscription.newBuilder()
                        .setSubscriptionId(one.subscription().id())
                        .addAllFilters(one.filters())
                        .setState(StateNames.of(one.subscription().state()))));
        for (TopicReceivers.Peer one : receivers.peers()) {
            ExplainedPeer.Builder peer =
                    response.addPeersBuilder().setInstanceUuid(one.id().value()).addAllFilters(one.filters());
            one.member()
                    .ifPresent(member -> peer.setName(member.peer().name())
                            .setEndpoint(member.peer().mesh().toString())
                            .setLinked(member.linked())
                            .setOnDemand(!member.neighbour()));
        }
        receivers
                .groups()
                .forEach(group -> response.addGroups(ExplainedGroup.newBuilder()
                        .setGroup(group.group())
                        .setFilter(group.filter())
                        .addAllSubscriptionIds(group.subscriptions())
                        .addAllNodes(group.nodes())
                        .setNext(group.next())
                        .setJobs(group.isJob())
                        .setNextIsLocal(group.isNextLocal())));
        receivers.retained().ifPresent(envelope -> response.setRetained(retained(envelope)));
        return response.build();
    }

    /**
     * Renders counts of messages.
     *
     * @param atMonoMs when they were read, on the monotonic clock, from which clients compute rates
     */
    static GetTrafficResponse traffic(Inspection.Traffic traffic, long atMonoMs) {
        GetTrafficResponse.Builder response =
                GetTrafficResponse.newBuilder().setAtMonoMs(atMonoMs).setOthers(traffic(traffic.others()));
        traffic.topics().forEach(topic -> response.addTopics(traffic(topic)));
        return response.build();
    }

    private static TopicTraffic.Builder traffic(Inspection.TopicTraffic traffic) {
        return TopicTraffic.newBuilder()
                .setTopic(traffic.topic())
                .setPublished(traffic.published())
                .setFromPeers(traffic.fromPeers())
                .setBytes(traffic.bytes());
    }

    static GetObjectResponse object(ObjectDetails object) {
        GetObjectResponse.Builder response = GetObjectResponse.newBuilder().setKind(object.kind());
        object.fields()
                .forEach((name, value) ->
                        response.addFields(Field.newBuilder().setName(name).setValue(value)));
        return response.build();
    }
}
