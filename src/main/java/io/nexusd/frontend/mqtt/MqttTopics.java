package io.nexusd.frontend.mqtt;

import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import java.util.Arrays;

/**
 * The names of MQTT topics in the mesh, which has no empty levels and keeps topics with a leading {@code $} for itself. Such a level gets a
 * {@code %} in front, and so does one that would be mistaken for it. All other topics are the same on both sides.
 */
final class MqttTopics {
    private static final char ESCAPE = '%';

    private MqttTopics() {}

    /** The mesh's name of a topic or a filter. */
    static String toMesh(String topic) {
        boolean isPlain = !topic.isEmpty()
                && topic.indexOf(ESCAPE) < 0
                && topic.charAt(0) != '$'
                && topic.charAt(0) != '/'
                && !topic.endsWith("/")
                && !topic.contains("//");
        if (isPlain) {
            return topic;
        }
        String[] levels = topic.split("/", -1);
        Arrays.setAll(levels, i -> isSpecial(levels[i], i) ? ESCAPE + levels[i] : levels[i]);
        return String.join("/", levels);
    }

    /** As {@link #toMesh}, for a topic on which a client publishes. Those of servers keep their names, under which the mesh refuses them. */
    static String toPublished(String topic) {
        String name = toMesh(topic);
        boolean isOfServer =
                (topic.startsWith("$SYS/") && !SystemTopics.isOfBridge(name)) || SharedFilter.isShared(topic);
        return topic.isEmpty() || isOfServer ? topic : name;
    }

    /** The name by which MQTT clients know a topic. No client can name the topic that is a single escape, so it stays as it is. */
    static String fromMesh(String topic) {
        if (topic.indexOf(ESCAPE) < 0 || topic.length() == 1) {
            return topic;
        }
        String[] levels = topic.split("/", -1);
        Arrays.setAll(
                levels,
                i -> levels[i].indexOf(ESCAPE) == 0 && isSpecial(levels[i], i) ? levels[i].substring(1) : levels[i]);
        return String.join("/", levels);
    }

    private static boolean isSpecial(String level, int index) {
        int at = 0;
        while (at < level.length() && level.charAt(at) == ESCAPE) {
            at++;
        }
        return at == level.length() || (index == 0 && level.charAt(at) == '$');
    }

    /** Whether a filter matches a topic, both under their names in the mesh. A leading wildcard matches no topic with a leading {@code $}. */
    static boolean matches(String filter, String topic) {
        return !Topic.isHiddenFromMqtt(filter, topic) && matchesLevels(filter, topic);
    }

    /** Runs for each delivery, so unlike {@link Topic#matches} it allocates nothing. */
    private static boolean matchesLevels(String filter, String topic) {
        int at = 0;
        for (int i = 0; i < filter.length(); i++) {
            char wanted = filter.charAt(i);
            if (wanted == '#') {
                return true;
            }
            if (at == topic.length()) {
                return filter.startsWith("/#", i);
            }
            if (wanted == '+') {
                int slash = topic.indexOf('/', at);
                at = slash < 0 ? topic.length() : slash;
            } else if (wanted != topic.charAt(at++)) {
                return false;
            }
        }
        return at == topic.length();
    }
}
