package io.nexusd.frontend.admin.console;

import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.proto.admin.WatchedMessage;
import io.nexusd.proto.views.WatchAnswer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Turns the rounds of a watch of other nodes into events, and counts the messages that they leave out. Does no I/O. */
final class MeshFeed {
    /** As many as a stream of this node has in a second. */
    private static final int MAX_MESSAGES = 500;

    /** A node that has not answered for so many rounds has ended its watch. */
    private static final int FORGOTTEN_AFTER_ROUNDS = 60;

    /** The last answer of a node. */
    private record Seen(long total, long round) {}

    /** A message, and the name of the node that has reported it. */
    private record Entry(WatchedMessage message, String node) {}

    private final Predicate<String> isWatched;
    private final Map<String, Seen> nodes = new HashMap<>();
    private long round;

    /** Creates a feed that shows only messages on the topics that pass the test, whatever a node reports. */
    MeshFeed(Predicate<String> isWatched) {
        this.isWatched = isWatched;
    }

    JsonObject next(WatchAnswer answer, List<String> silentNodes) {
        round++;
        List<Entry> entries = new ArrayList<>();
        long passed = 0;
        for (WatchAnswer.Node node : answer.getNodesList()) {
            Seen before = Objects.requireNonNullElse(
                    nodes.put(node.getId(), new Seen(node.getTotal(), round)), new Seen(0, 0));
            passed += Math.max(node.getMessagesCount(), node.getTotal() - before.total());
            node.getMessagesList().stream()
                    .filter(message -> isWatched.test(message.getTopic()))
                    .forEach(message -> entries.add(new Entry(message, node.getName())));
        }
        nodes.values().removeIf(seen -> round - seen.round() > FORGOTTEN_AFTER_ROUNDS);
        JsonArray messages = new JsonArray();
        entries.stream()
                .sorted(Comparator.comparingLong(entry -> entry.message().getTimestampMs()))
                .limit(MAX_MESSAGES)
                .forEach(entry -> messages.add(
                        JsonRenderer.render("LiveMessage", entry.message()).put("node", entry.node())));
        return new JsonObject()
                .put("missed", passed - messages.size())
                .put("messages", messages)
                .put("silent_nodes", new JsonArray(silentNodes));
    }
}
