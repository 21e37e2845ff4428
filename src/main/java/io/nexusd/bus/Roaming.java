package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.FRONTEND_GRPC;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.proto.admin.DismissNodeRequest;
import io.nexusd.proto.admin.DismissNodeResponse;
import io.nexusd.proto.admin.GetDurablesResponse;
import io.nexusd.proto.admin.GetMqttClientsResponse;
import io.nexusd.proto.notes.Wire.BacklogPage;
import io.nexusd.proto.notes.Wire.FullSessions;
import io.nexusd.proto.notes.Wire.PageAnswer;
import io.nexusd.proto.notes.Wire.Roll;
import io.nexusd.proto.notes.Wire.RollCall;
import io.nexusd.proto.notes.Wire.StoredPage;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import java.util.List;
import java.util.Optional;

/**
 * How a client id, or the name of a subscription, stays unique in the mesh, and its session follows the client. The router knows which sessions this node holds, and the
 * frontend has their state. The records of each direction arrive in order, so none of them is a reply.
 */
public final class Roaming {
    /** The most sessions in the answer to a census. */
    public static final int MAX_LISTED = 1000;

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

    /** This node holds a session from now on. It takes the place and the messages of one under the same id. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Parcel> ARRIVED = new Address<>("roaming.arrived");

    /** A session has arrived after its client has got a new one, which takes its messages if it was stored. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Parcel> OUTDATED = new Address<>("roaming.outdated");

    /** A stored session was ended on purpose, so that its copies on other disks end too. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Ended> ENDED = new Address<>("roaming.ended");

    /** A session has become one that its principal cannot return to, or the opposite; or a name has lost its stream. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Protection> PROTECTION = new Address<>("roaming.protection");

    /** A session has a new will, or no longer has one. Another node publishes it if this one dies. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Testament> WILL_CHANGED = new Address<>("roaming.will-changed");

    /** A will is due just after this node has paused, so its client may be connected elsewhere. WILL_DUE follows unless it is. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Testament> WILL_POSTPONED = new Address<>("roaming.will-postponed");

    /** A will to publish, which may be that of another node. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<DueWill> WILL_DUE = new Address<>("roaming.will-due");

    /** Another node took this one for dead, and has published the will of a session. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Title> WILL_SPENT = new Address<>("roaming.will-spent");

    /** The state of a name has changed. Another node continues it from there if this one dies. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Testament> NAME_CHANGED = new Address<>("roaming.name-changed");

    /** Lists or ends the names of this node. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Query<RollCall, Roll> NAMES = new Query<>("roaming.names");

    /** This node holds a session from its disk. Another node may have a later one. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Title> RESTORED = new Address<>("roaming.restored");

    /** The node has a disk, and every session on it is RESTORED. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Loaded> LOADED = new Address<>("roaming.loaded");

    /** The number of other nodes to expect after a restart has changed. Only with a disk. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Members> MEMBERS = new Address<>("roaming.members");

    /** Another node has taken a session that was RELEASED, so the disk need not keep it. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Title> PLACED = new Address<>("roaming.placed");

    /** The reply follows when all changes of sessions so far are committed. Fails if the disk does. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Query<Void, Void> STORED = Query.patient("roaming.stored");

    /** Those of some stored sessions that have yet to read messages from a log. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Query<Readers, Behind> BEHIND = Query.patient("roaming.behind");

    /** An operator has stated that the node with this name will not return. The reply is whether sessions have waited for it. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<DismissNodeRequest, DismissNodeResponse> DISMISS = new Query<>("roaming.dismiss");

    /** This node has no disk, and stores its sessions at a node of a higher rank from now on. Sent again when the room there changes. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Storage.Room> KEEPER_ROOM = new Address<>("roaming.keeper-room");

    /** The node that stores the sessions of this one has changed in whether it has a place for them. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<KeeperPlace> KEEPER_PLACE = new Address<>("roaming.keeper-place");

    /** All filters of the sessions of this node that are full. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<FullSessions> FULL = new Address<>("roaming.full");

    /** Changes the rows of the sessions at that node. The reply follows its commit, or when no such node is available. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Storage.Changes, Void> COMMIT = Query.patient("roaming.commit");

    /** These changes to the rows of the sessions are about to be committed on the local disk. If that fails, they are sent again. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Storage.Changes> COMMITTING = new Address<>("roaming.committing");

    /** The local disk has these changes. The reply follows when the disk of another server has them too, or none can in time. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Void, Void> COMMITTED = Query.patient("roaming.committed");

    /** Sessions have moved away, and their pages are still on the disk of this node. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<LeftPages> PAGES_LEFT = new Address<>("roaming.pages-left");

    /** The session of such a page no longer needs it. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<TakenPage> PAGE_TAKEN = new Address<>("roaming.page-taken");

    /** A server has a page of a session of this node. The reply that it is done follows the commit. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Query<OfferedPage, PageAnswer> PAGE_OFFERED = Query.patient("roaming.page-offered");

    /** Lists or ends the sessions of all nodes. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<RollCall, GetMqttClientsResponse> CENSUS = Query.patient("roaming.census");

    /** Lists the durable subscriptions of all nodes. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<RollCall, GetDurablesResponse> DURABLES = Query.patient("roaming.durables");

    /** Lists or ends the sessions of this node. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Query<RollCall, Roll> CLIENTS = new Query<>("roaming.clients");

    private Roaming() {}

    /** The keys of sessions, and the origin of a log. Without one, each log in reach counts. */
    public record Readers(Optional<NodeId> origin, List<String> keys) {
        public Readers {
            keys = List.copyOf(keys);
        }
    }

    /**
     * The state of some {@link Readers}.
     *
     * @param keys those that lack their route, or messages from the log
     * @param absent those that are not open on this node
     */
    public record Behind(List<String> keys, List<String> absent) {
        public Behind {
            keys = List.copyOf(keys);
            absent = List.copyOf(absent);
        }
    }

    /** Pages without their session. The serial differs each time that a page is left. */
    public record LeftPages(List<StoredPage> pages, long serial) {
        public LeftPages {
            pages = List.copyOf(pages);
        }
    }

    /** A page that was left under this serial. */
    public record TakenPage(long id, long serial) {}

    /** A page, with its messages if the session has asked for them. */
    public record OfferedPage(Title title, BacklogPage page, List<Storage.Row> messages) {
        public OfferedPage {
            messages = List.copyOf(messages);
        }
    }

    /**
     * A stored session that has ended.
     *
     * @param isFinal whether the original ends too, if this is a copy. A copy also expires while its client is connected to the original
     */
    public record Ended(Title epoch, boolean isFinal) {}

    /** Whether the keeper has no data directory, although nobody has chosen that. */
    public record KeeperPlace(boolean isLacking) {}

    /** The stored number of other nodes, the latest reading of the clock of the mesh that the stored sessions may contain, and the commits so far. */
    public record Loaded(Members members, long clock, long commits) {}

    /** A number of other nodes that may have sessions, and its highest value of the last day. */
    public record Members(int count, int peak) {}

    /** Whether a session keeps other principals from its client id. If not, their claim ends it. */
    public record Protection(Title epoch, boolean isProtected) {}

    /**
     * A will to publish.
     *
     * @param holder the node of its connection
     * @param lateMs the time since the connection is known to have ended; 0 if nothing can have been published since
     */
    public record DueWill(Testament will, NodeId holder, long lateMs) {}

    /**
     * A request for a client id.
     *
     * @param id distinct among the claims of this node
     * @param isClean whether the client wants a new session
     * @param isAssigned whether this node has made the client id, so that no other one can know it
     * @param holder a digest of the subscription id that claims a name
     * @param isResumed whether that subscription has had the name, and yields to another one that is connected
     */
    public record Claim(
            long id, String key, String owner, boolean isClean, boolean isAssigned, String holder, boolean isResumed) {
        /** A request of an MQTT client. */
        public Claim(long id, String key, String owner, boolean isClean, boolean isAssigned) {
            this(id, key, owner, isClean, isAssigned, "", false);
        }

        /** The holder if it resumes, otherwise empty. */
        public String resumer() {
            return isResumed ? holder : "";
        }
    }

    /** The outcomes of a claim. */
    public enum Outcome {
        GRANTED,
        /** Another principal has a session under the id, or a resumed subscription yields its name. */
        FOREIGN,
        /** The claim has waited, and a later connection has got the id meanwhile. */
        SUPERSEDED,
        /** A node that may have the session has not answered in time, or this one drains. */
        UNDECIDED
    }

    /**
     * The outcome of the claim with this id, and the epoch if it is granted.
     *
     * @param mayMerge whether a node that is out of reach may have stored a copy of the session
     */
    public record Decided(long id, Outcome outcome, Title epoch, boolean mayMerge) {}

    /** The reasons to give up a session. */
    public enum Cause {
        /** Its client is connecting to a node that cannot publish the will. */
        TAKEOVER,
        /** Its client is connecting to a node that publishes the will. */
        TAKEOVER_WITH_WILL,
        /** Its client has got a new session while this node was out of reach. Its will is too late. */
        OUTDATED,
        /** It was ended on purpose while this node was out of reach. Its will is too late. */
        ENDED
    }

    /** A session to give up. Unless it {@code moves}, it ends. */
    public record Release(Title epoch, boolean moves, Cause cause) {}

    /** A session that was given up, with its content if it is to continue on another node, and the will that is to go there. */
    public record Released(Title epoch, Optional<Parcel> parcel, Optional<Testament> will) {}

    /**
     * A session between two nodes.
     *
     * @param state in the encoding of its frontend
     * @param messages those in memory that its client has yet to get, in order
     * @param passed which messages it has ever taken in, and the list of its pages, in the encoding of the sessions; empty unless it is or was stored
     * @param isStored whether it stays on the disk of its node until another one has taken it
     */
    public record Parcel(Title epoch, Bytes state, List<Envelope> messages, Bytes passed, boolean isStored) {
        /** A session that is not stored. */
        public Parcel(Title epoch, Bytes state, List<Envelope> messages) {
            this(epoch, state, messages, Bytes.EMPTY);
        }

        /** A session that is stored unless {@code passed} is empty. */
        public Parcel(Title epoch, Bytes state, List<Envelope> messages, Bytes passed) {
            this(epoch, state, messages, passed, !passed.isEmpty());
        }

        public Parcel {
            messages = List.copyOf(messages);
        }
    }
}
