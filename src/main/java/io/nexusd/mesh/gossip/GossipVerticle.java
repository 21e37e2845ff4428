package io.nexusd.mesh.gossip;

import io.nexusd.bus.AlignedTimer;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.bus.Links;
import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Links.WrongAddress;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Retention;
import io.nexusd.codec.RumourCodec;
import io.nexusd.mesh.gossip.MembershipEvent.ConfigStated;
import io.nexusd.mesh.gossip.MembershipEvent.FlushDue;
import io.nexusd.mesh.gossip.MembershipEvent.InterestConfirmed;
import io.nexusd.mesh.gossip.MembershipEvent.InterestFetchDue;
import io.nexusd.mesh.gossip.MembershipEvent.Joined;
import io.nexusd.mesh.gossip.MembershipEvent.Learned;
import io.nexusd.mesh.gossip.MembershipEvent.MembersFetchDue;
import io.nexusd.mesh.gossip.MembershipEvent.Removed;
import io.nexusd.mesh.gossip.MembershipEvent.SuspicionChanged;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.IpAddress;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.model.SidecarNames;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import io.nexusd.security.InstanceOwners;
import io.nexusd.security.TlsSettings;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The membership component. Owns the membership table and the identity that this node advertises. Publishes the heartbeat of this
 * node, the changes of the membership and the interest of the members. Its sources are the links, received heartbeats and beacons,
 * the local interest, the bound listeners and the drain. Runs on an event loop of its own.
 */
public final class GossipVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(GossipVerticle.class);

    /** Checks for silent members within one beacon interval. */
    private static final int TICKS_PER_INTERVAL = 2;

    /** Time between leaving one cluster and joining the next, in which the members receive the last heartbeat. */
    private static final int LEAVE_MS = 100;

    /** Interval at which the address of this host is determined again; the network of a laptop changes while the node runs. */
    private static final long ADDRESS_REFRESH_MS = 5_000;

    /** The senders of invalid frames that are remembered, so that each is logged once. */
    private static final int MAX_LOGGED_SENDERS = 256;

    private final Bus bus;
    private Settings settings;
    private final NodeId self;
    private final String version;
    private final Settings.Role role;
    /** As at the start, since a change of the directory needs a restart. */
    private final Settings.Data data;
    /** Wall clock at the start. A change of the cluster renews it, so that peers treat this node as a new incarnation. */
    private long startedAtMs;

    private final Meters meters;
    private final MembershipEventPublisher publisher;
    private final Set<NodeId> loggedSenders = BoundedMap.newSet(MAX_LOGGED_SENDERS);
    private GossipNode node;
    private Members members;
    private MembersWithoutRules withoutRules;
    private PeerFetcher fetcher;
    private InterestWaits waits;
    /** Read by metrics scrapes on other threads. */
    private final AtomicLong alive = new AtomicLong();

    private final AtomicLong suspected = new AtomicLong();
    private final ConfigDrift configDrift = new ConfigDrift();
    private final OwnHost ownHost = new OwnHost();
    private final WrongAddresses wrongAddresses = new WrongAddresses();
    private String host = "";
    private int meshPort;
    private int appPort;
    private NodeInterest interest;
    private long retainedHash;
    /** The cluster in the heartbeats. During a change of the cluster it is still the old one. */
    private String clusterId;

    private String certificateName;

    private AlignedTimer ticks;
    private AlignedTimer heartbeats;
    private AlignedTimer addressRefresh;
    private boolean leaving;
    private boolean changingCluster;
    private boolean heartbeatScheduled;

    public GossipVerticle(
            Bus bus, Settings settings, TlsSettings tls, NodeId self, String version, long startedAtMs, Meters meters) {
        this.bus = bus;
        this.settings = settings;
        this.self = self;
        this.version = version;
        this.role = settings.node().role();
        this.data = settings.data();
        this.certificateName = InstanceOwners.ownName(tls);
        this.startedAtMs = startedAtMs;
        this.clusterId = settings.cluster().id();
        this.meters = meters;
        this.publisher = new MembershipEventPublisher(self, bus, meters);
        this.interest = new NodeInterest(self, List.of(), 0);
    }

    @Override
    public Future<?> start() {
        meters.gauge(MeterId.MESH_PEERS, alive, "alive");
        meters.gauge(MeterId.MESH_PEERS, suspected, "suspected");
        configDrift.register(meters);
        waits = new InterestWaits(
                vertx,
                bus,
                this::publishHeartbeat,
                revision -> apply(node.onAwaited(revision, MonotonicClock.nowMs())));
        node = new GossipNode(identity(), waits, new SplittableRandom());
        members = node.members();
        withoutRules = new MembersWithoutRules(bus, members);
        fetcher = new PeerFetcher(bus, meters, node, this::apply);
        ticks = new AlignedTimer(vertx, this::tick);
        heartbeats = new AlignedTimer(vertx, this::beat);
        addressRefresh = new AlignedTimer(vertx, this::findHost);
        configure();
        subscribeToLifecycle();
        subscribeToLinks();
        bus.answer(Links.INTEREST, () -> Future.succeededFuture(interest));
        bus.answer(Links.MEMBERS, () -> Future.succeededFuture(knownMembers()));
        bus.answer(Membership.AWAIT_INTEREST, waits::await);
        bus.answer(Membership.PEERS, () -> Future.succeededFuture(new Peers(identity(), node.views())));

        return findHost();
    }

    private long tickMs() {
        return Math.max(1, settings.discovery().beaconIntervalMs() / TICKS_PER_INTERVAL);
    }

    private void tick() {
        apply(node.tick(tickMs(), MonotonicClock.nowMs()));
        reportWrongAddresses();
    }

    private void beat() {
        boolean guardsMesh =
                role == Settings.Role.SERVER && !settings.acl().file().isEmpty();
        withoutRules.check(guardsMesh ? configDrift.differingHashes() : Map.of());
        publishHeartbeat();
    }

    private void subscribeToLifecycle() {
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> {
            certificateName = InstanceOwners.ownName(changed.security().tls());
            onConfigChanged(changed.after());
        });
        bus.on(Lifecycle.LISTENER_BOUND, bound -> {
            if (bound.listener() == ListenerRole.MESH) {
                meshPort = bound.port();
            } else if (bound.listener() == ListenerRole.APP) {
                appPort = bound.port();
            }
            publishHeartbeat();
        });
        bus.on(Lifecycle.LEAVING, () -> {
            leaving = true;
            publishHeartbeat();
        });
        bus.on(Configuration.SHARED_HASH, changed -> {
            configDrift.setOwn(changed.hash());
            publishHeartbeat();
        });
        bus.on(Retention.LOCAL_RETAINED, changed -> retainedHash = changed.hash());
        bus.on(Interests.LOCAL_INTEREST, changed -> {
            interest = new NodeInterest(self, changed.filters(), changed.topicHash(), changed.revision());
            apply(node.onLocalInterest(interest, MonotonicClock.nowMs()));
            waits.onAnnounced(changed.revision());
            // Routing has coalesced the changes already, so this one is published without delay.
            publishHeartbeat();
        });
    }

    private void subscribeToLinks() {
        bus.on(Links.LINK_UP, up -> {
            if (up.peer().clusterId().equals(clusterId)) {
                apply(node.onLinkUp(up, MonotonicClock.nowMs(), System.currentTimeMillis()));
                onConnection(up.peer(), up.localIp(), up.dialed().host());
            }
        });
        bus.on(Links.LINK_DOWN, down -> apply(node.onLinkDown(down, MonotonicClock.nowMs())));
        bus.on(Links.PEER_CONNECTED, this::onPeerConnected);
        bus.on(Links.HEARTBEAT_RECEIVED, this::onHeartbeat);
        bus.on(
                Links.PEER_ACTIVE,
                active -> apply(node.onActivity(active, MonotonicClock.nowMs(), System.currentTimeMillis())));
        bus.on(
                Gossip.LINKS_READ,
                read -> apply(node.onLinksRead(read, MonotonicClock.nowMs(), System.currentTimeMillis())));
        bus.on(Gossip.RECEIVED, this::onFrame);
        bus.on(Links.INTEREST_CONFIRMED, confirmed -> waits.onConfirmed(List.of(confirmed.id()), confirmed.revision()));
        bus.on(
                Interests.INTEREST_APPLIED,
                applied -> apply(node.onInterestApplied(applied.id(), applied.revision(), MonotonicClock.nowMs())));
        bus.on(Links.WRONG_ADDRESS, wrong -> wrongAddresses.add(wrong, MonotonicClock.nowMs()));
        bus.on(Links.PEER_REMOVED, removed -> apply(node.dismiss(removed.id(), MonotonicClock.nowMs())));
    }

    private void onPeerConnected(Links.PeerConnected connected) {
        NodeId id = connected.peer().id();
        if (connected.peer().clusterId().equals(clusterId)) {
            apply(node.onPeerConnected(connected, MonotonicClock.nowMs(), System.currentTimeMillis()));
            onConnection(connected.peer(), connected.localIp(), connected.fromIp());
            // In a sparse mesh a new link is ordinary, and the confirmation is often what has caused it.
            if (!members.isSparse() || !members.contains(id)) {
                waits.onConnected(id);
            }
        }
    }

    private void onFrame(Gossip.Frame frame) {
        List<Rumour> rumours;
        try {
            rumours = RumourCodec.decode(frame.bytes());
        } catch (IllegalArgumentException e) {
            if (loggedSenders.add(frame.peer())) {
                LOG.warn(
                        "invalid gossip frames of peer ignored peer={} error={}",
                        frame.peer(),
                        SafeText.of(String.valueOf(e.getMessage())));
            }
            return;
        }
        apply(node.onRumours(frame.peer(), rumours, MonotonicClock.nowMs(), System.currentTimeMillis()));
    }

    private void configure() {
        Settings.Discovery discovery = settings.discovery();
        ticks.every(tickMs());
        heartbeats.every(discovery.beaconIntervalMs());
        apply(node.configure(
                discovery.beaconIntervalMs(),
                discovery.peerTimeoutMs(),
                settings.mesh().fullMeshLimit(),
                MonotonicClock.nowMs()));
    }

    private void onConfigChanged(Settings changed) {
        settings = changed;
        configure();
        changeCluster();
        findHost();
        // The next regular heartbeat may be an hour away.
        publishHeartbeat();
    }

    /** Leaves the old cluster, waits until the members have received the last heartbeat, and joins the new cluster. */
    private void changeCluster() {
        if (changingCluster || settings.cluster().id().equals(clusterId)) {
            return;
        }
        changingCluster = true;
        publishHeartbeat();
        vertx.setTimer(LEAVE_MS, timer -> {
            LOG.info(
                    "cluster changed old={} new={}",
                    clusterId,
                    settings.cluster().id());
            apply(node.leaveCluster(MonotonicClock.nowMs()));
            clusterId = settings.cluster().id();
            startedAtMs = Math.max(System.currentTimeMillis(), startedAtMs + 1);
            changingCluster = false;
            publishHeartbeat();
        });
    }

    private void onHeartbeat(HeartbeatReceived received) {
        Heartbeat heartbeat = received.heartbeat();
        if (!heartbeat.clusterId().equals(clusterId)) {
            // After a change of the cluster, links of the old one may still deliver heartbeats.
            return;
        }
        apply(node.onHeartbeat(received, MonotonicClock.nowMs(), System.currentTimeMillis()));
        onConfigStated(heartbeat.id(), received.configHash());
        boolean isRestricted = SidecarNames.isRestricted(certificateName);
        boolean isOfRestricted = members.isRestricted(heartbeat.id());
        if (heartbeat.retainedHash() != retainedHash
                && !(isRestricted && isOfRestricted)
                && node.table().isLinked(heartbeat.id())) {
            bus.publish(
                    Retention.PEER_RETAINED,
                    new Retention.PeerRetained(
                            heartbeat.id(), heartbeat.retainedHash(), isRestricted || isOfRestricted));
        }
    }

    /** Settings are compared within a role. */
    private void onConfigStated(NodeId id, long hash) {
        if (members.find(id)
                .filter(member -> member.identity().isSidecar() == (role == Settings.Role.SIDECAR))
                .isPresent()) {
            configDrift.heard(id, hash);
        }
    }

    private Future<?> findHost() {
        return vertx.executeBlocking(() -> AdvertisedHost.find(settings)).onSuccess(found -> {
            if (found.isConfigured()) {
                addressRefresh.stop();
            } else {
                addressRefresh.every(ADDRESS_REFRESH_MS);
            }
            ownHost.setFound(found);
            updateHost();
        });
    }

    /** Advertises a changed address. Peers receive it in a second hello on their links. */
    private void updateHost() {
        String current = ownHost.current();
        if (!current.isEmpty() && !current.equals(host)) {
            LOG.info("advertised address host={}", current);
            if (IpAddress.parse(current).filter(IpAddress::isLinkLocal).isPresent()) {
                LOG.warn(
                        "this host has only link-local addresses, so only nodes on the same network can find it, by multicast;"
                                + " add another address or set node.advertise host={}",
                        current);
            }
            host = current;
            publishHeartbeat();
        }
    }

    private void onConnection(NodeIdentity peer, String localIp, String remoteIp) {
        if (members.contains(peer.id())) {
            ownHost.onConnection(peer.id(), localIp, remoteIp);
        }
        updateHost();
        if (meshPort > 0
                && !peer.id().equals(self)
                && peer.mesh().equals(identity().mesh())) {
            wrongAddresses.add(new WrongAddress(peer.id(), peer.mesh(), identity()), MonotonicClock.nowMs());
        }
    }

    private void reportWrongAddresses() {
        long graceMs = 2L * settings.discovery().beaconIntervalMs();
        wrongAddresses.takeDue(members, graceMs, MonotonicClock.nowMs()).forEach(publisher::wrongAddress);
    }

    private NodeIdentity identity() {
        // Until the mesh listener is bound, no heartbeat is sent and local queries show the configured port.
        int port = meshPort > 0 ? meshPort : Math.max(1, settings.mesh().port());
        return new NodeIdentity(
                self,
                clusterId,
                settings.node().name(),
                Endpoint.advertised(host.isEmpty() ? "127.0.0.1" : host, port),
                appPort,
                NodeIdentity.PROTOCOL_VERSION,
                version,
                startedAtMs,
                certificateName,
                settings.node().zone(),
                Optional.of(role),
                data.hasDirectory(),
                data.lacksPlace());
    }

    private KnownMembers knownMembers() {
        List<KnownMember> known = new ArrayList<>(members.descriptions());
        known.add(new KnownMember(self, settings.node().name(), identity().mesh()));
        return new KnownMembers(known);
    }

    /** Publishes a heartbeat at the end of this turn of the event loop; several changes within a turn share one. */
    private void publishHeartbeat() {
        if (meshPort == 0 || host.isEmpty() || heartbeatScheduled) {
            return;
        }
        heartbeatScheduled = true;
        context.runOnContext(v -> {
            heartbeatScheduled = false;
            NodeIdentity own = identity();
            Heartbeat heartbeat = new Heartbeat(
                    self,
                    own.clusterId(),
                    own.mesh(),
                    own.appPort(),
                    interest.topicHash(),
                    retainedHash,
                    System.currentTimeMillis(),
                    NodeIdentity.PROTOCOL_VERSION,
                    leaving || changingCluster);
            int intervalMs = settings.discovery().beaconIntervalMs();
            bus.publish(
                    Links.LOCAL_HEARTBEAT,
                    new LocalHeartbeat(
                            own, heartbeat, members.hash(), intervalMs, waits.awaitedRevision(), configDrift.own()));
            apply(node.describe(own, configDrift.own(), heartbeat.leaving(), MonotonicClock.nowMs()));
        });
    }

    private void apply(List<MembershipEvent> events) {
        boolean isCounted = false;
        for (MembershipEvent event : events) {
            isCounted |= event instanceof Joined || event instanceof Removed || event instanceof SuspicionChanged;
            if (event instanceof InterestFetchDue due) {
                fetcher.fetchInterest(due);
            } else if (event instanceof MembersFetchDue due) {
                fetcher.fetchMembers(due.id());
            } else if (event instanceof FlushDue due) {
                vertx.setTimer(due.delayMs(), timer -> apply(node.flush(MonotonicClock.nowMs())));
            } else if (event instanceof InterestConfirmed confirmed) {
                waits.onConfirmed(confirmed.members(), confirmed.revision());
            } else if (event instanceof ConfigStated stated) {
                onConfigStated(stated.id(), stated.hash());
            } else {
                publisher.publish(event);
                onPublished(event);
            }
        }
        if (isCounted) {
            alive.set(members.count(false));
            suspected.set(members.count(true));
        }
    }

    private void onPublished(MembershipEvent event) {
        if (event instanceof Joined joined) {
            waits.onJoined(joined.peer());
        } else if (event instanceof Removed removed) {
            ownHost.onRemoved(removed.peer().id());
            waits.onRemoved(removed.peer().id());
            configDrift.removed(removed.peer().id());
        } else if (event instanceof Learned learned) {
            wrongAddresses
                    .onLearned(learned.member(), settings.discovery().peerTimeoutMs(), MonotonicClock.nowMs())
                    .ifPresent(publisher::wrongAddress);
        }
    }
}
