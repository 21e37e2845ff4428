package io.nexusd.mesh.gossip;

import io.nexusd.codec.MemberCodec;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import io.nexusd.security.SidecarCertificates;

/** The rumours in which a restricted sidecar is believed: statements about itself, and questions. */
final class RumourRights {
    private RumourRights() {}

    static boolean mayState(NodeIdentity sidecar, Rumour rumour) {
        String id = sidecar.id().value();
        return switch (rumour.getKindCase()) {
            case ALIVE ->
                rumour.getAlive().getIdentity().getInstanceUuid().equals(id)
                        && SidecarCertificates.fits(
                                MemberCodec.identity(rumour.getAlive().getIdentity()), sidecar.principal());
            case LEFT -> rumour.getLeft().getInstanceUuid().equals(id);
            case INTEREST_CHANGE -> rumour.getInterestChange().getInstanceUuid().equals(id);
            case INTEREST_OFFER -> rumour.getInterestOffer().getInstanceUuid().equals(id);
            case INTEREST_PAGE -> rumour.getInterestPage().getInstanceUuid().equals(id);
            case AWAIT -> rumour.getAwait().getOrigin().equals(id);
            case CONFIRMED -> rumour.getConfirmed().getMembersList().stream().allMatch(id::equals);
            case PROBE, PING, INTEREST_REQUEST, DIGEST, BUCKETS, FINGERPRINTS -> true;
            case SUSPECT, DEAD, PROBE_RESULT, KIND_NOT_SET -> false;
        };
    }
}
