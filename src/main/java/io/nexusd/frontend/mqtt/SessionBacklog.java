package io.nexusd.frontend.mqtt;

import io.nexusd.core.session.BacklogOwner;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.FullSessions;
import io.nexusd.security.AccessRules;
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
                .map(part -> part.setName(session.clientId()).setMqtt(true).build())
                .toList();
    }

    /** A filter may be wider than the rights of its client, which must not stop topics that it cannot read. */
    private Stream<FullSessions.Filter.Builder> readableParts(String topics) {
        Optional<AccessRules.Rights> rights = session.node().access().rights(session.caller());
        if (rights.isEmpty() || rights.get().subscribe(topics, "").allowed()) {
            return Stream.of(FullSessions.Filter.newBuilder().setFilter(topics));
        }
        return rights.get().allowedParts(topics).stream()
                .filter(SessionBacklog::isValid)
                .map(part -> FullSessions.Filter.newBuilder()
                        .setFilter(part)
                        .addAllDenied(rights.get().deniedParts(part).stream()
                                .filter(SessionBacklog::isValid)
                                .toList()));
    }

    /** An intersection, or a rule with the name of a principal, can be too long for a filter. */
    private static boolean isValid(String filter) {
        return Topic.problemWithFilter(filter).isEmpty();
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
