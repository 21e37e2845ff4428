package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Inspection.Explanation;
import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Inspection.TopicHoldings;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.model.Envelope;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Everything that this node holds about one topic, subscription or peer, for debugging.
 *
 * @param kind {@code topic}, {@code subscription} or {@code peer}
 * @param fields values as text by name, in the order in which they are shown
 */
public record ObjectDetails(String kind, Map<String, String> fields) {
    private static final class Fields {
        private final Map<String, String> byName = new LinkedHashMap<>();

        Fields add(String name, Object value) {
            byName.put(name, String.valueOf(value));
            return this;
        }

        ObjectDetails of(String kind) {
            return new ObjectDetails(kind, Collections.unmodifiableMap(byName));
        }
    }

    static ObjectDetails of(SubscriptionStatus subscription) {
        return new Fields()
                .add("id", subscription.id())
                .add("handle", subscription.handle())
                .add("topics", String.join(" ", subscription.filters()))
                .add("group", subscription.group())
                .add("state", StateNames.of(subscription.state()))
                .add("address", subscription.address())
                .add("created_ms", subscription.createdMs())
                .add("queue_depth", subscription.queueDepth())
                .add("queue_limit", subscription.queueLimit())
                .add("delivered", subscription.delivered())
                .add("dropped", subscription.dropped())
                .add("expired", subscription.expired())
                .add("missed", subscription.missed())
                .add("batches", subscription.batches())
                .add("retained", subscription.retained())
                .of("subscription");
    }

    static ObjectDetails of(PeerView member) {
        return new Fields()
                .add("id", member.peer().id())
                .add("name", member.peer().name())
                .add("endpoint", member.peer().mesh())
                .add("app_port", member.peer().appPort())
                .add("cluster", member.peer().clusterId())
                .add("state", StateNames.of(member.state()))
                .add("linked", member.linked())
                .add("neighbour", member.neighbour())
                .add("version", member.peer().version())
                .add("protocol", member.peer().protocolVersion())
                .add("started_ms", member.peer().startedAtMs())
                .add("last_seen_ms", member.lastHeardMs())
                .add("topic_state_hash", String.format("%016x", member.topicHash()))
                .add("topics", String.join(" ", member.filters()))
                .of("peer");
    }

    static ObjectDetails of(String topic, TopicHoldings holdings, Explanation explanation) {
        Fields fields = new Fields()
                .add("topic", topic)
                .add("subscriptions", explanation.subscriptions().size())
                .add("peers", explanation.peers().size())
                .add("groups", explanation.groups().size())
                .add("last_sequence", holdings.lastSequence())
                .add("history_messages", holdings.historyMessages())
                .add("history_bytes", holdings.historyBytes());
        holdings.retained().ifPresent(envelope -> addRetained(fields, envelope));
        return fields.of("topic");
    }

    private static void addRetained(Fields fields, Envelope envelope) {
        fields.add("retained_id", envelope.messageId())
                .add("retained_timestamp_ms", envelope.timestampMs())
                .add("retained_source", envelope.source())
                .add("retained_bytes", envelope.payload().size())
                .add("retained_content_type", envelope.contentType())
                .add("retained_ttl_ms", envelope.ttlMs());
        envelope.headers().forEach((name, value) -> fields.add("retained_header_" + name, value));
    }
}
