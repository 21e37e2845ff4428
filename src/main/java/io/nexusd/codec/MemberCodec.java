package io.nexusd.codec;

import io.nexusd.bus.Links;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.LinkHello;
import io.nexusd.proto.mesh.Member;
import io.nexusd.proto.mesh.Members;
import io.nexusd.proto.mesh.ObservedEndpoint;
import java.util.ArrayList;
import java.util.List;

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
    static LinkHello.Builder hello(NodeIdentity self) {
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
                .setCapabilities(self.capabilities())
                .setCertificateName(self.certificateName())
                .setZone(self.zone());
    }

    /** The identity in a hello. Links exist since protocol version 2, which is therefore the default. */
    public static NodeIdentity identity(LinkHello hello) {
        return new NodeIdentity(
                new NodeId(hello.getInstanceUuid()),
                hello.getClusterId(),
                hello.getName(),
                Endpoint.advertised(hello.getRpcHost(), hello.getRpcPort()),
                hello.getAppPort(),
                Math.max(NodeIdentity.PROTOCOL_VERSION, hello.getProtocolVersion()),
                hello.getVersion(),
                hello.getStartedAtMs(),
                hello.getCapabilities(),
                hello.getCertificateName(),
                hello.getZone());
    }

    public static Members toProto(KnownMembers known) {
        Members.Builder members = Members.newBuilder();
        for (Links.KnownMember member : known.members()) {
            Member.Builder entry = members.addMembersBuilder()
                    .setInstanceUuid(member.id().value())
                    .setName(member.name())
                    .setRpcHost(member.mesh().host())
                    .setRpcPort(member.mesh().port());
            member.observed()
                    .forEach(endpoint -> entry.addObservedBuilder()
                            .setRpcHost(endpoint.host())
                            .setRpcPort(endpoint.port()));
        }
        return members.build();
    }

    public static KnownMembers fromProto(Members members) {
        List<Links.KnownMember> known = new ArrayList<>(members.getMembersCount());
        for (Member member : members.getMembersList()) {
            known.add(new Links.KnownMember(
                    new NodeId(member.getInstanceUuid()),
                    member.getName(),
                    Endpoint.advertised(member.getRpcHost(), member.getRpcPort()),
                    observed(member)));
        }
        return new KnownMembers(known);
    }

    /** The observed endpoints of a member, without invalid ones: the advertised endpoint remains in any case. */
    private static List<Endpoint> observed(Member member) {
        List<Endpoint> observed = new ArrayList<>();
        for (ObservedEndpoint endpoint : member.getObservedList()) {
            try {
                observed.add(Endpoint.advertised(endpoint.getRpcHost(), endpoint.getRpcPort()));
            } catch (IllegalArgumentException e) {
                continue;
            }
            if (observed.size() == Links.KnownMember.MAX_OBSERVED) {
                break;
            }
        }
        return observed;
    }
}
