package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Inspection;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.TopicInterest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the interest of the whole mesh. */
public final class FilterInterest {
    private final Map<SharedFilter, TopicInterest.Builder> rows =
            new TreeMap<>(Comparator.comparing(SharedFilter::filter).thenComparing(SharedFilter::group));

    private FilterInterest() {}

    /** The numbers of subscriptions and peers by filter and group, in alphabetical order. */
    public static GetTopicsResponse count(List<Client> clients, List<Peer> peers) {
        FilterInterest interest = new FilterInterest();
        clients.forEach(interest::add);
        peers.forEach(interest::add);
        GetTopicsResponse.Builder response = GetTopicsResponse.newBuilder();
        interest.rows.forEach(
                (key, row) -> response.addTopics(row.setFilter(key.filter()).setGroup(key.group())));
        return response.build();
    }

    private void add(Client client) {
        for (String filter : client.getTopicsList()) {
            TopicInterest.Builder row = row(new SharedFilter(client.getGroup(), filter));
            if (client.getState().equals(Inspection.STREAMING)) {
                row.setSubscriptions(row.getSubscriptions() + 1);
            } else {
                row.setWaiting(row.getWaiting() + 1);
            }
        }
    }

    private void add(Peer peer) {
        for (String filter : peer.getTopicsList()) {
            TopicInterest.Builder row = row(SharedFilter.of(filter).orElse(new SharedFilter("", filter)));
            row.setPeers(row.getPeers() + 1);
        }
    }

    private TopicInterest.Builder row(SharedFilter key) {
        return rows.computeIfAbsent(key, absent -> TopicInterest.newBuilder());
    }
}
