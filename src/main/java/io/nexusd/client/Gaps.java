package io.nexusd.client;

import io.nexusd.proto.sidecar.Gap;
import java.util.List;
import java.util.stream.Collectors;

/** Translates what a daemon states about missing messages. */
final class Gaps {
    private Gaps() {}

    /** Returns one event that covers all parts, since their number of messages is known only as a whole. */
    static SubscriptionEvent.Gap of(List<String> filters, long missed, List<Gap> parts) {
        List<String> sources =
                parts.stream().map(Gap::getSourceNodeId).distinct().toList();
        boolean hasEnd = parts.stream().allMatch(part -> part.getUntilMs() != 0);
        return new SubscriptionEvent.Gap(filters, missed)
                .withExtent(
                        parts.stream().map(Gap::getReason).distinct().collect(Collectors.joining(",")),
                        sources.size() == 1 ? sources.get(0) : "",
                        parts.stream().mapToLong(Gap::getFromMs).min().orElse(0),
                        hasEnd ? parts.stream().mapToLong(Gap::getUntilMs).max().orElse(0) : 0);
    }
}
