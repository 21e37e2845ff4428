package io.nexusd.core.cluster;

import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.util.List;

/** The members whose interest a starting node learns only after it has accepted publishes. */
public interface Latecomers {
    /** Called for each new member. */
    void onMember(NodeIdentity peer);

    /** Whether a publish may have receivers of which this node has yet to learn. */
    boolean mayFindReceivers(long nowNs);

    /**
     * Keeps a publish for them, as long as any are expected. The lists must not change afterwards.
     *
     * @param receivers the peers that receive it now
     * @param sharedFilters the shared filters for which a member was found
     */
    void keep(Envelope envelope, List<Receiver> receivers, List<String> sharedFilters, long nowNs);

    /** Called with the first interest of a peer; returns the earlier publishes for it, in order. */
    List<Forwarding> replayTo(NodeId peer, List<String> interest, long nowNs);
}
