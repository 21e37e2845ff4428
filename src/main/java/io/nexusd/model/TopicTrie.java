package io.nexusd.model;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * A trie of topic filters by level, each with its holders. A {@code +} matches one level, a final {@code #} the remaining levels and the
 * parent. Wildcards at the first level do not match topics that begin with {@code $}. Not thread-safe.
 *
 * @param <T> the type of holders, compared with equals
 */
public final class TopicTrie<T> {
    private static final String ONE = "+";
    private static final String REST = "#";

    private final Node<T> root = new Node<>();
    private int size;

    /** Adds a holder to a valid filter; false if it was there already. */
    public boolean add(String filter, T holder) {
        Node<T> node = root;
        for (String level : levels(filter)) {
            node = node.childAt(level);
        }
        boolean added = node.addHolder(holder);
        size += added ? 1 : 0;
        return added;
    }

    /** Removes a holder from a filter, and branches that become empty; false if the holder was not there. */
    public boolean remove(String filter, T holder) {
        boolean removed = remove(root, levels(filter), 0, holder);
        size -= removed ? 1 : 0;
        return removed;
    }

    /** Adds the holders of all matching filters to the set. */
    public void match(String topic, Set<T> matched) {
        if (size > 0) {
            match(root, topic, 0, topic.charAt(0) != '$', matched);
        }
    }

    /** The number of pairs of a filter and a holder. */
    int size() {
        return size;
    }

    private boolean remove(Node<T> node, String[] levels, int depth, T holder) {
        if (depth == levels.length) {
            return node.removeHolder(holder);
        }
        Node<T> child = node.children.get(levels[depth]);
        if (child == null || !remove(child, levels, depth + 1, holder)) {
            return false;
        }
        if (child.holders.isEmpty() && child.children.isEmpty()) {
            node.removeChild(levels[depth]);
        }
        return true;
    }

    /** Matches the levels from this offset on; one beyond the end of the topic stands for none. */
    private void match(Node<T> node, String topic, int from, boolean wildcards, Set<T> matched) {
        Node<T> rest = node.children.get(REST);
        if (rest != null && wildcards) {
            matched.addAll(rest.holders);
        }
        if (from > topic.length()) {
            matched.addAll(node.holders);
            return;
        }
        if (node.children.size() == (rest == null ? 0 : 1)) {
            return;
        }
        int slash = topic.indexOf('/', from);
        int end = slash < 0 ? topic.length() : slash;
        Node<T> exact = node.children.get(topic.substring(from, end));
        if (exact != null) {
            match(exact, topic, end + 1, true, matched);
        }
        Node<T> one = wildcards ? node.children.get(ONE) : null;
        if (one != null) {
            match(one, topic, end + 1, true, matched);
        }
    }

    private static String[] levels(String text) {
        return text.split("/", -1);
    }

    /**
     * A node of the trie. Most nodes of a large trie have one holder and no child, or one child and no holder. Only the others get
     * collections that can grow, which halves the memory.
     */
    private static final class Node<T> {
        Map<String, Node<T>> children = Map.of();
        Set<T> holders = Set.of();

        Node<T> childAt(String level) {
            Node<T> known = children.get(level);
            if (known != null) {
                return known;
            }
            Node<T> child = new Node<>();
            if (children.isEmpty()) {
                children = Map.of(level, child);
            } else {
                if (children.size() == 1) {
                    children = new HashMap<>(children);
                }
                children.put(level, child);
            }
            return child;
        }

        void removeChild(String level) {
            if (children.size() > 2) {
                children.remove(level);
                return;
            }
            Map<String, Node<T>> left = new HashMap<>(children);
            left.remove(level);
            children = Map.copyOf(left);
        }

        boolean addHolder(T holder) {
            if (holders.contains(holder)) {
                return false;
            }
            if (holders.isEmpty()) {
                holders = Set.of(holder);
            } else {
                if (holders.size() == 1) {
                    holders = new LinkedHashSet<>(holders);
                }
                holders.add(holder);
            }
            return true;
        }

        boolean removeHolder(T holder) {
            if (!holders.contains(holder)) {
                return false;
            }
            if (holders.size() > 2) {
                return holders.remove(holder);
            }
            Set<T> left = new LinkedHashSet<>(holders);
            left.remove(holder);
            holders = Set.copyOf(left);
            return true;
        }
    }
}
