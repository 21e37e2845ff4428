package io.nexusd.codec;

import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.NodeSummary;
import io.nexusd.model.NodeSummary.Backlog;
import io.nexusd.model.NodeSummary.Contact;
import io.nexusd.model.NodeSummary.LosingTopic;
import io.nexusd.model.NodeSummary.Losses;
import io.nexusd.model.NodeSummary.SlowSubscriber;
import io.nexusd.model.NodeSummary.Subscribers;
import io.nexusd.model.NodeSummary.Usage;
import io.nexusd.proto.survey.SurveyWire;
import java.util.Optional;
import java.util.OptionalLong;

/** A {@link NodeSummary} as protobuf. */
final class NodeSummaryCodec {
    private NodeSummaryCodec() {}

    static SurveyWire.NodeSummary toWire(NodeSummary summary) {
        NodeIdentity self = summary.self();
        Usage usage = summary.usage();
        return SurveyWire.NodeSummary.newBuilder()
                .setSelf(SurveyWire.Identity.newBuilder()
                        .setClusterId(self.clusterId())
                        .setName(self.name())
                        .setRpcHost(self.mesh().host())
                        .setRpcPort(self.mesh().port())
                        .setAppPort(self.appPort())
                        .setProtocolVersion(self.protocolVersion())
                        .setVersion(self.version())
                        .setStartedAtMs(self.startedAtMs())
                        .setCapabilities(self.capabilities()))
                .setReady(summary.ready())
                .setMembers(summary.members())
                .setLosses(toWire(summary.losses()))
                .setBacklog(SurveyWire.Backlog.newBuilder()
                        .setSubscribers(summary.backlog().subscribers())
                        .setLinks(summary.backlog().links())
                        .setJobs(summary.backlog().jobs()))
                .setSubscribers(toWire(summary.subscribers()))
                .setUsage(SurveyWire.Usage.newBuilder()
                        .setCpuPercent(usage.cpuPercent())
                        .setProcessors(usage.processors())
                        .setHeapUsedBytes(usage.heapUsedBytes())
                        .setHeapMaxBytes(usage.heapMaxBytes())
                        .setResidentBytes(usage.residentBytes())
                        .setAppConnections(usage.appConnections())
                        .setMeshConnections(usage.meshConnections()))
                .addAllContacts(summary.contacts().stream()
                        .map(NodeSummaryCodec::toWire)
                        .toList())
                .build();
    }

    private static SurveyWire.Losses toWire(Losses losses) {
        SurveyWire.Losses.Builder out = SurveyWire.Losses.newBuilder()
                .setDropped(losses.dropped())
                .setGaps(losses.gaps())
                .setDroppedSinceStart(losses.droppedSinceStart());
        losses.lastAgoMs().ifPresent(out::setLastAgoMs);
        losses.topics()
                .forEach(one -> out.addTopicsBuilder().setTopic(one.topic()).putAllDropped(one.dropped()));
        return out.build();
    }

    private static SurveyWire.Subscribers toWire(Subscribers subscribers) {
        SurveyWire.Subscribers.Builder out = SurveyWire.Subscribers.newBuilder()
                .setTotal(subscribers.total())
                .setSlow(subscribers.slow());
        for (SlowSubscriber one : subscribers.slowest()) {
            out.addSlowestBuilder()
                    .setApplication(one.application())
                    .addAllFilters(one.filters())
                    .setQueueDepth(one.queueDepth())
                    .setQueueLimit(one.queueLimit())
                    .setDropped(one.dropped());
        }
        return out.build();
    }

    private static SurveyWire.Contact toWire(Contact contact) {
        SurveyWire.Contact.Builder out = SurveyWire.Contact.newBuilder()
                .setNode(contact.node().value())
                .setNeighbour(contact.neighbour())
                .setSuspected(contact.suspected())
                .setLinked(contact.linked())
                .setSilentMs(contact.silentMs())
                .setQueued(contact.queued());
        contact.encrypted().ifPresent(out::setEncrypted);
        contact.roundTripUs().ifPresent(out::setRoundTripUs);
        contact.clockAheadMs().ifPresent(out::setClockAheadMs);
        return out.build();
    }

    static NodeSummary fromWire(NodeId node, SurveyWire.NodeSummary in) {
        SurveyWire.Identity self = in.getSelf();
        SurveyWire.Backlog backlog = in.getBacklog();
        SurveyWire.Usage usage = in.getUsage();
        return new NodeSummary(
                new NodeIdentity(
                        node,
                        self.getClusterId(),
                        self.getName(),
                        Endpoint.advertised(self.getRpcHost(), self.getRpcPort()),
                        self.getAppPort(),
                        self.getProtocolVersion(),
                        self.getVersion(),
                        self.getStartedAtMs(),
                        self.getCapabilities()),
                in.getReady(),
                in.getMembers(),
                fromWire(in.getLosses()),
                new Backlog(backlog.getSubscribers(), backlog.getLinks(), backlog.getJobs()),
                fromWire(in.getSubscribers()),
                new Usage(
                        usage.getCpuPercent(),
                        usage.getProcessors(),
                        usage.getHeapUsedBytes(),
                        usage.getHeapMaxBytes(),
                        usage.getResidentBytes(),
                        usage.getAppConnections(),
                        usage.getMeshConnections()),
                in.getContactsList().stream().map(NodeSummaryCodec::fromWire).toList());
    }

    private static Losses fromWire(SurveyWire.Losses in) {
        return new Losses(
                in.getDropped(),
                in.getGaps(),
                in.hasLastAgoMs() ? OptionalLong.of(in.getLastAgoMs()) : OptionalLong.empty(),
                in.getDroppedSinceStart(),
                in.getTopicsList().stream()
                        .map(one -> new LosingTopic(one.getTopic(), one.getDroppedMap()))
                        .toList());
    }

    private static Subscribers fromWire(SurveyWire.Subscribers in) {
        return new Subscribers(
                in.getTotal(),
                in.getSlow(),
                in.getSlowestList().stream()
                        .map(one -> new SlowSubscriber(
                                one.getApplication(),
                                one.getFiltersList(),
                                one.getQueueDepth(),
                                one.getQueueLimit(),
                                one.getDropped()))
                        .toList());
    }

    private static Contact fromWire(SurveyWire.Contact in) {
        return new Contact(
                new NodeId(in.getNode()),
                in.getNeighbour(),
                in.getSuspected(),
                in.getLinked(),
                in.getSilentMs(),
                in.getQueued(),
                in.hasEncrypted() ? Optional.of(in.getEncrypted()) : Optional.empty(),
                in.hasRoundTripUs() ? OptionalLong.of(in.getRoundTripUs()) : OptionalLong.empty(),
                in.hasClockAheadMs() ? OptionalLong.of(in.getClockAheadMs()) : OptionalLong.empty());
    }
}
