package io.nexusd.frontend.mqtt;

import io.nexusd.core.session.BacklogOwner;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.FullSessions;
import io.nexusd.security.AccessRules;
import io.nexusd.security.Action;
import io.nexusd.security.FilterRelations;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What happens to an MQTT session whose messages have filled their room. */
record SessionBacklog(ClientSession session, FilterSet filters) implements BacklogOwner {
    @Override
    public List<FullSessions.Filter> fullFilters() {
        return filters.all().stream()
                .filter(filter -> filter.qos() > 0)
                .map(Filter::topics)
                .flatMap(this::readableParts)
                .map(topics -> FullSessions.Filter.newBuilder()
                        .setFilter(topics)
                        .setName(session.clientId())
                        .setMqtt(true)
                        .build())
                .toList();
    }

    /** A filter may be wider than the rights of its client, which must not stop topics that it cannot read. */
    private Stream<String> readableParts(String topics) {
        Optional<AccessRules.Rights> rights = session.node().access().rights(session.caller());
        if (rights.isEmpty() || rights.get().subscribe(topics, "").allowed()) {
            return Stream.of(topics);
        }
        return rights.get().topics(Action.SUBSCRIBE).stream()
                .flatMap(allowed -> FilterRelations.intersection(allowed, topics).stream())
                .filter(part -> Topic.problemWithFilter(part).isEmpty())
                .filter(part -> rights.get().subscribe(part, "").allowed());
    }

    @Override
    public boolean givesWay(boolean isOverrun) {
        return session.services().eviction().mayEnd(session) && (session.connection() == null || isOverrun);
    }

    @Override
    public void evict() {
        SessionEviction.end(session, "its messages have filled their room (memory.limit-bytes)");
    }
}
