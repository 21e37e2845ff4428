package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Links;
import io.nexusd.mesh.dialer.Candidate.Source;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peers of peers.static and peers.dns. Keeps their endpoints in the address book while the settings and the DNS answers change, and
 * publishes PEER_REMOVED for a peer that no source names any longer. Runs on dialer's event loop.
 */
final class ConfiguredPeers {
    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredPeers.class);

    /** Added to the time in which a new endpoint of a peer may be dialed before the peer is removed. */
    private static final int REMOVAL_MARGIN_MS = 500;

    private static final long NO_TIMER = -1;

    private final Vertx vertx;
    private final Bus bus;
    private final AddressBook book;
    private final InitialDialRound initialRound;
    private final Runnable dialDue;
    private final DnsPeers dnsPeers;
    private final RemovedPeers removedPeers = new RemovedPeers();
    private Settings settings;
    private long dnsTimer = NO_TIMER;
    private long removalTimer = NO_TIMER;

    /**
     * Creates an idle instance; {@link #start()} adds the endpoints.
     *
     * @param dialDue dials the endpoints that are due in the address book
     */
    ConfiguredPeers(
            Vertx vertx,
            Bus bus,
            Settings settings,
            AddressBook book,
            Resolver resolver,
            InitialDialRound initialRound,
            Runnable dialDue) {
        this.vertx = vertx;
        this.bus = bus;
        this.settings = settings;
        this.book = book;
        this.initialRound = initialRound;
        this.dialDue = dialDue;
        dnsPeers = new DnsPeers(settings.peers().dns(), resolver);
    }

    void start() {
        Settings.Peers peers = settings.peers();
        book.replaceAll(Source.STATIC, new LinkedHashSet<>(peers.staticPeers()), MonotonicClock.nowMs());
        initialRound.expectEndpoints(peers.staticPeers());
        initialRound.expectNames(peers.dns());
        startDns();
    }

    /** Applies changed settings: new endpoints are due at once, peers without an endpoint are removed. */
    void apply(Settings changedFrom, Settings changed) {
        settings = changed;
        Settings.Peers before = changedFrom.peers();
        Settings.Peers peers = changed.peers();
        long nowMonoMs = MonotonicClock.nowMs();
        List<NodeId> unnamed =
                new ArrayList<>(book.replaceAll(Source.STATIC, new LinkedHashSet<>(peers.staticPeers()), nowMonoMs));
        if (!peers.dns().equals(before.dns())) {
            dnsPeers.setNames(peers.dns());
            unnamed.addAll(book.replaceAll(Source.DNS, dnsPeers.known(), nowMonoMs));
        }
        if (!peers.dns().equals(before.dns()) || peers.dnsRefreshMs() != before.dnsRefreshMs()) {
            startDns();
        }
        // A new endpoint or a beacon may turn out to be that of the same peer.
        boolean mayBeNamedAgain = changed.multicastOn()
                || !before.staticPeers().containsAll(peers.staticPeers())
                || !before.dns().containsAll(peers.dns());
        int graceMs = mayBeNamedAgain
                ? Math.max(peers.dialTimeoutMs(), 2 * changed.discovery().beaconIntervalMs()) + REMOVAL_MARGIN_MS
                : 0;
        removedPeers.schedule(unnamed, nowMonoMs + graceMs);
        removeDue();
    }

    /** The peer has opened a link to this node. */
    void connected(NodeId peer) {
        removedPeers.connected(peer);
    }

    /** A beacon of the peer was heard. */
    void heard(NodeId peer) {
        removedPeers.heard(peer);
    }

    /** The peer has removed this node from its configuration. */
    void removedBy(NodeId peer) {
        removedPeers.remove(peer);
        bus.publish(Links.PEER_REMOVED, new Links.PeerRemoved(peer));
    }

    /** Whether reports of other members about the peer are to be ignored. */
    boolean isRemoved(NodeId peer) {
        return removedPeers.isRemoved(peer);
    }

    private void removeDue() {
        for (NodeId id : removedPeers.takeDue(book::isNamed, MonotonicClock.nowMs())) {
            LOG.info("peer removed from configuration, disconnecting peer={}", id);
            bus.publish(Links.PEER_REMOVED, new Links.PeerRemoved(id));
        }
        if (removalTimer != NO_TIMER) {
            vertx.cancelTimer(removalTimer);
            removalTimer = NO_TIMER;
        }
        removedPeers
                .nextDueMonoMs()
                .ifPresent(due -> removalTimer = vertx.setTimer(Math.max(1, due - MonotonicClock.nowMs()), timer -> {
                    removalTimer = NO_TIMER;
                    removeDue();
                }));
    }

    private void startDns() {
        Settings.Peers peers = settings.peers();
        if (dnsTimer != NO_TIMER) {
            vertx.cancelTimer(dnsTimer);
            dnsTimer = NO_TIMER;
        }
        if (!peers.dns().isEmpty()) {
            refreshDns();
            dnsTimer = vertx.setPeriodic(peers.dnsRefreshMs(), timer -> refreshDns());
        }
    }

    /** Looks up the names, unless that is being done. */
    void refreshDns() {
        dnsPeers.refresh().onSuccess(endpoints -> {
            book.replaceAll(Source.DNS, endpoints, MonotonicClock.nowMs());
            initialRound.expectEndpoints(endpoints);
            settings.peers().dns().forEach(initialRound::tried);
            dialDue.run();
        });
    }
}
