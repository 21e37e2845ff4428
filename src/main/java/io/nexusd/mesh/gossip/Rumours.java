package io.nexusd.mesh.gossip;

import io.nexusd.codec.MemberCodec;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.List;

/** Makes the rumours that several classes send. */
public final class Rumours {
    private Rumours() {}

    public static Rumour alive(NodeIdentity node, long incarnation, long configHash, List<Endpoint> observed) {
        Rumour.Builder rumour = Rumour.newBuilder();
        rumour.getAliveBuilder()
                .setIdentity(MemberCodec.hello(node))
                .setIncarnation(incarnation)
                .setConfigHash(configHash)
                .addAllObserved(MemberCodec.toProto(observed));
        return rumour.build();
    }

    static Rumour suspect(NodeId id, long incarnation, NodeId accuser) {
        Rumour.Builder rumour = Rumour.newBuilder();
        rumour.getSuspectBuilder()
                .setInstanceUuid(id.value())
                .setIncarnation(incarnation)
                .setAccuser(accuser.value());
        return rumour.build();
    }

    static Rumour dead(NodeId id, long incarnation) {
        Rumour.Builder rumour = Rumour.newBuilder();
        rumour.getDeadBuilder().setInstanceUuid(id.value()).setIncarnation(incarnation);
        return rumour.build();
    }

    static Rumour left(NodeId id, long startedAtMs) {
        Rumour.Builder rumour = Rumour.newBuilder();
        rumour.getLeftBuilder().setInstanceUuid(id.value()).setStartedAtMs(startedAtMs);
        return rumour.build();
    }

    static Rumour probeResult(NodeId id, boolean isHeard) {
        Rumour.Builder rumour = Rumour.newBuilder();
        rumour.getProbeResultBuilder().setInstanceUuid(id.value()).setHeard(isHeard);
        return rumour.build();
    }

    public static Rumour interestOffer(NodeId id, long revision) {
        Rumour.Builder rumour = Rumour.newBuilder();
        rumour.getInterestOfferBuilder().setInstanceUuid(id.value()).setRevision(revision);
        return rumour.build();
    }

    static Rumour await(NodeId origin, long round, long revision, boolean isRelayed) {
        Rumour.Builder rumour = Rumour.newBuilder();
        rumour.getAwaitBuilder()
                .setOrigin(origin.value())
                .setRound(round)
                .setRevision(revision)
                .setRelayed(isRelayed);
        return rumour.build();
    }

    static Rumour fingerprints(int bucket, List<Long> hashes, boolean isAnswer) {
        Rumour.Builder rumour = Rumour.newBuilder();
        rumour.getFingerprintsBuilder().setBucket(bucket).addAllHashes(hashes).setIsAnswer(isAnswer);
        return rumour.build();
    }
}
