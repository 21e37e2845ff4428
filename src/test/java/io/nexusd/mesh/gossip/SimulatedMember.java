package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.codec.HeartbeatExchange;
import io.nexusd.codec.RumourCodec;
import io.nexusd.model.Bytes;
import io.nexusd.model.Crc64;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Rumour;
import io.nexusd.model.Utf8Order;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/** The production {@link GossipNode} with the default times, driven as {@link GossipVerticle} does it, with a router that applies at once. */
final class SimulatedMember implements Confirmations.Waits {
    private static final int FULL_MESH_LIMIT = 32;
    private static final int INTERVAL_MS = 1_000;

    private static final int TIMEOUT_MS = 5_000;
    private static final int TICK_MS = INTERVAL_MS / 2;
    /** The headers of a LinkFrame, of gRPC and of HTTP/2. */
    private static final int FRAMING_BYTES = 2 + 5 + 9;

    private static final long WALL_CLOCK_MS = 1_800_000_000_000L;

    final NodeIdentity identity;
    final SimulatedLinks links;
    /** Null after the end, because a large mesh has no memory for the tables of former nodes. */
    GossipNode node;
    /** Members reach each other while they are on the same side. */
    int side;

    private final SimulatedNetwork network;
    private final BiConsumer<NodeId, RemovalReason> onRemoved;
    private final List<Runnable> backlog = new ArrayList<>();
    private NodeInterest interest;
    /** Null while no subscription waits. */
    private AppliedRevisions applied;

    private boolean isRunning;
    private boolean isPaused;
    private boolean isLeaving;
    private long ticks;

    SimulatedMember(NodeIdentity identity, SimulatedNetwork network, BiConsumer<NodeId, RemovalReason> onRemoved) {

        this.identity = identity;
        this.network = network;
        this.onRemoved = onRemoved;
        interest = new NodeInterest(identity.id(), List.of(), 0);
        node = new GossipNode(identity, this, network.random.split());
        links = new SimulatedLinks(this, network);
        network.listeners.put(identity.mesh(), this);
        apply(node.configure(INTERVAL_MS, TIMEOUT_MS, FULL_MESH_LIMIT, nowMs()));
    }

    NodeId id() {
        return identity.id();
    }

    /** Starts the node, which dials its seeds until it has a member. */
    void start(List<Endpoint> seeds) {
        isRunning = true;
        seeds.forEach(links::dial);
        network.clock.after(1 + network.random.nextInt(TICK_MS), () -> execute(() -> tick(seeds)));
    }

    private void tick(List<Endpoint> seeds) {
        network.clock.after(TICK_MS, () -> execute(() -> tick(seeds)));
        apply(node.tick(TICK_MS, nowMs()));
        if (++ticks % 2 == 0) {
            links.onLocalHeartbeat(heartbeat(), false);
            if (node.members().unordered().isEmpty()) {
                seeds.forEach(links::dial);
            }
        }
    }

    /** Runs a task on the event loop of this node: never if it has ended, later if it is paused. */
    void execute(Runnable task) {
        if (isPaused) {
            backlog.add(task);
        } else if (isRunning) {
            task.run();
        }
    }

    void pause(long durationMs) {
        isPaused = true;
        network.clock.after(durationMs, () -> {
            isPaused = false;
            List<Runnable> tasks = List.copyOf(backlog);
            backlog.clear();
            tasks.forEach(this::execute);
        });
    }

    /** Ends the node as a loss of power does: its connections fall silent. */
    void kill() {
        isRunning = false;
        node = null;
    }

    void leave() {
        isLeaving = true;
        links.onLocalHeartbeat(heartbeat(), true);
        apply(node.describe(identity, 0, true, nowMs()));
        network.clock.after(INTERVAL_MS, this::kill);
    }

    /** Whether the node has found a sparse mesh, and has the interest of all members that it knows. */
    boolean hasJoined() {
        return node.members().isSparse()
                && node.members().unordered().stream()
                        .allMatch(member -> member.interest().isKnown());
    }

    boolean isLeaving() {
        return isLeaving;
    }

    NodeInterest interest() {
        return interest;
    }

    void setInterest(Collection<String> filters) {
        List<String> sorted =
                filters.stream().distinct().sorted(Utf8Order.INSTANCE).toList();
        interest = new NodeInterest(id(), sorted, Crc64.ofLines(sorted), interest.revision() + 1);
        apply(node.onLocalInterest(interest, nowMs()));
        if (isRunning) {
            links.onLocalHeartbeat(heartbeat(), true);
        }
    }

    /** The filters by which this node forwards messages to another. */
    List<String> routesTo(SimulatedMember other) {
        return node.members()
                .find(other.id())
                .map(member -> member.interest().filters())
                .orElse(List.of());
    }

    /** Waits for confirmations of the current interest. */
    void awaitInterest() {
        applied = new AppliedRevisions();
        node.members().unordered().forEach(member -> applied.joined(member.id()));
        apply(node.onAwaited(interest.revision(), nowMs()));
    }

    InformedMembers informed() {
        return applied.informed(interest.revision());
    }

    /** Ends the wait if every member has confirmed. */
    boolean endWait() {
        applied = applied == null || applied.confirmedByAll() >= interest.revision() ? null : applied;
        return applied == null;
    }

    @Override
    public long awaitedRevision() {
        return applied == null ? 0 : interest.revision();
    }

    @Override
    public List<NodeId> unconfirmed() {
        return applied.missing(interest.revision());
    }

    HeartbeatReceived heartbeat() {
        Heartbeat beat = new Heartbeat(
                id(),
                identity.clusterId(),
                identity.mesh(),
                5672,
                interest.topicHash(),
                0,
                WALL_CLOCK_MS,
                2,
                isLeaving);
        // Only a full mesh compares it, and it takes long to compute.
        long membersHash = node.members().isSparse() ? -1 : node.members().hash();
        return new HeartbeatReceived(beat, membersHash, OptionalLong.empty(), OptionalLong.empty(), INTERVAL_MS, 0, 0);
    }

    int heartbeatBytes() {
        if (!network.encodes) {
            return 0;
        }
        HeartbeatReceived beat = heartbeat();
        LocalHeartbeat local = new LocalHeartbeat(identity, beat.heartbeat(), beat.membersHash(), INTERVAL_MS, 0, 1);
        return FRAMING_BYTES
                + new HeartbeatExchange()
                        .outgoing(local, WALL_CLOCK_MS, nowMs() * 1_000_000)
                        .getSerializedSize();
    }

    void onHeartbeat(HeartbeatReceived heartbeat) {
        apply(node.onHeartbeat(heartbeat, nowMs(), nowMs()));
    }

    void apply(List<MembershipEvent> events) {
        for (MembershipEvent event : events) {
            if (event instanceof MembershipEvent.Send send) {
                send(send);
            } else if (event instanceof MembershipEvent.FlushDue due) {
                network.clock.after(due.delayMs(), () -> execute(() -> apply(node.flush(nowMs()))));
            } else if (event instanceof MembershipEvent.InterestAwaited awaited) {
                later(() -> apply(node.onInterestApplied(awaited.id(), awaited.revision(), nowMs())));
            } else if (event instanceof MembershipEvent.Removed removed) {
                onRemoved.accept(removed.peer().id(), removed.reason());
                later(() -> links.onRemoved(removed.peer().id()));
            } else {
                applyToLinks(event);
            }
            if (applied != null) {
                count(event);
            }
        }
    }

    private void applyToLinks(MembershipEvent event) {
        if (event instanceof MembershipEvent.NeighboursChanged changed) {
            links.setNeighbours(changed.neighbours());
        } else if (event instanceof MembershipEvent.Learned learned) {
            links.dial(learned.member().mesh());
        } else if (event instanceof MembershipEvent.LinkSilent silent) {
            later(() -> links.close(silent.id(), false));
        } else if (event instanceof MembershipEvent.InterestFetchDue due) {

            links.call(due.id(), peer -> {
                NodeInterest state = peer.interest;
                return () -> apply(node.onInterestFetched(state, nowMs(), nowMs()));
            });
        } else if (event instanceof MembershipEvent.MembersFetchDue due) {
            links.call(due.id(), peer -> {
                KnownMembers known = new KnownMembers(peer.node.members().descriptions());
                return () -> apply(node.onMembersFetched(due.id(), known, nowMs()));
            });
        }
    }

    private void count(MembershipEvent event) {
        if (event instanceof MembershipEvent.Joined joined) {
            applied.joined(joined.peer().id());
        } else if (event instanceof MembershipEvent.Removed removed) {
            applied.removed(removed.peer().id());
        } else if (event instanceof MembershipEvent.InterestConfirmed confirmed) {
            confirmed.members().forEach(id -> applied.confirmed(id, confirmed.revision()));
        }
    }

    private void send(MembershipEvent.Send send) {
        if (!network.encodes) {
            send.receivers().forEach(to -> send(to, send.rumours()));
            return;
        }
        for (Bytes frame : RumourCodec.encode(send.rumours())) {
            List<Rumour> decoded = RumourCodec.decode(frame);
            network.sentBytes += (long) send.receivers().size() * (FRAMING_BYTES + frame.size());
            send.receivers().forEach(to -> send(to, decoded));
        }
    }

    /** One frame in a hundred is lost for good, as it is when a link breaks. */
    private void send(NodeId to, List<Rumour> rumours) {

        if (!network.isLost()) {
            links.send(to, peer -> peer.apply(peer.node.onRumours(id(), rumours, nowMs(), nowMs())));
        }
    }

    /** Runs a task after a trip over the bus. */
    private void later(Runnable task) {
        network.clock.after(1, () -> execute(task));
    }

    private long nowMs() {
        return network.clock.nowMs();
    }
}
