package io.nexusd.frontend.admin.console;

import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.Ledgers;
import io.nexusd.frontend.admin.inspect.MeterSums;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.admin.GetPeersResponse;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.views.ClientsView;
import io.nexusd.proto.views.HistorySample;
import io.nexusd.proto.views.Ledger;
import io.nexusd.proto.views.LiveSample;
import io.nexusd.proto.views.MembershipCounts;
import io.nexusd.telemetry.MeterId;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Takes samples of the state of this node. Remembers the last ones, to sort topics by their activity and to judge the ledger. */
final class LiveSampler {
    /** The number of queued messages is up to a second old, and a sample may be late. */
    private static final int JUDGED_OVER_SAMPLES = 3;

    private final Inspector inspector;
    private final Deque<Ledger> ledgers = new ArrayDeque<>();
    private final Map<String, Long> messagesByTopic = new HashMap<>();

    LiveSampler(Inspector inspector) {
        this.inspector = inspector;
    }

    /** Takes a sample with all topics. The future fails when a component does not reply. */
    Future<LiveSample> take() {
        Future<GetInfoResponse> info = inspector.status();
        Future<GetPeersResponse> peers = inspector.peers(VisibleTopics.NONE);
        Future<GetTrafficResponse> traffic = inspector.traffic(messagesByTopic);
        Future<ClientsView> clients = inspector.slowestClients(VisibleTopics.ALL);
        return Future.all(info, peers, traffic, clients).map(all -> {
            messagesByTopic.clear();
            traffic.result()
                    .getTopicsList()
                    .forEach(one -> messagesByTopic.put(one.getTopic(), Inspector.messages(one)));
            Ledger ledger = Ledgers.read(inspector.meters(), System.currentTimeMillis() - LiveStreams.HISTORY_MS);
            ledgers.add(ledger);
            return LiveSample.newBuilder()
                    .setInfo(info.result())
                    .setMemory(inspector.budget())
                    .setLedger(ledgers.size() > JUDGED_OVER_SAMPLES ? Ledgers.judged(ledger, ledgers.remove()) : ledger)
                    .setMembership(membership(inspector.meters().registry()))
                    .setPeers(links(peers.result(), ledger))
                    .setTraffic(traffic.result())
                    .setClients(clients.result())
                    .build();
        });
    }

    private static LiveSample.Links.Builder links(GetPeersResponse peers, Ledger ledger) {
        LiveSample.Links.Builder links = LiveSample.Links.newBuilder();
        for (Peer peer : peers.getPeersList()) {
            LiveSample.Link.Builder link = links.addLinksBuilder().setPeer(peer);
            if (ledger.containsForwarded(peer.getName())) {
                link.setForwarded(ledger.getForwardedOrThrow(peer.getName()));
            }
        }
        return links;
    }

    private static MembershipCounts.Builder membership(MeterRegistry registry) {
        Map<String, Long> byState = MeterSums.by(registry, MeterId.MESH_PEERS, "state");
        return MembershipCounts.newBuilder()
                .setAlive(byState.getOrDefault("alive", 0L))
                .setSuspected(byState.getOrDefault("suspected", 0L))
                .putAllGone(MeterSums.by(registry, MeterId.MESH_PEERS_GONE, "reason"))
                .setReconnects(MeterSums.of(registry, MeterId.MESH_RECONNECTS))
                .setConfigDiffers(MeterSums.of(registry, MeterId.MESH_CONFIG_DIFFERS));
    }

    static HistorySample totals(LiveSample sample) {
        return totals(sample.getInfo(), sample.getLedger());
    }

    static HistorySample totals(GetInfoResponse info, Ledger ledger) {
        return HistorySample.newBuilder()
                .setAtMs(info.getNowMs())
                .setMonoMs(ledger.getMonoMs())
                .setPublished(ledger.getPublished())
                .setTargets(ledger.getTargets())
                .setDelivered(MeterSums.sum(ledger.getDeliveredMap()))
                .setForwarded(MeterSums.sum(ledger.getForwardedMap()))
                .setDropped(MeterSums.sum(ledger.getDroppedMap()))
                .setSuperseded(ledger.getDroppedOrDefault("superseded", 0))
                .setPurged(ledger.getDroppedOrDefault("purged", 0))
                .setGaps(MeterSums.sum(info.getDelivery().getGapsMap()))
                .setQueued(MeterSums.sum(ledger.getQueuedMap()))
                .build();
    }
}
