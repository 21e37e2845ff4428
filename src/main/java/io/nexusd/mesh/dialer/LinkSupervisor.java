package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Membership.PeerSuspected;
import io.nexusd.model.Endpoint;
import io.nexusd.model.FalseAlarms;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.SidecarCertificates;
import io.nexusd.security.TlsSettings;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews and closes silent outbound links. While a peer is suspected, a second connection to it is attempted and replaces the first: TCP
 * doubles its retransmission timeout, so a connection may stay silent for much longer than the network was down. A link is
 * closed when gossip finds it silent. Runs on dialer's event loop.
 */
final class LinkSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSupervisor.class);

    /** Timeout of an attempt to renew a link. Each attempt is a new connection, so its first packet is sent at once. */
    private static final int RENEW_TIMEOUT_MS = 1_000;
    /** An event loop that is later than this would not finish a renewal in time, and may itself be the cause of the silence. */
    private static final long LATE_MS = 500;
    /** The heartbeats in a row that must be on time before silent links are renewed. */
    private static final int PUNCTUAL_HEARTBEATS = 3;
    /** The same before a starved event loop counts as recovered. */
    private static final int RECOVERY_HEARTBEATS = 10;

    /** A link is renewed this long before the certificate of the peer expires. */
    private static final long BEFORE_EXPIRY_MS = 10_000;

    /** Notified of a link that was closed because of its silence, or because its certificate is not accepted. */
    @FunctionalInterface
    interface ClosedLinkHandler {
        void onClosed(NodeId id, String reason);
    }

    private final Bus bus;
    private final Meters meters;
    private final NodeId self;
    private final PeerConnector connector;
    private final Channels channels;
    private final Supplier<Settings> settings;
    private final ClosedLinkHandler handler;
    private final Set<NodeId> suspected = new HashSet<>();
    private final FalseAlarms alarms = new FalseAlarms();
    private final Set<NodeId> renewing = new HashSet<>();
    private final LinkRenewals renewals = new LinkRenewals(new SplittableRandom());
    /** Read by metrics scrapes on other threads. */
    private final AtomicInteger encryptedLinks = new AtomicInteger();

    private final AtomicInteger plainLinks = new AtomicInteger();
    /** Null before the first heartbeat. */
    private LocalHeartbeat heartbeat;

    private long lastReportMonoMs;
    private long punctualHeartbeats;
    /** The late heartbeats since the last recovery. */
    private long delays;

    private boolean stopped;

    LinkSupervisor(
            Bus bus,
            Meters meters,
            NodeId self,
            PeerConnector connector,
            Channels channels,
            Supplier<Settings> settings,
            ClosedLinkHandler handler) {
        this.bus = bus;
        this.meters = meters;
        this.self = self;
        this.connector = connector;
        this.channels = channels;
        this.settings = settings;
        this.handler = handler;
        meters.gauge(MeterId.MESH_LINKS, encryptedLinks, "true");
        meters.gauge(MeterId.MESH_LINKS, plainLinks, "false");
    }

    /** Checks all links. To be called after each heartbeat of this node. */
    void onLocalHeartbeat(LocalHeartbeat local, Predicate<NodeId> isUnused) {
        heartbeat = local;
        boolean isLate = MonotonicClock.nowMs() - lastReportMonoMs
                > settings.get().discovery().beaconIntervalMs() + LATE_MS;
        reportActivity();
        punctualHeartbeats = isLate ? 0 : punctualHeartbeats + 1;
        delays = punctualHeartbeats >= RECOVERY_HEARTBEATS ? 0 : delays + (isLate ? 1 : 0);
        if (punctualHeartbeats >= PUNCTUAL_HEARTBEATS && !isStarved()) {
            suspected.stream().filter(isUnused.negate()).forEach(this::renew);
        }
        renewOutdated();
    }

    /** Whether this event loop or several members keep being late. A single delay is a start or a freeze, after which a node runs as before. */
    boolean isStarved() {
        return delays > 1 || alarms.patience(MonotonicClock.nowMs()) > 2;
    }

    /** Closes the links that changed settings of TLS do not allow; they are dialed again. */
    void applyTls() {
        channels.links().forEach(this::closeIfRefused);
    }

    private boolean closeIfRefused(Link link) {
        Optional<String> refusal = link.client()
                .flatMap(client -> connector
                        .connections()
                        .problemWith(client.opened())
                        .or(() -> SidecarCertificates.problemWith(
                                link.peer(),
                                client.certificate(),
                                connector.connections().tls().sidecars())));
        refusal.ifPresent(problem -> {
            channels.unlink(link.peer().id());
            handler.onClosed(link.peer().id(), problem);
        });
        return refusal.isPresent();
    }

    /** Renews links without TLS where it is on, with it where it is off, those of earlier certificates, and balanced ones. */
    private void renewOutdated() {
        TlsSettings tls = connector.connections().tls();
        List<NodeId> outdated = new ArrayList<>();
        int encrypted = 0;
        Collection<Link> links = channels.links();
        for (Link link : links) {
            encrypted += link.isEncrypted() ? 1 : 0;
            if ((link.isBalanced() && link.directAddress().isPresent())
                    || (link.client().isPresent() && isOutdated(link.client().get(), tls))) {
                outdated.add(link.peer().id());
            }
        }
        // A link that works is kept until its successor works, unless its certificate is no longer accepted.
        outdated.removeIf(id -> closeIfRefused(channels.link(id)));
        encryptedLinks.set(encrypted);
        plainLinks.set(links.size() - encrypted);
        renewals.due(outdated, MonotonicClock.nowMs()).forEach(id -> renew(id, true));
    }

    private boolean isOutdated(MeshClient client, TlsSettings tls) {
        if (client.tls().isEmpty()) {
            return tls.mesh() != TlsMode.OFF && !connector.connections().isKnownPlain(client.peer());
        }
        long nowMs = System.currentTimeMillis();
        return tls.mesh() == TlsMode.OFF
                || !tls.hasSameLinks(client.tls().get())
                || client.certificate()
                        .filter(certificate -> certificate.getNotAfter().getTime() - nowMs < BEFORE_EXPIRY_MS)
                        .isPresent();
    }

    void onSuspected(PeerSuspected peer, boolean isSparse) {
        if (peer.suspected()) {
            suspected.add(peer.id());
        } else if (suspected.remove(peer.id()) && isSparse) {
            alarms.add(peer.id(), MonotonicClock.nowMs());
        }
    }

    /** Closes a link that gossip has found silent. A host that vanishes does not close its connections. */
    void onSilent(Gossip.SilentLink silent) {
        Link link = channels.link(silent.id());
        // The link may have been renewed since the last report.
        if (link != null && MonotonicClock.nowMs() - link.lastReadMonoMs() >= silent.silentMs() / 2) {
            channels.unlink(silent.id());
            handler.onClosed(silent.id(), "silent for " + silent.silentMs() + " ms");
        }
    }

    boolean isSuspected(NodeId id) {
        return suspected.contains(id);
    }

    void forget(NodeId id) {
        suspected.remove(id);
    }

    void stop() {
        stopped = true;
    }

    private void renew(NodeId id) {
        renew(id, false);
    }

    /**
     * Attempts a second connection, which replaces the first.
     *
     * @param outdated whether the link works, but is balanced or does not correspond to the settings of TLS
     */
    private void renew(NodeId id, boolean outdated) {
        Link silent = channels.link(id);
        if (silent == null || stopped || heartbeat == null || !renewing.add(id)) {
            return;
        }
        long startedMonoMs = MonotonicClock.nowMs();
        int dialTimeoutMs = settings.get().peers().dialTimeoutMs();
        int timeoutMs = outdated ? dialTimeoutMs : Math.min(RENEW_TIMEOUT_MS, dialTimeoutMs);

        Optional<Endpoint> direct = outdated && silent.isBalanced() ? silent.directAddress() : Optional.empty();
        connector
                .dial(
                        direct.orElse(silent.dialed()),
                        heartbeat,
                        link -> link.peer().id().equals(self),
                        timeoutMs,
                        Optional.of(id))
                .onSuccess(link -> {
                    renewing.remove(id);
                    // If the old link works again, the messages in flight on it need not be sent again.
                    boolean isNoBetter = outdated
                            ? direct.isEmpty() && !link.isEncrypted() && !silent.isEncrypted()
                            : silent.lastReadMonoMs() > startedMonoMs;
                    boolean isObsolete =
                            isNoBetter || !link.peer().id().equals(id) || channels.link(id) != silent || stopped;
                    if (isObsolete) {
                        link.close();
                    } else {
                        replace(id, link);
                    }
                })
                .onFailure(e -> {
                    renewing.remove(id);
                    LOG.debug("renewing the link failed peer={} error={}", id, e.getMessage());
                });
    }

    private void replace(NodeId id, Link link) {
        LOG.info("link renewed peer={} name={} endpoint={}", id, link.peer().name(), link.dialed());
        meters.reconnected();
        channels.unlink(id);
        bus.publish(
                Links.LINK_UP,
                new Links.LinkUp(link.peer(), link.dialed(), link.topicHash(), link.localIp(), link.isEncrypted()));
        link.sendHeartbeat(heartbeat);
        channels.linked(link);
    }

    /** Reports the links that were read, also without a complete message: a long one may take longer than a peer may be silent. */
    private void reportActivity() {
        long nowMonoMs = MonotonicClock.nowMs();
        List<Links.PeerActive> read = new ArrayList<>();
        List<NodeId> resting = new ArrayList<>();
        for (Link link : channels.links()) {
            if (link.lastReadMonoMs() >= lastReportMonoMs) {
                read.add(new Links.PeerActive(link.peer().id(), nowMonoMs - link.lastReadMonoMs()));
            } else if (link.expectsSilence()) {
                resting.add(link.peer().id());
            }
        }
        bus.publish(Gossip.LINKS_READ, new Gossip.LinksRead(read, resting));
        lastReportMonoMs = nowMonoMs;
    }
}
