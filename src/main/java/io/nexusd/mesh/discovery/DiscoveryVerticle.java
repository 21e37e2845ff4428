package io.nexusd.mesh.discovery;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Links;
import io.nexusd.bus.Links.BeaconReceived;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.IpAddress;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.BeaconKeys;
import io.nexusd.security.SecuritySettings;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Beacon;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.datagram.DatagramPacket;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Multicast discovery. Owns the UDP sockets. Sends the heartbeat of this node as a beacon and publishes the beacons of other nodes of
 * the cluster, which are unverified. Idle while multicast is off. Runs on an event loop of its own.
 */
public final class DiscoveryVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryVerticle.class);

    /** Interval at which new and changed network interfaces are detected. */
    private static final long RESCAN_MS = 5_000;

    /** The last beacon of a leaving node is repeated, because no later one makes up for a lost datagram. */
    private static final int[] LEAVING_REPEATS_MS = {20, 40};

    private static final long MALFORMED_REPORT_MS = 60_000;
    private static final Set<Beacon> UNVERIFIED = EnumSet.of(Beacon.UNSIGNED, Beacon.BAD_TAG, Beacon.STALE);

    private final Bus bus;
    private Settings settings;
    private final Meters meters;
    private final BeaconFilter filter;
    private final Set<Beacon> reportedUnverified = EnumSet.noneOf(Beacon.class);
    private BeaconKeys keys = BeaconKeys.NONE;
    /** Null while multicast is off. */
    private BeaconSockets sockets;

    private long rescanTimer;
    private long reportTimer;
    private boolean missingInterfaceLogged;
    private boolean otherFamilyLogged;
    private boolean floodLogged;
    private long malformedCount;
    private boolean malformedLogged;
    private String lastMalformed = "";

    public DiscoveryVerticle(Bus bus, Settings settings, SecuritySettings security, NodeId self, Meters meters) {
        this.bus = bus;
        this.settings = settings;
        this.meters = meters;
        this.filter = new BeaconFilter(self, settings.cluster().id());
        useKeys(security.beacons());
    }

    @Override
    public Future<?> start() {
        bus.on(Links.LOCAL_HEARTBEAT, this::onLocalHeartbeat);
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> {
            useKeys(changed.security().beacons());
            apply(changed.after());
        });
        if (!settings.multicastOn()) {
            LOG.info("multicast discovery is off");
            return Future.succeededFuture();
        }
        return turnOn();
    }

    private void useKeys(BeaconKeys changed) {
        keys = changed;
        filter.setKeys(changed);
    }

    /** Applies changed settings. Those of the peers matter too: in mode auto, multicast is on only if no peers are configured. */
    private void apply(Settings changed) {
        Settings before = settings;
        settings = changed;
        boolean sameSockets =
                before.discovery().multicast().equals(changed.discovery().multicast());
        if (changed.multicastOn() == before.multicastOn() && (sameSockets || !changed.multicastOn())) {
            return;
        }
        if (before.multicastOn()) {
            turnOff(changed.multicastOn());
        }
        if (changed.multicastOn()) {
            turnOn();
        }
    }

    private Future<Void> turnOn() {
        missingInterfaceLogged = false;
        otherFamilyLogged = false;
        sockets = new BeaconSockets(vertx, settings.discovery().multicast(), this::onDatagram);
        rescanTimer = vertx.setPeriodic(RESCAN_MS, timer -> updateInterfaces());
        reportTimer = vertx.setPeriodic(MALFORMED_REPORT_MS, timer -> {
            malformedLogged = malformedCount > 0;
            floodLogged = false;
            reportedUnverified.clear();
            reportMalformed();
        });
        return updateInterfaces();
    }

    private void turnOff(boolean willReopen) {
        if (!willReopen) {
            LOG.info("multicast discovery is off");
        }
        vertx.cancelTimer(rescanTimer);
        vertx.cancelTimer(reportTimer);
        sockets.close();
        sockets = null;
    }

    private Future<Void> updateInterfaces() {
        BeaconSockets current = sockets;
        String configured = settings.discovery().multicast().networkInterface();
        boolean isIpv6 = settings.discovery().multicast().isIpv6();
        return vertx.executeBlocking(() -> MulticastInterface.ofSystem(isIpv6))
                .otherwise(List.of())
                .map(all -> MulticastInterface.choose(all, configured))
                .compose(chosen -> {
                    warnOfOtherFamily(chosen, isIpv6);
                    if (chosen.isEmpty() && !configured.equals(MulticastInterface.AUTO) && !missingInterfaceLogged) {
                        missingInterfaceLogged = true;
                        LOG.warn(
                                "multicast interface does not exist or has no {} address as the group requires, will retry;"
                                        + " see discovery.multicast.interface interface={}",
                                isIpv6 ? "IPv6" : "IPv4",
                                configured);
                    }
                    return current.update(chosen);
                });
    }

    /** On a host without IPv4 addresses, beacons to an IPv4 group reach only this host, over the loopback interface. */
    private void warnOfOtherFamily(List<MulticastInterface> chosen, boolean isIpv6) {
        if (isIpv6
                || otherFamilyLogged
                || settings.discovery().multicast().isOnHostOnly()
                || !chosen.stream().allMatch(MulticastInterface::loopback)) {
            return;
        }
        vertx.executeBlocking(() -> MulticastInterface.ofSystem(true)).onSuccess(ipv6 -> {
            if (!otherFamilyLogged && ipv6.stream().anyMatch(network -> !network.loopback())) {
                otherFamilyLogged = true;
                LOG.warn(
                        "the networks of this host have IPv6 addresses only, so no other host receives its beacons; set"
                                + " discovery.multicast.group to an IPv6 group such as {} on all nodes, or configure"
                                + " peers.static or peers.dns group={}",
                        Settings.Multicast.SUGGESTED_IPV6_GROUP,
                        settings.discovery().multicast().group());
            }
        });
    }

    private void onLocalHeartbeat(LocalHeartbeat local) {
        // The heartbeat defines the cluster: during a change, gossip leaves the old one before it joins the new one.
        filter.setCluster(local.heartbeat().clusterId());
        if (sockets == null || !sockets.canSend()) {
            return;
        }
        send(local.heartbeat());
        if (local.heartbeat().leaving()) {
            for (int delayMs : LEAVING_REPEATS_MS) {
                vertx.setTimer(delayMs, timer -> send(local.heartbeat()));
            }
        }
    }

    private void send(Heartbeat heartbeat) {
        if (sockets == null) {
            return;
        }
        sockets.send(network -> keys.sign(MeshProtoMapper.beaconBytes(reachableOver(network, heartbeat))));
        meters.beaconSent();
    }

    /** Replaces the advertised address by this host's address on the given network, unless an address is configured. */
    private Heartbeat reachableOver(MulticastInterface network, Heartbeat heartbeat) {
        String bind = settings.mesh().bind();
        if (!settings.node().advertise().isEmpty() || !IpAddress.isUnspecified(bind)) {
            return heartbeat;
        }
        return new Heartbeat(
                heartbeat.id(),
                heartbeat.clusterId(),
                new Endpoint(network.address(), heartbeat.mesh().port()),
                heartbeat.appPort(),
                heartbeat.topicHash(),
                heartbeat.retainedHash(),
                heartbeat.timestampMs(),
                heartbeat.protocolVersion(),
                heartbeat.leaving());
    }

    private void onDatagram(DatagramPacket packet) {
        // The socket also gets datagrams that are sent to an address of this host, and a beacon would make this node
        // dial its sender.
        if (settings.discovery().multicast().isOnHostOnly()
                && !IpAddress.isLoopback(packet.sender().hostAddress())) {
            return;
        }
        if (!filter.tryAcquire(MonotonicClock.nowMs())) {
            if (!floodLogged) {
                floodLogged = true;
                LOG.warn(
                        "too many datagrams on the beacon port, ignoring the rest of each second port={} max_per_second={}",
                        settings.discovery().multicast().port(),
                        BeaconFilter.MAX_PER_SECOND);
            }
            return;
        }
        BeaconFilter.Classification datagram = filter.classify(packet.data().getBytes());
        meters.beaconReceived(datagram.result());
        if (UNVERIFIED.contains(datagram.result())) {
            reportUnverified(datagram.result(), packet.sender().hostAddress());
        }
        if (datagram.heartbeat() != null) {
            if (datagram.result() == Beacon.UNSIGNED
                    && !filter.isAdmitted(datagram.heartbeat(), MonotonicClock.nowMs())) {
                return;
            }
            String fromIp = packet.sender().hostAddress();
            bus.publish(Links.BEACON_RECEIVED, new BeaconReceived(datagram.heartbeat(), fromIp == null ? "" : fromIp));
        } else if (datagram.result() == Beacon.SELF && sockets != null) {
            sockets.onOwnBeacon(IpAddress.withoutZone(packet.sender().hostAddress()));
        } else if (datagram.result() == Beacon.OTHER_CLUSTER && filter.isNewForeignCluster(datagram.detail())) {
            LOG.info(
                    "beacon of another cluster received own={} other={} from={}",
                    settings.cluster().id(),
                    SafeText.of(datagram.detail()),
                    packet.sender().hostAddress());
        } else if (datagram.result() == Beacon.MALFORMED) {
            malformedCount++;
            lastMalformed = packet.sender().hostAddress() + ": " + SafeText.of(datagram.detail());
            if (!malformedLogged) {
                malformedLogged = true;
                reportMalformed();
            }
        }
    }

    /** Logs one beacon of each kind per minute; the counters have them all. */
    private void reportUnverified(Beacon result, String fromIp) {
        if (reportedUnverified.add(result)) {
            LOG.warn(
                    "beacon without a valid signature result={} from={}: {}",
                    Meters.text(result),
                    fromIp,
                    switch (result) {
                        case UNSIGNED -> "its sender has no discovery.keys";
                        case BAD_TAG -> "its sender has other discovery.keys, or it is forged";
                        default ->
                            "its time is not newer than that of an earlier one, or differs by more than 5 minutes from the clock of"
                                    + " this host; check the clocks";
                    });
        }
    }

    private void reportMalformed() {
        if (malformedCount > 0) {
            LOG.warn("malformed beacons received count={} last_from={}", malformedCount, lastMalformed);
            malformedCount = 0;
        }
    }
}
