package io.nexusd.core.store;

/**
 * The messages that a node keeps for replay, each once, in large blocks that are used again. The {@link OriginLog} and the {@link History}
 * are its views, and decide what stays. The history holds addresses in the batches of the log. A record that only the history has is in a
 * chain, because it lives for a different time. Not thread-safe.
 */
public final class Store {
    /** The part of the blocks of the history that may be spare. */
    private static final int HISTORY_SPARE_DIVISOR = 4;

    final Records records = new Records();
    final Topics topics = new Topics();
    final Batches logged = new Batches(this);
    final Chain unlogged = new Chain(records, this::onMoved);
    final Prefetch prefetch = new Prefetch(records, topics);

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

    /** Copies a record that leaves the log if the history has it, and returns whether it has. */
    boolean keepForHistory(StoredTopic topic, long address) {
        int index = records.historyIndex(address);
        boolean isKept = topic.isKept(index, address);
        if (isKept) {
            tidyUnlogged();
            long moved = unlogged.append(topic.slot, records.view(address));
            records.setHistoryIndex(moved, index);
            topic.setKept(index, moved);
        }
        return isKept;
    }

    /** Removes a record that the history has just given up, unless the log has it. */
    void releaseKept(long address) {
        if (records.block(address) instanceof Batch batch) {
            batch.kept--;
        } else {
            unlogged.release(address);
        }
    }

    /** Compacts the chain of the history if that pays; returns whether a block was freed. */
    boolean tidyUnlogged() {
        return unlogged.compact(HISTORY_SPARE_DIVISOR);
    }

    private void onMoved(long[] from, long[] to, int count) {
        prefetch.moves(to, count);
        for (int i = 0; i < count; i++) {
            readdress(from[i], to[i]);
        }
    }

    /** Gives the history the new address of a record if it has the old one, and returns whether it has. */
    boolean readdress(long from, long to) {
        StoredTopic topic = topics.at(records.topic(to));
        int index = records.historyIndex(to);
        boolean isKept = topic.isKept(index, from);
        if (isKept) {
            topic.setKept(index, to);
        }
        return isKept;
    }
}
