package io.nexusd.frontend.mqtt;

import io.nexusd.core.session.BacklogOwner;
import io.nexusd.proto.notes.Wire.FullSessions;
import java.util.List;

/** What happens to an MQTT session whose messages have filled their room. */
record SessionBacklog(ClientSession session, FilterSet filters) implements BacklogOwner {
    /** A filter may be wider than the rights of its client, which must not stop topics that it cannot read. */
    @Override
    public List<FullSessions.Filter> fullFilters() {
        return filters.all().stream()
                .filter(filter -> filter.qos() > 0)
                .map(Filter::topics)
                .filter(topics -> session.node()
                        .access()
                        .subscription(session.caller(), List.of(topics), "")
                        .isEmpty())
                .map(topics -> FullSessions.Filter.newBuilder()
                        .setFilter(topics)
                        .setName(session.clientId())
                        .setMqtt(true)
                        .build())
                .toList();
    }

    @Override
    public boolean givesWay(boolean isOverrun) {
        return SessionEviction.mayEnd(session) && (session.connection() == null || isOverrun);
    }

    @Override
    public void evict() {
        SessionEviction.end(session, "its messages have filled their room (memory.limit-bytes)");
    }
}
