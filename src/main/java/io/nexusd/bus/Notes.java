package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_LINK;

import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;

/** The notes between the routers of two nodes. They cross the bus encoded. */
public final class Notes {
    /** Queues a note for a member, ahead of the messages of every later FORWARD. The windows of the protocols bound the notes in flight. */
    @Flow(from = CORE_ROUTING, to = MESH_DIALER)
    public static final Address<Encoded> SEND = new Address<>("notes.send");

    /** Queues a note about the jobs of a draining node. On a slow link it gives way to other notes, and precedes bulk notes. */
    @Flow(from = CORE_ROUTING, to = MESH_DIALER)
    public static final Address<Encoded> SEND_HANDOVER = new Address<>("notes.send-handover");

    /** Queues a note that depends on no order with other kinds. Beyond a small share, it gives way to them on a slow link. */
    @Flow(from = CORE_ROUTING, to = MESH_DIALER)
    public static final Address<Encoded> SEND_BULK = new Address<>("notes.send-bulk");

    /** A note of a peer, in order with PEER_MESSAGES. The reply is the acknowledgement. */
    @Flow(from = MESH_LINK, to = CORE_ROUTING)
    public static final Query<Encoded, Routing.Received> RECEIVED = Query.patient("notes.received");

    /** The queue of notes for a member is new, or has overflowed and was emptied. */
    @Flow(from = MESH_DIALER, to = CORE_ROUTING)
    public static final Address<NodeId> RESET = new Address<>("notes.reset");

    private Notes() {}

    /**
     * A note for a peer, or from it.
     *
     * @param sidecar the principal of a restricted sender, whose first notes may precede its membership; otherwise empty
     */
    public record Encoded(NodeId peer, Bytes note, String sidecar) {
        public Encoded(NodeId peer, Bytes note) {
            this(peer, note, "");
        }
    }
}
