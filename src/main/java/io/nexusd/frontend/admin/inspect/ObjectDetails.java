package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Inspection.TopicHoldings;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.model.Envelope;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.GetObjectResponse;
import io.nexusd.telemetry.Meters;

/** Everything that this node holds about one topic, subscription or peer, for debugging. */
public final class ObjectDetails {
    private final GetObjectResponse.Builder details = GetObjectResponse.newBuilder();

    private ObjectDetails() {}

    private ObjectDetails add(String name, Object value) {
        details.addFieldsBuilder().setName(name).setValue(String.valueOf(value));
        return this;
    }

    private GetObjectResponse as(String kind) {
        return details.setKind(kind).build();
    }

    public static GetObjectResponse of(Client subscription) {
        return new ObjectDetails()
                .add("id", subscription.getSubscriptionId())
                .add("handle", subscription.getHandle())
                .add("topics", String.join(" ", subscription.getTopicsList()))
                .add("group", subscription.getGroup())
                .add("state", subscription.getState())
                .add("address", subscription.getAddress())
                .add("created_ms", subscription.getCreatedMs())
                .add("queue_depth", subscription.getQueueDepth())
                .add("queue_limit", subscription.getQueueLimit())
                .add("delivered", subscription.getDelivered())
                .add("dropped", subscription.getDropped())
                .add("expired", subscription.getExpired())
                .add("missed", subscription.getMissed())
                .add("batches", subscription.getBatches())
                .add("retained", subscription.getRetained())
                .as("subscription");
    }

    public static GetObjectResponse of(PeerView member, VisibleTopics visible) {
        return new ObjectDetails()
                .add("id", member.peer().id())
                .add("name", member.peer().name())
                .add("endpoint", member.peer().mesh())
                .add("app_port", member.peer().appPort())
                .add("cluster", member.peer().clusterId())
                .add("state", Meters.text(member.state()))
                .add("linked", member.linked())
                .add("neighbour", member.neighbour())
                .add("version", member.peer().version())
                .add("protocol", member.peer().protocolVersion())
                .add("started_ms", member.peer().startedAtMs())
                .add("last_seen_ms", member.lastHeardMs())
                .add("topic_state_hash", String.format("%016x", member.topicHash()))
                .add("topics", String.join(" ", visible.of(member.filters())))
                .as("peer");
    }

    public static GetObjectResponse of(String topic, TopicHoldings holdings, ExplainResponse explanation) {
        ObjectDetails fields = new ObjectDetails()
                .add("topic", topic)
                .add("subscriptions", explanation.getSubscriptionsCount())
                .add("peers", explanation.getPeersCount())
                .add("groups", explanation.getGroupsCount());
        holdings.retained().ifPresent(envelope -> addRetained(fields, envelope));
        return fields.as("topic");
    }

    private static void addRetained(ObjectDetails fields, Envelope envelope) {
        fields.add("retained_id", envelope.messageId())
                .add("retained_timestamp_ms", envelope.timestampMs())
                .add("retained_source", envelope.source())
                .add("retained_bytes", envelope.payload().size())
                .add("retained_content_type", envelope.contentType())
                .add("retained_ttl_ms", envelope.ttlMs());
        envelope.headers().forEach((name, value) -> fields.add("retained_header_" + name, value));
    }
}
