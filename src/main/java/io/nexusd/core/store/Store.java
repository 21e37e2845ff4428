package io.nexusd.core.store;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/** The topics of a node, and the messages of its {@link OriginLog} in large blocks that are used again. Not thread-safe. */
public final class Store {

    final Records records = new Records();
    final Topics topics = new Topics();
    final Batches logged = new Batches(records);
    private final Prefetch prefetch = new Prefetch(topics);

    /** The source of the messages of the log. */
    final String origin;

    /** Creates an empty store, whose log is for the messages of this node. */
    public Store(String origin) {
        this.origin = origin;
    }

    /** The memory of the topics that have no message in the log. */
    public long topicBytes() {
        return topics.bytes();
    }

    /** The number that the router has left with a topic, which spares it a table of topics of its own. 0 for none. */
    public long routeKey(String topic) {
        StoredTopic stored = topics.get(topic);
        return stored == null ? 0 : stored.routeKey;
    }

    /** Whether the store knows a topic, and so can keep a route key. It may forget one that has no messages at any time. */
    public boolean has(String topic) {
        return topics.get(topic) != null;
    }

    /** Sets the route key of a topic that the store has. */
    public void setRouteKey(String topic, long key) {
        topics.get(topic).routeKey = key;
    }

    /** Changes the limit of {@link #topicBytes}, and forgets topics above it. */
    public void setMaxTopicBytes(long bytes) {
        topics.setLimit(bytes);
    }

    /** To be called before each message of a burst is routed. It only makes routing faster, see {@link Prefetch}. */
    public void prefetch(IntFunction<String> topicOfMessage, int index, int count) {
        if (index % Prefetch.MESSAGES == 0) {
            prefetch.additions(topicOfMessage, index, Math.min(count, index + Prefetch.MESSAGES));
        }
    }

    /** Counts a message that has a receiver on this node. The store then keeps its topic while there is room. */
    public void countReceived(String topic) {
        topics.obtain(topic).received++;
    }

    /** A copy of the counts of {@link #countReceived}, by topic. */
    public Map<String, Long> received() {
        Map<String, Long> counts = new HashMap<>();
        topics.all().stream()
                .filter(topic -> topic.received > 0)
                .forEach(topic -> counts.put(topic.name, topic.received));
        return counts;
    }
}
