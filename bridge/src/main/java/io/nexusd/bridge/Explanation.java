package io.nexusd.bridge;

import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.mapping.Decision;
import io.nexusd.bridge.mapping.MeshIds;
import io.nexusd.bridge.mapping.MeshMessage;
import io.nexusd.bridge.mapping.SinkMapper;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a route does with a topic.
 *
 * @param route the name of the route
 * @param engine the name of its engine
 * @param target the name of the record; empty if the route leaves the message out
 * @param key the key of the record; empty for none
 * @param detail the partition or stream, or why there is none
 */
public record Explanation(String route, String engine, String target, String key, String detail) {
    private static final byte[] NOTHING = {};

    /** Returns an entry for each route that writes to an engine. Asks the engines for the partition, and so may take some seconds. */
    public static List<Explanation> of(BridgeSettings settings, String topic) {
        return new TreeMap<>(settings.routes())
                .values().stream()
                        .filter(route -> route.direction() != Direction.SOURCE)
                        .map(route -> of(settings, route, topic))
                        .toList();
    }

    private static Explanation of(BridgeSettings settings, RouteSettings route, String topic) {
        MeshMessage sample =
                new MeshMessage("example", topic, NOTHING, "", "", Map.of(), System.currentTimeMillis(), "");
        Decision<OutboundRecord> decision =
                SinkMapper.of(settings, MeshIds.UNKNOWN, route).map(sample);
        if (decision instanceof Decision.Forward<OutboundRecord> forward) {
            OutboundRecord record = forward.value();
            return new Explanation(
                    route.name(), route.engine(), record.target(), record.key(), placement(settings, route, record));
        }
        String reason = decision instanceof Decision.Reject<OutboundRecord> reject
                ? reject.problem()
                : "left out: "
                        + ((Decision.Skip<OutboundRecord>) decision)
                                .reason()
                                .name()
                                .toLowerCase(Locale.ROOT);
        return new Explanation(route.name(), route.engine(), "", "", reason);
    }

    private static String placement(BridgeSettings settings, RouteSettings route, OutboundRecord record) {
        try {
            return Engines.create(settings.engines().get(route.engine())).placement(record);
        } catch (EngineException e) {
            return "unknown: " + e.getMessage();
        }
    }
}
