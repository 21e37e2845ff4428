package io.nexusd.core.routing;

import io.nexusd.model.InterestMarks;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import io.nexusd.model.Utf8Order;
import io.nexusd.security.Sha256;
import java.util.ArrayList;
import java.util.Collections;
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
 *
 * <p>A topic that is {@linkplain Topic#isHiddenFromMqtt hidden from MQTT} has fewer candidates: neither the MQTT members of this node, nor
 * the nodes that mark the group as having only such members.
 */
public final class GroupAssignment {
    private final TopicTrie<String> sharedFilters = new TopicTrie<>();
    private final Map<String, Holders> holdersBySharedFilter = new HashMap<>();
    /** By node, the marks of its groups that have only MQTT members, in byte order. */
    private final Map<NodeId, List<String>> mqttOnlyByNode = new HashMap<>();

    /** The members on this node, and the other nodes that have members. */
    private static final class Holders {
        final String filter;
        /** Announces that a node has only MQTT members. Empty if the filter hides no topic from them. */
        final Optional<String> mark;

        final List<Long> members = new ArrayList<>();
        final List<NodeId> nodes = new ArrayList<>();
        /** The MQTT clients among the members. They want no preference. */
        final Set<Long> spreading = new HashSet<>();

        int turn;
        int spreadTurn;

        Holders(String sharedFilter) {
            filter = SharedFilter.of(sharedFilter).orElseThrow().filter();
            mark = Topic.beginsWithWildcard(filter)
                    ? Optional.of(InterestMarks.MQTT_ONLY + Sha256.hex(sharedFilter))
                    : Optional.empty();
        }

        boolean isEmpty() {
            return members.isEmpty() && nodes.isEmpty();
        }
    }

    /** Adds the shared filters that match the topic, and have a member that may get it, to an empty set. */
    void match(String topic, Set<String> matched) {
        sharedFilters.match(topic, matched);
        matched.removeIf(sharedFilter -> nextMember(sharedFilter, topic).isEmpty()
                && nextNode(sharedFilter, topic).isEmpty());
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
        if (holders == null || holders.spreading.isEmpty()) {
            return false;
        }
        int members = membersFor(holders, topic).size();
        int nodes = nodesFor(holders, topic).size();
        return nodes > 0 && Math.floorMod(holders.spreadTurn++, members + nodes) >= members;
    }

    /** The mark that this node announces for a group; empty unless the filter hides topics from all its members here. */
    Optional<String> mqttOnlyMark(String sharedFilter) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        return holders == null || holders.members.isEmpty() || holders.spreading.size() < holders.members.size()
                ? Optional.empty()
                : holders.mark;
    }

    /** Replaces the marks that a node has announced, which are in byte order. Returns the former ones. */
    List<String> setMqttOnly(NodeId id, List<String> marks) {
        List<String> before = marks.isEmpty() ? mqttOnlyByNode.remove(id) : mqttOnlyByNode.put(id, marks);
        return before == null ? List.of() : before;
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

    /** The next node with a member that may get a topic, if there is one. Advances the turn. */
    Optional<NodeId> assignNode(String sharedFilter, String topic) {
        Optional<NodeId> next = nextNode(sharedFilter, topic);
        next.ifPresent(node -> holdersBySharedFilter.get(sharedFilter).turn++);
        return next;
    }

    /** The next such node that meets a condition, if there is one. Advances the turn past it. */
    Optional<NodeId> assignNode(String sharedFilter, String topic, Predicate<NodeId> condition) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        for (int i = 0; holders != null && i < holders.nodes.size(); i++) {
            Optional<NodeId> next = assignNode(sharedFilter, topic).filter(condition);
            if (next.isPresent()) {
                return next;
            }
        }
        return Optional.empty();
    }

    /** The next member on this node that may get a topic, without advancing the turn. */
    Optional<Long> nextMember(String sharedFilter, String topic) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        return holders == null ? Optional.empty() : atTurn(membersFor(holders, topic), holders.turn);
    }

    /** The next node with a member that may get a topic, without advancing the turn. */
    Optional<NodeId> nextNode(String sharedFilter, String topic) {
        Holders holders = holdersBySharedFilter.get(sharedFilter);
        return holders == null ? Optional.empty() : atTurn(nodesFor(holders, topic), holders.turn);
    }

    private static List<Long> membersFor(Holders holders, String topic) {
        return Topic.isHiddenFromMqtt(holders.filter, topic)
                ? holders.members.stream()
                        .filter(member -> !holders.spreading.contains(member))
                        .toList()
                : holders.members;
    }

    private List<NodeId> nodesFor(Holders holders, String topic) {
        return Topic.isHiddenFromMqtt(holders.filter, topic)
                ? holders.nodes.stream()
                        .filter(id -> !hasMark(id, holders.mark.orElseThrow()))
                        .toList()
                : holders.nodes;
    }

    private boolean hasMark(NodeId id, String mark) {
        return Collections.binarySearch(mqttOnlyByNode.getOrDefault(id, List.of()), mark, Utf8Order.INSTANCE) >= 0;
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
            Holders added = new Holders(text);
            sharedFilters.add(added.filter, text);
            return added;
        });
    }

    private void removeIfEmpty(String sharedFilter, Holders holders) {
        if (holders.isEmpty()) {
            holdersBySharedFilter.remove(sharedFilter);
            sharedFilters.remove(holders.filter, sharedFilter);
        }
    }
}
