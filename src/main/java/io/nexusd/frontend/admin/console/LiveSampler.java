package io.nexusd.frontend.admin.console;

import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Inspection.Subscriptions;
import io.nexusd.bus.Inspection.TopicTraffic;
import io.nexusd.bus.Inspection.Traffic;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.Ledger;
import io.nexusd.frontend.admin.inspect.PeerTable;
import io.nexusd.model.MonotonicClock;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Takes samples of the state of this node. Remembers the last ones, to sort topics by their activity and to judge the ledger. */
final class LiveSampler {
    /** The number of queued messages is up to a second old, and a sample may be late. */
    private static final int JUDGED_OVER_SAMPLES = 3;

    private final Inspector inspector;
    private final Deque<Ledger> ledgers = new ArrayDeque<>();
    private Map<String, Long> messagesByTopic = Map.of();

    LiveSampler(Inspector inspector) {
        this.inspector = inspector;
    }

    /** Takes a sample. The future fails when a component does not reply. */
    Future<LiveSample> take() {
        Future<PeerTable> peers = inspector.peers();
        Future<Traffic> traffic = inspector.traffic();
        Future<Subscriptions> subscriptions = inspector.subscriptions();
        return Future.all(peers, traffic, subscriptions).map(all -> {
            Ledger ledger = inspector.ledger();
            long nowMs = System.currentTimeMillis();
            return new LiveSample(
                    nowMs,
                    MonotonicClock.nowMs(),
                    inspector.readiness(),
                    ledger,
                    judge(ledger),
                    inspector.delivery(),
                    inspector.budget(),
                    inspector.membership(),
                    peers.result(),
                    busiestFirst(traffic.result()),
                    inspector.droppedTopics().stream()
                            .filter(one -> nowMs - one.lastAtMs() < LiveStreams.HISTORY_MS)
                            .toList(),
                    slowestFirst(subscriptions.result()));
        });
    }

    private LedgerShape.State judge(Ledger ledger) {
        LedgerShape.State state;
        if (ledgers.size() < JUDGED_OVER_SAMPLES) {
            state = ledger.unaccounted() == 0 ? LedgerShape.State.BALANCED : LedgerShape.State.MOVING;
        } else {
            state = LedgerShape.judge(ledger, ledgers.poll());
        }
        ledgers.add(ledger);
        return state;
    }

    private Traffic busiestFirst(Traffic traffic) {
        Map<String, Long> before = messagesByTopic;
        Map<String, Long> now = new HashMap<>();
        traffic.topics().forEach(one -> now.put(one.topic(), messages(one)));
        messagesByTopic = now;
        List<TopicTraffic> sorted = new ArrayList<>(traffic.topics());
        sorted.sort(Comparator.comparingLong((TopicTraffic one) -> messages(one) - before.getOrDefault(one.topic(), 0L))
                .thenComparingLong(LiveSampler::messages)
                .reversed()
                .thenComparing(TopicTraffic::topic));
        return new Traffic(sorted, traffic.others());
    }

    private static long messages(TopicTraffic topic) {
        return topic.published() + topic.fromPeers();
    }

    private static Subscriptions slowestFirst(Subscriptions all) {
        List<SubscriptionStatus> sorted = new ArrayList<>(all.subscriptions());
        sorted.sort(Shapes.SLOWEST_FIRST);
        return new Subscriptions(sorted);
    }
}
