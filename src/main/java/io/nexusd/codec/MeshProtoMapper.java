package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.State;
import io.nexusd.bus.Retention.Version;
import io.nexusd.model.Bytes;
import io.nexusd.model.EncodedForm;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Envelope;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Sender;
import io.nexusd.proto.discovery.Beacon;
import io.nexusd.proto.mesh.AccessPolicy;
import io.nexusd.proto.mesh.AgedEnvelope;
import io.nexusd.proto.mesh.Member;
import io.nexusd.proto.mesh.MemberView;
import io.nexusd.proto.mesh.MessageEnvelope;
import io.nexusd.proto.mesh.RetainedVersion;
import io.nexusd.security.ServerPolicy;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** The conversion between model values and generated messages of the mesh protocol. Throws IllegalArgumentException for values that no valid node sends. */
public final class MeshProtoMapper {
    private MeshProtoMapper() {}

    public static MessageEnvelope toProto(Envelope envelope) {
        return MessageEnvelope.newBuilder()
                .setMessageId(envelope.messageId())
                .setTopic(envelope.topic())
                .setPayload(EnvelopeEncoder.toProto(envelope.payload()))
                .setContentType(envelope.contentType())
                .setTimestampMs(envelope.timestampMs())
                .setSourceNodeId(envelope.source())
                .setRetain(envelope.retain())
                .setCorrelationId(envelope.correlationId())
                .setTtlMs(envelope.ttlMs())
                .putAllHeaders(envelope.headers())
                .setPrincipal(envelope.sender().principal())
                .build();
    }

    /**
     * The envelope of a message from a peer. Its topic is not validated.
     *
     * @param publishedNs the beginning of its lifetime, on the monotonic clock of this process
     */
    public static Envelope fromProto(MessageEnvelope envelope, long publishedNs) {
        return read(envelope, Envelope.expiry(envelope.getTtlMs(), publishedNs), publishedNs);
    }

    /** The envelope of a retained message from a peer, with the rest of its lifetime. */
    public static Envelope fromProto(AgedEnvelope aged, long nowNs) {
        return read(aged.getEnvelope(), Envelope.expiry(aged.getRemainingMs(), nowNs), Envelope.UNKNOWN);
    }

    /** The message with the rest of its lifetime: at least a millisecond, because 0 means no limit. */
    public static AgedEnvelope aged(Envelope envelope, long nowNs) {
        long remainingMs =
                envelope.expiresNs() == Envelope.NEVER ? 0 : Math.max(1, (envelope.expiresNs() - nowNs) / 1_000_000);
        return AgedEnvelope.newBuilder()
                .setEnvelope(toProto(envelope))
                .setRemainingMs(remainingMs)
                .build();
    }

    public static Version fromProto(RetainedVersion version) {
        return new Version(
                version.getTopic(),
                version.getTimestampMs(),
                version.getSourceNodeId(),
                version.getMessageId(),
                version.getCleared());
    }

    public static RetainedVersion toProto(Version version) {
        return RetainedVersion.newBuilder()
                .setTopic(version.topic())
                .setTimestampMs(version.timestampMs())
                .setSourceNodeId(version.source())
                .setMessageId(version.messageId())
                .setCleared(version.cleared())
                .build();
    }

    static Envelope read(MessageEnvelope envelope, long expiresNs, long publishedNs) {
        return new Envelope(
                envelope.getMessageId(),
                envelope.getTopic(),
                Bytes.wrap(envelope.getPayload().toByteArray()),
                envelope.getContentType(),
                envelope.getTimestampMs(),
                envelope.getSourceNodeId(),
                envelope.getRetain(),
                envelope.getCorrelationId(),
                Math.max(0, envelope.getTtlMs()),
                envelope.getHeadersMap(),
                expiresNs,
                publishedNs,
                EncodedForm.NONE,
                0,
                Sender.named(envelope.getPrincipal()));
    }

    /** An entry of the membership table of this node, for a peer. */
    public static MemberView toProto(PeerView view, long nowMs) {
        NodeIdentity peer = view.peer();
        MemberView.Builder entry = MemberView.newBuilder()
                .setMember(Member.newBuilder()
                        .setInstanceUuid(peer.id().value())
                        .setName(peer.name())
                        .setRpcHost(peer.mesh().host())
                        .setRpcPort(peer.mesh().port()))
                .setSuspected(view.state() == State.SUSPECTED)
                .setLinked(view.linked())
                .setOnDemand(!view.neighbour())
                .setVersion(peer.version())
                .setProtocolVersion(peer.protocolVersion())
                .setSilentMs(Math.max(0, nowMs - view.lastHeardMs()))
                .setAppPort(peer.appPort());
        view.encrypted().ifPresent(entry::setEncrypted);
        view.roundTripUs().ifPresent(entry::setRoundTripUs);
        view.clockAheadMs().ifPresent(entry::setClockAheadMs);
        return entry.build();
    }

    /** An entry of the membership table of a peer. Cluster, start time and interest are empty, because the peer does not send them. */
    public static PeerView fromProto(MemberView view, long nowMs) {
        Member member = view.getMember();
        NodeIdentity identity = new NodeIdentity(
                new NodeId(member.getInstanceUuid()),
                "",
                member.getName(),
                Endpoint.advertised(member.getRpcHost(), member.getRpcPort()),
                view.getAppPort(),
                view.getProtocolVersion(),
                view.getVersion(),
                0);
        return new PeerView(
                identity,
                view.getSuspected() ? State.SUSPECTED : State.ALIVE,
                nowMs - view.getSilentMs(),
                0,
                List.of(),
                view.getLinked(),
                view.hasEncrypted() ? Optional.of(view.getEncrypted()) : Optional.empty(),
                Optional.empty(),
                view.hasRoundTripUs() ? OptionalLong.of(view.getRoundTripUs()) : OptionalLong.empty(),
                view.hasClockAheadMs() ? OptionalLong.of(view.getClockAheadMs()) : OptionalLong.empty(),
                !view.getOnDemand());
    }

    public static Beacon toProto(Heartbeat heartbeat) {
        return Beacon.newBuilder()
                .setInstanceUuid(heartbeat.id().value())
                .setClusterId(heartbeat.clusterId())
                .setRpcIp(heartbeat.mesh().host())
                .setRpcPort(heartbeat.mesh().port())
                .setTopicStateHash(heartbeat.topicHash())
                .setTimestampMs(heartbeat.timestampMs())
                .setProtocolVersion(heartbeat.protocolVersion())
                .setRetainedStateHash(heartbeat.retainedHash())
                .setAppPort(heartbeat.appPort())
                .setLeaving(heartbeat.leaving())
                .build();
    }

    /**
     * The heartbeat in a beacon.
     *
     * @throws IllegalArgumentException naming the invalid field
     */
    public static Heartbeat fromProto(Beacon beacon) {
        if (beacon.getAppPort() < 0 || beacon.getAppPort() > 65535) {
            throw new IllegalArgumentException("app_port " + beacon.getAppPort() + " is outside 0 to 65535");
        }
        return new Heartbeat(
                new NodeId(beacon.getInstanceUuid()),
                beacon.getClusterId(),
                Endpoint.advertised(beacon.getRpcIp(), beacon.getRpcPort()),
                beacon.getAppPort(),
                beacon.getTopicStateHash(),
                beacon.getRetainedStateHash(),
                beacon.getTimestampMs(),
                beacon.getProtocolVersion(),
                beacon.getLeaving());
    }

    /** Encodes a heartbeat as the payload of a datagram. */
    public static byte[] beaconBytes(Heartbeat heartbeat) {
        return toProto(heartbeat).toByteArray();
    }

    /**
     * Decodes the payload of a datagram.
     *
     * @throws IllegalArgumentException when it is not a valid beacon
     */
    public static Heartbeat heartbeatOf(byte[] beacon) {
        try {
            return fromProto(Beacon.parseFrom(beacon));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a beacon: " + e.getMessage(), e);
        }
    }

    public static AccessPolicy toProto(ServerPolicy policy) {
        AccessPolicy.Builder stated = AccessPolicy.newBuilder()
                .setCredentialRequired(policy.isCredentialRequired())
                .addAllDeniedCertificates(policy.deniedCertificates());
        policy.files()
                .forEach(file -> stated.addFilesBuilder().setName(file.name()).setText(file.text()));
        return stated.build();
    }

    public static ServerPolicy fromProto(AccessPolicy stated) {
        return new ServerPolicy(
                stated.getFilesList().stream()
                        .map(file -> new ServerPolicy.RuleFile(file.getName(), file.getText()))
                        .toList(),
                stated.getCredentialRequired(),
                Set.copyOf(stated.getDeniedCertificatesList()));
    }
}
