package io.nexusd.frontend.mqtt;

import io.micrometer.core.instrument.Counter;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import java.util.concurrent.atomic.AtomicInteger;

/** The figures of the frontend, for the metrics and for {@link SystemTopics}. Lives on the event loop of the sessions. */
final class MqttMeters {
    final Meters node;
    /** Scrapes read these two on another thread. */
    final AtomicInteger connections = new AtomicInteger();

    final AtomicInteger sessions = new AtomicInteger();
    final Counter accepted;
    final Counter refused;
    final Counter takeovers;
    final Counter evictedSessions;
    final Counter droppedPublishes;
    int sharedFilters;
    long packetsReceived;
    long packetsSent;
    long publishesReceived;
    long publishesSent;

    MqttMeters(Meters node) {
        this.node = node;
        node.gauge(MeterId.MQTT_CONNECTIONS, connections);
        node.gauge(MeterId.MQTT_SESSIONS, sessions);
        accepted = MeterId.MQTT_CONNECTS.counter(node.registry(), "accepted");
        refused = MeterId.MQTT_CONNECTS.counter(node.registry(), "refused");
        evictedSessions = MeterId.MQTT_SESSIONS_EVICTED.counter(node.registry());
        takeovers = MeterId.MQTT_TAKEOVERS.counter(node.registry());
        droppedPublishes = MeterId.MQTT_PUBLISHES_DROPPED.counter(node.registry());
    }
}
