package io.nexusd.frontend.mqtt;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The filters that feed one subscription of the core. A message that matches several is sent once, with their highest QoS. */
final class FilterSet {
    /** The request of a retained message that is sent like a live one, to correct the order. */
    static final int CORRECTION = -1;

    /** How a message is sent to a client. */
    record Match(int qos, boolean retain, List<Integer> identifiers) {}

    private final Map<String, Filter> byTopics = new LinkedHashMap<>(2);
    private String lastTopic = "";
    /** A message is matched more than once, and often follows one on the same topic. */
    private final List<Filter> lastMatching = new ArrayList<>(1);

    private List<Filter> wildcards = List.of();
    private long latestSince;
    private boolean hasNoLocal;
    private boolean isChanged;

    /** Adds a filter, or replaces the one for the same topics. */
    void put(Filter filter) {
        byTopics.put(filter.topics(), filter);
        isChanged = true;
    }

    boolean remove(String topics) {
        isChanged = true;
        return byTopics.remove(topics) != null;
    }

    /** Null if there is no filter for exactly these topics. */
    Filter get(String topics) {
        return byTopics.get(topics);
    }

    Collection<Filter> all() {
        return byTopics.values();
    }

    List<String> topics() {
        return List.copyOf(byTopics.keySet());
    }

    boolean hasNoLocal() {
        refresh();
        return hasNoLocal;
    }

    /** Whether a message that is not retained was published before one of the filters was added. */
    boolean mayPrecede(QueuedMessage message) {
        refresh();
        return message.envelope().number() <= latestSince && message.kind() != QueuedMessage.Kind.RETAINED;
    }

    private void refresh() {
        if (isChanged) {
            isChanged = false;
            lastTopic = "";
            wildcards = all().stream()
                    .filter(one -> Topic.hasWildcard(one.topics()))
                    .toList();
            hasNoLocal = all().stream().anyMatch(Filter::noLocal);
            latestSince = all().stream()
                    .mapToLong(one -> one.since() == 0 ? Long.MAX_VALUE : one.since())
                    .max()
                    .orElse(0);
        }
    }

    /** Null if the client does not want the message. */
    Match match(QueuedMessage message, String sender) {
        return match(message, sender, true);
    }

    /** The same for a message whose number does not tell which filters existed when it was published. */
    Match matchUndated(QueuedMessage message, String sender) {
        return match(message, sender, message.kind() == QueuedMessage.Kind.RETAINED);
    }

    private Match match(QueuedMessage message, String sender, boolean isDated) {
        int qos = -1;
        boolean isStored = message.kind() == QueuedMessage.Kind.RETAINED;
        boolean isCorrection = isStored && message.sequence() == CORRECTION;
        boolean retain = isStored && !isCorrection;
        List<Integer> identifiers = List.of();
        List<Filter> matching = matching(message.envelope().topic());
        for (Filter filter : retain ? requesting(matching, message.sequence()) : matching) {
            if ((isCorrection || !isDated || filter.isDue(message)) && !filter.isOwn(message, sender)) {
                qos = Math.max(qos, filter.qos());
                retain |= filter.retainAsPublished() && message.envelope().retain();
                if (filter.identifier() != 0) {
                    identifiers = identifiers.isEmpty() ? new ArrayList<>() : identifiers;
                    identifiers.add(filter.identifier());
                }
            }
        }
        return qos < 0 ? null : new Match(Math.min(qos, MessageMapping.qos(message.envelope())), retain, identifiers);
    }

    /**
     * The filters whose SUBSCRIBE has asked for a retained message, or those that have replaced them. A message that the node has found later
     * has no request, and is for all.
     */
    private static List<Filter> requesting(List<Filter> matching, long request) {
        List<Filter> same =
                matching.stream().filter(one -> one.request() == request).toList();
        return request != 0 && !same.isEmpty()
                ? same
                : matching.stream().filter(one -> one.request() >= request).toList();
    }

    private List<Filter> matching(String topic) {
        refresh();
        if (!topic.equals(lastTopic)) {
            lastTopic = topic;
            lastMatching.clear();
            Filter exact = byTopics.get(topic);
            if (exact != null) {
                lastMatching.add(exact);
            }
            for (Filter filter : wildcards) {
                if (MqttTopics.matches(filter.topics(), topic)) {
                    lastMatching.add(filter);
                }
            }
        }
        return lastMatching;
    }
}
