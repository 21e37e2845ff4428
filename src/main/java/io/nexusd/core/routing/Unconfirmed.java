package io.nexusd.core.routing;

import java.util.Set;

/**
 * Why publishes that stored sessions want are not confirmed.
 *
 * @param topics those of the publishes; empty for all that have waited together
 */
record Unconfirmed(String reason, Set<String> topics) {
    static final String EVICTED = text(
            "another node",
            "the origin log no longer had the message when that session asked for it; publish it again, or raise history.log-bytes");

    /** For all publishes that the sessions of a node want. */
    static Unconfirmed at(String nodeName, String cause) {
        return new Unconfirmed(text("the node '" + nodeName + "'", cause), Set.of());
    }

    static String text(String place, String cause) {
        return "the message is unconfirmed: it was published, but a durable subscription or MQTT session on " + place
                + " may not have stored it, because " + cause;
    }

    Unconfirmed onlyFor(Set<String> affected) {
        return new Unconfirmed(reason, Set.copyOf(affected));
    }

    boolean concerns(String topic) {
        return topics.isEmpty() || topics.contains(topic);
    }
}
