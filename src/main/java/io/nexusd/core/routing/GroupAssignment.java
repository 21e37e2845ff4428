package io.nexusd.core.routing;

import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.TopicTrie;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The assignment of messages to group members, round-robin for each shared filter. A member on this node is preferred to one on another
 * node, unless one spreads. Shared filters are in the form {@link SharedFilter#interest()}. Not thread-safe.
 */
public final class GroupAssignment {
    private final TopicTrie<String> sharedFilters = new TopicTrie<>();
    private final Map<String, Holders> holdersBySharedFilter = new HashMap<>();

    /** The members on this node, and the other nodes that have members. */
    private static final class Holders {
        final List<Long> members = new ArrayList<>();
        final List<NodeId> nodes = new ArrayList<>();
        /** The MQTT clients among the members. They want no preference. */
        final Set<Long> spreading = new HashSet<>();

        int turn;
        int spreadTurn;

        boolean isEmpty() {
            return members.isEmpty() && nodes.isEmpty();
        }
    }

    /** Adds the shared filters that match the topic to the set. */
    void match(String topic, Set<String> matched) {
        sharedFilters.match(topic, matched);
    }

    void addMember(String sharedFilter, long handle) {
        holders(sharedFilter).members.add(handle);
    }

    /** While this member stays, each other node gets as many messages as a member of this one. */
    void spread(String sharedFilter, long handle) {
        holders(sharedFilter).spreading.add(handle);
    }

    /** Whether a message of this node goes to another node although there are members here. Advances that turn. */
    boolean isTurnOfNodes(String sharedFilter, String topic) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        return holders != null
                && !holders.spreading.isEmpty()
                && !SharedFilter.isHiddenFromMqtt(sharedFilter, topic)
                && Math.floorMod(holders.spreadTurn++, holders.members.size() + holders.nodes.size())
                        >= holders.members.size();
    }

    void removeMember(String sharedFilter, long handle) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        if (holders != null) {
            holders.members.remove(handle);
            holders.spreading.remove(handle);
            removeIfEmpty(sharedFilter, holders);
        }
    }

    void addNode(String sharedFilter, NodeId id) {
        holders(sharedFilter).nodes.add(id);
    }

    void removeNode(String sharedFilter, NodeId id) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        if (holders != null) {
            holders.nodes.remove(id);
            removeIfEmpty(sharedFilter, holders);
        }
    }

    /** The next member on this node that may get a topic, if there is one. Advances the turn. */
    Optional<Long> assignMember(String sharedFilter, String topic) {
        Optional<Long> next = nextMember(sharedFilter, topic);
        next.ifPresent(member -> holdersBySharedFilter.get(sharedFilter).turn++);
        return next;
    }

    /** The next member on this node other than this one, if there is one. Advances the turn. */
    Optional<Long> assignMemberExcept(String sharedFilter, String topic, long excepted) {
        Optional<Long> next = assignMember(sharedFilter, topic);
        return next.isPresent() && next.get() == excepted
                ? assignMember(sharedFilter, topic).filter(member -> member != excepted)
                : next;
    }

    /** The next node with members, if there is one. Advances the turn. */
    Optional<NodeId> assignNode(String sharedFilter) {
        Optional<NodeId> next = nextNode(sharedFilter);
        next.ifPresent(node -> holdersBySharedFilter.get(sharedFilter).turn++);
        return next;
    }

    /** The next node with members that meets a condition, if there is one. Advances the turn past it. */
    Optional<NodeId> assignNode(String sharedFilter, Predicate<NodeId> condition) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        for (int i = 0; holders != null && i < holders.nodes.size(); i++) {
            Optional<NodeId> next = assignNode(sharedFilter).filter(condition);
            if (next.isPresent()) {
                return next;
            }
        }
        return Optional.empty();
    }

    /** The next member on this node that may get a topic, without advancing the turn. */
    Optional<Long> nextMember(String sharedFilter, String topic) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        if (holders == null) {
            return Optional.empty();
        }
        List<Long> members = SharedFilter.isHiddenFromMqtt(sharedFilter, topic)
                ? holders.members.stream()
                        .filter(member -> !holders.spreading.contains(member))
                        .toList()
                : holders.members;
        return atTurn(members, holders.turn);
    }

    /** Whether this node has members, and all are MQTT clients from which the filter hides a topic. */
    boolean isHiddenFromAll(String sharedFilter, String topic) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        return holders != null
                && !holders.members.isEmpty()
                && holders.spreading.size() == holders.members.size()
                && SharedFilter.isHiddenFromMqtt(sharedFilter, topic);
    }

    /** The node with members that follows a node in the ring of their ids, among those that meet a condition. */
    Optional<NodeId> nodeAfter(String sharedFilter, NodeId node, Predicate<NodeId> condition) {
        return nodes(sharedFilter).stream()
                .filter(condition)
                .min(Comparator.comparing((NodeId id) -> id.compareTo(node) < 0)
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** The next node with members, without advancing the turn. */
    Optional<NodeId> nextNode(String sharedFilter) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        return holders == null ? Optional.empty() : atTurn(holders.nodes, holders.turn);
    }

    /** Whether a node with members meets a condition. */
    public boolean hasNode(String sharedFilter, Predicate<NodeId> condition) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        for (int i = 0; holders != null && i < holders.nodes.size(); i++) {
            if (condition.test(holders.nodes.get(i))) {
                return true;
            }
        }
        return false;
    }

    List<Long> members(String sharedFilter) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        return holders == null ? List.of() : List.copyOf(holders.members);
    }

    List<NodeId> nodes(String sharedFilter) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        return holders == null ? List.of() : List.copyOf(holders.nodes);
    }

    private static <T> Optional<T> atTurn(List<T> list, int turn) {
        return list.isEmpty() ? Optional.empty() : Optional.of(list.get(Math.floorMod(turn, list.size())));
    }

    private Holders holders(String sharedFilter) {
        return holdersBySharedFilter.computeIfAbsent(sharedFilter, text -> {
            sharedFilters.add(SharedFilter.of(text).orElseThrow().filter(), text);
            return new Holders();
        });
    }

    private void removeIfEmpty(String sharedFilter, Holders holders) {
        if (holders.isEmpty()) {
            holdersBySharedFilter.remove(sharedFilter);
            sharedFilters.remove(SharedFilter.of(sharedFilter).orElseThrow().filter(), sharedFilter);
        }
    }
}
