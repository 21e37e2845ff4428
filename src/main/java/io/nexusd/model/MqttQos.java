package io.nexusd.model;

/** The QoS with which an MQTT client has published a message. */
public final class MqttQos {
    /** Absent for QoS 2, and for the messages of other protocols. */
    public static final String HEADER = "mqtt-qos";

    private MqttQos() {}

    /** Whether the publisher gets neither a confirmation nor a refusal. */
    public static boolean isZero(Envelope message) {
        return "0".equals(message.headers().get(HEADER));
    }
}
