package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_GRPC;

import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Title;
import java.util.Optional;

/**
 * How a client id stays unique in the mesh, and its session follows the client. The router knows which sessions this node holds, and the
 * frontend has their state. The records of each direction arrive in order, so none of them is a reply.
 */
public final class Roaming {
    /** A client has connected. DECIDED follows. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Claim> CLAIM = new Address<>("roaming.claim");

    /** The outcome of a claim. A session that another node had has ARRIVED before. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Decided> DECIDED = new Address<>("roaming.decided");

    /** The client of a session has connected to another node. RELEASED follows. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Release> RELEASE = new Address<>("roaming.release");

    /** The frontend no longer has a session: it has ended, it was asked for, or the node drains. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Released> RELEASED = new Address<>("roaming.released");

    /** This node holds a session from now on. It replaces one under the same id. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Parcel> ARRIVED = new Address<>("roaming.arrived");

    private Roaming() {}

    /**
     * A request for a client id.
     *
     * @param id distinct among the claims of this node
     * @param isClean whether the client wants a new session
     * @param isAssigned whether this node has made the client id, so that no other one can know it
     */
    public record Claim(long id, String key, String owner, boolean isClean, boolean isAssigned) {}

    /** The outcomes of a claim. */
    public enum Outcome {
        GRANTED,
        /** Another principal has a session under the id. */
        FOREIGN,
        /** A node that may have the session has not answered in time, or this one drains. */
        UNDECIDED
    }

    /** The outcome of the claim with this id, and the title if it is granted. */
    public record Decided(long id, Outcome outcome, Title title) {}

    /** A session to give up. Unless it {@code moves}, it ends. */
    public record Release(Title title, boolean moves) {}

    /** A session that was given up, with its content if it is to continue on another node. */
    public record Released(Title title, Optional<Parcel> parcel) {}
}
