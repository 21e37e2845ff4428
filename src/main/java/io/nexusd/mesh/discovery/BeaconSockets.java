package io.nexusd.mesh.discovery;

import io.nexusd.model.Endpoint;
import io.nexusd.model.Settings.Multicast;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramPacket;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.datagram.DatagramSocketOptions;
import java.net.BindException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP sockets for beacons: one that listens on the port of the group, shared with other daemons on this host, and one per
 * interface to send from, because a socket sends multicast over one interface only. The system keeps memberships by interface.
 * When the interfaces change, a new listening socket joins the group on all of them and replaces the old one. Runs on discovery's
 * event loop.
 */
final class BeaconSockets {
    private static final Logger LOG = LoggerFactory.getLogger(BeaconSockets.class);

    /** Longer datagrams would be truncated silently and misinterpreted. */
    private static final int RECEIVE_BUFFER_BYTES = 65_536;

    /** The most scans of the interfaces between two attempts to join the group on one of them. */
    private static final int MAX_RETRY_SCANS = 12;

    private final Vertx vertx;
    private final Multicast multicast;
    private final boolean isIpv6;
    private final Consumer<DatagramPacket> onDatagram;
    private final Map<MulticastInterface, DatagramSocket> senders = new HashMap<>();
    /** Interfaces on which sending fails; each failure is logged once. */
    private final Set<MulticastInterface> failing = new HashSet<>();
    /** Interfaces on which joining the group fails, with the number of attempts; logged once. */
    private final Map<MulticastInterface, Integer> unjoined = new HashMap<>();

    private final LoopbackCheck loopback = new LoopbackCheck();
    private DatagramSocket listener;
    /** The interfaces on which the listener has joined the group. */
    private Set<MulticastInterface> listening = Set.of();

    private long scans;
    private boolean opening;
    private boolean closed;
    private boolean silenceLogged;
    private String lastProblem = "";

    BeaconSockets(Vertx vertx, Multicast multicast, Consumer<DatagramPacket> onDatagram) {
        this.vertx = vertx;
        this.multicast = multicast;
        this.isIpv6 = multicast.isIpv6();
        this.onDatagram = onDatagram;
    }

    /** Adapts the sockets to the interfaces. Completes when the listener has joined the group where it can. Never fails. */
    Future<Void> update(List<MulticastInterface> networks) {
        if (opening || closed) {
            return Future.succeededFuture();
        }
        opening = true;
        scans++;
        updateSenders(networks);
        return updateListener(new LinkedHashSet<>(networks))
                .onSuccess(v -> report(networks.isEmpty() ? "no network interface can be used" : ""))
                .onFailure(e -> report(String.valueOf(e.getMessage())))
                .transform(done -> {
                    opening = false;
                    return Future.succeededFuture();
                });
    }

    /** Sends a datagram over every interface; its content may depend on the interface. */
    void send(Function<MulticastInterface, byte[]> datagram) {
        senders.forEach((network, socket) -> socket.send(
                        Buffer.buffer(datagram.apply(network)), multicast.port(), multicast.group())
                .onSuccess(v -> {
                    if (failing.remove(network)) {
                        LOG.info("sending beacons works again interface={}", network.name());
                    }
                })
                .onFailure(e -> sendFailed(network, e)));
        loopback.sent(senders.keySet().stream()
                .filter(network -> !failing.contains(network) && !unjoined.containsKey(network))
                .toList());
    }

    /** A beacon of this node was received. */
    void onOwnBeacon(String sourceIp) {
        loopback.received(sourceIp);
        if (silenceLogged && !loopback.isSilent()) {
            silenceLogged = false;
            LOG.info("beacons of this node are received again");
        }
    }

    boolean canSend() {
        return !senders.isEmpty();
    }

    /** Closes all sockets for good. */
    void close() {
        closed = true;
        senders.values().forEach(DatagramSocket::close);
        senders.clear();
        if (listener != null) {
            listener.close();
        }
    }

    private Future<Void> updateListener(Set<MulticastInterface> networks) {
        boolean rejoin = loopback.isRejoinDue();
        if (rejoin && !silenceLogged) {
            silenceLogged = true;
            LOG.info(
                    "beacons of this node are not received, joining the multicast group again; if no peer is found either,"
                            + " check the packet filter for UDP port {} group={}",
                    multicast.port(),
                    multicast.group());
        }
        if (listener == null || rejoin || !networks.equals(listening)) {
            return listen().compose(
                            socket -> joinAll(socket, networks).transform(done -> replaceListener(socket, networks)));
        }
        return joinAll(
                listener,
                networks.stream().filter(network -> isRetryDue(network)).toList());
    }

    private boolean isRetryDue(MulticastInterface network) {
        Integer failures = unjoined.get(network);
        return failures != null && scans % Math.min(MAX_RETRY_SCANS, failures) == 0;
    }

    private Future<Void> replaceListener(DatagramSocket socket, Set<MulticastInterface> networks) {
        DatagramSocket old = closed ? socket : listener;
        if (!closed) {
            for (MulticastInterface network : listening) {
                if (!networks.contains(network)) {
                    LOG.info("multicast discovery stopped interface={} address={}", network.name(), network.address());
                }
            }
            listener = socket;
            listening = Set.copyOf(networks);
            unjoined.keySet().retainAll(networks);
        }
        return old == null ? Future.succeededFuture() : old.close().otherwiseEmpty();
    }

    private Future<DatagramSocket> listen() {
        DatagramSocketOptions options = new DatagramSocketOptions()
                .setReuseAddress(true)
                .setReceiveBufferSize(RECEIVE_BUFFER_BYTES)
                // Windows applies this option to the receiver.
                .setLoopbackModeDisabled(false)
                .setIpV6(isIpv6);
        DatagramSocket socket = vertx.createDatagramSocket(options);
        socket.handler(onDatagram::accept);
        socket.exceptionHandler(e -> LOG.debug("beacon socket error={}", e.getMessage()));
        return socket.listen(multicast.port(), isIpv6 ? "::" : "0.0.0.0").onFailure(e -> socket.close());
    }

    /** Joins the group on each interface independently. */
    private Future<Void> joinAll(DatagramSocket socket, Collection<MulticastInterface> networks) {
        return Future.join(
                        networks.stream().map(network -> join(socket, network)).toList())
                .otherwiseEmpty()
                .mapEmpty();
    }

    private Future<Void> join(DatagramSocket socket, MulticastInterface network) {
        Future<Void> joined;
        try {
            joined = socket.listenMulticastGroup(multicast.group(), network.name(), null);
        } catch (RuntimeException e) {
            // The interface was removed after the scan.
            joined = Future.failedFuture(e);
        }
        return joined.recover(e -> isJoinedAlready(e) ? Future.succeededFuture() : Future.failedFuture(e))
                .onSuccess(v -> joined(network))
                .onFailure(e -> {
                    if (unjoined.merge(network, 1, Integer::sum) == 1) {
                        LOG.warn(
                                "joining the multicast group failed, will retry interface={} address={} error={}",
                                network.name(),
                                network.address(),
                                e.getMessage());
                    }
                });
    }

    private void joined(MulticastInterface network) {
        boolean failed = unjoined.remove(network) != null;
        if (!closed && (failed || !listening.contains(network))) {
            LOG.info(
                    "multicast discovery started interface={} address={} group={}",
                    network.name(),
                    network.address(),
                    new Endpoint(multicast.group(), multicast.port()));
        }
    }

    /** Whether the system still holds the membership of an earlier address of the interface. */
    private static boolean isJoinedAlready(Throwable e) {
        return e instanceof BindException;
    }

    private void updateSenders(List<MulticastInterface> networks) {
        for (MulticastInterface network : List.copyOf(senders.keySet())) {
            // A failing socket is recreated, because the address to which it is bound may have changed.
            if (!networks.contains(network) || failing.contains(network)) {
                senders.remove(network).close();
            }
        }
        failing.retainAll(networks);
        for (MulticastInterface network : networks) {
            if (!senders.containsKey(network)) {
                try {
                    senders.put(network, sender(network));
                } catch (RuntimeException e) {
                    sendFailed(network, e);
                }
            }
        }
    }

    private void sendFailed(MulticastInterface network, Throwable e) {
        if (!closed && failing.add(network)) {
            LOG.warn("sending beacons failed, will retry interface={} error={}", network.name(), e.getMessage());
        }
    }

    private DatagramSocket sender(MulticastInterface network) {
        DatagramSocketOptions options = new DatagramSocketOptions()
                .setMulticastNetworkInterface(network.name())
                .setMulticastTimeToLive(multicast.ttl())
                // Daemons and tools on this host need the beacons too. Before 4.2.20, Netty inverts this option.
                .setLoopbackModeDisabled(false)
                .setIpV6(isIpv6);
        return vertx.createDatagramSocket(options);
    }

    private void report(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            if (problem.isEmpty()) {
                LOG.info("multicast discovery works again");
            } else {
                LOG.warn(
                        "multicast discovery unavailable: {}; retrying. Free UDP port {}, set"
                                + " discovery.multicast.interface, or configure peers.static or peers.dns",
                        problem,
                        multicast.port());
            }
        }
    }
}
