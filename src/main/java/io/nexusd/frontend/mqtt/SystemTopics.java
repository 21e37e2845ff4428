package io.nexusd.frontend.mqtt;

import io.nexusd.model.Version;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;

/** The topics below {@code $SYS/broker/} that describe this node, under the names of Mosquitto. They do not pass through the mesh. */
final class SystemTopics {
    /** Subscribers get the changed values at this interval. */
    static final long INTERVAL_NS = 10_000_000_000L;

    private static final String PREFIX = "%$SYS/broker/";
    private static final String OF_BRIDGES = PREFIX + "connection/";

    private final MqttMeters meters;

    SystemTopics(MqttMeters meters) {
        this.meters = meters;
    }

    /** Whether a filter, under its name in the mesh, may match one of the topics. */
    static boolean isWantedBy(String filter) {
        return filter.startsWith("%$SYS/");
    }

    /** Whether a topic, under its name in the mesh, is one on which a bridge reports its state. These are ordinary topics. */
    static boolean isOfBridge(String topic) {
        return topic.startsWith(OF_BRIDGES);
    }

    /** The payloads by the names of their topics in the mesh. */
    Map<String, String> values() {
        int connected = meters.connections.get();
        int sessions = meters.sessions.get();
        Map<String, String> values = new LinkedHashMap<>();
        values.put(PREFIX + "version", "nexusd version " + Version.current());
        values.put(PREFIX + "uptime", ManagementFactory.getRuntimeMXBean().getUptime() / 1000 + " seconds");
        values.put(PREFIX + "clients/total", String.valueOf(sessions));
        values.put(PREFIX + "clients/connected", String.valueOf(connected));
        values.put(PREFIX + "clients/disconnected", String.valueOf(sessions - connected));
        values.put(PREFIX + "messages/received", String.valueOf(meters.packetsReceived));
        values.put(PREFIX + "messages/sent", String.valueOf(meters.packetsSent));
        values.put(PREFIX + "publish/messages/received", String.valueOf(meters.publishesReceived));
        values.put(PREFIX + "publish/messages/sent", String.valueOf(meters.publishesSent));
        return values;
    }
}
