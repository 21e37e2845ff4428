package io.nexusd.cli.command;

import io.nexusd.cli.render.Cell;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.Table;
import io.nexusd.cli.render.Text;
import io.nexusd.codec.Amounts;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.GetClientsRequest;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.proto.admin.GetPeersRequest;
import io.nexusd.proto.admin.GetPeersResponse;
import io.nexusd.proto.admin.GetStatsRequest;
import io.nexusd.proto.admin.GetStatsResponse;
import io.nexusd.proto.admin.GetTrafficRequest;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.TopicTraffic;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the rates of topics, peers and subscriptions, refreshed at an interval. */
@Command(name = "TOP", description = "Shows rates by topic, peer and client, refreshed at an interval. Ctrl-C ends it.")
final class Top extends Subcommand {
    private static final String FORWARDED = "nexusd_messages_forwarded_total";

    /** Each sample takes four requests. */
    private static final int MIN_INTERVAL_MS = 100;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = Amounts.IntMillis.class,
            description = "Refresh interval: " + Amounts.TIME + " Default: 1000.")
    private int intervalMs = 1000;

    @Option(names = "--count", paramLabel = "N", description = "Stop after this number of refreshes.")
    private long count;

    @Option(names = "--rows", paramLabel = "N", description = "Rows of each table. Default: 10.")
    private int rows = 10;

    private final CounterRates published = new CounterRates();
    private final CounterRates fromPeers = new CounterRates();
    private final CounterRates bytes = new CounterRates();
    private final CounterRates forwarded = new CounterRates();
    private final CounterRates delivered = new CounterRates();
    private final CounterRates dropped = new CounterRates();

    @Override
    void run() {
        atLeast("--interval", intervalMs, MIN_INTERVAL_MS);
        atLeast("--count", count, 0);
        atLeast("--rows", rows, 1);
        CountDownLatch interrupted = new CountDownLatch(1);
        context().onInterrupt(interrupted::countDown);
        try {
            sample(0);
            long lastNs = System.nanoTime();
            for (long i = 0; (count == 0 || i < count) && !pause(interrupted); i++) {
                long nowNs = System.nanoTime();
                Sample sample = sample(nowNs - lastNs);
                lastNs = nowNs;
                show(sample);
                output().flush();
            }
        } finally {
            context().onInterrupt(null);
        }
    }

    private record Sample(GetTrafficResponse traffic, List<Peer> peers, List<Client> clients) {}

    private Sample sample(long elapsedNs) {
        GetTrafficResponse traffic =
                daemon().admin("GetTraffic", GetTrafficRequest.getDefaultInstance(), GetTrafficResponse.parser());
        List<Peer> peers = daemon().admin("GetPeers", GetPeersRequest.getDefaultInstance(), GetPeersResponse.parser())
                .getPeersList();
        List<Client> clients = daemon().admin(
                        "GetClients", GetClientsRequest.getDefaultInstance(), GetClientsResponse.parser())
                .getClientsList();
        GetStatsResponse stats =
                daemon().admin("GetStats", GetStatsRequest.getDefaultInstance(), GetStatsResponse.parser());
        Map<String, Double> publishedNow = new HashMap<>();
        Map<String, Double> fromPeersNow = new HashMap<>();
        Map<String, Double> bytesNow = new HashMap<>();
        for (TopicTraffic topic : traffic.getTopicsList()) {
            publishedNow.put(topic.getTopic(), (double) topic.getPublished());
            fromPeersNow.put(topic.getTopic(), (double) topic.getFromPeers());
            bytesNow.put(topic.getTopic(), (double) topic.getBytes());
        }
        published.sample(publishedNow, elapsedNs);
        fromPeers.sample(fromPeersNow, elapsedNs);
        bytes.sample(bytesNow, elapsedNs);
        Map<String, Double> forwardedNow = new HashMap<>();
        stats.getSamplesList().stream()
                .filter(sample -> sample.getName().equals(FORWARDED))
                .forEach(sample -> forwardedNow.put(sample.getLabelsOrDefault("peer", ""), sample.getValue()));
        forwarded.sample(forwardedNow, elapsedNs);
        Map<String, Double> deliveredNow = new HashMap<>();
        Map<String, Double> droppedNow = new HashMap<>();
        for (Client client : clients) {
            deliveredNow.put(client.getSubscriptionId(), (double) client.getDelivered());
            droppedNow.put(client.getSubscriptionId(), (double) client.getDropped());
        }
        delivered.sample(deliveredNow, elapsedNs);
        dropped.sample(droppedNow, elapsedNs);
        return new Sample(traffic, peers, clients);
    }

    private void show(Sample sample) {
        if (output().isJson()) {
            // All rows of a sample have the same timestamp.
            JsonObject time = new JsonObject().put("timestamp_ms", System.currentTimeMillis());
            output("topic", time).table(topics(sample));
            output("peer", time).table(peers(sample));
            output("client", time).table(clients(sample));
            return;
        }
        output().clear();
        output().heading(context().addresses() + "  every " + Text.duration(intervalMs)
                + (output().screen().terminal() ? "; Ctrl-C to stop" : ""));
        output().line("");
        output().table(topics(sample));
        output().line("");
        output().table(peers(sample));
        output().line("");
        output().table(clients(sample));
        output().line("");
    }

    private Output output(String kind, JsonObject time) {
        return output().withFields(new JsonObject().put("kind", kind).mergeIn(time));
    }

    private Table topics(Sample sample) {
        Table table = new Table(
                "topic", "published_per_s=published/s", "from_peers_per_s=from peers/s", "bytes_per_s=bytes/s");
        Map<String, Double> total = new HashMap<>();
        sample.traffic
                .getTopicsList()
                .forEach(topic ->
                        total.put(topic.getTopic(), published.of(topic.getTopic()) + fromPeers.of(topic.getTopic())));
        total.entrySet().stream()
                .filter(topic -> topic.getValue() > 0)
                .sorted(Map.Entry.<String, Double>comparingByValue()
                        .reversed()
                        .thenComparing(Map.Entry.comparingByKey()))
                .limit(rows)
                .forEach(topic -> table.row(
                        topic.getKey(),
                        rate(published.of(topic.getKey())),
                        rate(fromPeers.of(topic.getKey())),
                        Cell.of(bytes.of(topic.getKey()), Text.bytes((long) bytes.of(topic.getKey())))));
        return table;
    }

    private Table peers(Sample sample) {
        Table table = new Table("peer", "state", "forwarded_per_s=forwarded/s", "waiting", "latency_us=latency");
        sample.peers.stream()
                .sorted(Comparator.comparingDouble((Peer peer) -> -forwarded.of(peer.getName()))
                        .thenComparing(Peer::getName)
                        .thenComparing(Peer::getInstanceUuid))
                .limit(rows)
                .forEach(peer -> table.row(
                        peer.getName(),
                        Cell.state(peer.getState()),
                        rate(forwarded.of(peer.getName())),
                        peer.getWaiting(),
                        peer.hasRoundTripUs()
                                ? Cell.of(peer.getRoundTripUs(), Text.millis(peer.getRoundTripUs()))
                                : null));
        return table;
    }

    private Table clients(Sample sample) {
        Map<String, Client> byId = new HashMap<>();
        sample.clients.forEach(client -> byId.put(client.getSubscriptionId(), client));
        Table table = new Table(
                "client", "topics", "delivered_per_s=delivered/s", "dropped_per_s=dropped/s", "queue_depth=queue");
        delivered.fastest().stream()
                .limit(rows)
                .map(byId::get)
                .forEach(client -> table.row(
                        client.getSubscriptionId(),
                        List.copyOf(client.getTopicsList()),
                        rate(delivered.of(client.getSubscriptionId())),
                        rate(dropped.of(client.getSubscriptionId())),
                        client.getQueueDepth()));
        return table;
    }

    private static Cell rate(double perSecond) {
        return Cell.of(perSecond, Text.rate(perSecond));
    }

    /** Waits for the next refresh; returns true on Ctrl-C. */
    private boolean pause(CountDownLatch interrupted) {
        try {
            return interrupted.await(intervalMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return true;
        }
    }
}
