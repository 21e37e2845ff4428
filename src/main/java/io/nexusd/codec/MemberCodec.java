package io.nexusd.codec;

import io.nexusd.bus.Links;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.proto.mesh.LinkHello;
import io.nexusd.proto.mesh.Member;
import io.nexusd.proto.mesh.Members;
import io.nexusd.proto.mesh.ObservedEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The codec of hellos and member lists, used by both ends of a link. Throws IllegalArgumentException for values that no valid node
 * sends.
 */
public final class MemberCodec {
    private MemberCodec() {}

    /** The hello of this node, without a sequence number. */
    public static LinkHello.Builder hello(LocalHeartbeat own) {
        return hello(own.self()).setTopicStateHash(own.heartbeat().topicHash());
    }

    /** The identity of a node as a hello. */
    public static LinkHello.Builder hello(NodeIdentity self) {
        return LinkHello.newBuilder()
                .setInstanceUuid(self.id().value())
                .setClusterId(self.clusterId())
                .setName(self.name())
                .setRpcHost(self.mesh().host())
                .setRpcPort(self.mesh().port())
                .setAppPort(self.appPort())
                .setProtocolVersion(self.protocolVersion())
                .setVersion(self.version())
                .setStartedAtMs(self.startedAtMs())
                .setCapabilities(MeshProtocol.FLAGS)
                .setCertificateName(self.certificateName())
                .setZone(self.zone())
                .setRole(self.role()
                        .map(role -> LinkHello.Role.valueOf(role.name()))
                        .orElse(LinkHello.Role.UNSTATED))
                .setHasDisk(self.hasDisk())
                .setLacksPlace(self.lacksPlace());
    }

    /** The identity in a hello. */
    public static NodeIdentity identity(LinkHello hello) {
        return new NodeIdentity(
                new NodeId(hello.getInstanceUuid()),
                hello.getClusterId(),
                hello.getName(),
                Endpoint.advertised(hello.getRpcHost(), hello.getRpcPort()),
                hello.getAppPort(),
                hello.getProtocolVersion(),
                hello.getVersion(),
                hello.getStartedAtMs(),
                hello.getCertificateName(),
                hello.getZone(),
                role(hello.getRole()),
                hello.getHasDisk(),
                hello.getLacksPlace());
    }

    private static Optional<Settings.Role> role(LinkHello.Role stated) {
        return switch (stated) {
            case SERVER -> Optional.of(Settings.Role.SERVER);
            case SIDECAR -> Optional.of(Settings.Role.SIDECAR);
            case UNSTATED, UNRECOGNIZED -> Optional.empty();
        };
    }

    public static Members toProto(KnownMembers known) {
        Members.Builder members = Members.newBuilder();
        known.members().forEach(member -> members.addMembers(toProto(member)));
        return members.build();
    }

    public static Member.Builder toProto(Links.KnownMember member) {
        return Member.newBuilder()
                .setInstanceUuid(member.id().value())
                .setName(member.name())
                .setRpcHost(member.mesh().host())
                .setRpcPort(member.mesh().port())
                .addAllObserved(toProto(member.observed()));
    }

    public static List<ObservedEndpoint> toProto(List<Endpoint> endpoints) {
        return endpoints.stream()
                .map(endpoint -> ObservedEndpoint.newBuilder()
                        .setRpcHost(endpoint.host())
                        .setRpcPort(endpoint.port())
                        .build())
                .toList();
    }

    public static KnownMembers fromProto(Members members) {
        return new KnownMembers(
                members.getMembersList().stream().map(MemberCodec::fromProto).toList());
    }

    public static Links.KnownMember fromProto(Member member) {
        return new Links.KnownMember(
                new NodeId(member.getInstanceUuid()),
                member.getName(),
                Endpoint.advertised(member.getRpcHost(), member.getRpcPort()),
                observed(member.getObservedList()));
    }

    /** The observed endpoints of a member, without invalid ones: the advertised endpoint remains in any case. */
    public static List<Endpoint> observed(List<ObservedEndpoint> stated) {
        List<Endpoint> observed = new ArrayList<>();
        for (ObservedEndpoint endpoint : stated) {
            try {
                observed.add(Endpoint.advertised(endpoint.getRpcHost(), endpoint.getRpcPort()));
            } catch (IllegalArgumentException e) {
                continue;
            }
            if (observed.size() == Links.KnownMember.MAX_OBSERVED) {
                break;
            }
        }
        return List.copyOf(observed);
    }
}
