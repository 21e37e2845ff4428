package io.nexusd.bridge.mapping;

import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.BridgeSettings.Start;
import io.nexusd.bridge.model.Naming;
import io.nexusd.bridge.model.RecordKey;
import io.nexusd.bridge.model.TopicRule;
import java.util.List;

/** Routes for tests. */
public final class Routes {
    private Routes() {}

    /** A route from the mesh with one rule, a window of 100 messages, and dead letters. */
    public static RouteSettings sink(String from, String to, int maxHops) {
        return route(Direction.SINK, Naming.TOPIC, from, to, maxHops, "dead/letters");
    }

    /** A route to the mesh with one rule. */
    public static RouteSettings source(String from, String to, int maxHops) {
        return route(Direction.SOURCE, Naming.ENGINE, from, to, maxHops, "dead.letters");
    }

    /** A route that keeps retained messages in a table. */
    public static RouteSettings retained(String from, String table) {
        return route(Direction.RETAINED, Naming.TOPIC, from, table, 1, "dead/letters");
    }

    /** The route without dead letters. */
    public static RouteSettings withoutDeadLetters(RouteSettings route) {
        return new RouteSettings(
                route.name(),
                route.direction(),
                route.engine(),
                route.topics(),
                route.key(),
                route.group(),
                "",
                route.maxHops(),
                route.start(),
                route.windowMessages(),
                route.windowBytes());
    }

    private static RouteSettings route(
            Direction direction, Naming source, String from, String to, int maxHops, String deadLetter) {
        return new RouteSettings(
                "route",
                direction,
                "engine",
                List.of(TopicRule.of(source, from, to)),
                RecordKey.BY_TOPIC,
                "group",
                deadLetter,
                maxHops,
                Start.EARLIEST,
                100,
                1 << 20);
    }
}
