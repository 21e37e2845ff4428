package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_GOSSIP;
import static io.nexusd.bus.Component.MESH_LINK;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Links.PeerActive;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** What the membership needs from the links: lasting links to its neighbours, a way for its frames, and signs of life. */
public final class Gossip {
    /** The largest frame, which leaves room below the limit of a link for frames that are no batches. */
    public static final int MAX_FRAME_BYTES = 60 * 1024;

    /** The number of buckets of members by which two nodes compare their states. */
    public static final int BUCKETS = 64;

    /**
     * The members to which the dialer keeps lasting links; it replaces the earlier record. Before the first one, every member is a
     * neighbour. Precedes the PEER_UP of the member that makes the mesh sparse, and otherwise follows the PEER_UP of a neighbour.
     */
    @Flow(
            from = MESH_GOSSIP,
            to = {CORE_ROUTING, MESH_DIALER, MESH_LINK})
    public static final Address<Neighbours> NEIGHBOURS = new Address<>("gossip.neighbours");

    /**
     * The endpoints of a member that another member has vouched for, which replace the earlier ones until PEER_DOWN. Precedes its
     * PEER_UP. It is no request to dial.
     */
    @Flow(from = MESH_GOSSIP, to = MESH_DIALER)
    public static final Address<KnownMember> LOCATED = new Address<>("gossip.located");

    /**
     * A frame for a member. The dialer writes it to its link ahead of waiting messages, and opens a link
     * if there is none. Frames keep their order. They are lost when the dial fails, the link breaks or too many of them wait.
     */
    @Flow(from = MESH_GOSSIP, to = MESH_DIALER)
    public static final Address<Frame> SEND = new Address<>("gossip.send");

    /** A frame from an inbound link. Follows the PEER_CONNECTED of that link. */
    @Flow(from = MESH_LINK, to = MESH_GOSSIP)
    public static final Address<Frame> RECEIVED = new Address<>("gossip.received");

    /** The outbound links from which bytes were read since the last report. Published at each LOCAL_HEARTBEAT. */
    @Flow(from = MESH_DIALER, to = MESH_GOSSIP)
    public static final Address<LinksRead> LINKS_READ = new Address<>("gossip.links-read");

    /** An outbound link has been silent for too long. The dialer treats it as broken. */
    @Flow(from = MESH_GOSSIP, to = MESH_DIALER)
    public static final Address<SilentLink> LINK_SILENT = new Address<>("gossip.link-silent");

    private Gossip() {}

    /**
     * The members with lasting links.
     *
     * @param sparse false while every member is a neighbour, and every node that is heard of is dialed
     * @param ids the neighbours of a sparse mesh; otherwise empty
     */
    public record Neighbours(boolean sparse, Set<NodeId> ids) {
        /** A mesh in which every node links to every other. */
        public static final Neighbours ALL = new Neighbours(false, Set.of());

        public Neighbours {
            ids = Set.copyOf(ids);
        }

        /** Whether the link to a member lasts. */
        public boolean contains(NodeId id) {
            return !sparse || ids.contains(id);
        }

        /** Those of the members whose links last. */
        public Collection<NodeId> among(Set<NodeId> members) {
            return sparse ? ids.stream().filter(members::contains).toList() : members;
        }
    }

    /**
     * An encoded frame, which the links do not look into.
     *
     * @param peer its receiver or its sender
     */
    public record Frame(NodeId peer, Bytes bytes) {}

    /** Outbound links, each with the time since its last read, and those on which nothing is due. */
    public record LinksRead(List<PeerActive> links, List<NodeId> resting) {
        public LinksRead {
            links = List.copyOf(links);
            resting = List.copyOf(resting);
        }

        public LinksRead(List<PeerActive> links) {
            this(links, List.of());
        }
    }

    /** An outbound link from which nothing was read for this time. */
    public record SilentLink(NodeId id, long silentMs) {}
}
