package io.nexusd.core.cluster;

import io.nexusd.model.NodeIdentity;

/** Changes a table of peers as membership does before a link is up. */
public final class ArrivingPeers {
    private ArrivingPeers() {}

    /** Adds a member that is not linked, and has not greeted. */
    public static void add(NotePeers peers, NodeIdentity member) {
        peers.onUp(member);
    }
}
